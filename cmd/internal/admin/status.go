package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/internal/problem"
	"github.com/flowhound/flowhound/internal/smallfile"
)

const problemsPath = "/api/v1/problems"

// NewStatusCommand returns flowhound status.
func NewStatusCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "list faults, missing set-up and waiting decisions, with their remedies",
		Long: `Prints the checklist of this node, which the console shows too. Each entry has its cause,
and the command or the page that mends it.

  FAULT   something that is set up does not work
  SETUP   something is not set up yet
  DECIDE  something waits for a person

If FlowHound is not running, it says what keeps it from starting. The exit status is 1 if
there is a fault. Run it as root, or as the user who runs FlowHound.`,
		Example: "  flowhound status\n  flowhound status --output json | jq -r '.problems[].title'",
		Args:    cobra.NoArgs,
	}
	file := cmd.Flags().StringP("config", "c", "", "configuration `file`; without it, the package's, or "+defaults.ConfigName+" in the state directory")
	stateDir := cmd.Flags().String("state-dir", "", "state `directory` (overrides state_dir)")
	ask := query.AddServerFlag(cmd)
	server := cmd.Flags().Lookup("server")
	server.DefValue = "" // this node is found by its state directory
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		var list problem.List
		here := findNode(*file, *stateDir)
		if server.Changed || strings.Contains(server.Value.String(), "://") { // a URL is no http.listen
			err = ask().Beside(here.cfg.StateDir).Get(cmd.Context(), problemsPath, &list)
			list.Console = consoleAt(server.Value.String(), list.Console)
		} else {
			list, err = here.problems(cmd.Context())
		}
		if err != nil {
			return err
		}
		if err := printChecklist(cmd.OutOrStdout(), list, *output); err != nil {
			return err
		}
		if slices.ContainsFunc(list.Problems, func(p problem.Problem) bool { return p.Level == problem.Fault }) {
			return cli.ErrNo
		}
		return nil
	}
	return cmd
}

// consoleAt prefers the URL by which the user reaches a node to the one that the node knows.
func consoleAt(server, known string) string {
	u, err := url.Parse(server)
	if err != nil || u.Host == "" {
		return known
	}
	u.User = nil
	return strings.TrimRight(u.String(), "/")
}

// localNode is the appliance of this machine.
type localNode struct {
	cfg       app.Config // with only File and StateDir if it is invalid
	invalid   error
	isDefault bool // no flag or variable names it
}

func findNode(file, stateDir string) (n localNode) {
	variable := os.Getenv("FLOWHOUND_STATE_DIR")
	file = cmp.Or(file, defaults.NodeConfig(stateDir))
	n.isDefault = cmp.Or(file, stateDir, variable) == ""
	n.cfg, n.invalid = app.LoadConfig(file, func(c *app.Config) { c.StateDir = cmp.Or(stateDir, c.StateDir) })
	if n.invalid != nil {
		n.cfg = app.Config{File: file, StateDir: cmp.Or(stateDir, variable, stateDirIn(file))}
	}
	n.cfg.StateDir = cmp.Or(n.cfg.StateDir, defaults.StateDir())
	return n
}

var stateDirLine = regexp.MustCompile(`(?m)^state_dir: *["']?([^"'#\r\n]*)`)

// stateDirIn finds state_dir in a file that does not load. The appliance may still run with its earlier text.
func stateDirIn(file string) string {
	text, _ := smallfile.Read(file, smallfile.MaxSettings)
	if found := stateDirLine.FindSubmatch(text); found != nil {
		return strings.TrimSpace(string(found[1]))
	}
	return ""
}

// problems asks the appliance over its local socket, or says why it does not run.
func (n localNode) problems(ctx context.Context) (list problem.List, err error) {
	dir := n.cfg.StateDir
	if local, isRunning := login.FindLocal(ctx, dir); isRunning {
		err = query.NewClient(local.Address, "").Beside(dir).Get(ctx, problemsPath, &list)
		return list, err
	}
	if err := n.checkPermission(); err != nil {
		return list, err
	}
	stopped := checklist.Stopped{Node: n.cfg.Node(), File: n.cfg.File, StateDir: dir, Invalid: n.invalid}
	if _, err := os.Stat("/run/systemd/system"); err == nil && stopped.Node.Packaged { // sd_booted(3)
		stopped.Node.Unit = "flowhound"
	}
	if n.invalid == nil {
		stopped.Obstacles = n.cfg.Obstacles()
	}
	return checklist.OfStopped(stopped), nil
}

// checkPermission returns an error if the appliance may run where this user cannot see it.
func (n localNode) checkPermission() error {
	const advice = "repeat the command with sudo"
	_, stateErr := os.ReadFile(filepath.Join(n.cfg.StateDir, login.LocalFileName))
	for _, err := range []error{n.invalid, stateErr} {
		if errors.Is(err, fs.ErrPermission) {
			return fmt.Errorf("%w: %s", err, advice)
		}
	}
	_, err := os.Stat(defaults.PackageConfig)
	meansPackage := n.cfg.File == defaults.PackageConfig || n.isDefault && !errors.Is(err, fs.ErrNotExist)
	if meansPackage && os.Geteuid() != 0 {
		return errors.New("only root can ask flowhound.service: " + advice)
	}
	return nil
}
