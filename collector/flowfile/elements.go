package flowfile

import (
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// elements say which of IPFIX's counters a line has, if its program keeps their names.
type elements struct {
	areTotals   bool // since the flow began
	areOut      bool // those of the answer are OUT counters
	ofInitiator bool
	firewall    uint8 // the event, with ofInitiator
}

// chooseCounters fills the columns of both directions from the other counters of a line, in the order in which
// a template prefers them.
func (v *values) chooseCounters() (e elements) {
	switch {
	case v[sentBytes] != nil, v[sentPackets] != nil:
	case v[totalBytes] != nil, v[totalPackets] != nil:
		v[sentBytes], v[sentPackets] = v[totalBytes], v[totalPackets]
		e.areTotals = true
	case v[initiatorBytes] != nil:
		v[sentBytes], v[sentPackets] = v[initiatorBytes], v[initiatorPackets]
		e.ofInitiator = true
		e.firewall = uint8(parseNumber(v[event]))
	case v[outBytes] != nil:
		v[sentBytes], v[sentPackets] = v[outBytes], v[outPackets]
		return e
	}
	if v[outBytes] != nil && v[outPackets] != nil && v[answerBytes] == nil {
		v[answerBytes], v[answerPackets] = v[outBytes], v[outPackets]
		e.areOut = true
	}
	return e
}

// readElements gives the counters of an exchange the meaning of their elements.
func (f *File) readElements(from netip.Addr, r *flow.Record, x *exchange, e elements) {
	switch {
	case e.firewall != 0:
		f.readFirewall(from, r, x, &traces{firewall: e.firewall, hasOut: true})
	case e.ofInitiator:
		x.direction = flow.FromCaller
	case e.areTotals:
		f.countNew(from, r, x, true)
	}
	if e.areOut {
		x.readOut(r.Proto)
	}
}
