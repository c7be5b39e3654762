package abuse

import (
	"regexp"
	"slices"
	"strings"
)

// The role of a single file is the operator's word that its hosts are infected. So a row needs no claim, as long as
// nothing in it says otherwise.

// ownRecord reads a row of the operator's own file.
func (d *document) ownRecord(r Record) {
	r = d.withHost(r.inPlainWords())
	e := d.eventOf(&certTables, r)
	isPlainList := r.hasOnly(listNames) && d.guessedHost == ""
	d.isMoreThanList = d.isMoreThanList || !isPlainList
	hasClaim := e.Claim != Unstated || e.Type != ""
	switch {
	case e.Address == "":
		d.fault(noHost)
	case hasClaim:
		d.add(e, r)
	case !isPlainList && r.speaksAgainst(&e):
		d.fault(mayBeNoBot)
	default:
		d.addVouched(e, r)
	}
}

// addVouched takes an event that has no claim but the operator's word.
func (d *document) addVouched(e Event, r Record) {
	place := len(d.rows)
	e.Claim = Infected
	e.isWeak = true
	d.add(e, r)
	if isValid := len(d.rows) > place; isValid {
		d.vouched = append(d.vouched, place)
	}
}

// workingStatuses are what a desk calls a case that it has not closed.
var workingStatuses = strings.Fields(`todo pending inprogress ongoing investigating reported notified contacted escalated quarantined`)

// inPlainWords returns a copy of the record whose types and status are in the words of a report.
func (r Record) inPlainWords() Record {
	r = slices.Clone(r)
	for i, f := range r {
		if slices.Contains(typeNames, f.Key) {
			r[i].Value = plainType(f.Value)
		}
		isStatus := f.Key == "status" || f.Key == "state"
		if isStatus && slices.Contains(workingStatuses, KeyOf(f.Value)) {
			r[i].Value = "confirmed"
		}
	}
	return r
}

// contraryWords take back what stands beside them, or give the host another part in a botnet.
var contraryWords = strings.Fields(`benign clean cleaned cleared command control dropper false falsepositive fixed former
	herder kein keine legitimate master nicht no non not notdetected notinfected panel payload remediated removed research
	resolved seized whitelisted`)

// plainType returns a type that accuses without the names in it: "bot" for "Mirai bot".
func plainType(text string) string {
	var known []string
	for _, word := range wordsOf(text) {
		if slices.Contains(contraryWords, word) {
			return text
		}
		if _, isKnown := vocabulary[word]; isKnown {
			known = append(known, word)
		}
	}
	plain := strings.Join(known, " ")
	said := meaningOf(plain, "")
	if accuses := said == infection || said == attack; !accuses || meaningOf(text, "") != unknownWords {
		return text
	}
	return plain
}

// speaksAgainst reports whether a record without a claim may be about a host that is no bot.
func (r Record) speaksAgainst(e *Event) bool {
	return e.mayBeAnswer() || r.isFlow() || r.isOfUnnamedService() || slices.ContainsFunc(r, Field.speaksAgainst)
}

// mayBeAnswer reports whether the host may only have answered a forged packet, as reflectors and flooded servers do.
func (e *Event) mayBeAnswer() bool {
	const (
		firstUserPort  = 1024 // RFC 6335 §6
		firstEphemeral = 32768
	)
	port := portOf(e.Port)
	if host, _ := hostOf(e.Address); host.Port() != 0 {
		port = host.Port()
	} else if e.isBarePort {
		port = 0
	}
	if lacksHandshake(protocolOf(e.Protocol)) {
		return port < firstEphemeral
	}
	return port != 0 && port < firstUserPort
}

// isFlow reports whether a record only tells the two ends of a connection. Either may be the infected one.
func (r Record) isFlow() bool {
	namesHost := r.has("ip", "ipv4", "ipv6", "ipaddr", "ipaddress", "ipadresse")
	isOtherEnd := func(f Field) bool {
		isKnown := slices.Contains(hostNames, f.Key) || slices.Contains(noteNames, f.Key) || ofBystander.MatchString(f.Key)
		return !isKnown && hasAddress(f.Value)
	}
	return !namesHost && slices.ContainsFunc(r, isOtherEnd)
}

// isOfUnnamedService recognises CERT-Bund's reports of open services, which only their mail names. Its reports of
// bots have a source port.
func (r Record) isOfUnnamedService() bool {
	beginsSo := r.index("asn") == 0 && r.index("ip") == 1 && r.index("timestamp") == 2
	return beginsSo && !r.has(sourcePortNames...)
}

var (
	// ofServices matches the names of the fields in which scans describe a service.
	ofServices = regexp.MustCompile(`version|banner|service|product|cipher|amplif|reflect|resolver|recurs|vuln|cve|spoof|^open`)
	// properNames are fields whose words say nothing of the host, such as the country code ID.
	properNames = slices.Concat(reporterNames, protocolNames, strings.Fields(`asname org organization organisation isp hostname rdns ptr
		dsthost domain geo cc country countrycode region city source feed list sensor customer subscriber user username login`))
)

// speaksAgainst reports whether a field speaks of an open service, a victim, a server or a clean host.
func (f Field) speaksAgainst() bool {
	if !isStated(f.Value) || slices.Contains(properNames, f.Key) {
		return false
	}
	isContrary := func(word string) bool { return slices.Contains(contraryWords, word) }
	isFlag := slices.Contains([]string{"no", "false"}, KeyOf(f.Value)) // such as that of a column "notified"
	switch {
	case ofServices.MatchString(f.Key), NamesVulnerability(f.Value):
		return true
	case meaningOf(f.Value, "") == otherTopic && !hasAddress(f.Value), namesC2.MatchString(f.Value):
		return true
	case strings.Contains(f.Value, "://"): // a site on the host, unless it is a remark's reference
		return !slices.Contains(noteNames, f.Key)
	}
	return !isFlag && slices.ContainsFunc(wordsOf(f.Value), isContrary)
}

// settleVouched decides what only all rows tell of the operator's own file.
func (d *document) settleVouched() {
	// Where some rows call their host something else, one that says nothing is not known to be a bot.
	if d.hasInnocents {
		for _, i := range d.vouched {
			d.rows[i].Accuses = false
		}
		d.isAboutBots = slices.ContainsFunc(d.rows, func(r pendingRow) bool { return r.Accuses })
	}
	// Read as a list, the file would accuse all these.
	d.hasInnocents = d.hasInnocents || d.faults[mayBeNoBot].count > 0 || d.mayBeAboutVictims() || d.lacksHosts()
}

// mayBeAboutVictims reports whether the name or a comment speaks of victims, and the rows do not refute that.
func (d *document) mayBeAboutVictims() bool {
	// The operator's plain list is trusted whatever they say. An archive of several has other people's files.
	isTrusted := d.IsVouched && !d.isMoreThanList && len(d.texts) == 1
	return d.hasWeakClaim && !isTrusted && d.remarks.namesVictims()
}

// lacksHosts reports whether the operator's own file has addresses, but no column that is clearly that of its hosts.
func (d *document) lacksHosts() bool {
	return d.hasRivalHosts || d.hasOtherEnds && len(d.rows) == 0
}
