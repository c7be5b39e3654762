package api

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// company are the hosts of a case that are in the window.
type company struct {
	*epoch.Epoch
	former map[flow.Pseudonym][]flow.Pseudonym // see [cases.Cases.Former]
	vertex map[flow.Pseudonym]graph.Vertex     // of the members and former members, under all their names
	in     map[graph.Vertex]bool
	centre map[graph.Vertex]bool // the server of a star, the caller of a fan, or the servers of a campaign
}

func newCompany(e *epoch.Epoch, known *cases.Cases, x *cases.Case) *company {
	c := &company{Epoch: e, former: known.Former(), in: make(map[graph.Vertex]bool, len(x.Members)), centre: map[graph.Vertex]bool{}}
	c.locate(slices.Concat[[]cases.Member](x.Members, x.Former))
	for _, m := range x.Members {
		for _, v := range c.vertices(m.Host.Pseudonym) {
			c.in[v] = true
			if x.Role(m) != "" || x.Campaign.IsServer(m.Host) {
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

// names returns the name of a host, then those of earlier keys.
func (c *company) names(p flow.Pseudonym) []flow.Pseudonym {
	return append([]flow.Pseudonym{p}, c.former[p]...)
}

// vertices returns what a host is in the graph: nothing if it has left the window, and
// several while it has contacts under names of earlier keys.
func (c *company) vertices(p flow.Pseudonym) (found []graph.Vertex) {
	for _, name := range c.names(p) {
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

// casePart has the contacts among the hosts of a case that one member holds.
type casePart struct {
	HasCentre bool // its view has the centre of the case
	Hosts     []namedContacts
}

// namedContacts are the contacts of a host under one of its names.
type namedContacts struct {
	Name     flow.Pseudonym
	IsSpread bool // other members may hold more of them
	Contacts contacts
}

// part returns this member's part of the contacts of some hosts.
func (c *company) part(hosts []flow.Pseudonym) casePart {
	part := casePart{HasCentre: len(c.centre) > 0}
	isTaken := map[graph.Vertex]bool{}
	for _, p := range hosts {
		for _, x := range c.vertices(p) {
			if isTaken[x] {
				continue
			}
			isTaken[x] = true
			if n := c.contactsOf(x); n.Partners > 0 {
				isSpread := len(otherHolders(c.Epoch, x)) > 0
				part.Hosts = append(part.Hosts, namedContacts{c.View.Host(x).Pseudonym, isSpread, n})
			}
		}
	}
	return part
}

// contactsOf sums up the links of x with the others that this member holds.
func (c *company) contactsOf(x graph.Vertex) (sum contacts) {
	for _, peer := range c.View.Of(x) {
		y := peer.Vertex()
		if !c.counts(x, y) {
			continue
		}
		sum.Partners++
		partner := c.View.Host(y)
		if l, ok := c.View.Link(x, y); ok {
			sum.take(l, partner, !l.Called)
			sum.takeSent(l, partner)
		}
		if l, ok := c.View.Link(y, x); ok {
			sum.take(l, partner, l.Called)
		}
	}
	return sum
}

// contact returns the contacts of a host with the others, from those under each name.
func (c *company) contact(p flow.Pseudonym, byName map[flow.Pseudonym]contacts) Contact {
	var all contacts
	for _, name := range c.names(p) {
		n := byName[name]
		all.Partners = max(all.Partners, n.Partners) // under each of its names it has the same ones
		all.takeFirst(n.First)
		if n.Sent.At > all.Sent.At {
			all.Sent = n.Sent
		}
		if n.Called.At > all.Called.At {
			all.Called = n.Called
		}
	}
	found := Contact{Port: all.Sent.Port, Proto: all.Sent.Proto, OwnPort: all.Called.Port, Partners: int(all.Partners)}
	if all.Sent.At > 0 {
		found.FirstContact, found.LastContact = c.ended(all.First), c.ended(all.Sent.At)
	}
	return found
}

// ended returns the end of a slice, or the present time if the slice has not ended.
func (c *company) ended(s flow.Slice) time.Time {
	if now := time.Now(); c.End(s).After(now) {
		return now.UTC().Truncate(time.Second)
	}
	return c.End(s)
}

// contacts sums up the links that it took, in any order.
type contacts struct {
	Partners uint32
	First    flow.Slice // of the oldest link from the host
	Sent     newestLink // from the host
	Called   newestLink // in which the host was called
}

// newestLink is the newest of some links. Of those of one slice it is the one with the first partner in
// canonical order.
type newestLink struct {
	At      flow.Slice // 0 if there is none
	Partner flow.Host
	Port    uint16
	Proto   uint8
}

func (n *newestLink) take(other newestLink) {
	winsTie := other.At == n.At && other.Partner.Less(&n.Partner)
	if other.At > n.At || winsTie {
		*n = other
	}
}

// take takes what is known of a link. Its port is the host's own, or the other's.
func (n *contacts) take(l graph.Link, partner flow.Host, own bool) {
	if own {
		n.Called.take(newestLink{l.LastSeen, partner, l.Port, l.Proto})
	}
}

// takeSent takes the times of a link from the host.
func (n *contacts) takeSent(l graph.Link, partner flow.Host) {
	if l.Refusals {
		return
	}
	n.takeFirst(l.LastSeen)
	n.Sent.take(newestLink{l.LastSeen, partner, l.Port, l.Proto})
}

// takeFirst takes the slice of a link from the host, 0 for none.
func (n *contacts) takeFirst(s flow.Slice) {
	isEarlier := n.First == 0 || s < n.First
	if s > 0 && isEarlier {
		n.First = s
	}
}

// add adds the contacts with other partners.
func (n *contacts) add(other contacts) {
	n.Partners += other.Partners
	n.takeFirst(other.First)
	n.Sent.take(other.Sent)
	n.Called.take(other.Called)
}
