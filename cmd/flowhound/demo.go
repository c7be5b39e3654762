package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// trafficFlags shape the measured network. Without them, the demo plays its story.
var trafficFlags = []string{"hosts", "bots", "botnet", "seed", "view", "probes", "web", "no-prefixes", "sampling", "outbound", "known"}

func newDemoCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "play the whole job at a made-up ISP, from the first report to a verified cleanup",
		Long: `Plays three days of a made-up ISP on a temporary appliance, in about half a minute: abuse
reports and a scan, a C2 server, a verdict, tickets, the walled garden, a false claim, a
verified cleanup and a move. Each line is read from the appliance. The exit status is 0 if
all of that has happened, and no innocent line was notified.

With --keep, the network then goes on in real time. Its console is on loopback, and shows
names without a login until you add one.

With --output json, or any flag that shapes the traffic, the demo measures detection in a
large network instead. It sends NetFlow v5, v9 and IPFIX over UDP, and RADIUS accounting. It
prints the output of flowhound infected and flowhound cases, and the ground truth.

That traffic hides a C2 server that is in no feed: 30 customers use it, and 8 of them scan.
It also hides a Kademlia botnet on 1 % of the hosts. In addition, three customers scan, two
send spam, and three connect to known C2 servers. Background scanning and web traffic are
reduced so that the demo takes about a minute. For the volume of a real day, use
--probes 6600 --web 2000.

Its exit status is 0 if the Kademlia botnet was found. That requires at least 90 % of its
bots to be in cases, and its case to rank first among the P2P groups. File sharers also
form cases, further down the list.

With --sampling, the traffic is one day at the edge of an ISP with 50,000 customers
(--hosts), at realistic packet rates. It hides five botnets of 100 customers each (--bots).
The exit status is then 0 if all of these hold:

  - 85 % of each of the two busy botnets are in cases.
  - Those cases consist of at least 95 % bots, and are not rated probably harmless.
  - No benign customer is on the infected list.`,
		Example: "  flowhound demo\n  flowhound demo --keep\n  flowhound demo --hosts 30000\n  flowhound demo --view edge\n  flowhound demo --sampling 1000 --outbound --known 5\n  flowhound demo --output json | jq '.tpr, .fpr'",
		Args:    cobra.NoArgs,
	}
	c := testbench.DefaultDemoConfig()
	cmd.Flags().IntVar(&c.Hosts, "hosts", c.Hosts, "`number` of hosts in the ISP's traffic")
	cmd.Flags().Float64Var(&c.Share, "bots", c.Share, "`share` of the hosts that are bots")
	cmd.Flags().StringVar((*string)(&c.Botnet), "botnet", string(c.Botnet), "P2P `topology` of the botnet: "+strings.Join(overlays(), ", "))
	_ = cmd.RegisterFlagCompletionFunc("botnet", cobra.FixedCompletions(overlays(), cobra.ShellCompDirectiveNoFileComp))
	cmd.Flags().Uint64Var(&c.Seed, "seed", c.Seed, "random seed (a `number`) for the generated network")
	cmd.Flags().StringVar((*string)(&c.View), "view", string(c.View), "`full|edge`: export all traffic, or only the links to and from subscribers, as an ISP's edge does")
	cmd.Flags().Float64Var(&c.Around.Probes, "probes", c.Around.Probes, "`number` of probes from the Internet per subscriber address")
	cmd.Flags().Float64Var(&c.Around.Web, "web", c.Around.Web, "`number` of additional web connections per subscriber")
	cmd.Flags().BoolVar(&c.NoPrefixes, "no-prefixes", false, "leave collector.customers empty and send no accounting, so that probes reach the graph")
	runSampled := addSampledDemo(cmd)
	keep := cmd.Flags().Bool("keep", false, "keep the appliance running until Ctrl-C, so that you can explore it")
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		ctx, cancel := signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
		defer cancel()
		if *output != cli.JSON && !slices.ContainsFunc(trafficFlags, cmd.Flags().Changed) {
			return playStory(ctx, cmd.OutOrStdout(), *keep)
		}
		c.Progress = cmd.ErrOrStderr()
		run := runDemo
		if cmd.Flags().Changed("sampling") {
			run = runSampled
		} else if cmd.Flags().Changed("outbound") || cmd.Flags().Changed("known") {
			return errors.New("demo: --outbound and --known need --sampling")
		}
		demo, err := run(ctx, c)
		if err != nil && ctx.Err() != nil {
			return errors.New("demo: interrupted")
		}
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, demo.Appliance.Stop()) }()
		next := cmd.OutOrStdout()
		if *output == cli.JSON {
			next = cmd.ErrOrStderr()
			err = printDemoJSON(ctx, cmd, demo)
		} else {
			err = printDemo(ctx, cmd.OutOrStdout(), demo)
		}
		if err != nil {
			return err
		}
		if *keep {
			fmt.Fprintf(next, lookAround, os.Args[0], demo.Appliance.HTTPAddress(), demo.Appliance.StateDir, firstCase(ctx, demo), lookupLine(os.Args[0], demo.Appliance))
			<-ctx.Done()
		} else {
			fmt.Fprintf(next, whatNext, os.Args[0])
		}
		if !demo.found {
			return cli.ErrNo
		}
		return nil
	}
	return cmd
}

// shownDemo is a demonstration of either kind that has its result.
type shownDemo struct {
	Appliance *testbench.Appliance
	result    any         // for programs
	truth     cli.Listing // for people
	found     bool
	unlisted  *testbench.UnlistedServer // nil if the traffic hides no C2 server
}

func runDemo(ctx context.Context, c testbench.DemoConfig) (*shownDemo, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("demo: %w", err)
	}
	d, err := testbench.RunDemo(ctx, c)
	if err != nil {
		return nil, err
	}
	return &shownDemo{Appliance: d.Appliance, result: d.DemoResult, truth: listDemo(&d.DemoResult), found: d.Found, unlisted: d.Unlisted}, nil
}

const (
	truthIntro = "\nThe output above is what an operator sees. This is the ground truth:\n\n"
	lostFlows  = "%d flow records were lost because the UDP receive buffer was too small\n"
)

// lookAround says what to do with a demonstration's appliance; its arguments are the
// program, the appliance's HTTP address, its state directory, a case and [lookupLine].
const lookAround = `
The appliance runs until Ctrl-C. Its console is at http://%[2]s/
Try these commands in another terminal:

  export FLOWHOUND_HTTP_LISTEN=%[2]s FLOWHOUND_STATE_DIR=%[3]s
  %[1]s infected
  %[1]s cases
  %[1]s case %[4]d
  %[1]s judge %[4]d botnet
%[5]s  %[1]s reveal --case %[4]d --reason demonstration
`

// whatNext ends a demonstration; its argument is the program.
const whatNext = `
Next steps:

  %[1]s demo --keep     play the whole job at a small ISP, and open its console
  %[1]s run             start the appliance, and point a router's NetFlow at UDP port 2055
`

// How many infected customers and how many cases of a demonstration people see.
const shownInfected, shownCases = 8, 10

// printDemo prints the case of the unknown C2 server, what an operator sees, and then the truth.
func printDemo(ctx context.Context, w io.Writer, demo *shownDemo) error {
	client := query.NewClient(demo.Appliance.HTTPAddress(), "")
	infected, err := query.Page{Top: shownInfected}.Get(ctx, client)
	if err != nil {
		return err
	}
	var seen api.Cases
	if err := client.Get(ctx, "/api/v1/cases?top=20", &seen); err != nil {
		return err
	}
	fmt.Fprint(w, describeUnlisted(demo.unlisted))
	cases := query.ListCases(&seen)
	cases.Short.Intro = "\n" + cases.Short.Intro
	if err := errors.Join(query.ListInfected(infected).Print(w, cli.Table), cases.Print(w, cli.Table)); err != nil {
		return err
	}
	return demo.truth.Print(w, cli.Table)
}

// printDemoJSON prints the result, with the move of a C2 server that a second, small appliance follows.
func printDemoJSON(ctx context.Context, cmd *cobra.Command, demo *shownDemo) (err error) {
	if u := demo.unlisted; u != nil { // the result has the same pointer
		if u.Move, err = testbench.RunMove(ctx, cmd.ErrOrStderr()); err != nil {
			return fmt.Errorf("demo: %w", err)
		}
	}
	return cli.PrintJSON(cmd.OutOrStdout(), demo.result)
}

// lookupLine returns the line of lookAround that looks up a subscriber, "" if there are none.
func lookupLine(program string, a *testbench.Appliance) string {
	if !a.HasSubscribers() {
		return ""
	}
	return fmt.Sprintf("  %s lookup %s\n", program, a.InfectedName())
}

// firstCase returns the number of the unknown C2 server's case, or else of the one that flowhound cases
// lists first, 1 if there is none. Numbers depend on the epochs that ran while the flows were sent.
func firstCase(ctx context.Context, demo *shownDemo) uint32 {
	if u := demo.unlisted; u != nil && u.Case != 0 {
		return u.Case
	}
	var seen api.Cases
	if err := query.NewClient(demo.Appliance.HTTPAddress(), "").Get(ctx, "/api/v1/cases?top=1", &seen); err != nil || len(seen.Cases) == 0 {
		return 1
	}
	return seen.Cases[0].Number
}

// describeCustomers says how many customers of each sort are on the infected list.
func describeCustomers(c testbench.Customers) string {
	var b strings.Builder
	b.WriteString("\non the infected list:\n")
	line := func(s testbench.Share, who string) {
		fmt.Fprintf(&b, "  %d of %d %s", s.Infected, s.Hosts, who)
		if s.Watch > 0 {
			fmt.Fprintf(&b, "; %d on the watch list", s.Watch)
		}
		b.WriteByte('\n')
	}
	line(c.Singles["scan"], "scanners")
	line(c.Singles["spam"], "spammers")
	line(c.Singles["c2"], "bots that connect to a known C2 server")
	if c.Quiet.Hosts > 0 {
		line(c.Quiet, "hidden bots of the unknown C2 server")
	}
	line(c.Botnet, "customers in the botnet")
	line(c.Benign, "benign customers")
	if c.Outside > 0 {
		fmt.Fprintf(&b, "  %d outside hosts, because no customer prefixes are set\n", c.Outside)
	}
	return b.String()
}

// describeUnlisted says whether the C2 server was found that no feed lists. u may be nil.
func describeUnlisted(u *testbench.UnlistedServer) string {
	switch {
	case u == nil:
		return ""
	case u.Case == 0:
		return fmt.Sprintf("The C2 server %s, which is in no feed, was NOT found.\n\n", u.Server)
	}
	return fmt.Sprintf("The C2 server %s, which is in no feed, was found. Case %d says:\n  %s\n"+
		"Its other clients are hidden bots: they only talk to this server.\n"+
		"They move to the infected list with the verdict: flowhound judge %[2]d botnet\n\n", u.Server, u.Case, u.Says)
}

// listDemo lists the first cases beside the truth, and says how much was found.
func listDemo(r *testbench.DemoResult) cli.Listing {
	list := cli.Listing{Intro: truthIntro, Columns: []string{"case", "kind", "hosts", "bots", "significance"}}
	for _, c := range r.Cases[:min(shownCases, len(r.Cases))] {
		var gain any
		if !c.Singles {
			gain = c.Gain
		}
		list.Rows = append(list.Rows, []any{c.Number, c.Kind, c.Hosts, c.Bots, gain})
	}
	beside, apart := 0, 0 // hosts in cases that are bots for the most part, and in others
	for _, c := range r.Cases {
		switch {
		case c.Singles:
		case 2*c.Bots > c.Hosts:
			beside += c.Hosts - c.Bots
		default:
			apart += c.Hosts
		}
	}
	var b strings.Builder
	if more := len(r.Cases) - shownCases; more > 0 {
		fmt.Fprintf(&b, "… and %d more\n", more)
	}
	if len(r.Cases) > 0 {
		fmt.Fprintf(&b, "\n%s: %s\n%s\n", group.Overlay, all.KindOf(group.Overlay).Is, query.GainText)
	}
	fmt.Fprintf(&b, "\n%d flow records in %d packets for %d hosts, in %.0f s\n", r.Flows, r.Packets, r.Hosts, r.Seconds)
	fmt.Fprintf(&b, "background traffic: %.0f probes and %.0f web connections per subscriber (a real day has %.0f and %.0f);\nthis traffic and the targets of the single bots add further hosts\n",
		r.Around.Probes, r.Around.Web, traffic.DefaultEdge().Probes, traffic.DefaultEdge().Web)
	if r.Lost > 0 {
		fmt.Fprintf(&b, lostFlows, r.Lost)
	}
	whose := map[testbench.View]string{testbench.Full: "bots inside and outside the ISP", testbench.Edge: "bots among the subscribers"}[r.View]
	fmt.Fprintf(&b, "found %.0f of %d %s (%.2f %%), with %d other hosts in their cases: the botnet was %s\n",
		r.TPR*float64(r.Bots), r.Bots, whose, 100*r.TPR, beside, map[bool]string{true: "found", false: "NOT found"}[r.Found])
	if apart > 0 {
		fmt.Fprintf(&b, "%d hosts are in other cases: file sharing\n", apart)
	}
	b.WriteString(describeCustomers(r.Customers))
	if u := r.Unlisted; u != nil && u.Case != 0 {
		fmt.Fprintf(&b, "The unknown C2 server and its hidden bots are case %d.\n", u.Case)
	}
	if r.View == testbench.Full {
		fmt.Fprintf(&b, "\nIn this demo, the routers saw all connections between bots. An ISP's edge sees only %s %% of them.\nUse --view edge to see what is found there.\n", words.Percent(r.EdgeShare))
	} else {
		fmt.Fprintf(&b, "\nThese results are from an ISP's edge alone, which sees %s %% of the links between bots.\n", words.Percent(r.EdgeShare))
	}
	list.Outro = b.String()
	return list
}

// overlays lists the botnets' names.
func overlays() []string {
	var list []string
	for _, f := range botnet.Families {
		list = append(list, string(f))
	}
	return list
}
