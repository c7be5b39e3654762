package truth

import (
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Report is what FlowHound says of a network, with addresses in place of pseudonyms. [FromEpoch] fills
// in all fields. A caller that only has groups fills in Cases.
type Report struct {
	Cases []Case // in the order in which an operator reads them
	// Entries has the hosts on the infected list and on the watch list. The zero entry is on neither.
	Entries map[netip.Addr]score.Entry
	// BeaconServers are the servers of all shared beacons, including the beacons that are no case.
	BeaconServers []netip.Addr
	Links         int // of the graph
}

// Case is a group of hosts with FlowHound's judgement of the group.
type Case struct {
	Summary finding.Summary
	Hosts   []netip.Addr
	// Servers has the class of each server of a campaign.
	Servers  map[netip.Addr]group.Class
	Proposed []netip.Addr // the servers that a default verdict would confirm, once for each port
	Beacon   bool         // the case is a shared beacon or a fan-out beacon
}

// Alerts reports whether the case raises an alert.
func (c *Case) Alerts() bool { return c.Summary.Alarm() != finding.Harmless }

// Dismissed reports whether FlowHound rates the case probably harmless, so that nobody has to read it.
func (c *Case) Dismissed() bool { return c.Summary.Level == finding.Harmless }

// Replayed returns the address of a host in a window of package replay.
func Replayed(h flow.Host) netip.Addr { return replay.Addr(h).NetIP() }

// Revealed returns a function that gives the address of a host. names must have made the host's pseudonym.
func Revealed(names *pseudonym.Permuter) func(flow.Host) netip.Addr {
	return func(h flow.Host) netip.Addr {
		address, err := names.Reveal(h.Pseudonym)
		if err != nil {
			panic("BUG: a pseudonym of another key: " + err.Error())
		}
		return address
	}
}

// Analyse runs an epoch on a window, with the default settings.
func Analyse(w epoch.Window, addressOf func(flow.Host) netip.Addr) (*Report, error) {
	e, err := epoch.Compute(w, epoch.DefaultConfig(), time.Now)
	if err != nil {
		return nil, err
	}
	return FromEpoch(e, nil, addressOf), nil
}

// FromEpoch returns the report of an epoch. lists are those of the appliance that ran the epoch. If
// lists is nil, the hosts are scored as by an appliance without earlier cases and verdicts.
func FromEpoch(e *epoch.Epoch, lists *score.Lists, addressOf func(flow.Host) netip.Addr) *Report {
	if lists == nil {
		lists = score.Compute(e, nil)
	}
	r := &Report{Entries: map[netip.Addr]score.Entry{}, Links: e.Links}
	for i, g := range e.Groups {
		c := Case{Summary: e.Group(i + 1).Summary, Beacon: g.Period > 0}
		for _, m := range g.Members {
			c.Hosts = append(c.Hosts, addressOf(m.Host))
		}
		if g.Campaign != nil {
			c.Servers = map[netip.Addr]group.Class{}
			for _, s := range g.Campaign.Servers {
				c.Servers[addressOf(s.Host)] = s.Class
			}
			for _, s := range g.Campaign.Proposed() {
				c.Proposed = append(c.Proposed, addressOf(s.Host))
			}
		}
		r.Cases = append(r.Cases, c)
	}
	for _, entry := range slices.Concat(lists.Infected, lists.Watch) {
		r.Entries[addressOf(entry.Host)] = entry
	}
	for _, server := range e.Centres {
		r.BeaconServers = append(r.BeaconServers, addressOf(server.Host))
	}
	return r
}

// FromLeague returns the report of a joint search, given the groups that each operator learnt of. A case
// has the customers of all operators, and no rating.
func FromLeague(operators [][]league.Group, addressOf func(league.Host) netip.Addr) *Report {
	r := new(Report)
	for _, g := range slices.Concat(operators...) {
		for g.Number >= len(r.Cases) {
			r.Cases = append(r.Cases, Case{})
		}
		c := &r.Cases[g.Number]
		for _, m := range g.Customers {
			c.Hosts = append(c.Hosts, addressOf(m.Host))
		}
	}
	return r
}

// List returns [score.Infected] or [score.Watch] for a host on that list, and "" for any other host.
func (r *Report) List(host netip.Addr) string {
	entry := r.Entries[host]
	return entry.List()
}

// Findings returns the evidence against a host, each part as "kind: text".
func (r *Report) Findings(host netip.Addr) (findings []string) {
	for _, p := range r.Entries[host].Parts {
		findings = append(findings, p.Kind+": "+p.Text)
	}
	return findings
}
