package feed

import (
	"regexp"
	"slices"
	"strings"
	"unique"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

// schema is a structure of records that one maker defines. Keys are spelled as by [keyOf].
type schema struct {
	matches func(record) bool
	// A schema has one of these.
	read   func(record) ([]Entry, reason)
	events *abuse.Format
}

// schemas are tried in this order, after the formats of events.
var schemas = []schema{
	{matches: isThreatFox, read: threatFox},
	{matches: isFeodo, read: feodo},
	{matches: isURLhaus, read: urlhaus},
	{matches: isCrowdSec, read: crowdSec},
}

var mispSchema = schema{read: misp}

func schemaOf(r record) *schema {
	if isMISP(r) {
		return &mispSchema
	}
	if format := abuse.FormatOf(r.asReport()); format != nil {
		return &schema{events: format}
	}
	for i := range schemas {
		if schemas[i].matches(r) {
			return &schemas[i]
		}
	}
	return nil
}

// knownRecord takes a record if its structure is known, and reports whether it is.
func (p *parser) knownRecord(r record) bool {
	s := schemaOf(r)
	if s != nil {
		p.takeRecord(s, r)
	}
	return s != nil
}

func (p *parser) takeRecord(s *schema, r record) {
	p.known++
	if s.events != nil {
		p.takeEvent(s.events.Event(r.asReport(), p.namedType), r)
		return
	}
	entries, why := s.read(r)
	if why.takesBack() {
		p.revoke(entries)
	} else {
		p.qualify(entries, r)
	}
	if isMISP(r) && r.get("type") == "port" { // an attribute of its own, which is tied to no address here
		p.unusedPorts.add(p.line)
	}
	p.sure.put(p.line, entries, why)
}

// listed returns the addresses in a field, with what the record states of them.
func listed(text, service, family string, role Role) ([]Entry, reason) {
	entries, why := value(text)
	if why == noAddress && text != "" {
		why = unreadable
	}
	describe(entries, 0, family, role)
	return onPorts(entries, service), why
}

// maxFamily bounds the name of a family, in bytes. A longer text is none.
const maxFamily = 64

// describe gives entries a family and a role, and a port if they have none.
func describe(entries []Entry, port uint16, family string, role Role) {
	family = strings.Trim(family, `" `)
	if len(family) > maxFamily || strings.EqualFold(family, "none") || strings.HasPrefix(strings.ToLower(family), "unknown") {
		family = ""
	}
	family = unique.Make(family).Value() // a copy, or it would hold on to its whole line
	if isServer := role == C2 || role == Unstated; isServer && namesSkimmer(family) {
		role = Distribution
	}
	for i := range entries {
		e := &entries[i]
		if e.Family, e.Role = family, role; e.Port == 0 {
			e.Port = port
		}
	}
}

// FamilyOf returns the name of a family in the form of [wire.NameOf], without its platform.
func FamilyOf(text string) string { return abuse.FamilyName(text) }

// roleWords are the words by which feeds state roles.
var roleWords = map[string]Role{
	"c2": C2, "cc": C2, "cnc": C2, "c&c": C2, "command": C2,
	"bot": Bot, "bots": Bot, "drone": Bot, "infected": Bot, "compromised": Bot,
	"distribution": Distribution, "delivery": Distribution, "download": Distribution,
	"scanner": Attacker, "scan": Attacker, "brute": Attacker, "bruteforce": Attacker, "spam": Attacker, "exploit": Attacker, "attacker": Attacker,
}

// namesSkimmer reports whether a text names scripts that steal card numbers in web shops. Their servers are loaded by the
// browsers of a shop's visitors, who are not infected.
func namesSkimmer(text string) bool {
	text = strings.ToLower(text)
	contains := func(name string) bool { return strings.Contains(text, name) }
	return slices.ContainsFunc([]string{"skimmer", "skimming", "magecart", "magentocore", "formjacking"}, contains)
}

// roleOf returns the first role that a text names, such as botnet_cc or infected-system.
func roleOf(text string) Role {
	if namesSkimmer(text) { // in cc_skimming, cc is a credit card
		return Distribution
	}
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), func(c rune) bool { return strings.ContainsRune(` ,:_-="()/`, c) }) {
		if role := roleWords[word]; role != Unstated {
			return role
		}
	}
	if strings.Contains(strings.ToLower(text), "phishing") { // its visitors are not infected either
		return Distribution
	}
	return Unstated
}

// isMISP recognises an attribute of MISP, in its JSON or CSV.
func isMISP(r record) bool {
	kind := r.get("type")
	return r.has("type") && r.has("value") &&
		(r.has("toids", "eventid") || strings.HasPrefix(kind, "ip-src") || strings.HasPrefix(kind, "ip-dst") || kind == "domain|ip")
}

func misp(r record) ([]Entry, reason) {
	kind := strings.ToLower(r.get("type"))
	switch kind {
	case "ip-src", "ip-dst", "ip-src|port", "ip-dst|port", "domain|ip", "url", "domain", "hostname", "hostname|port":
	default:
		return nil, noAddress
	}
	if why := r.withdrawn(); why != fine {
		entries, _ := value(r.get("value"))
		return entries, why
	}
	tags := r.all("tagname", "attributetag", "eventtag")
	entries, why := listed(r.get("value"), "", galaxyFamily(tags), roleOf(tags+","+r.get("category")))
	if kind == "ip-src|port" && why == fine {
		entries[0].Port = 0
	}
	return entries, why
}

var galaxy = regexp.MustCompile(`misp-galaxy:(?:malpedia|botnet|banker|rat|ransomware|stealer|backdoor|mitre-malware|tool)="([^"]+)"`)

// galaxyFamily returns the family that one of MISP's tags names.
func galaxyFamily(tags string) string {
	if m := galaxy.FindStringSubmatch(tags); m != nil {
		return m[1]
	}
	return ""
}

// isThreatFox recognises an indicator of abuse.ch's ThreatFox, in its exports or its API.
func isThreatFox(r record) bool { return r.has("iocvalue", "ioc") && r.has("ioctype") }

func threatFox(r record) ([]Entry, reason) {
	if strings.HasSuffix(r.get("ioctype"), "hash") {
		return nil, noAddress
	}
	return listed(r.get("iocvalue", "ioc"), "", r.get("malwareprintable", "fkmalware", "malware"), roleOf(r.get("threattype")))
}

// isFeodo recognises a C2 server of abuse.ch's Feodo Tracker or SSLBL.
func isFeodo(r record) bool {
	return r.has("dstip") && r.has("c2status", "firstseen", "firstseenutc") && !r.has("srcip") ||
		r.has("ipaddress") && r.has("lastonline") && r.has("malware")
}

func feodo(r record) ([]Entry, reason) {
	return listed(r.get("dstip", "ipaddress"), r.all("dstport", "port", "ports"), r.get("malware"), C2)
}

// isURLhaus recognises a URL of abuse.ch's URLhaus.
func isURLhaus(r record) bool {
	return r.has("url") && r.has("urlstatus", "urlhauslink", "urlhausreference")
}

func urlhaus(r record) ([]Entry, reason) { return listed(r.get("url"), "", "", Distribution) }
