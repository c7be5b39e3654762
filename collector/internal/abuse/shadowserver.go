package abuse

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Shadowserver publishes the columns of its reports in github.com/The-Shadowserver-Foundation/report_schema. No
// column states the type of a report. The file's name does, but files get renamed.

// isShadowserver recognises a row of Shadowserver's reports: src_ip in those of events, ip
// in those of scans and in older ones.
func isShadowserver(r Record) bool {
	if r.has("srcip") && r.has("infection", "srcnaics", "srcgeo") || r.has("ip") && r.has("naics") && r.has("geo") {
		return true
	}
	if !r.has("timestamp") {
		return false
	}
	isEvent := r.has("srcip") && r.has("family")
	isHost := r.has("ip") && (r.has("infection", "naics") || r.has("geo") && r.has("tag"))
	isOther := r.has("httprefererip", "leaksiteurl") || r.has("email") && r.has("publicsource") || r.has("md5") && r.has("requesttype")
	return isEvent || isHost || isOther
}

// marker is a column that only one type of report has, among those that follow it in its list.
type marker struct{ key, kind string }

var (
	// eventMarkers tell the types of the reports with src_ip.
	eventMarkers = markersOf([]marker{
		{"querytype", "sinkhole-dns"}, {"routedspoof", "ip-spoofer"}, {"avgpps", "honeypot-ddos-amp"}, {"attack", "honeypot-ddos"},
		{"clientversion", "honeypot-brute-force"}, {"password", "honeypot-brute-force"}, {"httprequestmethod", "honeypot-http-scan"},
		{"maxdata", "honeypot-adb-scan"}, {"slaveid", "honeypot-ics-scan"}, {"cookie", "honeypot-rdp-scan"},
		{"serializetype", "honeypot-rocketmq-scan"}, {"supportedprotocols", "honeypot-smb-scan"}, {"vulnerabilityenum", "honeypot-ikev2-scan"},
		{"httphost", "sinkhole-http"}, {"httpurl", "sinkhole-http"}, {"sslcipher", "sinkhole"},
	})
	// hostMarkers tell those of the others.
	hostMarkers = markersOf([]marker{
		{"httprefererip", "sinkhole-http-referer"}, {"malpubkeysha256", "compromised-iot"}, {"detectedsince", "compromised-website"},
		{"leaksiteurl", "ransomware-victim"}, {"email", "compromised-account"}, {"potentialexposuretime", "special"},
		{"sender", "spam-url"}, {"md5", "sandbox"},
	})
)

// shadowserverClaims has the types that say more than [Harmless], and harmlessShadowserverTypes the others.
var shadowserverClaims = map[string]Claim{
	"sinkhole": Infected, "sinkhole-http": Infected, "drone": Infected, "compromised-iot": Infected,
	"honeypot": Attacks, "honeypot-brute-force": Attacks, "honeypot-adb-scan": Attacks, "honeypot-ics-scan": Attacks,
	"honeypot-rdp-scan": Attacks, "honeypot-rocketmq-scan": Attacks, "honeypot-smb-scan": Attacks,
	"honeypot-darknet": Probes, "honeypot-http-scan": Requests, "ddos-participant": Floods,
	"honeypot-ddos": Controls, // the source commands the attack
}

var harmlessShadowserverTypes = strings.Fields(`sinkhole-dns sinkhole-http-referer ip-spoofer honeypot-ddos-amp
	honeypot-ddos-target honeypot-ikev2-scan compromised-website compromised-account ransomware-victim
	scan sandbox device-id blocklist malware-url spam-url special`)

// isAboutBots reports whether the host is a bot in some rows of a type.
func isAboutBots(kind string) bool { return shadowserverClaims[kind] >= Infected }

// markers are a list of them, with the place of each key.
type markers struct {
	list   []marker
	places map[string]int
}

func markersOf(list []marker) markers {
	m := markers{list, map[string]int{}}
	for i := range list {
		m.places[list[i].key] = i
	}
	return m
}

// marked returns the type of the first marker that the record has, "" if it has none.
func (r Record) marked(m markers) (kind string) {
	first := len(m.list)
	for i := range r {
		if place, isMarker := m.places[r[i].Key]; isMarker && place < first {
			first, kind = place, m.list[place].kind
		}
	}
	return kind
}

// reportName finds the type in a file's name, such as 2026-01-31-event4_sinkhole_http-example-asn.csv.
var reportName = regexp.MustCompile(`(?:^|[^a-z0-9])event[46]_(?:microsoft_)?([a-z]\w*)|` +
	`^\d{4}-\d\d-\d\d-(?:(scan|population|sandbox)6?_\w+|(device_id|blocklist|malware_url|spam_url)6?)[-.]`)

// numbering is what people append to a name: a date or a serial number.
var numbering = regexp.MustCompile(`(_[a-z]*\d+)+$`)

// NamedType returns the type of Shadowserver's report that a file's name states, "" for none.
func NamedType(name string) string {
	m := reportName.FindStringSubmatch(strings.ToLower(name))
	if m == nil {
		return ""
	}
	if m[2] == "population" {
		return "scan"
	}
	return strings.ReplaceAll(numbering.ReplaceAllString(m[1], "")+m[2]+m[3], "_", "-")
}

// iotReportName matches the one type about bots that is not a report of events.
var iotReportName = regexp.MustCompile(`^\d{4}-\d\d-\d\d-compromised_iot6?[-.]`)

// NamedBotType returns the type of Shadowserver's report that a file's name states, "" unless it is about bots.
func NamedBotType(name string) string {
	if iotReportName.MatchString(name) {
		return "compromised-iot"
	}
	if kind := NamedType(name); isAboutBots(kind) {
		return kind
	}
	return ""
}

// shadowserver reads a row. named is the type that the file's name states.
func shadowserver(r Record, named string) Event {
	e := Event{Reporter: "shadowserver", Family: r.get("family", "malwarefamily", "infection"), isUTC: true}
	e.takeTime(r)
	var kind string
	if isEvent := r.has("srcip") && !r.has("ip"); isEvent {
		e.Address = r.get("srcip")
		e.Port = r.get("srcport")
		e.DstPort = r.get("dstport")
		kind = eventType(r, named)
	} else {
		e.Address = r.get("srcip", "ip", "httprefererip")
		e.Port = r.get("srcport", "port", "httprefererport")
		e.DstPort = r.get("ccport", "dstport")
		kind = hostType(r, named)
	}
	if kind == "sandbox" || kind == "spam-url" {
		e.Address = r.get("ip", "response")
	}
	e.Protocol = r.get("protocol", "application", "service")
	e.takeShadowserverType(kind, r, "")

	hasOwnColumns := named != "" || r.has("srcgeo", "srcnaics", "naics")
	isDefaultType := named == "" && (kind == "sinkhole" || kind == "drone")
	switch {
	case isAboutBots(kind) && !hasOwnColumns:
		return e.ofOtherReporter(r)
	case isDefaultType && e.Claim == Infected && e.Family == "":
		e.Claim = Unstated
	}
	return e
}

// takeShadowserverType gives an event the claim of a type, and the proof that its record has. IntelMQ puts a
// prefix before the keys.
func (e *Event) takeShadowserverType(kind string, r Record, prefix string) {
	// In place of a family, honeypots name what they saw, such as ssh-brute-force.
	if isActivity := hasWord(e.Family, attack) || e.Family == "ddos-participant"; isActivity {
		e.Family = ""
		if strings.HasPrefix(kind, "sinkhole") && isAboutBots(kind) {
			kind = "honeypot"
		}
	}
	if e.Protocol == "" && strings.Contains(kind, "http") {
		e.Protocol = "http"
	}
	e.Type = kind
	claim, isKnown := shadowserverClaims[kind]
	e.Claim = cmp.Or(claim, Harmless)
	e.hasUnknownType = !isKnown && !slices.Contains(harmlessShadowserverTypes, kind)
	switch e.Claim {
	case Requests:
		e.hasExploit = isStated(r.get(prefix+"vulnerabilityid", "productvulnerabilities", prefix+"vulnerabilityenum", prefix+"vulnerabilityclass", prefix+"filesha256"))
	case Floods:
		e.hasRequest = r.get(prefix+"httpmethod") != "" || strings.HasPrefix(r.get(prefix+"application", "protocolapplication"), "http")
	}
}

// ofOtherReporter reads an event again whose table only has some of Shadowserver's columns, as those of CERTs have.
func (e Event) ofOtherReporter(r Record) Event {
	other := cert(r, "")
	if other.Reporter == "" && r.has("infection") {
		other.Reporter = e.Reporter
	}
	if hasOwnType := r.get(typeNames...) != ""; !hasOwnType && other.Claim >= Infected {
		other.Claim = e.Claim
		other.Family = e.Family
		other.Type = e.Type
		other.hasExploit = e.hasExploit
		other.hasRequest = e.hasRequest
	}
	return other
}

// eventType returns the type of a row with src_ip. Its columns overrule a name that says it is about bots.
func eventType(r Record, named string) string {
	kind := r.marked(eventMarkers)
	switch infection := r.get("infection"); {
	case infection == "ddos-participant", infection == "ip-spoofer":
		return infection
	case infection == "ddos-amplification":
		return "honeypot-ddos-amp"
	case kind == "honeypot-ddos" && strings.Contains(named, "ddos"): // three types have these columns
		return named
	case kind == "honeypot-ddos" && r.index("dstip") >= 0 && r.index("dstip") < r.index("srcip"):
		return "honeypot-ddos-target"
	case named != "" && !isAboutBots(named) && (kind == "" || isAboutBots(kind)):
		return named
	case kind != "":
		return kind
	}
	// Older sinkhole reports have only the columns that all events have.
	isWhole := r.has("eventid") && r.has("srcgeo")
	switch {
	case isWhole && r.has("count"):
		return "honeypot-darknet"
	case named != "":
		return named
	case isWhole && r.hasOwnColumn():
		return "unknown"
	}
	return "sinkhole"
}

// eventColumns are those that all events have.
var eventColumns = strings.Fields(`timestamp protocol srcip srcport srcasn srcgeo srcregion srccity srchostname srcnaics srcsector
	devicevendor devicetype devicemodel severity dstip dstport dstasn dstgeo dstregion dstcity dsthostname dstnaics dstsector
	publicsource infection family tag application version eventid`)

// hasOwnColumn reports whether an event has a named column that not all events have.
func (r Record) hasOwnColumn() bool {
	return slices.ContainsFunc(r, func(f Field) bool { return f.Key != "" && !slices.Contains(eventColumns, f.Key) })
}

// hostType returns the type of a row without src_ip.
func hostType(r Record, named string) string {
	isScan := r.has("port") && r.has("protocol")
	isCurrent := r.has("severity") && r.has("naics") // only older reports have bots in the column ip
	kind := r.marked(hostMarkers)
	switch {
	case named != "" && !isAboutBots(named):
		return named
	case !isCurrent && r.has("ip") && r.has("infection"):
		return "drone"
	case kind != "":
		return kind
	case !isCurrent && (r.has(familyNames...) || r.has("srcport")):
		return "drone"
	case isScan:
		return "scan"
	case r.has("reason"):
		return "blocklist"
	case r.has("url"):
		return "malware-url"
	}
	return "unknown"
}
