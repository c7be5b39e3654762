package abuse

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
)

// isIntelMQ recognises an event of IntelMQ, flat or hierarchical. The host that it reports
// is always the source; the destination is a sinkhole, a honeypot or a victim.
func isIntelMQ(r Record) bool {
	return r.has("sourceip", "sourcenetwork", "sourceurl", "sourcefqdn", "destinationip") &&
		(r.get("type") == "Event" ||
			r.has("classificationtype", "classificationtaxonomy", "classificationidentifier", "malwarename", "feedname", "timeobservation", "timesource"))
}

// intelMQClaims has the values of classification.type, present and former, as [KeyOf] spells them.
var intelMQClaims = map[string]Claim{
	"infectedsystem": Infected, "botnetdrone": Infected,
	"scanner": Attacks, "bruteforce": Attacks, "exploit": Attacks, "spam": Attacks,
	"c2server": Controls, "cc": Controls, "c2": Controls,
	"malwaredistribution": Serves, "phishing": Serves,
	"vulnerablesystem": Harmless, "vulnerableservice": Harmless, "vulnerableclient": Harmless,
	"potentiallyunwantedaccessible": Harmless, "ddosamplifier": Harmless, "weakcrypto": Harmless, "informationdisclosure": Harmless,
	"misconfiguration": Harmless, "outage": Harmless, "dataleak": Harmless, "dataloss": Harmless, "tor": Harmless, "test": Harmless,
}

// shadowserverMarks tell those of Shadowserver's reports whose classification says too much or too little. A mark
// is in the identifier, the feed's name or the URL of its documentation. The collector may have replaced the name.
var shadowserverMarks = []marker{
	{"referer", "sinkhole-http-referer"}, {"sinkholedns", "sinkhole-dns"}, {"ddosparticipant", "ddos-participant"},
	{"honeypotddostarget", "honeypot-ddos-target"}, {"amplificationddos", "honeypot-ddos-amp"}, {"honeypotddos", "honeypot-ddos"},
	{"honeypothttpscan", "honeypot-http-scan"}, {"honeypotikev2scan", "honeypot-ikev2-scan"}, {"honeypotdarknet", "honeypot-darknet"},
	{"compromisediot", "compromised-iot"}, {"deviceid", "device-id"}, {"sandboxconn", "sandbox"}, {"sandboxurl", "sandbox"},
	{"spamurl", "spam-url"},
}

func intelMQ(r Record, _ string) Event {
	r = r.withExtra()
	e := r.connection("sourceip")
	// Beside a host, source.network is the route that it is in.
	e.Address = r.get("sourceip", "sourceurl", "sourcefqdn", "sourcenetwork")
	e.Family = familyOf(r.get("extrafamily", "malwarename"))
	e.Type = r.get("classificationtype")
	e.Claim = intelMQClaims[KeyOf(e.Type)]
	e.IsDoubted = r.hasLowConfidence()

	identifier := r.get("classificationidentifier")
	taxonomy := KeyOf(r.get("classificationtaxonomy"))
	isOpenService := e.Claim == Unstated && NamesVulnerability(identifier)
	switch kind := shadowserverTypeOf(r); {
	case kind != "":
		e.Protocol = cmp.Or(e.Protocol, r.get("extraapplication"))
		e.takeShadowserverType(kind, r, "extra")
	case taxonomy == "vulnerable" || taxonomy == "test" || isOpenService:
		e.Claim = Harmless
	case identifier == "c2-beacon": // Shadowserver's scan for the servers of attack frameworks
		e.Claim = Controls
	case e.Type == "":
		e.takeClaim(r)
	case e.Claim == Attacks && hasWord(e.Family, attack):
		e.Family = ""
	}
	e.isSite = r.get("sourceip") == "" && e.Address != ""
	return e
}

// shadowserverTypeOf returns the type of a report that has one of the [shadowserverMarks], and otherwise "".
func shadowserverTypeOf(r Record) string {
	if r.has("extrahttprefererport", "extrahttprefererhostname") && !r.has("sourceport") {
		return "sinkhole-http-referer"
	}
	for _, key := range []string{"feeddocumentation", "feedname", "classificationidentifier"} {
		text := KeyOf(r.get(key))
		for _, m := range shadowserverMarks {
			if strings.Contains(text, m.key) {
				return m.kind
			}
		}
	}
	return ""
}

// withExtra returns the record with the members of extra as fields, if that is JSON in a cell.
func (r Record) withExtra() Record {
	var extra map[string]any
	text := r.get("extra")
	if text == "" || json.Unmarshal([]byte(text), &extra) != nil {
		return r
	}
	return fieldNames{}.flatten(slices.Clip(r), "extra.", extra)
}
