package setup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/cmd/internal/query"
)

// node is the installation that is set up: a package, a checkout or a container.
type node struct {
	file      string // absolute; it need not exist
	stateFlag string // --state-dir
	stateDir  string // absolute
	cfg       app.Config
}

func findNode(file, stateFlag string) (n node, err error) {
	program, _ := os.Executable()
	isInstalled := program == "/usr/bin/flowhound" && exists(defaults.PackageConfig)
	isChosen := cmp.Or(file, stateFlag, os.Getenv("FLOWHOUND_STATE_DIR")) != ""
	if isInstalled && !isChosen {
		if os.Geteuid() != 0 {
			return n, errors.New("only root can set up the package: run sudo flowhound setup")
		}
		file = defaults.PackageConfig
	}
	own := filepath.Join(cmp.Or(stateFlag, defaults.StateDir()), defaults.ConfigName)
	file = cmp.Or(file, defaults.NodeConfig(stateFlag))
	if file == "" && exists(own) {
		return n, fmt.Errorf("%s belongs to another user: run setup as that user", own)
	}
	if n.file, err = filepath.Abs(cmp.Or(file, own)); err != nil {
		return n, err
	}
	n.stateFlag = stateFlag
	err = n.load()
	return n, err
}

// load reads the configuration as the appliance does.
func (n *node) load() (err error) {
	file := ""
	if exists(n.file) {
		file = n.file
	}
	n.cfg, err = app.LoadConfig(file, func(c *app.Config) { c.StateDir = cmp.Or(n.stateFlag, c.StateDir) })
	if err != nil {
		return err
	}
	n.stateDir, err = filepath.Abs(n.cfg.Machine().Dir)
	return err
}

// checkIsInUse refuses to edit a file that the running appliance does not read.
func (n node) checkIsInUse(ctx context.Context) error {
	local, _ := login.FindLocal(ctx, n.stateDir)
	if local.Config == "" || local.Config == n.file {
		return nil
	}
	return fmt.Errorf("the running appliance reads %s: pass that with --config", local.Config)
}

// checkWritable finds out before the first question whether the answers can be saved.
func (n node) checkWritable() error {
	if err := os.MkdirAll(n.stateDir, 0o700); err != nil {
		return fmt.Errorf("state directory: %w", err)
	}
	for _, dir := range []string{n.stateDir, filepath.Dir(n.file)} {
		if err := unix.Access(dir, unix.W_OK); err != nil {
			return fmt.Errorf("cannot write to %s: %w; --dry-run shows the changes without writing", dir, err)
		}
	}
	return nil
}

func (n node) secretFile(name string) string {
	return filepath.Join(n.stateDir, defaults.SecretsName, name)
}

// command words a command of flowhound for this node.
func (n node) command(words string) string { return cli.AsCaller(n.cfg.Node().Command(words)) }

// isService reports whether flowhound.service runs this node.
func (n node) isService() bool {
	return n.file == defaults.PackageConfig && exists("/run/systemd/system") // sd_booted(3)
}

// client returns nil unless the appliance runs.
func (n node) client(ctx context.Context) *query.Client {
	local, isRunning := login.FindLocal(ctx, n.stateDir)
	if !isRunning {
		return nil
	}
	return query.NewClient(local.Address, "").Beside(n.stateDir)
}

// activate puts the saved configuration in force where it can, and says what it did or what is left to do.
func (n node) activate(ctx context.Context, needsRestart bool) (string, error) {
	local, isRunning := login.FindLocal(ctx, n.stateDir)
	if isRunning && !needsRestart && local.Config != "" {
		return "FlowHound reloads its configuration.", n.reload(ctx, local)
	}
	// A restart that fails would end the collection of flows.
	if err := errors.Join(essentials(n.cfg).Obstacles()...); err != nil {
		return "", fmt.Errorf("they are not in force until you mend this and restart FlowHound:\n%w", err)
	}
	switch {
	case n.isService():
		return "FlowHound is restarted.", systemctl(ctx, "restart", "flowhound")
	case isRunning:
		return "Now restart the container, or stop FlowHound and start it again:\n    " + n.command("run"), nil
	}
	return "Now start FlowHound:\n    " + n.command("run"), nil
}

// essentials drops the parts of a configuration whose files an appliance starts without.
func essentials(cfg app.Config) app.Config {
	cfg.Services = nil
	cfg.ASNDatabase = ""
	cfg.Collector.Feeds = nil
	cfg.Collector.Seeds = nil
	cfg.Collector.Subscribers.Kea.Files = nil
	return cfg
}

func (n node) reload(ctx context.Context, local login.Local) error {
	if n.uses(ctx, reportUnit) {
		return systemctl(ctx, "reload", "flowhound") // which reaches both services
	}
	conn, err := local.Dial(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	socket, err := conn.(*net.UnixConn).File()
	if err != nil {
		return err
	}
	defer socket.Close()
	peer, err := unix.GetsockoptUcred(int(socket.Fd()), unix.SOL_SOCKET, unix.SO_PEERCRED)
	if err != nil {
		return err
	}
	if peer.Pid == 0 { // kill(2) would signal our own process group
		return errors.New("the appliance runs in another container: restart it")
	}
	return unix.Kill(int(peer.Pid), unix.SIGHUP)
}

// uses reports whether another unit of the package runs, or will after a boot.
func (n node) uses(ctx context.Context, unit string) bool {
	if !n.isService() {
		return false
	}
	return systemctl(ctx, "is-active", unit) == nil || systemctl(ctx, "is-enabled", unit) == nil
}

func systemctl(ctx context.Context, verb, unit string) error {
	if out, err := exec.CommandContext(ctx, "systemctl", verb, unit).CombinedOutput(); err != nil {
		return fmt.Errorf("systemctl %s %s failed: %w: %s\nflowhound status tells the cause", verb, unit, err, bytes.TrimSpace(out))
	}
	return nil
}
