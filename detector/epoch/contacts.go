package epoch

import (
	"fmt"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// An epoch finds out what each host of a group sent in it last, for whoever reports it later: the graph
// forgets it with the window. What a host receives says nothing, for peers go on sending to an address
// that has another holder by now.

// memberFlow is the newest flow that a host sent in its group.
type memberFlow struct {
	Group, Place int
	Flow         flow.OwnFlow
}

// reportable reports whether a group may be reported without a verdict. One that is probably harmless is not.
func (e *Epoch) reportable(i int) bool {
	return e.Groups[i].Key != "" || all.Judge(e.Facts[i]).Level != finding.Harmless
}

// ownFlows returns the flows of the hosts that this member owns, in the groups of searches. A group
// with a confirmed bot may be reported however it looks.
func (e *Epoch) ownFlows() (own []memberFlow) {
	confirmed := make(map[flow.Host]bool, len(e.in.Verdicts.Bots))
	for _, h := range e.in.Verdicts.Bots {
		confirmed[h] = true
	}
	for i := range e.Groups {
		g := &e.Groups[i]
		if g.Key != "" || !e.reportable(i) && !slices.ContainsFunc(g.Members, func(m group.Member) bool { return confirmed[m.Host] }) {
			continue
		}
		newest, centre := make([]flow.OwnFlow, len(g.Members)), g.Centre()
		parallel.For(len(newest), runtime.GOMAXPROCS(0), func(_, place int) { newest[place] = e.newestFlow(g, centre, g.Members[place].Host) })
		for place, f := range newest {
			if f.Known() {
				own = append(own, memberFlow{i, place, f})
			}
		}
	}
	return own
}

// newestFlow returns the newest flow from a host to the others of its group. In a star or fan only flows
// from and to the centre count.
func (e *Epoch) newestFlow(g *group.Group, centre *group.Member, h flow.Host) (newest flow.OwnFlow) {
	if centre != nil && centre.Host != h {
		return e.flows.Between(h, centre.Host)
	}
	for peer, f := range e.flows.From(h) {
		if _, in := slices.BinarySearchFunc(g.Members, peer, func(m group.Member, h flow.Host) int { return m.Compare(h) }); in {
			newest = newest.Newer(f)
		}
	}
	return newest
}

// checkFlows checks what another member tells.
func (e *Epoch) checkFlows(n named) error {
	for _, f := range n.Flows {
		if f.Group < 0 || f.Group >= len(e.Groups) || f.Place < 0 || f.Place >= len(e.Groups[f.Group].Members) {
			return fmt.Errorf("a flow of host %d in group %d, which has none such", f.Place, f.Group+1)
		}
	}
	return nil
}

// takeFlows sets Flows from what all members told, and from the findings.
func (e *Epoch) takeFlows(all []named) {
	e.Flows, e.flows = make([][]flow.OwnFlow, len(e.Groups)), nil
	for i := range e.Groups {
		if g := &e.Groups[i]; e.reportable(i) {
			e.Flows[i] = make([]flow.OwnFlow, len(g.Members))
			for place, m := range g.Members {
				e.Flows[i][place] = e.findingIn(g, m.Host).Flow
			}
		}
	}
	for _, n := range all {
		for _, f := range n.Flows {
			if e.Flows[f.Group] == nil { // it is confirmed, or another release judges otherwise
				e.Flows[f.Group] = make([]flow.OwnFlow, len(e.Groups[f.Group].Members))
			}
			e.Flows[f.Group][f.Place] = f.Flow
		}
	}
}

// findingIn returns the finding that puts a host into a rule's group. It is zero for the group's target, and
// in the group of a search.
func (e *Epoch) findingIn(g *group.Group, h flow.Host) finding.Finding {
	if g.Key == "" || g.Target != nil && g.Target.Host == h {
		return finding.Finding{}
	}
	f, _ := e.findingOf(h, g.Kind)
	return f
}

// tellContacts sets Contacts.
func (e *Epoch) tellContacts() error {
	e.Contacts = make([][]flow.Slice, len(e.Groups))
	for i, flows := range e.Flows {
		if flows != nil {
			e.Contacts[i] = e.contacts(&e.Groups[i], flows)
		}
	}
	all, err := round.Gather(&e.ring, e.Contacts)
	for _, told := range all {
		for i, own := range e.Contacts[:min(len(told), len(e.Contacts))] {
			for j := range min(len(own), len(told[i])) {
				if !e.Flows[i][j].Known() {
					own[j] = max(own[j], told[i][j])
				}
			}
		}
	}
	return err
}

// contacts returns the slice in which each host of a group sent in it last: that of its flow, else of its
// finding, else of its links, which this member knows of its own hosts only.
func (e *Epoch) contacts(g *group.Group, flows []flow.OwnFlow) []flow.Slice {
	newest, centre := make([]flow.Slice, len(g.Members)), graph.Vertex(0)
	if c := g.Centre(); c != nil {
		centre, _ = e.View.Find(c.Host)
	}
	parallel.For(len(g.Members), runtime.GOMAXPROCS(0), func(_, i int) {
		h := g.Members[i].Host
		if flows[i].Known() && e.End != nil {
			newest[i] = flows[i].Slice(e.End, e.Slice)
		} else if f := e.findingIn(g, h); f.Kind != "" {
			newest[i] = min(e.Slice, f.Slice)
		} else if x, ok := e.View.Find(h); ok && e.owns(x) {
			newest[i] = e.lastSent(g, centre, x)
		}
	})
	return newest
}

// lastSent returns the newest slice in which a host sent to the others of its group, beyond refusing them.
func (e *Epoch) lastSent(g *group.Group, centre, x graph.Vertex) (newest flow.Slice) {
	for y := range e.View.Out(x) {
		if _, in := slices.BinarySearch(g.Hosts, y); !in || g.Centre() != nil && x != centre && y != centre {
			continue
		}
		if l, _ := e.View.Link(x, y); !l.Refusals {
			newest = max(newest, min(e.Slice, l.LastSeen))
		}
		if newest == e.Slice {
			break
		}
	}
	return newest
}
