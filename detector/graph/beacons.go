package graph

import "github.com/flowhound/flowhound/internal/flow"

// Of an answered link to a server of web, DNS or NTP a finding can only say that the client beacons, or
// that a feed or a verdict lists the server. Whether it may beacon shows when the slice's calls are in the pair's
// access chain, so its flows wait until then.

// irregular is the value of pair.slices for a pair that recurs, and whose chain shows no clock. It follows
// from the chain, and is not saved.
const irregular = recurring + 1

// pendingFlow is a flow of a link that may be a visit.
type pendingFlow struct {
	link   uint32
	listed bool
	flow.OwnFlow
}

// await lets a flow of a contact wait for the end of the slice. It fills the element in place, which is
// much faster than a copy of [flow.Contact.Own].
func (fs *flows) await(link uint32, c *flow.Contact, sent *flow.LastFlow, gen flow.Generation) {
	fs.pending = append(fs.pending, pendingFlow{})
	f := &fs.pending[len(fs.pending)-1]
	if f.link, f.listed, f.LastFlow = link, c.Listed, *sent; sent.Translated {
		f.Public, f.Generation = c.Public, gen
	}
}

// mayBeVisit reports whether a contact is an answered one with a server of web, DNS or NTP. How popular the
// server is cannot count, for only its own node of a ring knows that.
func mayBeVisit(c *flow.Contact) bool {
	answered := c.Bits&flow.BitAnswered != 0 || c.Proto == tcp && c.Flags&flow.TCPAck != 0
	return IsVisit(LayerOf(c.Proto, c.Port), Popular, answered)
}

// mayBeacon reports whether a pair recurs, and nothing speaks against a clock. Sampling hides clocks.
func (p *pair) mayBeacon() bool {
	return p.slices() == recurring || p.slices() == irregular && p.sampling() > 0
}

// returnsForLittle reports whether a pair is a web link that called in an earlier slice, and that loads no content. A
// verdict may list its server after the bot's last call.
func (p *pair) returnsForLittle() bool {
	const mostFlowBytes, mostPacketBytes = 4 << 10, 600
	if p.slices() == 0 || LayerOf(p.proto, p.port) != Web {
		return false
	}
	flows, bytes := p.unpack()
	if p.sampling() > 0 {
		return uint64(bytes) <= mostPacketBytes*uint64(flows)*p.sampling().N()
	}
	return uint64(bytes) <= mostFlowBytes*uint64(flows)
}

// setRegularity notes in a pair that recurs what its chain shows.
func (ps *pairs) setRegularity(p *pair) {
	slices := uint8(recurring)
	if ps.chains.state(p.chain()).Irregular() {
		slices = irregular
	}
	p.bits = p.bits&^(slicesMask<<slicesShift) | slices<<slicesShift
}

// checkBeacon forgets the flow of a visit whose chain has just lost its clock: it would grow old.
func (ps *pairs) checkBeacon(local uint32) {
	p := &ps.entries[local]
	was := p.mayBeacon()
	ps.setRegularity(p)
	if was && !p.mayBeacon() && !p.returnsForLittle() && IsVisit(LayerOf(p.proto, p.port), Popular, p.answered()) {
		ps.flows.remove(linkAt(local, p.calling()))
	}
}

// takePending keeps the waiting flows to listed servers, and those of pairs that may beacon or return for little.
func (ps *pairs) takePending() {
	for _, f := range ps.flows.pending {
		p := &ps.entries[f.link>>1]
		mayBeacon := p.mayBeacon() && ps.chains.state(p.chain()).Recurs()
		if p.live(int(f.link&1)) && (f.listed || mayBeacon || p.returnsForLittle()) {
			ps.flows.add(f.link, f.OwnFlow)
		}
	}
	ps.flows.pending = emptied(ps.flows.pending)
}
