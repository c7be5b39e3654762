package graph

import "github.com/flowhound/flowhound/internal/flow"

// A collector that sees one direction only cannot tell a probe from a reply, and logs both. Such
// contacts wait for the end of their slice, and count only if the customer has sent to that host.

// maxWaiting bounds the contacts that wait: 200 MB. Beyond it they count as probes.
const maxWaiting = 1 << 20

// waiting is an unsolicited contact with the generation of its pseudonyms.
type waiting struct {
	flow.Contact
	gen flow.Generation
}

// solicited reports whether the customer of an unsolicited contact has sent to the other host.
func (g *Graph) solicited(c *flow.Contact) bool {
	l := g.orient(c)
	if g.locate(&l); !l.known {
		return false
	}
	ps := &g.pairs[l.lo.Shard]
	local, ok := ps.find(l.hash, l.refLo, l.refHi)
	if !ok {
		return false
	}
	p := &ps.entries[local]
	sent := p.bits
	if !p.mayHaveAsked(c.Proto) {
		sent &^= p.refused()
	}
	return sent&reversed(l.bits) != 0
}

// mayHaveAsked reports whether the refusals of a pair may be requests that wait for a reply in a protocol.
// Contacts do not tell a ping from an ICMP error, nor a SYN from a reset where flags are missing.
func (p *pair) mayHaveAsked(proto uint8) bool {
	return p.proto == proto && proto != udp
}

// await lets a contact wait for the end of the slice, unless only another graph can know the customer's request.
func (g *Graph) await(gen flow.Generation, c *flow.Contact) {
	l := g.orient(c)
	g.locate(&l)
	if !g.wants(&l) {
		return
	}
	if len(g.waiting) == maxWaiting {
		g.stats.Probes++
		return
	}
	g.waiting = append(g.waiting, waiting{*c, gen})
}

// settle applies the waiting contacts whose customers have sent since, and drops the others.
func (g *Graph) settle() {
	var batch [1]lookup
	for _, w := range g.waiting {
		if !g.solicited(&w.Contact) {
			g.stats.Probes++
			continue
		}
		if !g.owned[w.Local.Shard] { // it was given away meanwhile
			w.Contact = w.Flip()
		}
		g.applyGroup(w.gen, []flow.Contact{w.Contact}, batch[:0])
	}
	g.waiting = nil
}
