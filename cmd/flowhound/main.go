// Command flowhound finds peer-to-peer botnets in NetFlow, IPFIX and sFlow.
// One binary holds the whole appliance (run), its two roles (collector,
// detector), a demonstration, and the tools that analysts and key holders use
// over files; flowhound --help lists them.
package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/admin"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/files"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/cmd/internal/league"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/internal/crash"
)

func main() {
	if len(os.Args) == 2 && os.Args[1] == crash.Command {
		if err := crash.Run(os.Stdout, os.Stdin); err != nil {
			os.Exit(1)
		}
		return
	}
	crash.Exit(cli.Run(context.Background(), newRoot(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// newRoot returns the tree of all commands.
func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "flowhound",
		Short: "find infected customers in NetFlow, IPFIX and sFlow",
		Long: `FlowHound finds an ISP's infected customers in NetFlow v5/v9, IPFIX and sFlow.

It detects port scans, spam, brute force, DDoS floods, connections to listed C2 servers,
beaconing and peer-to-peer botnets. Each customer gets a bot score, with evidence for an
abuse notice. IP addresses are pseudonymised, and only the key file can reveal them.

Start here:
  flowhound demo        find bots in generated traffic, in under a minute
  flowhound run         start the appliance, then point your routers at it
  flowhound infected    list the infected customers
  flowhound cases       list the groups of suspicious hosts to triage`,
		Version:       cli.VersionText(),
		SilenceUsage:  true,
		SilenceErrors: true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.SetVersionTemplate("flowhound {{.Version}}\n")
	root.AddGroup(
		&cobra.Group{ID: "appliance", Title: "The appliance:"},
		&cobra.Group{ID: "ask", Title: "Query a running appliance:"},
		&cobra.Group{ID: "files", Title: "Analyse files:"},
		&cobra.Group{ID: "keys", Title: "With the pseudonymisation key:"},
	)
	add := func(group string, cmds ...*cobra.Command) {
		for _, c := range cmds {
			c.GroupID = group
			root.AddCommand(c)
		}
	}
	add("appliance", newRunCommand(), newCollectorCommand(), newDetectorCommand(), admin.NewInviteCommand(), admin.NewBackupCommand(), admin.NewRestoreCommand(), admin.NewFeedsCommand(), newDemoCommand(), newCheckCommand())
	add("ask", query.NewInfectedCommand(), query.NewCasesCommand(), query.NewCaseCommand(), keyholder.RemindOfRoutes(keyholder.ScreenNames(query.NewJudgeCommand())), keyholder.NewDismissCommand(), query.NewSuspectsCommand(), query.NewExplainCommand(), query.NewExportersCommand(), query.NewMembersCommand(), query.NewExportCommand())
	add("files", files.NewDecodeCommand(), files.NewRankCommand(), files.NewDetectCommand())
	add("keys", keyholder.NewKeysCommand(), keyholder.NewLookupCommand(), keyholder.NewRevealCommand(), keyholder.NewRoutesCommand(), admin.NewReportCommand(newLogger), keyholder.NewAuditCommand(), keyholder.NewCustomersCommand(), league.NewCommand(newInfoLogger))
	root.AddCommand(newVersionCommand(), newManCommand(), newTestbenchCommand())
	admin.OfferConfig(root)
	return root
}
