package keyholder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/escape"
)

// NewRevealCommand returns flowhound reveal.
func NewRevealCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "reveal [PSEUDONYM]",
		Short: "turn pseudonyms back into IP addresses and subscribers, and log each in the audit file",
		Long: `Shows the IP addresses behind pseudonyms. It needs the key file. Before it prints anything,
it writes one line per host to the audit file, with the user, time, case and reason.
The lines form a hash chain, which --verify checks.

Select the hosts in one of these ways:

  --infected  the infected list, with each host's bot score and findings; narrow it
              with --kind, or with --since to the hosts seen since then
  --case N    all hosts of a case, including those that left it in the last week
  PSEUDONYM   one host; --case is still required, for the audit file
  --request   a request file saved from the console, with the pseudonyms, the case and
              the reason; use it where you cannot reach the appliance

--no-holder shows the rows of abuse reports that name no subscriber instead, and why.

For a case, --since selects the hosts that joined since a given time, and --active the
hosts that sent traffic since then. --only selects customers or outside hosts.

FLOW is the latest flow that the host sent: the time to the second, the protocol, the source
and destination port, and the public address if the host is behind CGNAT. Use it to find
the subscriber in your RADIUS, DHCP or NAT logs. The time is corrected to the collector's
clock, so run NTP there. An IPv6 host is shown as a prefix.

SUBSCRIBER is the holder of that flow's address and its accounting session, if the collector
has collector.subscribers. "unconfirmed" means that no accounting records prove that
the subscriber had the address then. "disputed" means that the flow may be somebody else's:
then nobody is named, and the host gets neither a report nor a route. A subscriber without
a flow is shown with the address that it holds now.

` + query.ContactsText + `
UNTIL is when a former member was last in the case. OWN_PORT is the host's own port that
other hosts of the case connect to. NETWORK is the AS and its owner: of every host with
--networks, or else of outside hosts if --config has asn_database (not in CSV).

--output xarf prints one abuse report per host and line (XARF 4, xarf.org), with the time
and ports of its flow. A C2 server gets no report, but is named in the reports of its bots.
A report may go to a third party, so it names no subscriber.

--output exabgp or gobgp prints one command per host that announces a blackhole route
(RTBH, RFC 7999). For a fan-out beacon, only the client gets a route. If collector.customers
is set, you must also pass --only. To remove the routes, use flowhound routes withdraw.
A subscriber gets routes for the addresses that it holds now. An address that has changed
its holder since its flow gets none.

If the hosts of a case connect to nearly the same servers, those servers get neither a
report nor a route.

A case of shared servers needs the verdict botnet for reports and routes. These cover only
the servers that the verdict confirms, and the clients that these servers convict.
--output feed prints those servers as a threat feed: CSV with port, family and expiry.`,
		Example: `  flowhound reveal --infected --reason "daily notices" --since 24h --output csv
  flowhound reveal --case 7 --reason "ticket 2026-117"
  flowhound reveal --case 7 --reason "ticket 2026-117" --output xarf --reporter "Example ISP <abuse@isp.example>"
  flowhound reveal --case 7 --reason "ticket 2026-117" --since 24h
  flowhound reveal --case 7 --reason "ticket 2026-117" --networks /usr/share/GeoIP/GeoLite2-ASN.mmdb
  flowhound reveal --case 7 --reason "ticket 2026-117" --only customers --active 1h --output gobgp | sh
  flowhound reveal --case 7 --reason "ticket 2026-117" --output feed >c2-servers.csv
  flowhound reveal --request flowhound-case-7.json
  flowhound reveal p1.1.abcdefghijklmnopqrstuvwxyz --case 7 --reason "ticket 2026-117"
  flowhound reveal --verify`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				return query.NoAddress(cmd, args[0])
			}
			return cobra.MaximumNArgs(1)(cmd, args)
		},
	}
	r := &revealCall{cmd: cmd, key: AddKeyFlag(cmd), ask: query.AddServerFlag(cmd)}
	r.audit = addAuditFlag(cmd, r.key)
	r.table = addTableFlag(cmd, r.key)
	cmd.Flags().StringVar(&r.number, "case", "", "the number `N` of the case (required); for a host that is in no case, your ticket number, such as 2026-117")
	cmd.Flags().StringVar(&r.reason, "reason", "", "`why` the addresses are needed (required)")
	cmd.Flags().StringVar(&r.request, "request", "", "read the hosts from a request `file` saved from the console, instead of querying the appliance")
	cmd.Flags().StringVar(&r.reporter, "reporter", "", "with --output xarf: the `sender` of the reports, such as \"Example ISP <abuse@isp.example>\"")
	cmd.Flags().StringVar(&r.since, "since", "", "reveal only hosts that joined the case since this `time`: 24h, 2026-12-22, or 2026-12-22T03:00:00+01:00")
	cmd.Flags().StringVar(&r.active, "active", "", "reveal only hosts whose evidence flow is from this `time` or later; same format as --since")
	cmd.Flags().StringVar(&r.only, "only", "", "reveal only `customers|outside` hosts, as defined by collector.customers")
	cmd.Flags().StringVar(&r.database, "networks", "", "show each address's AS or ISP from this MaxMind `file`, such as GeoLite2-ASN.mmdb or GeoIP2-ISP.mmdb")
	cmd.Flags().BoolVar(&r.infected, "infected", false, "reveal the infected list; --case is then optional and takes your ticket number")
	cmd.Flags().StringVar(&r.kind, "kind", "", "with --infected: only hosts with a finding of this `kind`")
	noHolder := cmd.Flags().Bool("no-holder", false, "show the rows of abuse reports for which no subscriber was found; needs only --reason")
	verify := cmd.Flags().Bool("verify", false, "verify the hash chain of the audit file, and reveal nothing")
	output := cli.AddOutputFlag(cmd, cli.CSV, xarfOutput, feedOutput, exabgp, gobgp)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *verify {
			return verifyAudit(cmd, r.audit(), *output)
		}
		r.named, r.output = args, *output
		if *noHolder {
			return r.runNoHolder()
		}
		if err := r.checkInfected(); err != nil {
			return err
		}
		if err := r.check(); err != nil {
			return err
		}
		defer r.warn()
		if r.infected {
			return r.runInfected()
		}
		return r.run()
	}
	return cmd
}

// revealCall is one call of reveal.
type revealCall struct {
	cmd   *cobra.Command
	key   *string
	audit func() string
	table tableFile
	ask   func() *query.Client

	// As they were typed.
	number, reason, request   string
	reporter, since, database string
	active, only              string
	named                     []string // one pseudonym, or none for all of the case
	output                    cli.Format
	infected                  bool
	kind                      string

	// What they mean.
	of     *api.CaseDetails // nil until the request was read, or the appliance asked
	joined time.Time
	sent   time.Time
	from   xarf.Contact
	// unfitReason says why the reason must stay out of a case's history, nil if it need not.
	unfitReason error

	warnings []string // for the end, when no progress is shown
}

func (r *revealCall) warn() {
	for _, w := range r.warnings {
		fmt.Fprintln(r.cmd.ErrOrStderr(), "warning:", escape.Line(w))
	}
}

// check reads the flags and the request. Nobody is named unless they make sense.
func (r *revealCall) check() (err error) {
	if r.request != "" {
		if len(r.named) > 0 || r.number != "" {
			return errors.New("reveal: --request already specifies the hosts and their case: omit the pseudonym and --case")
		}
		asked, err := readRequest(r.request)
		if err != nil {
			return err
		}
		r.of, r.number, r.reason = &asked.CaseDetails, strconv.Itoa(int(asked.Number)), cmp.Or(r.reason, asked.Reason)
	}
	if r.infected && strings.TrimSpace(r.reason) == "" {
		return errors.New("reveal: --reason is required: it goes into the audit line")
	}
	if strings.TrimSpace(r.number) == "" || strings.TrimSpace(r.reason) == "" {
		return errors.New("reveal: --case and --reason are required: they go into the audit line")
	}
	if err := wire.CheckRemark(r.number); err != nil {
		return fmt.Errorf("reveal: --case: %w", err)
	}
	if err := r.checkFilters(time.Now()); err != nil || r.output != xarfOutput {
		return err
	}
	if r.from, err = xarf.ParseContact(r.reporter); err != nil {
		return errors.New(`--output xarf needs --reporter "Organisation <abuse@its.domain>", with a name of at most 200 characters`)
	}
	if len(r.named) > 0 {
		return errors.New("--output xarf reports all hosts of a case: omit the pseudonym")
	}
	return nil
}

// run names the hosts, prints them, and notes that in the history of their case.
func (r *revealCall) run() error {
	progress := cli.Watch(r.cmd.ErrOrStderr(), "revealing addresses", nil)
	defer progress.Done()
	wanted, err := r.wanted()
	if err != nil {
		return err
	}
	if len(wanted) == 0 {
		progress.Done()
		_, err = fmt.Fprintf(r.cmd.ErrOrStderr(), "case %s: no host %s\n", r.number, r.sayFilters())
		return err
	}
	networks, err := openNetworks(r.database)
	if err != nil {
		return err
	}
	hosts, refused := r.revealMembers(wanted)
	if err := networks.name(hosts); err != nil || len(hosts) == 0 {
		return cmp.Or(err, refused)
	}
	r.nameOutsideHosts(hosts)
	progress.Done()
	err = r.print(r.cmd.OutOrStdout(), hosts)
	if len(r.named) == 0 {
		r.tellRevealed()
	} else if ofAppliance(r.number) {
		r.tellOneRevealed(r.named[0])
	}
	return cmp.Or(err, refused)
}

func (r *revealCall) print(w io.Writer, hosts []revealedHost) error {
	switch {
	case r.output == xarfOutput:
		return r.printReports(w, hosts)
	case r.output == feedOutput:
		return r.printFeed(w, hosts)
	case isRoutes(r.output):
		return announce(w, *r.key, r.output, r.number, r.routesOf(hosts))
	case r.output == cli.JSON:
		return cli.PrintJSON(w, hosts)
	case r.output == cli.Table && len(r.named) == 1 && r.database == "":
		line := cmp.Or(hosts[0].address(), "-") + " " + hosts[0].say()
		_, err := fmt.Fprintln(w, escape.Line(strings.TrimSpace(line)))
		return err
	}
	if r.output == cli.Table {
		for i := range hosts {
			hosts[i].Role = words.Role(hosts[i].Role)
		}
	}
	return listRevealed(hosts, r.hasNetworks(hosts)).Print(w, r.output)
}

func getCase(ctx context.Context, c *query.Client, number string) (*api.CaseDetails, error) {
	answer := new(api.CaseDetails)
	return answer, c.Get(ctx, "/api/v1/cases/"+url.PathEscape(number)+"?top=1000000", answer)
}

// isMember reports whether the appliance says that a host is in a case, or was. An error
// means that it does not answer.
func isMember(ctx context.Context, c *query.Client, number, name string) (bool, error) {
	in, err := getCase(ctx, c, number)
	if err != nil {
		return false, query.IgnoreMissing(err)
	}
	if slices.ContainsFunc(slices.Concat(in.Members, in.Former), func(m api.CaseMember) bool { return m.Pseudonym == name }) {
		return true, nil
	}
	var h api.Host // is found also by its name before the keys rotated
	err = c.Get(ctx, "/api/v1/hosts/"+url.PathEscape(name)+"?peers=0", &h)
	return h.Case == in.Number, query.IgnoreMissing(err)
}

// ofAppliance reports whether --case names a case of the appliance, which has a number.
// Other texts are a ticket of the operator's own, as in release 633de26.
func ofAppliance(number string) bool {
	_, err := strconv.ParseUint(number, 10, 32)
	return err == nil
}
