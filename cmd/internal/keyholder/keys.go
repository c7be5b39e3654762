// Package keyholder holds the commands that need the key file: keys, lookup, reveal, routes, audit and
// customers. Outside the collector, only they see subscribers' addresses.
package keyholder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// AddKeyFlag gives cmd the flag that names the key file.
func AddKeyFlag(cmd *cobra.Command) *string {
	key := cmd.Flags().String("key", defaults.KeyFile(), "the key `file`")
	cli.Bind(cmd, "key", cli.KeyFile)
	return key
}

// OpenKeys reads the key file. Where there is none, the error says how to name it.
func OpenKeys(path string) (*pseudonym.KeyFile, error) {
	keys, err := pseudonym.ReadKeyFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w; the key file is in the collector's state directory: pass -c with its configuration or --key DIR/keys, or set FLOWHOUND_STATE_DIR=DIR (reading the service's directory needs root)", err)
	}
	return keys, err
}

// NewKeysCommand returns flowhound keys.
func NewKeysCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "keys",
		Short: "create, list, rotate and erase the pseudonymisation keys",
		Long: `The keys turn IP addresses into pseudonyms and back. A key file holds the keys of one
realm (address space): one secret per generation, and one permanent secret that assigns
hosts to shards. Rotation adds a generation, which collectors use after their next
restart. You can reveal old pseudonyms until you erase their generation.`,
	}
	cmd.AddCommand(newKeysCreateCommand(), newKeysListCommand(), newKeysRotateCommand(), newKeysEraseCommand())
	return cmd
}

func newKeysCreateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "create",
		Short:   "create a key file with mode 0600; never overwrites an existing file",
		Example: "  flowhound keys create --key /etc/flowhound/key --realm isp-core",
		Args:    cobra.NoArgs,
	}
	key := AddKeyFlag(cmd)
	realm := cmd.Flags().String("realm", pseudonym.DefaultRealm, "`name` of the address space; the same address in two realms is two hosts")
	prefix := cmd.Flags().Int("ipv6-prefix", 64, "prefix length in `bits` that counts as one IPv6 host, 32 to 128")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := os.MkdirAll(filepath.Dir(*key), 0o700); err != nil {
			return fmt.Errorf("create key file: %w", err)
		}
		keys, err := pseudonym.CreateKeyFile(*key, *realm, *prefix)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "created %s: realm %s, generation %d\nanyone who can read this file can reveal every host: back it up, and keep it off the detectors\n", *key, keys.Realm(), keys.Newest())
		return err
	}
	return cmd
}

func newKeysListCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "list the generations of a key file, without their secrets",
		Args:  cobra.NoArgs,
	}
	key := AddKeyFlag(cmd)
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		keys, err := OpenKeys(*key)
		if err != nil {
			return err
		}
		type row struct {
			Generation flow.Generation `json:"generation"`
			Current    bool            `json:"current"`
		}
		var list []row
		table := cli.Listing{Columns: []string{"realm", "generation", "current"}}
		for _, g := range keys.Generations() {
			r := row{Generation: g, Current: g == keys.Newest()}
			list = append(list, r)
			table.Rows = append(table.Rows, []any{keys.Realm(), g, r.Current})
		}
		if *output == cli.JSON {
			return cli.PrintJSON(cmd.OutOrStdout(), map[string]any{"realm": keys.Realm(), "ipv6_prefix": keys.IPv6Prefix(), "generations": list})
		}
		return table.Print(cmd.OutOrStdout(), *output)
	}
	return cmd
}

func newKeysRotateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rotate",
		Short: "add a key generation, which collectors use after their next restart",
		Long: `Adds a key generation. It sends the running appliance the new pseudonyms of the hosts in
cases, so that cases keep their numbers and verdicts. No IP addresses are sent.
Restart the collectors immediately afterwards.`,
		Args: cobra.NoArgs,
	}
	key := AddKeyFlag(cmd)
	ask := query.AddServerFlag(cmd)
	forget := cmd.Flags().Bool("forget-cases", false, "do not contact the appliance; all groups become new cases, without verdicts")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		keys, err := OpenKeys(*key)
		if err != nil {
			return err
		}
		defer keys.Wipe()
		var cases api.Names
		if !*forget {
			if err := ask().Get(cmd.Context(), "/api/v1/names", &cases); err != nil {
				return fmt.Errorf("keys not rotated, because cases would lose their verdicts (use --forget-cases to accept that): %w", err)
			}
		}
		g, err := keys.Rotate()
		if err != nil {
			return err
		}
		if err := rename(cmd.Context(), ask(), keys.Keys, cases.Hosts); err != nil {
			return fmt.Errorf("generation %d was added, but the cases were not updated; rotate again: %w", g, err)
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "generation %d is the newest of %s: restart the collectors now, so that they use it\n", g, *key)
		return err
	}
	return cmd
}

func newKeysEraseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "erase GENERATION",
		Short: "destroy a generation's secret, so that its pseudonyms and names can never be revealed again",
		Args:  cli.WantOne("the number of a generation"),
	}
	key := AddKeyFlag(cmd)
	table := addTableFlag(cmd, key)
	sure := cmd.Flags().Bool("yes", false, "confirm that the secret is to be destroyed")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		g, err := strconv.ParseUint(args[0], 10, 8)
		if err != nil {
			return fmt.Errorf("generation %q: want a number from 1 to 255", args[0])
		}
		if !*sure {
			return fmt.Errorf("erasing generation %d cannot be undone, and collectors use an old generation until they restart: restart them first, then repeat with --yes", g)
		}
		keys, err := OpenKeys(*key)
		if err != nil {
			return err
		}
		if err := table.check(); err != nil {
			return err
		}
		if use := useOf(flow.Generation(g), keys.Keys, *key, table.path()); use != "" {
			return fmt.Errorf("generation %d is not erased, because %s", g, use)
		}
		if err := keys.Erase(flow.Generation(g)); err != nil {
			return err
		}
		if err := subscribers.Erase(table.path(), flow.Generation(g)); err != nil {
			return fmt.Errorf("generation %d is erased and its names are unreadable, but their files are left: %w", g, err)
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "erased generation %d; copies and backups of the file still hold it\n", g)
		return err
	}
	return cmd
}

// useOf says who on this machine still needs a former generation, and what to do. It is "" if nobody does.
func useOf(g flow.Generation, keys *pseudonym.Keys, keyFile, table string) string {
	if g == keys.Newest() {
		return "" // which cannot be erased anyway
	}
	if pseudonym.IsUsed(keyFile, g) {
		return "a running collector uses it: restart the collector first"
	}
	if sealed, err := subscribers.Generation(table, keys); err == nil && sealed == g {
		return "the table of subscribers is encrypted with it: start the collector first, which moves the table to the newest generation"
	}
	for _, file := range []string{keyFile, table} { // either may be outside the state directory
		tickets := string(report.StoreIn(filepath.Dir(file)))
		if report.Needs(tickets, keys, g) {
			return "the tickets in " + tickets + " need it: let flowhound report run for a minute first"
		}
	}
	return ""
}
