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

// xarfClaims has the types that say more than [Harmless], as [KeyOf] spells them.
var xarfClaims = map[string]Claim{
	"botnet": Infected, "infectedhost": Infected,
	"loginattack": Attacks, "portscan": Attacks, "reconnaissance": Attacks, "sqlinjection": Attacks,
	"vulnerabilityscan": Attacks, "exploit": Attacks, "spam": Attacks,
	"hackattack": Attacks, "webattack": Attacks, "harvesting": Attacks, "regbot": Attacks,
	"ddos": Floods, "dos": Floods,
	"malware": Serves, "phishing": Serves, "malwareattack": Serves,
}

func xarfClaim(kind string) Claim { return cmp.Or(xarfClaims[KeyOf(kind)], Harmless) }

func xarf(r Record, _ string) Event {
	e := Event{
		Address: r.get("sourceidentifier"), Port: r.get("sourceport"), DstPort: r.get("destinationport"),
		Protocol: r.get("protocol"), Time: r.get("timestamp"), Family: r.get("malwarefamily"),
		Reporter: r.get("reporterorg", "reporterdomain"), Type: r.get("type"),
	}
	e.Claim = xarfClaim(e.Type)
	if isCrawler := !slices.Contains([]string{"", "malicious", "unknown"}, r.get("bottype")); isCrawler {
		e.Claim = Harmless
	}
	e.hasRequest = strings.HasPrefix(r.get("attackvector"), "http")
	isCertain := r.get("confidence") == "1" // a fraction, also without a decimal point
	e.IsDoubted = r.hasLowConfidence() && !isCertain
	return e
}

// innerCapital is where a word begins in a type of XARF 3, such as LoginAttack.
var innerCapital = regexp.MustCompile(`([a-z])([A-Z])`)

func xarf3(r Record, _ string) Event {
	e := Event{
		Address: r.get("reportsourceip"), Port: r.get("reportsourceport"), DstPort: r.get("reportdestinationport"),
		Protocol: r.get("reporttransportprotocol"), Time: r.get("reportdate"), Family: r.get("reportbotnetname", "reportmalwarename"),
		Reporter: r.get("reporterinforeporterorg", "reporterinforeporterorgdomain"),
		Type:     innerCapital.ReplaceAllString(r.get("reportreporttype"), "$1-$2"),
	}
	e.Claim = xarfClaim(e.Type)
	if KeyOf(e.Type) == "malware" && KeyOf(r.get("reportreportclass")) == "activity" { // it runs there, and is not served
		e.Claim = Infected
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
	e.DstPort = r.get("port", "ports") // the one that was attacked
	e.Protocol = r.get("protocol", "service")
	_, e.Reporter, _ = strings.Cut(strings.Trim(r.get("reportedfrom"), "<>"), "@")
	e.Claim = xarfClaim(e.Type)
	if isContent := KeyOf(r.get("category")) == "fraud" || r.has("downloadlink", "url"); isContent {
		e.Claim = Serves
	}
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
