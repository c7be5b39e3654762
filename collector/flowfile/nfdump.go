package flowfile

import (
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
	"github.com/flowhound/flowhound/internal/flow"
)

// Values of firewallEvent (IPFIX element 233).
const (
	firewallCreated = 1
	firewallDeleted = 2
	firewallDenied  = 3
	firewallAlert   = 4
	firewallUpdate  = 5
)

var firewallEvents = map[string]uint8{
	"CREATE": firewallCreated, "DELETE": firewallDeleted, "DENIED": firewallDenied, "ALERT": firewallAlert, "UPDATE": firewallUpdate,
}

// noEvents are what nfdump prints for a record that is none.
var noEvents = []string{"0", "IGNORE", "INVALID", "no-evt", "<no-evt>"}

// traces are what nfcapd's records, and nfdump's lines of them, still show of the exporter's template.
type traces struct {
	flows       uint64 // that the record sums up, 0 if it does not tell
	firewall    uint8  // the event, 0 for none
	isNATEvent  bool
	showsEvents bool // it would tell if it were one
	goesOn      bool // after an active timeout
	endsSession bool
	hasOut      bool // counters, which may be 0
	lacksTime   bool // its start or its end
}

// tracesOf returns those of a line of nfdump.
func (f *File) tracesOf(v *values) traces {
	t := traces{firewall: firewallEvents[string(v[event])], endsSession: endsSession(v[event]), hasOut: v[answerBytes] != nil}
	if isSet(v[merged]) {
		t.flows, _ = parseCount(v[merged])
	}
	isJSON := len(f.columns.of) == 0
	t.showsEvents = isSet(v[sentBytes]) && (isJSON || v[event] != nil)
	t.isNATEvent = t.firewall == 0 && isSet(v[event]) && !slices.Contains(noEvents, string(v[event]))
	lacksStart := v[begin] != nil && isUnset(v[begin])
	lacksEnd := v[end] != nil && isUnset(v[end]) && isUnset(v[eventTime])
	t.lacksTime = lacksStart || lacksEnd
	return t
}

// beginsSession reports whether the record is a call at one moment.
func (t *traces) beginsSession() bool {
	return t.firewall == firewallCreated || t.isNATEvent && !t.endsSession
}

// addNfdump adds a record that nfcapd has stored, as the decoder would have read its export.
func (f *File) addNfdump(from netip.Addr, r *flow.Record, x *exchange, t *traces) error {
	// Padding and unknown frames have no address, and a NAT's port block has no destination.
	if nffile.IsUnspecified(&r.Dst) && (x.uncounted || nffile.IsUnspecified(&r.Src)) {
		return nil
	}
	restoreTimes(r, &x.facts, t)
	switch {
	case t.firewall != 0:
		f.readFirewall(from, r, x, t)
	case x.uncounted && t.showsEvents && !t.isNATEvent:
		x.roles[0] = empty
	case t.flows > 1 && x.answered: // nfdump has merged two directions
		x.roles[1] = moreOut
	default:
		x.readOut(r.Proto)
	}
	x.facts.isExported = t.flows == 1
	if x.facts.isExported && x.answered && !x.roles[1].isOpen() {
		x.direction = flow.FromCaller // RFC 5103 §5.1
	}
	return f.addExchange(from, r, x)
}

// restoreTimes undoes what nfcapd makes of times that are no plain start and end.
func restoreTimes(r *flow.Record, about *facts, t *traces) {
	isBackwards := r.EndMS < r.StartMS && about.receivedMS != 0
	switch {
	case isBackwards && r.StartMS < earliest: // microseconds before the export, stored as they are
		r.StartMS = r.EndMS - flow.PartMS
		dateByReceipt(r, about.receivedMS)
		about.receivedMS = 0
	case isBackwards: // nfcapd 1.7.1 swaps the uptimes of IPFIX
		r.StartMS, r.EndMS = r.EndMS, r.StartMS
	case t.lacksTime && r.EndMS >= earliest && !t.beginsSession():
		r.StartMS = r.EndMS - flow.PartMS
	}
	if t.goesOn {
		r.StartMS = min(r.StartMS, r.EndMS-flow.PartMS)
	}
}

// readFirewall reads the counters of a firewall's event. Where it has those of the initiator and of the
// responder (NSEL), updates count what is new, and the end of the connection counts it all again.
func (f *File) readFirewall(from netip.Addr, r *flow.Record, x *exchange, t *traces) {
	if t.hasOut {
		x.direction = flow.FromCaller
	}
	switch {
	case x.uncounted && t.firewall == firewallDenied: // a call in which nothing passed
		x.uncounted = false
	case x.uncounted:
		x.silent = t.firewall != firewallCreated
		x.uncounted = !t.hasOut
	case t.hasOut:
		r.LooseEnd = t.firewall == firewallDeleted || t.firewall == firewallUpdate
		f.countNew(from, r, x, t.firewall == firewallDeleted)
	}
}

// countNew leaves in an exchange what other records of its flow have not counted.
func (f *File) countNew(from netip.Addr, r *flow.Record, x *exchange, isTotal bool) {
	stated := [4]uint64{x.packets[0], x.bytes[0], x.packets[1], x.bytes[1]}
	fresh := f.repairs.totals.CountNew(from, r, stated, isTotal)
	if fresh == stated {
		return
	}
	f.repairs.router(from).Totals++
	x.packets = [2]uint64{fresh[0], fresh[2]}
	x.bytes = [2]uint64{fresh[1], fresh[3]}
	x.silent = fresh[0]|fresh[1] == 0
	x.answered = fresh[2]|fresh[3] != 0
}
