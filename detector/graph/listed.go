package graph

import "github.com/flowhound/flowhound/internal/flow"

// A pair has one service, its newest. But a feed may list only one port of a server, and a later page view
// must not hide the connection to that port. So a pair with a listed server keeps a few services more.

// Use is what a host did on one service of a listed server. The zero value is none.
type Use struct {
	Slice            flow.Slice // the newest in which the host did it
	Port             uint16
	Proto            uint8
	Backward         bool // the greater host calls
	Opened, Answered bool // see [Outbound]
	Flow             flow.OwnFlow
}

// isOtherUse reports whether a contact calls a listed server on another service than that of its pair.
func (p *pair) isOtherUse(c *flow.Contact) bool {
	isSame := c.Port == p.port && c.Proto == p.proto
	return c.Listed && p.bits&liveBits != 0 && !isSame && !goesOn(c)
}

// keepUse saves the service of a pair, before a contact may replace it.
func (g *Graph) keepUse(r ref) {
	ps, local := &g.pairs[r.shard()], r.local()
	p := &ps.entries[local]
	dir := p.calling()
	if !p.live(dir) {
		return
	}
	var d Detail
	if !ps.loadDetail(local, &d) && !g.admitsDetail(r) {
		return
	}
	l := p.outbound(dir, 0, g.oldest)
	use := Use{Slice: l.Last, Port: l.Port, Proto: l.Proto, Backward: dir == backward, Opened: l.Opened, Answered: l.Answered}
	if f := ps.flows.of(linkAt(local, dir)); f.Proto == use.Proto && f.DstPort == use.Port {
		use.Flow = f
	}
	d.addUse(use)
	ps.storeDetail(local, &d)
}

// useOf returns the use that a contact of the lesser host shows.
func useOf(c *flow.Contact, gen flow.Generation) Use {
	use := Use{Slice: c.Slice, Port: c.Port, Proto: c.Proto, Backward: c.Bits&flow.BitServes != 0, Opened: c.Opened}
	use.Answered = c.Bits&flow.BitAnswered != 0 || c.Proto == tcp && c.Flags&flow.TCPAck != 0
	sent := c.OutFlow
	if use.Backward {
		sent = c.InFlow
	}
	if sent.Proto == c.Proto && sent.DstPort == c.Port {
		use.Flow = c.Own(sent, gen)
	}
	return use
}

// addUse updates the use of a service, or replaces the oldest use.
func (d *Detail) addUse(use Use) {
	if use.Port == 0 {
		return
	}
	d.Slice = max(d.Slice, use.Slice)
	oldest := &d.Uses[0]
	for i := range d.Uses {
		known := &d.Uses[i]
		if known.Port == use.Port && known.Proto == use.Proto && known.Backward == use.Backward {
			known.Slice = max(known.Slice, use.Slice)
			known.Opened = known.Opened || use.Opened
			known.Answered = known.Answered || use.Answered
			known.Flow = known.Flow.Newer(use.Flow)
			return
		}
		if known.Slice < oldest.Slice {
			oldest = known
		}
	}
	*oldest = use
}

// uses returns those of the host that calls in a direction.
func (d *Detail) uses(dir int, oldest flow.Slice) (found []Use) {
	for _, use := range d.Uses {
		if use.Port != 0 && use.Backward == (dir == backward) && use.Slice >= oldest {
			found = append(found, use)
		}
	}
	return found
}
