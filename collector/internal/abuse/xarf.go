package abuse

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// XARF 4 is specified in github.com/xarf/xarf-spec, and versions 1 to 3 in github.com/abusix/xarf. X-ARF 0.2
// is a list of names and values in a file named report.txt.

// isXARF recognises a report of XARF 4.
func isXARF(r Record) bool { return r.has("xarfversion") && r.has("sourceidentifier", "category") }

// isXARF3 recognises a report of XARF 1 to 3, whose event is in the member Report.
func isXARF3(r Record) bool { return r.has("reportreporttype", "reportreportclass") }

// xarfClaims has the types of all versions, and those that blocklist.de has added to X-ARF 0.2.
var xarfClaims = claimsOf(map[Claim]string{
	Infected: `botnet infected_host bot-infection grumbot-infection`,
	Attacks: `login_attack port_scan reconnaissance sql_injection vulnerability_scan exploit spam
		malware-attack hack-attack web-attack harvesting regbot`,
	Floods: `ddos dos`,
	Serves: `malware phishing`,
	Harmless: `scraping bulk_messaging compromised_server cve open_service misconfiguration blocklist threat_intelligence
		fraud brand_infringement csam csem exposed_data remote_compromise suspicious_registration
		copyright cyberlocker link_site p2p ugc_platform usenet
		ChildAbuse ChildSexualAbuseMaterial Harassment PotentiallyCompromisedAccount Trademark WebCrawler
		infected virus defacement scam other compromised-account nsvertized spamvertized
		dnsbl-listing dnsbl-listed dnsbl-delisted info insert update delete`,
})

// takeXARFType gives an event the claim of its type. class is the category or the class of that type.
func (e *Event) takeXARFType(class string) {
	claim, isKnown := xarfClaims[KeyOf(e.Type)]
	e.Claim = cmp.Or(claim, Harmless)
	e.hasUnknownType = !isKnown
	if KeyOf(e.Type) == "spam" && KeyOf(class) == "content" { // a site that spam links to
		e.Claim = Serves
	}
}

// xarfCrawlers are the values of bot_type for programs that their owners run.
var xarfCrawlers = strings.Fields(`search_engine ai_agent monitoring seo_analyzer link_checker feed_reader social_media advertising`)

func xarf(r Record, _ string) Event {
	e := Event{
		Address: r.get("sourceidentifier"), Port: r.get("sourceport"), DstPort: r.get("destinationport"),
		Protocol: r.get("protocol"), Time: r.get("timestamp"), Family: r.get("malwarefamily"),
		Reporter: r.get("reporterorg", "reporterdomain"), Type: r.get("type"),
	}
	e.takeXARFType(r.get("category"))
	e.takeXARFBotType(r)
	e.keepWithinSightings(r.get("firstseen"), r.get("lastseen"))
	if e.Protocol == "mixed" { // of TCP, UDP and ICMP
		e.Protocol = "udp"
	}
	vector := r.get("attackvector")
	isReflected := isStated(r.get("amplificationfactor")) || hasWord(vector, vulnerable)
	e.hasRequest = strings.HasPrefix(vector, "http") && !isReflected
	e.IsDoubted = isLowFraction(r.get("confidence"))
	return e
}

// takeXARFBotType tells crawlers from malware: the type infected_host has both.
func (e *Event) takeXARFBotType(r Record) {
	botType := r.get("bottype")
	isVerified := r.get("verificationstatus") == "verified" // it is the crawler that it claims to be
	isWellBehaved := r.get("behaviorpattern") == "legitimate_crawling"
	switch {
	case botType == "malicious":
	case slices.Contains(xarfCrawlers, botType), isVerified, isWellBehaved:
		e.Claim = Harmless
	case botType != "" && botType != "unknown":
		e.Claim = Harmless
		e.hasUnknownType = true
	}
}

// keepWithinSightings moves a time at which the host was not seen to the nearest one at which it was. Some
// reporters put the time of their report there.
func (e *Event) keepWithinSightings(firstSeen, lastSeen string) {
	switch {
	case isLater(e.Time, lastSeen):
		e.Time = lastSeen
	case isLater(firstSeen, e.Time):
		e.Time = firstSeen
	}
}

// innerCapital is where a word begins in a type of XARF 3, such as LoginAttack.
var innerCapital = regexp.MustCompile(`([a-z])([A-Z])`)

func xarf3(r Record, _ string) Event {
	e := Event{
		Address: r.get("reportsourceip"), Port: r.get("reportsourceport"), DstPort: r.get("reportdestinationport"),
		Protocol: r.get("reporttransportprotocol", "reportprotocol"), Time: r.get("reportdate"),
		Family:   r.get("reportbotnetname", "reportmalwarename"),
		Reporter: r.get("reporterinforeporterorg", "reporterinforeporterorgdomain"),
		Type:     innerCapital.ReplaceAllString(r.get("reportreporttype"), "$1-$2"),
	}
	class := r.get("reportreportclass")
	e.takeXARFType(class)
	if KeyOf(e.Type) == "malware" && KeyOf(class) == "activity" { // it runs there, and is not served
		e.Claim = Infected
	}
	if e.Claim == Infected && r.get("reportsourceurl") != "" { // a botnet's server has one, and its bots have none
		e.Claim = Serves
	}
	return e
}

// xarfText is the format of X-ARF 0.2.
var xarfText = Format{isXARFText, readXARFText}

func isXARFText(r Record) bool {
	return r.has("reportedfrom") && r.has("reporttype") && r.has("source")
}

func readXARFText(r Record, _ string) Event {
	e := Event{Address: r.get("source"), Port: r.get("sourceport"), Time: r.get("date"), Type: r.get("reporttype")}
	e.DstPort = r.get("destinationport", "port", "ports") // the one that was attacked
	e.Family = familyOf(r.get("botname"))
	e.Protocol = r.get("protocol", "service")
	_, e.Reporter, _ = strings.Cut(strings.Trim(r.get("reportedfrom"), "<>"), "@")
	category := KeyOf(r.get("category"))
	e.takeXARFType(category)
	if isContent := category == "fraud" || r.has("downloadlink", "url", "uri"); isContent {
		e.Claim = Serves
	}
	e.IsDoubted = category == "outdated"
	return e
}

// xarfLine is a name and its value in X-ARF 0.2.
var xarfLine = regexp.MustCompile(`^([A-Za-z][\w-]*):\s*(.*)$`)

// xarfReports returns the reports of a text that has nothing but X-ARF 0.2, and nil for any other text.
func xarfReports(text string) (reports []Record) {
	for document := range strings.SplitSeq(text, "\n---") {
		var r Record
		for line := range strings.Lines(strings.TrimPrefix(document, "---")) {
			isContinued := strings.IndexByte(" \t#-", line[0]) >= 0
			if line = strings.TrimSpace(line); line == "" || line == "..." || isContinued {
				continue
			}
			m := xarfLine.FindStringSubmatch(line)
			if m == nil {
				return nil
			}
			r = append(r, Field{Key: KeyOf(m[1]), Value: strings.Trim(m[2], `"'`)})
		}
		if r == nil {
			continue
		}
		if !isXARFText(r) {
			return nil
		}
		reports = append(reports, r)
	}
	return reports
}
