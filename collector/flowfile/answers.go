package flowfile

import (
	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/internal/flow"
)

// role is what a record has to do with nfdump's OUT counters. nfcapd stores the answer of a biflow in them,
// and also OUT_BYTES and OUT_PKTS, which need not be one. The template that would tell is lost.
type role uint8

const (
	settled     role = iota // nothing, or the record is known to be of a biflow
	moreOut                 // an answer by [decode.OutMore], or one that nfdump has merged in
	otherOut                // an answer by [decode.OutOther]
	alikeIn                 // the IN counters of one of the next two
	alikeOut                // an answer or a repetition, by [decode.OutAlike]
	alikeStream             // the same in TCP, where an answer is rarely like its request
	onlyOut                 // the source's own packets, or an answer without a request
	empty                   // no counter is above 0: nothing passed, or the router does not count
	roles
)

// outCounters count the records of a router by their role.
type outCounters [roles]int64

// isOpen reports whether the router's other records decide what a record is.
func (r role) isOpen() bool { return r >= alikeIn }

// areAnswers reports whether the router has shown that it exports biflows.
func (c *outCounters) areAnswers() bool {
	return c[moreOut] > 0 || c[otherOut] > c[alikeStream]+c[onlyOut]
}

// areRepeated reports whether it has shown that OUT repeats IN. Ping and NTP do not: their answers are alike.
func (c *outCounters) areRepeated() bool { return c[alikeStream] > 0 && !c.areAnswers() }

// readOut gives an exchange the role of its OUT counters.
func (x *exchange) readOut(proto uint8) {
	if !x.answered {
		return
	}
	switch decode.ReadOut(x.packets[0], x.bytes[0], x.packets[1], x.bytes[1]) {
	case decode.OutAlone:
		x.roles[0] = onlyOut
		x.packets = [2]uint64{x.packets[1]}
		x.bytes = [2]uint64{x.bytes[1]}
		x.answered = false
		x.silent = false
	case decode.OutMore:
		x.roles[1] = moreOut
	case decode.OutOther:
		x.roles[1] = otherOut
	case decode.OutAlike:
		if x.packets[1] == 0 { // bytes alone are always in proportion
			return
		}
		x.roles = [2]role{alikeIn, alikeOut}
		mayBeRefused := x.flags[0]&flow.TCPRst != 0 // a reset can be as large as its SYN
		if proto == packet.TCP && !mayBeRefused {
			x.roles[1] = alikeStream
		}
	}
}

// repairCounters settles the role of a record, and reports whether it is a flow.
func (rt *router) repairCounters(r *heldRecord) (isFlow bool) {
	switch r.role {
	case empty:
		return !rt.counts
	case alikeIn:
		if !rt.out.areRepeated() {
			r.markBiflow(flow.FromCaller)
		}
	case alikeOut, alikeStream:
		if rt.out.areRepeated() {
			rt.Repeated++
			return false
		}
		r.markBiflow(flow.ToCaller)
	case onlyOut:
		if rt.out.areAnswers() && r.Direction != flow.Egress {
			turn(&r.Record)
		} else {
			rt.OutAlone++
		}
	}
	return true
}

func (r *heldRecord) markBiflow(direction uint8) {
	r.LooseEnd = true
	if r.isExported {
		r.SetCaller(direction)
	}
}

// turn makes a record that of the other direction, of which the flags are not known.
func turn(r *flow.Record) {
	r.Src, r.Dst = r.Dst, r.Src
	r.SrcPort, r.DstPort = r.DstPort, r.SrcPort
	r.InIf, r.OutIf = r.OutIf, r.InIf
	r.TCPFlags = 0
	r.Direction = flow.DirectionUnknown
}
