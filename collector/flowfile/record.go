package flowfile

import (
	"bytes"
	"fmt"
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/internal/flow"
)

// flow adds the flow of one line: in both directions if it was answered.
func (f *File) flow(v *values) error {
	r := flow.Record{Sampling: 1}
	var ip bool // Argus tells of ARP and of its own state, too
	if r.Proto, ip = protocolOf(v[protocol]); !ip || !f.isConnection(v) || !f.hosts(v, &r) {
		return nil
	}
	from := f.exporterOf(v)
	elements := v.chooseCounters()
	x := f.exchangeOf(v, &r, from)
	if x.uncounted && endsSession(v[event]) || !f.ports(v, &r, x.direction) {
		return nil
	}
	f.undoNAT(v, &r, from)
	repeatMS, err := f.times(v, &r, &x.facts)
	if err != nil {
		return err
	}
	if repeatMS > 0 && !f.hasSameHosts(r, repeatMS) {
		f.fault(twoTimes, nil)
		return nil
	}
	f.label(&r, v)
	f.read++
	f.counters.addLine(v, x.uncounted)
	if !f.program.biflow {
		r.InIf, r.OutIf = interfaceOf(v[input]), interfaceOf(v[output])
	}
	f.repeats.subtract(v, &r, &x)
	if f.program == zeek && x.lingers(&r) {
		f.trimIdle(&r)
	}
	r.LooseEnd = endsSession(v[event])
	r.Direction = meteringOf(v[metering])
	if f.program == nfdump {
		t := f.tracesOf(v)
		return f.addNfdump(from, &r, &x, &t)
	}
	f.readElements(from, &r, &x, elements)
	return f.addExchange(from, &r, &x)
}

// addExchange adds a record for each direction in which something was sent. The Direction of r is where
// the exporter saw the source's packets.
func (f *File) addExchange(from netip.Addr, r *flow.Record, x *exchange) error {
	if x.uncounted {
		r.Uncounted = true
		f.uncounted++
	}
	isBiflow := x.answered && !x.silent
	r.LooseEnd = r.LooseEnd || isBiflow && !x.roles[0].isOpen()
	if !x.silent {
		r.Packets, r.Bytes, r.TCPFlags = x.packets[0], x.bytes[0], x.flags[0]
		if x.direction != flow.DirectionUnknown {
			r.Direction = x.direction
		}
		x.facts.role = x.roles[0]
		if err := f.addLine(from, r, x.facts); err != nil {
			return err
		}
	}
	if !x.answered {
		return nil
	}
	turn(r)
	r.LooseEnd = r.LooseEnd || isBiflow
	r.Packets, r.Bytes, r.TCPFlags, r.Direction = x.packets[1], x.bytes[1], x.flags[1], opposite(x.direction)
	x.facts.role = x.roles[1]
	return f.addLine(from, r, x.facts)
}

// isConnection reports whether a line tells of a connection, and not of something that
// happened in one.
func (f *File) isConnection(v *values) bool {
	switch k := v[kind]; {
	case f.program == zeek && v.isOtherLog():
		f.otherLog = true
		f.fault(otherLog, nil)
		return false
	case k == nil:
	case f.program == aws && string(k) == "NODATA":
		return false
	case f.program == aws && string(k) == "SKIPDATA":
		f.fault(noConnection, k)
		return false
	case f.program == ecs && string(k) == "false": // Packetbeat's final report has the same packets
		return false
	case f.program == ipfixcol2 && string(k) != "ipfix.entry": // options describe the exporter
		f.fault(noConnection, k)
		return false
	case f.program == suricata:
		if f.events == "" && (string(k) == "flow" || string(k) == "netflow") {
			f.events = string(k) // where both are logged, each has all connections
		}
		if string(k) != f.events {
			f.fault(otherEvent, k)
			return false
		}
	}
	return true
}

// endsSession reports whether the event of a NAT or a firewall is the end of a session, by its
// name or its number (RFC 8158 §4.2).
func endsSession(event []byte) bool {
	switch string(event) {
	case "2", "5", "7":
		return true
	}
	return bytes.Contains(bytes.ToLower(event), []byte("delete"))
}

// hosts sets the addresses of a record, and reports whether the line has both.
func (f *File) hosts(v *values, r *flow.Record) bool {
	switch {
	case !parseAddress(v[source], &r.Src):
		f.fault(badAddress, v[source])
	case !parseAddress(v[destination], &r.Dst):
		f.fault(badAddress, v[destination])
	default:
		return true
	}
	return false
}

// ports sets the ports of a record, and reports whether the service's could be read. Port 0
// in its place would count as one that peers chose.
func (f *File) ports(v *values, r *flow.Record, direction uint8) bool {
	switch {
	case r.Proto == packet.TCP, r.Proto == packet.UDP, r.Proto == packet.SCTP:
	case r.Proto == packet.ICMP, r.Proto == packet.ICMP6:
		r.DstPort = f.icmpType(v)
		return true
	case r.Proto != 0, string(v[protocol]) == "0": // others have types there
		return true
	case isSet(v[protocol]):
		f.fault(badProtocol, v[protocol])
	default:
		f.fault(noProtocol, nil)
	}
	if v[destinationPort] == nil {
		f.fault(noPort, nil)
		return true
	}
	var ok bool
	if r.DstPort, ok = f.port(v[destinationPort]); !ok {
		f.fault(badPort, v[destinationPort])
		return false
	}
	if r.SrcPort, ok = f.port(v[sourcePort]); !ok && v[sourcePort] != nil && direction != flow.FromCaller {
		f.fault(badPort, v[sourcePort])
		return false
	}
	return true
}

// opposite returns the direction of the other half of a biflow.
func opposite(direction uint8) uint8 {
	switch direction {
	case flow.FromCaller:
		return flow.ToCaller
	case flow.ToCaller:
		return flow.FromCaller
	}
	return direction
}

// earliest is when a clock that was set can have stood: 1990.
const earliest = 631_152_000_000

// times finds when the flow began and ended. It counts whatever its clock says, but not
// if its date can be read in two ways. repeatMS is how much later the flow may also have been.
func (f *File) times(v *values, r *flow.Record, about *facts) (repeatMS int64, err error) {
	from, to, isReceipt := v.span()
	var known, ok bool
	if from != nil {
		r.StartMS, known, err = f.dates.parse(from)
		repeatMS = f.dates.repeatMS
		r.EndMS = r.StartMS
	}
	if to == nil || err != nil {
		r.EndMS += v.lasted()
	} else if r.EndMS, ok, err = f.dates.parse(to); !known && ok {
		r.StartMS, known = r.EndMS-v.lasted(), true
		repeatMS = f.dates.repeatMS
	} else if !ok {
		r.EndMS = r.StartMS
		f.fault(badTime, to)
	} else {
		repeatMS = chooseTimes(r, repeatMS, f.dates.repeatMS)
	}
	if err != nil {
		return 0, fmt.Errorf("%s:%d: %w", f.name, f.lines, err)
	}
	if from == nil {
		from = to
	}
	if !known {
		f.timeless++
	}
	if known && v[uptime] != nil {
		v.applyUptimes(r)
	}
	switch {
	case !known, f.program.biflow:
	case !isReceipt:
		f.readReceipt(v, about, repeatMS)
	case v[begin] != nil || v[end] != nil: // else the collector keeps no others, as Akvorado
		dateByReceipt(r, r.StartMS)
	}
	f.doubtTimes(r, about, from, known, to != nil && !ok)
	return repeatMS, nil
}

// applyUptimes moves the times of a record from its export to its first and last packet, which
// NetFlow v5 gives as uptimes of the exporter. Uptimes wrap at 32 bits.
func (v *values) applyUptimes(r *flow.Record) {
	nowMS, hasNow := parseCount(v[uptime])
	firstMS, hasFirst := parseCount(v[beginUptime])
	lastMS, hasLast := parseCount(v[endUptime])
	if !hasNow || !hasFirst || !hasLast {
		return
	}
	exportMS := r.EndMS
	if ns, ok := parseCount(v[nanoseconds]); ok && ns < 1e9 {
		exportMS += int64(ns / 1e6)
	}
	r.StartMS = exportMS - int64(int32(nowMS-firstMS))
	r.EndMS = exportMS - int64(int32(nowMS-lastMS))
}

// doubtTimes notes what is wrong with the times of a record, which its line has as text, unless
// that is noted already.
func (f *File) doubtTimes(r *flow.Record, about *facts, text []byte, known, noted bool) {
	if f.dates.guessed != 0 {
		f.fault(f.dates.guessed, text)
		f.dates.guessed = 0
	}
	switch why, isOdd := oddTimes(r, about); {
	case noted:
	case text == nil:
		f.fault(noTime, nil)
	case !known:
		f.fault(badTime, text)
	case isOdd:
		f.fault(why, text)
	}
}

// lasted returns the duration of a line in milliseconds, 0 if it has none.
func (v *values) lasted() int64 {
	switch {
	case v[microseconds] != nil:
		return parseDuration(v[microseconds]) / 1_000_000
	case isSet(v[duration]):
		return parseDuration(v[duration])
	}
	return 0
}
