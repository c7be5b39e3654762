package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

// commandPaths returns the words of each command below parent that takes flags.
func commandPaths(parent *cobra.Command) (paths [][]string) {
	for _, cmd := range parent.Commands() {
		if !cmd.DisableFlagParsing {
			paths = append(paths, strings.Fields(cmd.CommandPath())[1:])
		}
		paths = append(paths, commandPaths(cmd)...)
	}
	return paths
}

// flagsOf returns the command of some words as it would run with more arguments.
func flagsOf(t *testing.T, words []string, args ...string) (*cobra.Command, error) {
	t.Helper()
	root := newRoot()
	cmd, _, err := root.Find(words)
	if err != nil {
		t.Fatal(err)
	}
	cmd.Args = cobra.ArbitraryArgs
	cmd.Run, cmd.PostRun = nil, nil
	cmd.RunE = func(*cobra.Command, []string) error { return nil }
	root.SetArgs(append(words, args...))
	return cmd, root.Execute()
}

// Every command takes -c. One that asks an appliance or reads its files finds them by the configuration,
// unless a flag or the environment says otherwise.
func TestEveryCommandTakesConfig(t *testing.T) {
	t.Setenv("FLOWHOUND_HTTP_LISTEN", "")
	t.Setenv("FLOWHOUND_STATE_DIR", "")
	dir := t.TempDir()
	config, table := filepath.Join(dir, "flowhound.yaml"), filepath.Join(dir, "table")
	text := fmt.Sprintf("state_dir: %q\nhttp: {listen: \":9470\", web_config: none}\ncollector: {subscribers: {file: %q}}\n", dir, table)
	for path, content := range map[string]string{config: text, table: ""} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	configured := map[string]string{"server": "127.0.0.1:9470", "key": filepath.Join(dir, "keys"), "subscribers": table, "dir": filepath.Join(dir, "league")}
	var bound int
	for _, words := range commandPaths(newRoot()) {
		cmd, err := flagsOf(t, words, "-c", config)
		if err != nil && !strings.Contains(err.Error(), "required flag") {
			t.Errorf("%s: %v", words, err)
			continue
		}
		if cmd.Flags().ShorthandLookup("c") != cmd.Flags().Lookup("config") {
			t.Errorf("%s: -c is not --config", words)
		}
		if readsItself := cmd.PreRunE == nil; readsItself {
			continue
		}
		if got := cli.Configured(cmd, cli.KeyFile); got != configured["key"] {
			t.Errorf("%s: the configured key file is %q", words, got)
		}
		for name, want := range configured {
			if f := cmd.Flags().Lookup(name); f != nil {
				bound++
				if got := f.Value.String(); got != want {
					t.Errorf("%s: --%s is %q, want %q", words, name, got, want)
				}
			}
		}
	}
	if bound < 20 {
		t.Errorf("only %d flags follow the configuration", bound)
	}

	f := func(flag, want string, args ...string) {
		t.Helper()
		cmd, err := flagsOf(t, []string{"lookup"}, append(args, "--config", config)...)
		if got := cmd.Flag(flag).Value.String(); err != nil || got != want {
			t.Errorf("lookup %s: --%s is %q, %v, want %q", args, flag, got, err, want)
		}
	}
	t.Setenv("FLOWHOUND_HTTP_LISTEN", "https://flowhound.example:8470")
	t.Setenv("FLOWHOUND_STATE_DIR", "/elsewhere")
	f("server", "https://flowhound.example:8470")
	f("key", "/elsewhere/keys")
	f("server", "box:1", "--server", "box:1")
	f("key", "my-keys", "--key", "my-keys")
}

// A command works with the files of -c, and says what is wrong with a configuration.
func TestConfigFlag(t *testing.T) {
	t.Setenv("FLOWHOUND_STATE_DIR", "")
	dir := t.TempDir()
	config, _, _ := writeConfig(t, dir)
	f := func(wantStatus int, want string, args ...string) {
		t.Helper()
		if status, said := invoke(t, args...); status != wantStatus || !strings.Contains(said, want) {
			t.Errorf("%s: got %d %.300q, want %d and %q", args, status, said, wantStatus, want)
		}
	}
	f(0, "created "+filepath.Join(dir, "keys"), "keys", "create", "-c", config)
	f(0, "GENERATION", "-c", config, "keys", "list")
	f(0, dir, "check", "-c", config)
	f(1, "either FILE or --config", "check", "-c", config, config)
	f(1, "missing.yaml", "infected", "-c", filepath.Join(dir, "missing.yaml"))
	f(1, "--config: want a file", "infected", "-c", "")
}
