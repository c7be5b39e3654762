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

// intelMQClaims has the values of classification.type, present and former.
var intelMQClaims = claimsOf(map[Claim]string{
	Infected: `infected-system botnet-drone ransomware`,
	Attacks:  `scanner brute-force exploit spam`,
	Controls: `c2-server c&c c2`,
	Serves:   `malware-distribution phishing`,
	Harmless: `vulnerable-system vulnerable-service vulnerable-client potentially-unwanted-accessible ddos-amplifier
		weak-crypto information-disclosure misconfiguration outage data-leak data-loss tor test`,
	Unstated: `application-compromise privileged-account-compromise unprivileged-account-compromise system-compromise compromised
		backdoor unauthorized-login unauthorized-command burglary blacklist copyright ddos dos sabotage dga-domain dropzone
		harmful-speech violence ids-alert leak malware malware-configuration masquerade proxy sniffing social-engineering
		unauthorised-information-access unauthorised-information-modification defacement unauthorized-use-of-resources
		other undetermined unknown`,
})

// intelMQIdentifiers has the values of classification.identifier that say less of the host than their type does.
// They come from the parsers for Shadowserver, Spamhaus, n6 and Team Cymru.
var intelMQIdentifiers = claimsOf(map[Claim]string{
	Controls: `c2-beacon`,
	Serves:   `spamlink malurl`,
	Probes:   `darknet`,
})

// shadowserverMarks tell those of Shadowserver's reports whose classification says too much or too little. A mark
// is in the identifier, the feed's name or the URL of its documentation. The collector may have replaced the name.
var shadowserverMarks = []marker{
	{"referer", "sinkhole-http-referer"}, {"sinkholedns", "sinkhole-dns"}, {"ddosparticipant", "ddos-participant"},
	{"honeypotddostarget", "honeypot-ddos-target"}, {"amplificationddos", "honeypot-ddos-amp"}, {"honeypotddos", "honeypot-ddos"},
	{"honeypothttpscan", "honeypot-http-scan"}, {"honeypotikev2scan", "honeypot-ikev2-scan"}, {"honeypotdarknet", "honeypot-darknet"},
	{"compromisediot", "compromised-iot"}, {"deviceid", "device-id"}, {"sandboxconn", "sandbox"}, {"sandboxurl", "sandbox"},
	{"spamurl", "spam-url"}, {"compromisedwebsite", "compromised-website"}, {"ransomwarevictim", "ransomware-victim"},
}

func intelMQ(r Record, _ string) Event {
	r = r.withExtra()
	e := r.connection("sourceip")
	// Beside a host, source.network is the route that it is in.
	e.Address = r.get("sourceip", "sourceurl", "sourcefqdn", "sourcenetwork")
	e.Family = familyOf(r.get("extrafamily", "malwarename"))
	e.Type = r.get("classificationtype")
	e.IsDoubted = r.isDoubtedByIntelMQ()
	if kind := shadowserverTypeOf(r); kind != "" {
		e.Protocol = cmp.Or(e.Protocol, r.get("extraapplication"))
		e.takeShadowserverType(kind, r, "extra")
	} else {
		e.takeClassification(r)
	}
	if hasOnlyFetchTime := e.Time == "" && r.get("timeobservation") != ""; hasOnlyFetchTime && e.Claim >= Infected {
		e.Time = vagueTime
	}
	e.isSite = r.get("sourceip") == "" && e.Address != ""
	return e
}

// retractions are the statuses that take an event back.
var retractions = strings.Fields(`delisted expired replaced revoked withdrawn falsepositive`)

// isDoubtedByIntelMQ reports whether an event is a test, is not trusted, or has an address that strangers use.
func (r Record) isDoubtedByIntelMQ() bool {
	switch {
	case KeyOf(r.get("classificationtaxonomy")) == "test", KeyOf(r.get("classificationtype")) == "test":
		return true
	case IsLow(r.get("feedaccuracy") + "%"): // never a fraction
		return true
	case IsLow(r.get("extraconfidence", "extraconfidencelevel")): // of the row, while the accuracy is that of its feed
		return true
	case slices.Contains(retractions, KeyOf(r.get("status"))): // any other is that of a site, or of an API's answer
		return true
	}
	return r.hasLowConfidence() || IsSet(r.get("sourcetornode"))
}

// takeClassification reads what an event that is not one of Shadowserver's says of its host.
func (e *Event) takeClassification(r Record) {
	claim, isKnown := intelMQClaims[KeyOf(e.Type)]
	identifier := r.get("classificationidentifier")
	ofIdentifier := intelMQIdentifiers[KeyOf(identifier)]
	taxonomy := KeyOf(r.get("classificationtaxonomy"))
	isOpenService := claim == Unstated && NamesVulnerability(identifier)
	isCompromised := slices.Contains([]string{"compromised", "systemcompromise"}, KeyOf(e.Type))
	isConnection := r.get("sourceport", "destinationip", "destinationport") != ""
	isOfSite := r.get("sourceurl") != "" && !isConnection
	e.Claim = claim
	switch {
	case taxonomy == "vulnerable" || taxonomy == "test" || isOpenService:
		e.Claim = Harmless
	case e.Type != "" && !isKnown:
		e.hasUnknownType = true
	case ofIdentifier != Unstated:
		e.Claim = ofIdentifier
	case e.Type == "":
		e.takeClaim(r)
	case isCompromised && !isOfSite && namesMalware(e.Family):
		e.Claim = Infected
	case claim == Attacks && isOfSite: // it has an exploit kit, or the page that spam links to
		e.Claim = Serves
	case claim == Attacks && hasWord(e.Family, attack):
		e.Family = ""
	}
}

// namesMalware reports whether a family is a name, and no type or role in place of one.
func namesMalware(family string) bool {
	return meaningOfWords(family, "") == unknownWords && !NamesVulnerability(family) && !namesC2.MatchString(family)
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
