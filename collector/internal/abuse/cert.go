package abuse

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Each CERT has its own columns, so their reports are read by the names that such columns have.

// The fields of a report, as [KeyOf] spells them.
var (
	hostNames = strings.Fields(`ip ipv4 ipv6 ipaddr ipaddress ipadresse address addr botip infectedip attackerip
		srcip sourceip saddr srcaddr sourceaddr srcaddress sourceaddress clientip quellip ipsrc`)
	// typeNames have the most exact type first.
	typeNames = strings.Fields(`classificationtype type attacktype attack eventtype incidenttype reporttype abusetype threattype typ
		classification class category kategorie report threat classificationtaxonomy taxonomy role dir direction`)
	familyNames = strings.Fields(`malware family malwarefamily malwarename malwareprintable infection botname botnet botnetname
		threatname schadprogramm mwtype virus`)
	// weakFamilyNames do not say that the host has the malware, or even that it is malware.
	weakFamilyNames = strings.Fields(`family botnet botnetname`)
	// serverNames, like a URL, are in lists of the servers of malware.
	serverNames = strings.Fields(`urlstatus c2status lastonline ioc iocvalue ioctype channel`)

	sourcePortNames = strings.Fields(`srcport sourceport sport spt clientport quellport portsrc`)
	targetNames     = strings.Fields(`dstip destinationip destip dip destaddr dstaddr remoteip ccip sinkholeip`)
	targetPortNames = strings.Fields(`dstport destport destinationport dport dpt targetport serverport sinkholeport
		ccport c2port zielport portdst`)
	protocolNames = strings.Fields(`protocoltransport transportprotocol transport protocol proto protokoll protocolapplication`)
	reporterNames = strings.Fields(`feedprovider reporter reportedby feedname`)
	noteNames     = strings.Fields(`optionalinformation info comments comment notes note remarks remark description`)

	// botReportNames are all fields of a plain report about bots.
	botReportNames = slices.Concat(listNames, typeNames, sourcePortNames, targetNames, targetPortNames, protocolNames, reporterNames,
		strings.Fields(`asn srcasn asname geo cc country hostname dsthost domain tag source feed id`))
)

// certTables is the format of all other records that name a host.
var certTables = Format{func(r Record) bool { return r.has(hostNames...) }, cert}

func cert(r Record, _ string) Event {
	r = r.withNotes().withN6Fields()
	host := r.first(hostNames...)
	e := r.connection(host.Key)
	e.Address = host.Value
	e.Family = familyOf(r.get(familyNames...))
	e.takeClaim(r)
	e.widenToSighting(r)
	if e.Claim == Attacks && e.isBarePort { // lists of attackers state the port that was attacked
		e.Port = ""
	}
	if r.isSpamhausSite() {
		e.Claim = Serves
		e.Type = "hosting"
		e.Port = "" // the column has the spam's sender
	}
	if r.hasRival(host) {
		e.Claim = Unstated
		e.Type = notUnderstood
	}
	isTakenBack := e.Claim >= Infected && r.hasRetractingNote()
	e.IsDoubted = r.hasLowConfidence() || r.hasUnknownStatus() || isTakenBack
	return e
}

// takeClaim reads what the types, the family and the names of a record say of its host.
func (e *Event) takeClaim(r Record) {
	said := max(e.takeTypes(r), hostMeanings[r.first(hostNames...).Key])
	if said == nothing {
		e.isWeak = slices.Contains(weakFamilyNames, r.first(familyNames...).Key)
	}
	if m := meaningOfWords(e.Family, ""); m != nothing && m != unknownWords { // a type in place of a family
		e.Type = cmp.Or(e.Type, e.Family)
		e.Family = ""
		said = max(said, m)
	}
	if isFlagged := IsSet(r.get("malware", "infected")); isFlagged || e.Family != "" {
		said = max(said, malware)
	}
	isConnection := r.get(sourcePortNames...) != "" || r.get(targetNames...) != ""
	isOfServer := r.get("url") != "" || r.has(serverNames...)
	switch {
	case said == unknownWords:
		e.Type = notUnderstood
		e.hasUnknownType = true
	case said >= otherTopic:
		e.Claim = Harmless
	case slices.Contains(denials, KeyOf(r.get(familyNames...))):
		e.Claim = Harmless
		e.Type = "benign"
	case NamesVulnerability(e.Family):
		e.Claim = Harmless
		e.Type = "vulnerable"
	case namesC2.MatchString(e.Family):
		e.Claim = Controls
		e.Type = "c2"
	case isOfServer && !isConnection:
		e.Claim = Serves
		e.Type = "hosting"
	case e.isWeak && !r.hasOnly(botReportNames): // it may be a family of products
	case said == attack:
		e.Claim = Attacks
	case said != nothing:
		e.Claim = Infected
	}
}

// hostMeanings has the fields whose name is a claim.
var hostMeanings = map[string]meaning{"botip": infection, "infectedip": infection, "attackerip": attack}

// takeTypes gives an event the most exact type of its record, and returns what all of them say.
func (e *Event) takeTypes(r Record) (said meaning) {
	for _, name := range typeNames {
		for _, f := range r {
			if f.Key != name || !isStated(f.Value) {
				continue
			}
			m := meaningOf(f.Value, e.Family)
			if isSensor := name == "role" && slices.Contains([]string{"sinkhole", "honeypot"}, KeyOf(f.Value)); isSensor {
				m = otherTopic
			}
			if m != nothing {
				e.Type = cmp.Or(e.Type, f.Value)
			}
			said = max(said, m)
		}
	}
	return said
}

// denials stand in place of a family.
var denials = strings.Fields(`no n false f none clean benign normal ok notinfected notdetected nomalware`)

// namesC2 matches a family with the role of its host, such as "Emotet C2".
var namesC2 = regexp.MustCompile(`(?i)[ _-](c2|c&c|cc|cnc|controller|panel)\b`)

// familyOf returns the name of a family, "" for a placeholder, a flag, a number or a word such as IPv4.
func familyOf(text string) string {
	if !isStated(text) || IsSet(text) || meaningOfWords(text, "") == nothing || slices.Contains(denials, KeyOf(text)) {
		return ""
	}
	return text
}

// hasRival reports whether another field that names the reported host has a different address.
func (r Record) hasRival(host Field) bool {
	return slices.ContainsFunc(r, func(f Field) bool {
		namesHost := slices.Contains(hostNames, f.Key) || slices.Contains([]string{"attacker", "src", "source", "bot"}, f.Key)
		return namesHost && f.Value != host.Value && hasAddress(f.Value)
	})
}

// isSpamhausSite reports whether a row of Spamhaus is about the host of a URL, which spam or a bot has named.
func (r Record) isSpamhausSite() bool {
	name := r.get("botname")
	return strings.EqualFold(name, "l_spamlink") || strings.EqualFold(name, "ioturl")
}

// connection returns the ports, the time and the reporter that a record states of the host in a field.
func (r Record) connection(addressKey string) Event {
	e := Event{DstPort: r.get(targetPortNames...), Protocol: r.get(protocolNames...), Reporter: r.get(reporterNames...)}
	ownPort := strings.TrimSuffix(addressKey, "ip") + "port" // attacker_port beside attacker_ip
	switch {
	case ownPort != "port" && r.has(ownPort):
		e.Port = r.get(ownPort)
	case r.has(sourcePortNames...):
		e.Port = r.get(sourcePortNames...)
	case addressKey == "ip" && r.has("localport") && r.has("remoteip"): // Spamhaus writes from the bot's side
		e.Port = r.get("localport")
		e.DstPort = r.get("remoteport")
	default:
		e.Port = r.get("port")
		e.isBarePort = !r.has(targetPortNames...)
	}
	if isPeriod := e.takeTime(r); isPeriod { // the port is that of some moment in it
		e.Port = ""
	}
	return e
}
