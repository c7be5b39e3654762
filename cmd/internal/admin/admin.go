// Package admin holds the commands that work on a machine's state directory: backup, restore,
// invite, login, feeds and report, and the flags that find its configuration.
package admin

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
)

// AddConfigFlags gives cmd the flags of everything that runs an appliance and
// returns what loads its configuration: defaults, file, environment, flags.
func AddConfigFlags(cmd *cobra.Command) func() (app.Config, error) {
	load := addStateFlags(cmd)
	listen := cmd.Flags().String("http", "", "HTTP listen `address` (overrides http.listen)")
	return func() (app.Config, error) {
		return load(func(c *app.Config) { c.HTTP.Listen = cmp.Or(*listen, c.HTTP.Listen) })
	}
}

// addStateFlags gives cmd the flags that find a state directory, and returns what loads the
// configuration; more, which may be nil, applies further flags.
func addStateFlags(cmd *cobra.Command) func(more func(*app.Config)) (app.Config, error) {
	file := cmd.Flags().StringP("config", "c", "", "configuration `file` (YAML); without it, that of flowhound setup, or else the built-in defaults")
	state := cmd.Flags().String("state-dir", "", "state `directory` (overrides state_dir); reveal and lookup find its keys through FLOWHOUND_STATE_DIR")
	return func(more func(*app.Config)) (app.Config, error) {
		return app.LoadConfig(cmp.Or(*file, defaults.SetupConfig(*state)), func(c *app.Config) {
			c.StateDir = cmp.Or(*state, c.StateDir)
			if more != nil {
				more(c)
			}
		})
	}
}
