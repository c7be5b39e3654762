package files

import (
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
)

// account is the subscriber that a host is, and the accounting session of its evidence flow. It is
// zero for any other host.
type account struct {
	Subscriber string `json:"subscriber,omitempty"`
	Session    string `json:"session,omitempty"`
	// Attribution says how sure it is that the evidence flow is the subscriber's. It is empty without a flow.
	Attribution holder.Verdict `json:"attribution,omitempty"`
}

// caption returns a listed host as people read it: 192.0.2.7 (alice, unconfirmed).
func (h *listedHost) caption() string {
	switch {
	case h.Attribution == holder.Unconfirmed, h.Attribution == holder.Disputed:
		return caption(h.ID, h.Subscriber+", "+string(h.Attribution))
	case h.lacksProof:
		return caption(h.ID, h.Subscriber+", "+string(holder.Unconfirmed))
	}
	return caption(h.ID, h.Subscriber)
}

// names gives the subscribers of a replay an address and a name. The zero value knows none.
type names struct {
	table    *subscribers.Table // nil without subscribers
	holders  replay.Holders
	evidence map[flow.Addr]*flow.Evidence // by subscriber
	doubts   []clock.Doubt                // about the routers' clocks
	isTimed  bool                         // the table has sessions or leases
}

// takeEvidence finds each subscriber's evidence flow: that of its heaviest finding, or else that of its
// best group.
func (g *loadedGraph) takeEvidence(e *epoch.Epoch) {
	if g.names.table == nil {
		return
	}
	evidence := map[flow.Addr]*flow.Evidence{}
	take := func(h flow.Host, f *flow.Evidence) {
		a := replay.Addr(h)
		if _, hasAddress := addressIn(f); hasAddress && a.IsSubscriber() && evidence[a] == nil {
			evidence[a] = f
		}
	}
	lists := score.Compute(e, g.cases)
	for _, entry := range slices.Concat(lists.Infected, lists.Watch) {
		for _, part := range entry.Parts {
			take(entry.Host, part.Flow)
		}
	}
	for _, group := range e.Groups {
		for _, m := range group.Members {
			take(m.Host, m.Flow.Evidence())
		}
	}
	g.names.evidence = evidence
}

// addressIn returns the address of a subscriber's evidence flow, which may be nil.
func addressIn(f *flow.Evidence) (a flow.Addr, ok bool) {
	if f == nil {
		return a, false
	}
	plain, _, err := flow.ParsePseudonym(f.Public)
	return flow.Addr(plain), err == nil
}

// id returns the address of a host. That of a subscriber is the one of its evidence flow, or else its last.
func (n *names) id(host flow.Addr) string {
	if !host.IsSubscriber() {
		return hostName(host)
	}
	if a, ok := addressIn(n.evidence[host]); ok {
		return hostName(a)
	}
	if a, ok := n.holders.Last(host); ok {
		return hostName(a)
	}
	return "subscriber:" + escape.Line(n.table.Name(host))
}

func (n *names) account(host flow.Addr) account {
	if !host.IsSubscriber() {
		return account{}
	}
	found := account{Subscriber: n.table.Name(host)}
	f := n.evidence[host]
	if a, ok := addressIn(f); ok {
		answer := holder.Check(n.table, host.NetIP(), a.NetIP(), f, time.Time{})
		found.Session = answer.Session
		found.Attribution = answer.Verdict
		if answer.Verdict == holder.Confirmed && n.dependsOnClock(host, a, f) {
			found.Attribution = holder.Unconfirmed
		}
	}
	return found
}

// account returns the subscriber that a host is.
func (g *loadedGraph) account(x graph.Vertex) account {
	if g.names.table == nil {
		return account{}
	}
	return g.names.account(replay.Addr(g.view.Host(x)))
}

// withAddresses gives the evidence flows of some parts their addresses in place of pseudonyms.
func withAddresses(parts []score.Part) []score.Part {
	parts = slices.Clone(parts)
	for i, p := range parts {
		if a, ok := addressIn(p.Flow); ok {
			revealed := *p.Flow
			revealed.Public = hostName(a)
			parts[i].Flow = &revealed
		}
	}
	return parts
}

// caption returns a host as people read it: 192.0.2.7 (alice).
func caption(id any, subscriber string) string {
	if subscriber == "" {
		return fmt.Sprint(id)
	}
	return fmt.Sprintf("%v (%s)", id, escape.Line(subscriber))
}

// captions returns the caption of each host. subscribers is nil, or as long as ids.
func captions[ID any](ids []ID, subscribers []string) []string {
	all := make([]string, len(ids))
	for i, id := range ids {
		subscriber := ""
		if subscribers != nil {
			subscriber = subscribers[i]
		}
		all[i] = caption(id, subscriber)
	}
	return all
}

// sender returns the host that sent a record: the holder of its address, or else the address.
func (n *names) sender(r flow.Record) flow.Addr {
	if n.table == nil {
		return r.Src
	}
	resolved := []flow.Record{r}
	n.table.Resolve(resolved)
	if subscriber, ok := n.table.Identify(&resolved[0].Src, r.StartMS, r.EndMS); ok {
		return subscriber
	}
	return resolved[0].Src
}
