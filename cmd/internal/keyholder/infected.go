package keyholder

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
)

// infectedCase stands in the audit line in place of a case, unless --case names a ticket.
const infectedCase = "infected"

// infectedPage is how many hosts one request asks for: some 20 MB, well below [query.MaxAnswer].
const infectedPage = 50_000

// infectedHost is a host of the infected list with its address.
type infectedHost struct {
	Address string `json:"address"`
	api.ListedHost
	LastSeen time.Time `json:"last_seen,omitzero"`
	Network  string    `json:"network,omitempty"` // whose address it is, if a database was named
	// Flow is the evidence flow of one of its findings: see [revealCall.evidenceFlow].
	Flow *flow.Evidence `json:"flow,omitempty"`
	identity
}

// checkInfected refuses the flags that make no sense with or without --infected.
func (r *revealCall) checkInfected() error {
	switch {
	case !r.infected && r.kind != "":
		return errors.New("reveal: --kind needs --infected")
	case !r.infected:
		return nil
	case len(r.named) > 0 || r.request != "":
		return errors.New("reveal: --infected reveals the whole list: omit the pseudonym and --request")
	case ofAppliance(r.number):
		return fmt.Errorf("reveal: --infected reveals the whole list, not case %s; for a ticket number, use --case ticket-%[1]s", r.number)
	case r.only == onlyOutside:
		return errors.New("reveal: the infected list has only customers: for outside hosts, use --case without --infected")
	case r.active != "":
		return errors.New("reveal: --active does not apply to --infected: use --since to select recently active hosts")
	case r.output == feedOutput:
		return errors.New("reveal: --output feed prints the servers of one case: use --case without --infected")
	case isRoutes(r.output):
		return fmt.Errorf("reveal: --output %s blocks the hosts of one case: use --case without --infected", r.output)
	}
	r.number = cmp.Or(r.number, infectedCase)
	return nil
}

// runInfected names the hosts of the infected list, and prints them with their findings.
func (r *revealCall) runInfected() error {
	listed, err := r.getInfected()
	if err != nil {
		return err
	}
	networks, err := openNetworks(r.database)
	if err != nil {
		return err
	}
	members := make([]api.CaseMember, len(listed))
	for i, h := range listed {
		members[i].Pseudonym, members[i].Flow = h.Pseudonym, r.evidenceFlow(h.Findings)
	}
	var named []revealedHost
	var refused error
	if len(members) > 0 {
		named, refused = r.revealMembers(members)
	}
	if err := networks.name(named); err != nil || len(named) == 0 && refused != nil {
		return cmp.Or(err, refused)
	}
	hosts := make([]infectedHost, len(named))
	for i, h := range named { // in the order of the list, without those that have no address
		listed = listed[slices.IndexFunc(listed, func(l api.ListedHost) bool { return l.Pseudonym == h.Pseudonym }):]
		hosts[i] = infectedHost{"", listed[0], score.Last(listed[0].Findings), h.Network, h.Flow, h.identity}
		if h.Address.IsValid() {
			hosts[i].Address = h.Address.String()
		}
	}
	return cmp.Or(r.printInfected(r.cmd.OutOrStdout(), hosts), refused)
}

// evidenceFlow returns the newest flow of the findings that convict, nil if they have none. For a
// report it is that of the heaviest one, which gives the report its type.
func (r *revealCall) evidenceFlow(findings []score.Part) (chosen *flow.Evidence) {
	for _, p := range findings {
		if p.Convicts() && p.HasFlow() && (chosen == nil || r.output != xarfOutput && p.Flow.Time.After(chosen.Time)) {
			chosen = p.Flow
		}
	}
	return chosen
}

// getInfected returns the hosts of the list that are asked for.
func (r *revealCall) getInfected() (hosts []api.ListedHost, err error) {
	var first *api.Infected
	for c := r.ask(); first == nil || len(hosts) < first.Total; {
		page, err := query.Page{Kind: r.kind, Top: infectedPage, Offset: len(hosts)}.Get(r.cmd.Context(), c)
		if err != nil {
			return nil, err
		}
		first = cmp.Or(first, page)
		if page.Epoch.Seq != first.Epoch.Seq || page.Total != first.Total || len(page.Hosts) == 0 && page.Total > 0 {
			return nil, errors.New("reveal: the infected list changed while it was read; try again")
		}
		hosts = append(hosts, page.Hosts...)
	}
	if !first.CustomersKnown && slices.ContainsFunc(hosts, api.ListedHost.MayBeOutside) {
		if r.only != "" {
			return nil, fmt.Errorf("--only %s: no host is known as a customer: set collector.customers", r.only)
		}
		fmt.Fprint(r.cmd.ErrOrStderr(), query.NoCustomers)
	}
	return slices.DeleteFunc(hosts, func(h api.ListedHost) bool { return score.Last(h.Findings).Before(r.joined) }), nil
}

func (r *revealCall) printInfected(w io.Writer, hosts []infectedHost) error {
	switch r.output {
	case cli.JSON:
		return cli.PrintJSON(w, hosts)
	case xarfOutput:
		return r.reportInfected(w, hosts)
	}
	list := cli.Listing{Columns: slices.Concat([]string{"address", "pseudonym", "score", "last_seen", "kinds", "cases", "findings", "network"}, flowColumns, accountColumns)}
	short := cli.Listing{Columns: []string{"bot_score", "last_seen", "address"}, Sentences: true, Outro: "\n" + finding.Plural(len(hosts), "infected host") + "\n"}
	for _, h := range hosts {
		kinds, numbers := words.KindsAndCases(h.Findings)
		row := []any{h.address(), h.Pseudonym, h.Score, h.LastSeen, kinds, numbers, words.Findings(h.Findings, "; "), h.Network}
		list.Rows = append(list.Rows, slices.Concat(row, flowCells(h.Flow, h.Public), h.cells()))
		text := strings.TrimSpace(cmp.Or(h.address(), "-") + " " + h.Network)
		if h.account != (account{}) {
			text += "\nsubscriber " + escape.Line(h.say())
		}
		if h.Flow != nil {
			text += "\nsent " + sayFlow(h.Flow, h.Public)
		}
		short.Rows = append(short.Rows, []any{h.Score, h.LastSeen, text + "\n" + words.Findings(h.Findings, "\n")})
	}
	list.Short = &short
	return list.Print(w, r.output)
}

// reportInfected prints a report for each host. Hints are no part of it.
func (r *revealCall) reportInfected(w io.Writer, hosts []infectedHost) error {
	servers, refused := r.revealServers(hosts)
	hosts = slices.DeleteFunc(hosts, func(h infectedHost) bool { return !r.reportable(h.Pseudonym, h.Flow, &h.identity) })
	incidents := make([]xarf.Incident, len(hosts))
	for i, h := range hosts {
		incidents[i].Host = h.host
		if p, ok := c2Finding(h.Findings); ok {
			incidents[i].Server = servers[p.Server]
			incidents[i].ServerPort = p.Flow.DstPort
		}
		var family string
		for _, p := range leadInfection(h.Findings) {
			family = cmp.Or(family, p.Malware())
		}
		for _, p := range h.Findings {
			if !p.Convicts() {
				continue
			}
			f := xarf.Finding{Kind: p.Kind, Text: words.Finding(p), Family: family}
			if p.HasFlow() { // the first such finding has the host's flow, and the report uses no other
				f.Flow, f.Public = h.Flow, h.Public
			}
			incidents[i].Findings = append(incidents[i].Findings, f)
		}
	}
	return cmp.Or(r.report(w, incidents), refused)
}

// leadInfection returns the convicting findings of the infection whose flow a host's report has.
func leadInfection(findings []score.Part) []score.Part {
	convicting := slices.DeleteFunc(slices.Clone(findings), func(p score.Part) bool { return !p.Convicts() })
	i := slices.IndexFunc(convicting, score.Part.HasFlow)
	if i < 0 {
		return nil
	}
	lead := convicting[i]
	return advice.SameInfection(lead, slices.Delete(convicting, i, i+1))
}

// c2Finding returns the heaviest finding of the [leadInfection] that has a flow to a listed server.
func c2Finding(findings []score.Part) (score.Part, bool) {
	findings = leadInfection(findings)
	i := slices.IndexFunc(findings, func(p score.Part) bool { return p.Server != "" && p.HasFlow() })
	if i < 0 {
		return score.Part{}, false
	}
	return findings[i], true
}

// revealServers returns the C2 servers of some hosts by pseudonym, as far as the key file has them.
func (r *revealCall) revealServers(hosts []infectedHost) (map[string]netip.Prefix, error) {
	servers := map[string]netip.Prefix{}
	var members []api.CaseMember
	for _, h := range hosts {
		p, ok := c2Finding(h.Findings)
		if _, known := servers[p.Server]; ok && !known {
			servers[p.Server] = netip.Prefix{}
			members = append(members, api.CaseMember{Pseudonym: p.Server})
		}
	}
	if members == nil {
		return nil, nil
	}
	named, err := r.revealMembers(members)
	for _, s := range named {
		servers[s.Pseudonym] = s.host
	}
	return servers, err
}
