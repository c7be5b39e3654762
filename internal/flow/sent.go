package flow

import "math"

// NeverSure is the [Marks.IdleMS] of a record that tells no time at which its source sent.
const NeverSure = math.MaxUint32

// SentMS returns a time at which the source sent a packet of the record, as Unix milliseconds. ok is
// false if there is none, or if the record is a reply that any holder of the address would send to
// its former holder's peers: a TCP reset, an ICMP error or an echo reply. A record that is
// [Record.Bare] may be such a reset, which only the other flows of its two hosts can tell.
func (r *Record) SentMS() (ms int64, ok bool) {
	switch {
	case r.IdleMS == NeverSure, r.Packets|r.Bytes == 0 && !r.Uncounted:
		return 0, false
	case r.Proto == protoICMP, r.Proto == protoICMP6:
		ok = !r.ICMPError() && !r.echoes()
	case r.TCPFlags == 0 && r.Proto == protoTCP && !r.Uncounted: // the exporter has no flags
		ok = r.Bytes > 0
	default:
		ok = r.TCPFlags&(TCPSyn|TCPRst|TCPPsh|TCPFin) != TCPRst || r.Proto != protoTCP
	}
	return r.EndMS - int64(r.IdleMS), ok
}

// echoes reports whether an ICMP record may be replies to a ping. An exporter without ICMP types gives
// the type of a reply to all; what is far faster than a ping is then none.
func (r *Record) echoes() bool {
	const reply, reply6, fastestMS = 0, 129, 50 // from one packet to the next
	t := r.ICMPType()
	return t == reply6 || t == reply && (r.Packets < 100*uint64(max(r.Sampling, 1)) || r.Packets < uint64(r.EndMS-r.StartMS)/fastestMS)
}

// HasPorts reports whether a protocol has ports: TCP, UDP, DCCP, SCTP and UDP-Lite. 0 is what
// an exporter without protocols gives.
func HasPorts(proto uint8) bool {
	return proto == protoTCP || proto == 17 || proto == 33 || proto == 132 || proto == 136 || proto == 0
}
