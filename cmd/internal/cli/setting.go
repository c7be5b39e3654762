package cli

import (
	"context"

	"github.com/spf13/cobra"
)

// Setting is something that a configuration tells the commands beside the appliance.
type Setting string

// The settings.
const (
	Server          Setting = "server"      // where the appliance serves HTTP
	KeyFile         Setting = "key"         // the key file
	SubscribersFile Setting = "subscribers" // the table of subscribers
	LeagueDir       Setting = "league"      // the directory of a league's member
	StateDir        Setting = "state"       // the state directory, which no flag follows
	ASNDatabase     Setting = "asn"         // the database of autonomous systems, likewise
)

// Bind says that a flag of cmd has the value of a setting, if the command is given --config and not the flag.
func Bind(cmd *cobra.Command, flag string, s Setting) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[string(s)] = flag
}

// Bound returns the names of the flags of cmd that have a setting.
func Bound(cmd *cobra.Command) map[Setting]string {
	bound := map[Setting]string{}
	for _, s := range []Setting{Server, KeyFile, SubscribersFile, LeagueDir} {
		if flag, ok := cmd.Annotations[string(s)]; ok {
			bound[s] = flag
		}
	}
	return bound
}

type settingsKey struct{}

// Configure gives a running command the settings of its --config. They become the values of the bound
// flags that it was not given. An empty setting leaves the flag's default.
func Configure(cmd *cobra.Command, values map[Setting]string) error {
	cmd.SetContext(context.WithValue(cmd.Context(), settingsKey{}, values))
	for setting, flag := range Bound(cmd) {
		if values[setting] == "" || cmd.Flags().Changed(flag) {
			continue
		}
		if err := cmd.Flags().Set(flag, values[setting]); err != nil {
			return err
		}
	}
	return nil
}

// Configured returns a setting for which a running command has no flag, "" without --config.
func Configured(cmd *cobra.Command, s Setting) string {
	values, _ := cmd.Context().Value(settingsKey{}).(map[Setting]string)
	return values[s]
}
