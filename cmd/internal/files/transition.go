package files

import (
	"cmp"
	"encoding"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/collector/transition"
)

// addTransitionFlags gives cmd the settings of collector.transition as flags, and returns what
// reads them. Each flag that is given replaces its key in cfg.
func addTransitionFlags(cmd *cobra.Command) func(cfg transition.Config) (*transition.Rules, error) {
	prefixes := cmd.Flags().StringArray("nat64-prefix", nil, "your own `prefixes` for NAT64 and MAP-T, besides 64:ff9b::/96")
	relays := cmd.Flags().StringArray("border-relay", nil, "IPv6 `addresses` at which the tunnels of DS-Lite, lw4o6 and MAP-E end")
	maps := cmd.Flags().StringArray("map-rule", nil, "basic mapping `rules` of MAP, as in \"2001:db8::/40 192.0.2.0/24 ea=16 offset=6\"")
	return func(cfg transition.Config) (*transition.Rules, error) {
		err := cmp.Or(
			parseAll(&cfg.NAT64Prefixes, "--nat64-prefix", *prefixes),
			parseAll(&cfg.BorderRelays, "--border-relay", *relays),
			parseAll(&cfg.MAPRules, "--map-rule", *maps))
		if err = cmp.Or(err, cfg.Validate()); err != nil {
			return nil, err
		}
		return transition.New(cfg), nil
	}
}

// parseAll replaces list by the values of a flag, if it has any.
func parseAll[T any, P interface {
	*T
	encoding.TextUnmarshaler
}](list *[]T, flag string, values []string) error {
	if len(values) == 0 {
		return nil
	}
	texts := listItems(strings.Join(values, "\n"))
	*list = make([]T, len(texts))
	for i, text := range texts {
		if err := P(&(*list)[i]).UnmarshalText([]byte(text)); err != nil {
			return fmt.Errorf("%s: %w", flag, err)
		}
	}
	return nil
}

// warnOfUnresolved says so if records do not tell the customers of DS-Lite apart.
func warnOfUnresolved(cmd *cobra.Command, records int) {
	if records > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "%d flow records %s\n", records, transition.Unresolved)
	}
}
