package abuse

import (
	"cmp"
	"strings"
)

// Format is a structure of reports that one maker defines.
type Format struct {
	matches func(Record) bool
	read    func(r Record, named string) Event
}

// formats are tried in this order.
var formats = []Format{
	{isXARF, xarf},
	{isXARF3, xarf3},
	{isIntelMQ, intelMQ},
	{isCowrie, cowrie},
	{isShadowserver, shadowserver},
}

// FormatOf returns the format of a record, or of the rows below some column names. It is nil if none is known.
func FormatOf(r Record) *Format {
	for i := range formats {
		if formats[i].matches(r) {
			return &formats[i]
		}
	}
	return nil
}

// Event returns what a record states. named is the [NamedType] of its file.
func (f *Format) Event(r Record, named string) Event {
	e := f.read(r, named)
	e.IsDoubted = e.IsDoubted || r.isWithdrawn()
	e.Zone = cmp.Or(r.get(zoneNames...), e.Zone)
	return e
}

// isCowrie recognises an event of the Cowrie honeypot. All addresses but the visitor's are the honeypot's
// own, or the visitor's choice.
func isCowrie(r Record) bool {
	return strings.HasPrefix(r.get("eventid"), "cowrie.") || r.has("eventid") && r.has("srcip") && r.has("session") && !r.has("infection")
}

func cowrie(r Record, _ string) Event {
	e := Event{Claim: Attacks, Address: r.get("srcip"), Time: r.get("timestamp"), Protocol: "tcp", Reporter: "cowrie", Type: "honeypot"}
	if r.get("eventid") == "cowrie.session.connect" { // other events have the ports of what the visitor asks for
		e.Port = r.get("srcport")
		e.DstPort = r.get("dstport")
	}
	return e
}

// crowdSecBans are the decisions of CrowdSec's API or cscli's CSV. As a threat feed, they have a reader of their own.
var crowdSecBans = Format{isCrowdSecBan, crowdSecBan}

func isCrowdSecBan(r Record) bool {
	isJSON := r.has("scope") && r.has("value") && r.has("scenario")
	isCSV := r.has("ip") && r.has("action") && r.has("expiration") && r.has("alertid")
	return isJSON || isCSV
}

func crowdSecBan(r Record, _ string) Event {
	e := Event{Claim: Attacks, Address: r.get("value"), Reporter: "crowdsec", Type: "attacker"}
	if address, isScoped := strings.CutPrefix(r.get("ip"), "Ip:"); isScoped {
		e.Address = address
	}
	hasExpired := strings.HasPrefix(r.get("duration", "expiration"), "-")
	isDeleted := r.get("role") == notUnderstood // a stream has them in a member of their own, see [inherited]
	e.IsDoubted = hasExpired || isDeleted || IsSet(r.get("simulated"))
	return e
}
