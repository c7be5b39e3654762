package query

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/escape"
)

// NewJudgeCommand returns flowhound judge.
func NewJudgeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "judge N... botnet|harmless|later|open",
		Short: "triage cases: set the verdict botnet, harmless or later",
		Long: `Sets the verdict of one or more cases, such as 3 5 8-11.

  botnet    confirms the case; --family names the malware family
  harmless  marks the case as a false positive; requires --reason
  later     postpones the case for --days
  open      undoes the last verdict

The verdict applies at once to cases, bot scores, metrics and alerts, and it survives
restarts. A harmless or postponed case reopens automatically when it gains feed matches
or doubles in size. Open cases that behave like a named family are marked as such.
To clear one customer instead of a whole case, use flowhound dismiss.

The verdict botnet releases the notices of the customers that the case has now. Those of
later members wait for review, unless their kind is in report.automatic. Repeat the verdict
to cover them, or add --future-members to send their notices unseen.

On a case of shared servers, botnet confirms the proposed servers as C2 servers for
` + strconv.Itoa(cases.ListingDays) + ` days, or for --days. From the next analysis, their clients get the finding c2. flowhound case
shows why the other servers are left out; change that with --list and --leave-out. A new server
that takes over the bots of a confirmed one is confirmed too. Repeat the verdict to renew the
confirmation, or to change the servers. Any other verdict ends it, and retracts its notices.

` + reasonsText(),
		Example: "  flowhound judge 7 harmless --reason file-sharing\n  flowhound judge 3 5 8-11 harmless --reason file-sharing\n  flowhound judge 8 later --days 14\n  flowhound judge 9 botnet --family pushdo\n  flowhound judge 9 botnet --leave-out p1.1.k5xw2ab7",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) < 2 {
				return errors.New("judge: want one or more case numbers, then botnet, harmless, later or open")
			}
			return nil
		},
	}
	ask := AddServerFlag(cmd)
	reason := cmd.Flags().String("reason", "", "the `reason` for the verdict; required for harmless")
	family := cmd.Flags().String("family", "", "with botnet: the `name` of the malware family")
	future := cmd.Flags().Bool("future-members", false, "with botnet: also send the notices of members that join later, without a review")
	note := cmd.Flags().String("note", "", "one line of `text`, such as a ticket number; must not contain IP addresses or subscribers' names")
	days := cmd.Flags().Int("days", 7, "with later: reopen the case after `N` days; with botnet: confirm its servers for N days, instead of "+strconv.Itoa(cases.ListingDays))
	var change serverChange
	cmd.Flags().StringSliceVar(&change.list, "list", nil, "with botnet: also confirm this `server`, given by its pseudonym or the beginning of it, or this pool")
	cmd.Flags().StringSliceVar(&change.leaveOut, "leave-out", nil, "with botnet: do not confirm this `server` or pool, or end its confirmation and that of its successors")
	cmd.ValidArgsFunction = func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return []string{cases.Botnet, cases.Harmless, cases.Later, cases.Open}, cobra.ShellCompDirectiveNoFileComp
		}
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	_ = cmd.RegisterFlagCompletionFunc("reason", func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 1 {
			return cases.Reasons[args[len(args)-1]], cobra.ShellCompDirectiveNoFileComp
		}
		return nil, cobra.ShellCompDirectiveNoFileComp
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		v := wire.Verdict{Is: args[len(args)-1], Reason: *reason, Family: *family, By: cli.UserName(), Note: *note, FutureMembers: *future}
		if v.Is == cases.Later || cmd.Flags().Changed("days") {
			v.Days = *days
		}
		numbers, err := ParseRanges(args[:len(args)-1])
		if err != nil {
			return fmt.Errorf("judge: %w", err)
		}
		// The detector would refuse an address too, but must not even receive one.
		if err := wire.CheckRemark(v.Note); err != nil {
			return fmt.Errorf("judge: --note: %w", err)
		}
		if err := wire.CheckRemark(v.Family); err != nil {
			return fmt.Errorf("judge: --family: %w", err)
		}
		if err := wire.CheckRemark(v.Reason); err != nil {
			return fmt.Errorf("judge: --reason: %w", err)
		}
		if err := change.check(v.Is, len(numbers)); err != nil {
			return fmt.Errorf("judge: %w", err)
		}
		server := ask()
		if err := change.apply(cmd.Context(), server, numbers[0], &v); err != nil {
			return fmt.Errorf("judge: %w", err)
		}
		for _, n := range numbers {
			var c api.CaseDetails
			var no *refusal // of this case: the others can still be judged
			switch failed := server.Post(cmd.Context(), fmt.Sprintf("/api/v1/cases/%d/verdict", n), v, &c); {
			case errors.As(failed, &no):
				err = errors.Join(err, failed)
			case failed != nil:
				return errors.Join(err, failed)
			default:
				fmt.Fprintln(cmd.OutOrStdout(), escape.Line(headline(c.Case)))
				warnOfServers(cmd.ErrOrStderr(), &c)
			}
		}
		return err
	}
	return cmd
}

// reasonsText lists the reasons that a verdict can have.
func reasonsText() string {
	text := "Reasons:"
	for _, is := range []string{cases.Botnet, cases.Harmless, cases.Later} {
		text += fmt.Sprintf("\n  %-10s%s", is, strings.Join(cases.Reasons[is], ", "))
	}
	return text
}
