// Command flowhound tells an ISP which of its customers are infected, from the NetFlow, IPFIX
// or sFlow of its routers, from threat feeds and from abuse reports. One binary holds the
// appliance (run), its two roles (collector, detector), the commands of an abuse desk, and the
// analysis of flow files; flowhound --help lists them.
package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/admin"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/files"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/cmd/internal/league"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/setup"
	"github.com/flowhound/flowhound/internal/crash"
)

func main() {
	if len(os.Args) == 2 && os.Args[1] == crash.Command {
		if err := crash.Run(os.Stdout, os.Stdin); err != nil {
			os.Exit(1)
		}
		return
	}
	cobra.EnableCommandSorting = false // the help lists the commands in the order of their use
	crash.Exit(cli.Run(context.Background(), newRoot(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// newRoot returns the tree of all commands.
func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "flowhound",
		Short: "find infected customers in NetFlow, IPFIX and sFlow",
		Long: `FlowHound tells an ISP which of its customers are infected, from NetFlow, IPFIX or sFlow.

It finds port scans, spam, brute force, DDoS floods, connections to known C2 servers and
P2P botnets. From known bots, also those of abuse reports, it finds unknown C2 servers and
their hidden bots. It names the subscriber, and sends a notice with evidence to your ticket
system. Stored traffic has pseudonyms instead of IP addresses.

Start with flowhound setup, or see it work without a router: flowhound demo.`,
		Version:       cli.VersionText(),
		SilenceUsage:  true,
		SilenceErrors: true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.SetVersionTemplate("flowhound {{.Version}}\n")
	addDailyCommands(root)
	addAdvancedCommands(root)
	root.AddCommand(newVersionCommand(), newManCommand(), newTestbenchCommand(), admin.NewUnitConditionCommand())
	admin.OfferConfig(root)
	return root
}

// addDailyCommands adds the commands that lead the help: all that a small installation needs.
func addDailyCommands(root *cobra.Command) {
	addGroup(root, "Daily work:",
		setup.NewCommand(),
		newRunCommand(),
		admin.NewStatusCommand(),
		newCheckCommand(),
		query.NewExportersCommand(),
		admin.NewFeedsCommand(),
		query.NewInfectedCommand(),
		query.NewCasesCommand(),
		query.NewCaseCommand(),
		keyholder.RemindOfRoutes(keyholder.ScreenNames(query.NewJudgeCommand())),
		keyholder.NewDismissCommand(),
		keyholder.NewLookupCommand(),
		keyholder.NewRevealCommand(),
		admin.NewReportCommand(newLogger),
		admin.NewLoginCommand(),
	)
	addGroup(root, "Try it without a router:",
		newDemoCommand(),
		savingMemory(files.NewDetectCommand()),
	)
}

func addAdvancedCommands(root *cobra.Command) {
	addGroup(root, "Advanced, administration:",
		keyholder.NewCustomersCommand(),
		admin.NewBackupCommand(),
		admin.NewRestoreCommand(),
		keyholder.NewKeysCommand(),
		keyholder.NewAuditCommand(),
		keyholder.NewRoutesCommand(),
	)
	addGroup(root, "Advanced, analysis:",
		query.NewExplainCommand(),
		query.NewSuspectsCommand(),
		query.NewExportCommand(),
		files.NewDecodeCommand(),
		files.NewRankCommand(),
	)
	addGroup(root, "Advanced, several nodes or operators:",
		newCollectorCommand(),
		newDetectorCommand(),
		admin.NewInviteCommand(),
		query.NewMembersCommand(),
		league.NewCommand(newInfoLogger),
	)
}

// addGroup adds commands that the help lists under one title.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, c := range commands {
		c.GroupID = title
		root.AddCommand(c)
	}
}

// savingMemory makes a command that holds a graph collect its garbage as a detector does.
func savingMemory(cmd *cobra.Command) *cobra.Command {
	cmd.PreRun = func(*cobra.Command, []string) { app.SaveMemory(app.DetectorOnly) }
	return cmd
}
