package keyholder

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/remark"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// ScreenNames makes flowhound judge refuse a subscriber's name, if its user can read the key file of
// --config, or else the default one. A detector on another node cannot tell a name.
func ScreenNames(judge *cobra.Command) *cobra.Command {
	run := judge.RunE
	judge.RunE = func(cmd *cobra.Command, args []string) error {
		key := cmp.Or(cli.Configured(cmd, cli.KeyFile), defaults.KeyFile())
		path := cli.Configured(cmd, cli.SubscribersFile)
		table, err := tableFile{&path, &key}.readIfKeyHolder()
		if err != nil {
			return fmt.Errorf("judge: %w", err)
		}
		if err := remark.Check(table, cmd.Flag("note").Value.String()); err != nil {
			return fmt.Errorf("judge: --note: %w", err)
		}
		if err := remark.CheckLabel(table, cmd.Flag("family").Value.String()); err != nil {
			return fmt.Errorf("judge: --family: %w", err)
		}
		return run(cmd, args)
	}
	return judge
}

// readIfKeyHolder is read for a command that needs no key. Without one the table is empty.
func (f tableFile) readIfKeyHolder() (*subscribers.Table, error) {
	keys, err := pseudonym.ReadKeyFile(*f.key)
	if err != nil {
		return subscribers.New(pseudonym.Namer{}, 64), nil
	}
	defer keys.Wipe()
	return f.read(keys.Keys)
}

// checkReason refuses the name of any subscriber in the reason of a dismissal.
func (c *dismissCall) checkReason() error {
	if c.dismissal.Reason == "" {
		return nil
	}
	table, err := c.table.readIfKeyHolder()
	if err != nil {
		return err
	}
	if err := remark.Check(table, c.dismissal.Reason); err != nil {
		return fmt.Errorf("--reason: %w", err)
	}
	return nil
}

// checkRemarks refuses a name in place of a ticket's number, and notes whether the reason may leave the audit file.
func (r *revealCall) checkRemarks(table *subscribers.Table) error {
	r.unfitReason = remark.Check(table, r.reason)
	if err := remark.Check(table, r.number); err != nil && !ofAppliance(r.number) {
		return fmt.Errorf("reveal: --case: %w", err)
	}
	return nil
}
