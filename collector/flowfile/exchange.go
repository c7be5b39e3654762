package flowfile

import (
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/internal/flow"
)

// exchange is what a line tells of the two directions of a flow: first what the source
// sent, then what came back. Bytes that it does not tell are 0.
type exchange struct {
	packets, bytes [2]uint64
	flags          [2]uint8 // of TCP
	direction      uint8    // of what the source sent, see [flow.FromCaller]
	told           bool     // whether something came back
	answered       bool     // something did
	silent         bool     // only that did
	uncounted      bool     // see [flow.Marks]
	reset          bool     // the answer is one, and all that came
	open           bool     // a later line will go on with the connection
	roles          [2]role
	facts          facts // of both directions
}

// Sizes of packets, in bytes.
const (
	leastPacket = 28 // UDP without data
	resetBytes  = 60 // a TCP reset, padded to the least frame of Ethernet
)

// exchangeOf returns it, and sets the sampling rate of the line's record. Counters tell
// whether somebody answered; where a file has none for each direction, the state does.
func (f *File) exchangeOf(v *values, r *flow.Record, from netip.Addr) exchange {
	x := exchange{direction: flow.DirectionUnknown}
	biflow := f.program.biflow && string(v[kind]) != "netflow"
	if biflow && f.program.calls {
		x.direction = flow.FromCaller
	}
	switch {
	case f.program == argus:
		x.argus(v, r.Proto)
	case f.program == zeek:
		x.zeek(v, r.Proto)
	case v[sentHex] != nil:
		if x.flags = [2]uint8{hexFlags(v[sentHex]), hexFlags(v[answerHex])}; (x.flags[0]|x.flags[1])&flow.TCPSyn == 0 {
			x.direction = flow.DirectionUnknown // the beginning was missed
		}
	case v[flags] != nil:
		if x.flags[0] = tcpFlags(v[flags]); x.flags[0] != 0 && !isSet(v[protocol]) {
			r.Proto = packet.TCP
		}
		x.flags[1] = tcpFlags(v[answerFlags])
	}
	f.countBoth(v, &x, r.Proto)
	if biflow && !x.told || !biflow && x.packets == [2]uint64{} && x.bytes == [2]uint64{} {
		x.packets, x.bytes, x.uncounted = [2]uint64{}, [2]uint64{}, true
		return x
	}
	r.RateUnknown = v[rate] == nil && !biflow // a router's records; other meters see all packets
	if v[rate] != nil {
		r.Sampling = f.rateOf(from, f.statedRate(v[rate]))
		for i := range 2 {
			x.packets[i], x.bytes[i] = flow.Multiply(x.packets[i], r.Sampling), flow.Multiply(x.bytes[i], r.Sampling)
		}
	}
	return x
}

// countBoth reads the counters of both directions.
func (f *File) countBoth(v *values, x *exchange, proto uint8) {
	var sized bool // the line has the bytes of the answer
	switch x.bytes, sized = f.split(v, sentBytes, answerBytes, allBytes, x.answered); {
	case sized:
		x.told, x.answered = true, x.bytes[1] > 0
		x.silent = x.answered && x.bytes[0] == 0 && v[sentBytes] != nil
	case v[sentPayload] != nil && x.bytes == [2]uint64{}:
		x.bytes, _ = f.split(v, sentPayload, answerPayload, other, false)
		x.told = x.told || x.bytes[1] > 0 || proto == packet.UDP && isSet(v[answerPayload])
		x.answered = x.answered || x.bytes[1] > 0
	}
	var counted bool
	if x.packets, counted = f.split(v, sentPackets, answerPackets, allPackets, x.answered); counted && !sized {
		x.told, x.answered = true, x.packets[1] > 0
	}
	switch {
	case !x.answered:
	case sized || isSet(v[answerPayload]) || isSet(v[allBytes]):
		x.bytes[1] = max(x.bytes[1], leastPacket*max(x.packets[1], 1)) // of payload there may be none
	default:
		x.bytes[0] = 0 // a part of the bytes would look like few
	}
	if x.reset && !sized { // half of the sum would be more than a reset has
		rest := x.bytes[1] - min(x.bytes[1], resetBytes)
		x.bytes = [2]uint64{x.bytes[0] + rest, x.bytes[1] - rest}
	}
	for i := range x.packets {
		if x.told && f.program.biflow && (x.answered || x.bytes[i] == 0) { // else one packet would look like a probe
			x.packets[i] = max(x.packets[i], 1)
		}
	}
}

// split returns what each side sent, and whether the file tells it for each. Of a sum
// alone each side has half, if both sent something.
func (f *File) split(v *values, sent, answer, all column, answered bool) (n [2]uint64, known bool) {
	var have [3]bool
	var sum uint64
	n[0], have[0] = f.count(v[sent])
	n[1], have[1] = f.count(v[answer])
	if all != other {
		sum, have[2] = f.count(v[all])
	}
	switch {
	case have[1]:
		return n, true
	case have[0] && have[2]:
		n[1] = sum - min(sum, n[0])
		return n, true
	case have[2] && answered:
		return [2]uint64{sum - sum/2, sum / 2}, false
	case have[2]:
		return [2]uint64{sum}, false
	}
	return n, false
}

// isSet reports whether a field has a value. Zeek and AWS write a dash for none.
func isSet(b []byte) bool { return len(b) > 1 || len(b) == 1 && b[0] != '-' }

// count returns a counter, and whether the line has it.
func (f *File) count(b []byte) (n uint64, ok bool) {
	if !isSet(b) {
		return 0, false
	}
	if n, ok = parseCount(b); !ok {
		f.fault(badCount, b)
		return 0, false
	}
	return n, true
}

// statedRate returns a sampling rate, 0 for none or an absurd one.
func (f *File) statedRate(b []byte) uint32 {
	n, ok := parseCount(b)
	if ok && n <= decode.MaxRate {
		return uint32(n)
	}
	if isSet(b) {
		f.fault(badRate, b)
	}
	return 0
}
