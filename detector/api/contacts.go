package api

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Contact describes what a host sent to the other hosts of its case. Of one that has
// left the window only the times are known, or nothing.
type Contact struct {
	LastContact time.Time `json:"last_contact,omitzero"` // the time of Flow, else the end of a slice
	Port        uint16    `json:"port,omitempty"`        // that was called in the last contact
	Proto       uint8     `json:"proto,omitempty"`
	// OwnPort is the port on which other hosts of the case call it, 0 if none does. It tells
	// customers apart who share an address.
	OwnPort uint16 `json:"own_port,omitempty"`
	// FirstContact is the end of the slice of the earliest contact that is known. The graph
	// keeps only the newest contact of each pair, so there may have been earlier ones.
	FirstContact time.Time `json:"first_contact,omitzero"`
	Partners     int       `json:"partners,omitempty"` // hosts of the case that it is linked with
	// Flow is the newest known flow that the host sent in the case, nil if there is none. LastContact is
	// its time then.
	Flow *flow.Evidence `json:"flow,omitempty"`
}

// update adds what the window has of a member's contacts to what its case remembers.
func (m *CaseMember) update(window Contact) {
	if window.LastContact.IsZero() { // it only receives
		m.OwnPort, m.Partners = window.OwnPort, window.Partners
		return
	}
	// A contact after the host joined cannot be its first one.
	if window.FirstContact.IsZero() || window.FirstContact.After(cmp.Or(m.FirstContact, m.Since)) {
		window.FirstContact = m.FirstContact
	}
	window.Flow = m.Flow
	m.Contact = window
	m.dateByFlow()
}

// dateByFlow lets no time be later than that of the flow, if there is one. The window's links also count
// what the next holder of an address refuses.
func (c *Contact) dateByFlow() {
	if c.Flow == nil {
		return
	}
	if c.LastContact = c.Flow.Time; c.FirstContact.After(c.LastContact) {
		c.FirstContact = c.LastContact
	}
}

// tellContacts fills in the contacts of hosts of a case. In a ring others know those of
// their hosts; one who does not answer leaves them out.
func (a *API) tellContacts(ctx context.Context, e *epoch.Epoch, known *cases.Cases, x *cases.Case, lists ...[]CaseMember) {
	if x.Key != "" && x.Centre == (flow.Pseudonym{}) {
		return // scanners may hit each other, but that is not why they are in the case
	}
	elsewhere := map[string]Contact{}
	for i, m := range e.Ring.Members {
		if i == e.Ring.Self {
			continue
		}
		if answer, err := a.ask(ctx, m, maxContactsBytes, askContacts, x.Number); err == nil {
			_ = json.Unmarshal(answer, &elsewhere) // what it has of a broken answer is right
		}
	}
	others := newCompany(e, known, x)
	for _, list := range lists {
		for i := range list {
			known, owned := others.contact(list[i].Pseudonym)
			if !owned {
				known = elsewhere[list[i].Pseudonym]
			}
			list[i].update(known)
		}
	}
}

// answerContacts tells another member of the ring what the hosts of a case did that this
// one owns.
func (a *API) answerContacts(number uint32, w io.Writer) error {
	e, _ := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	found := map[string]Contact{}
	known := a.detector.Cases()
	if x := known.Find(number); x != nil {
		others := newCompany(e, known, x)
		for _, list := range [][]cases.Member{x.Members, x.Former} {
			for _, m := range list {
				name := m.Host.Pseudonym.Text(m.Generation)
				if c, _ := others.contact(name); c.Partners > 0 {
					found[name] = c
				}
			}
		}
	}
	return json.NewEncoder(w).Encode(found)
}

// company are the hosts of a case that are in the window.
type company struct {
	*epoch.Epoch
	former map[flow.Pseudonym][]flow.Pseudonym // see [cases.Cases.Former]
	vertex map[flow.Pseudonym]graph.Vertex     // of the members and former members, under all their names
	in     map[graph.Vertex]bool
	centre map[graph.Vertex]bool // the server of a star or the caller of a fan
}

func newCompany(e *epoch.Epoch, known *cases.Cases, x *cases.Case) *company {
	c := &company{Epoch: e, former: known.Former(), in: make(map[graph.Vertex]bool, len(x.Members)), centre: map[graph.Vertex]bool{}}
	c.locate(slices.Concat[[]cases.Member](x.Members, x.Former))
	for _, m := range x.Members {
		for _, v := range c.vertices(m.Host.Pseudonym) {
			c.in[v] = true
			if x.Role(m) != "" {
				c.centre[v] = true
			}
		}
	}
	return c
}

// locate sets vertex for some hosts.
func (c *company) locate(members []cases.Member) {
	var names []flow.Pseudonym
	for _, m := range members {
		names = append(names, m.Host.Pseudonym)
		names = append(names, c.former[m.Host.Pseudonym]...)
	}
	c.vertex = make(map[flow.Pseudonym]graph.Vertex, len(names))
	for _, v := range c.View.FindPseudonyms(names) {
		c.vertex[c.View.Host(v).Pseudonym] = v
	}
}

// vertices returns what a host is in the graph: nothing if it has left the window, and
// several while it has contacts under names of earlier keys.
func (c *company) vertices(p flow.Pseudonym) (found []graph.Vertex) {
	for _, name := range append([]flow.Pseudonym{p}, c.former[p]...) {
		if v, ok := c.vertex[name]; ok {
			found = append(found, v)
		}
	}
	return found
}

// counts reports whether contacts of two hosts make them belong to the case: in a star or fan
// only those with its centre do.
func (c *company) counts(x, y graph.Vertex) bool {
	return c.in[y] && (len(c.centre) == 0 || c.centre[x] || c.centre[y])
}

// contact returns the contacts of a host with the others, and whether this detector is
// the one that knows it.
func (c *company) contact(pseudonym string) (found Contact, owned bool) {
	p, _, err := flow.ParsePseudonym(pseudonym)
	if err != nil {
		return found, false
	}
	var n contacts
	for _, x := range c.vertices(p) {
		if !c.View.Owned(c.View.ShardOf(x)) {
			continue
		}
		owned = true
		partners := 0
		for _, peer := range c.View.Of(x) {
			y := peer.Vertex()
			if !c.counts(x, y) {
				continue
			}
			partners++
			if l, ok := c.View.Link(x, y); ok {
				n.take(l, !l.Called)
				n.takeSent(l)
			}
			if l, ok := c.View.Link(y, x); ok {
				n.take(l, l.Called)
			}
		}
		n.Partners = max(n.Partners, partners) // under each of its names it has the same ones
	}
	if n.last > 0 {
		n.FirstContact, n.LastContact = c.ended(n.first), c.ended(n.last)
	}
	return n.Contact, owned
}

// ended returns the end of a slice, or the present time if the slice has not ended.
func (c *company) ended(s flow.Slice) time.Time {
	if now := time.Now(); c.End(s).After(now) {
		return now.UTC().Truncate(time.Second)
	}
	return c.End(s)
}

// contacts sums up the links that it took.
type contacts struct {
	Contact
	first, last flow.Slice // of the oldest and the newest link from the host
	called      flow.Slice // of the newest in which the host was called
}

// take takes what is known of a link. Its port is the host's own, or the other's.
func (n *contacts) take(l graph.Link, own bool) {
	if own && l.LastSeen > n.called {
		n.called, n.OwnPort = l.LastSeen, l.Port
	}
}

// takeSent takes the times of a link from the host.
func (n *contacts) takeSent(l graph.Link) {
	if l.Refusals {
		return
	}
	if n.first == 0 || l.LastSeen < n.first {
		n.first = l.LastSeen
	}
	if l.LastSeen > n.last {
		n.last, n.Port, n.Proto = l.LastSeen, l.Port, l.Proto
	}
}
