package keyholder

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// noHolderCase stands in the audit line in place of a case.
const noHolderCase = "no-holder"

// runNoHolder prints the rows of abuse reports that name no subscriber.
func (r *revealCall) runNoHolder() error {
	hasOtherChoice := r.infected || len(r.named) > 0 || cmp.Or(r.request, r.number, r.kind, r.since, r.active, r.only) != ""
	switch {
	case hasOtherChoice:
		return errors.New("reveal: --no-holder shows all such rows: omit the other ways to select hosts")
	case r.output != cli.Table && r.output != cli.CSV && r.output != cli.JSON:
		return fmt.Errorf("reveal: --output %s needs hosts, and these rows have none", r.output)
	case strings.TrimSpace(r.reason) == "":
		return errors.New("reveal: --reason is required: it goes into the audit line")
	}
	if err := r.table.check(); err != nil {
		return err
	}
	keys, err := OpenKeys(*r.key)
	if err != nil {
		return err
	}
	defer keys.Wipe()
	kept, err := reportfile.Read(reportfile.Path(r.table.path()), keys.Keys)
	if err != nil {
		return err
	}
	request := CommandRequest(r.cmd)
	request.Case = noHolderCase
	request.Reason = r.reason
	if err := pseudonym.Note(r.audit(), request, fmt.Sprintf("shown: %d reported rows without a holder", len(kept.NoHolder))); err != nil {
		return err
	}
	if r.output == cli.JSON {
		return cli.PrintJSON(r.cmd.OutOrStdout(), append([]reportfile.Row{}, kept.NoHolder...))
	}
	if len(kept.NoHolder) == 0 && r.output == cli.Table {
		_, err := fmt.Fprintln(r.cmd.ErrOrStderr(), "no reported row lacks a holder; without collector.subscribers, none is looked for")
		return err
	}
	list := cli.Listing{Columns: []string{"time", "address", "port", "family", "feed", "file", "why"}}
	for _, row := range kept.NoHolder {
		list.Rows = append(list.Rows, []any{exactly(row.Time), row.Address.String(), query.UnlessZero(int(row.Port)), row.Family, row.Feed, row.File, row.Why})
	}
	return list.Print(r.cmd.OutOrStdout(), r.output)
}
