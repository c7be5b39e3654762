package keyholder

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/files"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/cover"
	"github.com/flowhound/flowhound/internal/flow"
)

// NewCustomersCommand returns flowhound customers.
func NewCustomersCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "customers [FILE...]",
		Short: "propose the prefixes for collector.customers from the traffic",
		Long: `Proposes your customer prefixes, as YAML for the configuration file. At the network edge,
nearly every link has a customer at one end. The command prints the address blocks that
cover these links, excluding scanners and popular servers. It also prints the share of
links that have no proposed customer at either end.

Without FILE, it reads the links of the running appliance and reverses their pseudonyms
in memory. This needs the key file and writes one line to the audit file. With flow files
in a format that flowhound detect reads, it needs neither the appliance nor the key file.
It never prints a host, or a prefix longer than /24 (IPv4) or /48 (IPv6).

Compare the proposal with your address plan. Blocks without traffic are missing from it,
and the networks of transit customers look like your own.`,
		Example: "  flowhound customers\n  flowhound customers conn.log.gz --output json | jq -r .prefixes[].prefix",
	}
	key := AddKeyFlag(cmd)
	audit := addAuditFlag(cmd, key)
	table := addTableFlag(cmd, key)
	ask := query.AddServerFlag(cmd)
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, paths []string) error {
		links := cover.New()
		var damaged, err error
		if len(paths) > 0 {
			damaged, err = files.AddLinks(cmd, links, paths)
		} else {
			err = addWindowLinks(cmd, links, ask(), *key, audit(), table)
		}
		if err != nil {
			return err
		}
		p := links.Propose()
		switch {
		case p.Links == 0 && len(paths) == 0:
			return errors.New("customers: " + strings.TrimSpace(query.NoFlows))
		case len(p.Prefixes) == 0:
			return cmp.Or(damaged, fmt.Errorf("customers: no prefix stands out in %s: a proposal needs answered connections to many networks", finding.Plural(p.Links, "link")))
		case *output == cli.JSON:
			return errors.Join(damaged, cli.PrintJSON(cmd.OutOrStdout(), p))
		}
		return errors.Join(damaged, printProposal(cmd.OutOrStdout(), p))
	}
	return cmd
}

// ProposeCustomers returns what flowhound customers proposes for a running appliance. The file of
// subscribers need not exist.
func ProposeCustomers(cmd *cobra.Command, c *query.Client, keyFile, audit, subscribersFile string) (cover.Proposal, error) {
	if _, err := os.Stat(subscribersFile); err != nil {
		subscribersFile = ""
	}
	links := cover.New()
	err := addWindowLinks(cmd, links, c, keyFile, audit, tableFile{&subscribersFile, &keyFile})
	return links.Propose(), err
}

// addWindowLinks adds the links of the running appliance, and notes that in the audit file.
// Links of another key file or of an erased generation are left out, and counted. So are those of
// subscribers without a known address.
func addWindowLinks(cmd *cobra.Command, links *cover.Links, c *query.Client, keyFile, audit string, file tableFile) error {
	keys, err := OpenKeys(keyFile)
	if err != nil {
		return err
	}
	defer keys.Wipe()
	if err := pseudonym.CheckAudit(audit); err != nil {
		return err
	}
	permuters := generations{}
	for _, g := range keys.Generations() {
		if permuters[g], err = keys.Permuter(g); err != nil {
			return err
		}
	}
	table, err := file.read(keys.Keys)
	if err != nil {
		return err
	}
	leased := leasesOf(table)
	var read, unread, unplaced int
	var refused error
	for l, err := range query.Watched(cmd, "reading links", query.Lines[query.ExportedLink](cmd.Context(), c, "/api/v1/links")) {
		if err != nil {
			return err
		}
		from, errFrom := permuters.address(l.From)
		to, errTo := permuters.address(l.To)
		if err := cmp.Or(errFrom, errTo); err != nil {
			unread, refused = unread+1, err
			continue
		}
		from, to = leased.address(from, to), leased.address(to, from)
		if !from.IsValid() || !to.IsValid() {
			unplaced++
			continue
		}
		links.Add(from, to, l.Answered)
		read++
	}
	if unplaced > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "customers: %s left out: %s has no address of their subscribers\n", finding.Plural(unplaced, "link"), file.path())
	}
	if refused != nil {
		refused = fmt.Errorf("customers: %d of %d links cannot be revealed with %s: %w", unread, read+unread, keyFile, refused)
		if read == 0 {
			return refused
		}
		fmt.Fprintln(cmd.ErrOrStderr(), refused)
	}
	r := pseudonym.Request{Time: time.Now(), User: cli.UserName(), Case: "customers", Reason: "propose collector.customers"}
	return pseudonym.Note(audit, r, fmt.Sprintf("summed up %d links by prefix, showed no address", read))
}

// leases has an address of each subscriber and IP version.
type leases map[leaseKey]netip.Addr

type leaseKey struct {
	subscriber flow.Addr
	is6        bool
}

func leasesOf(table *subscribers.Table) leases {
	all := leases{}
	for l := range table.Leases() {
		key := leaseKey{l.Subscriber, l.Prefix.Addr().Is6()}
		if known, ok := all[key]; !ok || l.Prefix.Addr().Less(known) { // the same in any order
			all[key] = l.Prefix.Addr()
		}
	}
	return all
}

// address returns a host as it is, or for a subscriber an address that it has had, if possible of the
// IP version of its peer. It returns the zero Addr if there is none.
func (all leases) address(host, peer netip.Addr) netip.Addr {
	if !holder.IsSubscriber(host) {
		return host
	}
	subscriber := flow.AddrFrom(host)
	is6 := peer.Is6() && !holder.IsSubscriber(peer)
	return cmp.Or(all[leaseKey{subscriber, is6}], all[leaseKey{subscriber, !is6}])
}

// generations are the permuters of a key file.
type generations map[flow.Generation]*pseudonym.Permuter

// address turns a printed pseudonym back.
func (all generations) address(name string) (netip.Addr, error) {
	s, g, err := flow.ParsePseudonym(name)
	if err != nil {
		return netip.Addr{}, err
	}
	if all[g] == nil {
		return netip.Addr{}, fmt.Errorf("generation %d: %w", g, pseudonym.ErrNoGeneration)
	}
	return all[g].Reveal(s)
}

// printProposal prints YAML, with everything but the prefixes in comments.
func printProposal(w io.Writer, p cover.Proposal) error {
	var b strings.Builder
	fmt.Fprintf(&b, "# Proposed from %s: %.1f %% have a customer at one end, %.1f %% have none.\n", finding.Plural(p.Links, "link"), 100*p.Covered, 100*p.NoCustomer)
	if p.NoCustomer >= query.ManyWithoutCustomer {
		b.WriteString("# Many links have no customer: prefixes are missing, or the routers export transit traffic.\n")
	}
	b.WriteString("# Compare with your address plan, add it to the configuration, and reload.\ncollector:\n  customers:\n")
	for _, x := range p.Prefixes {
		fmt.Fprintf(&b, "    - %-20s # %s %% of links\n", x.Prefix, words.Percent(x.Share))
	}
	_, err := io.WriteString(w, b.String())
	return err
}
