package abuse

import (
	"cmp"
	"slices"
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

// The groups of Cowrie's events, such as login in cowrie.login.failed.
var (
	cowrieVisitorGroups = strings.Fields(`session client login command telnet`)
	// cowrieOtherGroups come from the honeypot and its plugins, maybe after the visitor has left. Those of
	// forwarding may have an address that the visitor made up.
	cowrieOtherGroups = strings.Fields(`log proxy abuseipdb greynoise reversedns urlhaus virustotal direct-tcpip tunnelproxy-tcpip`)
)

func cowrie(r Record, _ string) Event {
	e := Event{Claim: Attacks, Address: r.get("srcip"), Time: r.get("timestamp"), Protocol: "tcp", Reporter: "cowrie", Type: "honeypot"}
	id := strings.TrimPrefix(r.get("eventid"), "cowrie.")
	group, _, _ := strings.Cut(id, ".")
	isOfVisitor := slices.Contains(cowrieVisitorGroups, group)
	isAfterVisit := id == "session.closed" || IsSet(r.get("late")) // a dead connection takes minutes to time out
	e.IsDoubted = !isOfVisitor || isAfterVisit
	e.hasUnknownType = !isOfVisitor && !slices.Contains(cowrieOtherGroups, group)
	if id == "session.connect" { // other events have the ports of what the visitor asks for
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

// crowdSecRemedies are the types of a decision. An operator can define others, also to let an address in.
var crowdSecRemedies = strings.Fields(`ban captcha throttle`)

func crowdSecBan(r Record, _ string) Event {
	e := Event{Claim: Attacks, Address: r.get("value"), Reporter: "crowdsec", Type: "attacker"}
	scope := r.get("scope")
	if !r.has("value") { // cscli writes both in one column, as Ip:192.0.2.1
		scope, e.Address, _ = strings.Cut(r.get("ip"), ":")
	}
	remedy, isSimulated := strings.CutPrefix(strings.ToLower(r.get("action", "type")), "(simul)")
	e.hasUnknownType = remedy != "" && !slices.Contains(crowdSecRemedies, remedy)
	isOfAddress := KeyOf(scope) == "ip" || KeyOf(scope) == "range"
	e.isSite = e.Address != "" && !isOfAddress // a user's name may look like one
	hasExpired := strings.HasPrefix(r.get("duration", "expiration"), "-")
	isDeleted := r.get("role") == notUnderstood // a stream has them in a member of their own, see [inherited]
	e.IsDoubted = hasExpired || isDeleted || isSimulated || IsSet(r.get("simulated"))

	// Neither says that the host has attacked anybody: there are lists of proxies and of Tor's exits.
	isFromBlocklist := r.get("origin", "source") == "lists"
	isByHand := strings.HasPrefix(r.get("scenario", "reason"), "manual ")
	if isFromBlocklist || isByHand {
		e.IsDoubted = true
		e.Type = "blocklist"
	}
	return e
}
