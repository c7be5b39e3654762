package setup

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/internal/peer"
)

// site is a state directory with a configuration, whose appliance does not run.
type site struct {
	*testing.T
	dir, file string
}

// newSite starts the configuration with free ports. The texts continue its sections collector and report.
func newSite(t *testing.T, collector, report string) site {
	s := site{T: t, dir: t.TempDir()}
	s.file = filepath.Join(s.dir, defaults.ConfigName)
	const form = "http:\n  listen: %q\ncollector:\n  listen: [%q]\n%sreport:\n  listen: \"\"\n%s"
	s.write(s.file, fmt.Sprintf(form, peer.FreeTCP(t), peer.FreeUDP(t), collector, report))
	return s
}

func (s site) write(path, text string) string {
	s.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.Fatal(err)
	}
	return path
}

// input returns a file with a text, outside the state directory.
func (s site) input(text string) string { return s.write(filepath.Join(s.TempDir(), "input"), text) }

func (s site) freePort() string { return fmt.Sprint(peer.FreeUDP(s).Port()) }

func quietCommand() *cobra.Command {
	cmd := NewCommand()
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	return cmd
}

func (s site) try(args ...string) (status int, said string) {
	var out strings.Builder
	status = cli.Run(s.Context(), quietCommand(), append(args, "--state-dir", s.dir), strings.NewReader(""), &out, &out)
	return status, out.String()
}

func (s site) setUp(args ...string) string {
	s.Helper()
	status, said := s.try(args...)
	if status != 0 {
		s.Fatalf("setup %v: status %d\n%s", args, status, said)
	}
	return said
}

// converse starts the command on a terminal, which shows its exit status in the end.
func (s site) converse(args ...string) *peer.Typist {
	p := peer.NewTypist(s)
	go func() {
		status := cli.Run(s.Context(), quietCommand(), append(args, "--state-dir", s.dir), p.Terminal, p.Terminal, p.Terminal)
		fmt.Fprintln(p.Terminal, "exit", status)
	}()
	return p
}

func (s site) config() app.Config {
	s.Helper()
	n, err := findNode("", s.dir)
	if err != nil {
		s.Fatal(err)
	}
	return n.cfg
}

// files returns the content of each file in the state directory.
func (s site) files() map[string]string {
	s.Helper()
	all := map[string]string{}
	err := fs.WalkDir(os.DirFS(s.dir), ".", func(name string, _ fs.DirEntry, err error) error {
		content, _ := os.ReadFile(filepath.Join(s.dir, name)) // a folder has none
		all[name] = string(content)
		return err
	})
	if err != nil {
		s.Fatal(err)
	}
	return all
}

func (s site) wantFiles(want map[string]string) {
	s.Helper()
	if got := s.files(); !maps.Equal(got, want) {
		s.Errorf("got the files %q, want %q", got, want)
	}
}

func (s site) wantIn(text string, parts ...string) {
	s.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			s.Errorf("want %q in\n%s", part, text)
		}
	}
}

func (s site) wantNotIn(text string, parts ...string) {
	s.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			s.Errorf("want no %q in\n%s", part, text)
		}
	}
}
