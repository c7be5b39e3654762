package abuse

import (
	"slices"
	"strings"

	"github.com/flowhound/flowhound/federation/wire"
)

// A type is understood only if each of its words is: "botnet drone" accuses, and "botnet panel" does not.

// meaning is what a word of a type says of the host. Of the words of a type, the greatest counts.
type meaning uint8

const (
	nothing      meaning = iota
	malware              // it has to do with some: it runs it, or serves it
	infection            // it is a bot
	attack               // it does what bots do to others
	otherTopic           // the row is about something else, such as a server, a flood or a copyright
	vulnerable           // it can be abused, or was the victim
	unknownWords         // one of the words is not in the vocabulary
)

// vocabulary has the words of the types of RSIT, XARF, Shadowserver, n6, IDEA and Team Cymru.
var vocabulary = vocabularyOf(map[meaning]string{
	nothing: `abuse abusive activity address addresses adb attack attempt attempts client clients code connection content data
		detected device entries event events force ftp gathering hits host hosts http https ics ikev information intrusion
		iot ip ips ipv items list mail malicious microsoft port rdp recon records report reports result results rocketmq rows
		security smb smtp source src ssh system tcp telnet udp web`,
	malware:   `malware ransomware schadprogramm`,
	infection: `bot botnet bots drone drones infected infection infections sinkhole sinkholed trojan virus worm zombie`,
	attack: `attacker brute bruteforce exploit hack harvesting honeypot loginattack portscan scan scanner scanners scanning spam spammer
		regbot sshpwauth telnetlogin`,
	otherTopic: `account application availability beacon benign blacklist blocklist brand bulk c cc cnc compromise compromised
		configuration controller child copyright crawler csam csem p darknet ddos defacement destination disclosure distribution dns dnsbl domain
		dos download dst exposure fraud hosting id ids inet info infringement injection intelligence leak listing login
		masquerade messaging other outage participant phish phishing proxy reconnaissance referer rpz sandbox scam
		scraping server service site special sql test threat tor trademark undetermined unknown url website`,
	vulnerable: `accessible amp amplification amplifier crypto cve exposed misconfiguration misconfigured offene open opendns
		openntp openresolver openresolvers potentially recursive reflection reflector resolver resolvers spoofed spoofer
		target targets unpatched unwanted verwundbar victim victims vulnerability vulnerable weak`,
})

func vocabularyOf(words map[meaning]string) map[string]meaning {
	all := map[string]meaning{}
	for m, list := range words {
		for word := range strings.FieldsSeq(list) {
			all[word] = m
		}
	}
	return all
}

// wordsOf returns the words of a text in lower case, without digits.
func wordsOf(text string) []string {
	isSeparator := func(c rune) bool { return c < 0x80 && (c < 'a' || c > 'z') }
	return strings.FieldsFunc(strings.ToLower(text), isSeparator)
}

// phrases mean more than their words.
var phrases = strings.NewReplacer("login attack", "loginattack", "login attempts", "loginattack", "login attempt", "loginattack")

// meaningOf returns what a type says. It may repeat the name of the family.
func meaningOf(text, family string) meaning {
	m := meaningOfWords(text, family)
	if m == unknownWords && isDefinedAsNoBot(text) {
		return otherTopic
	}
	return m
}

// meaningOfWords is [meaningOf] for a text that may be a family's name, such as backdoor.
func meaningOfWords(text, family string) (m meaning) {
	words := strings.Fields(phrases.Replace(strings.Join(wordsOf(text), " ")))
	for _, word := range words {
		known, ok := vocabulary[word]
		if !ok && !slices.Contains(wordsOf(family), word) {
			return unknownWords
		}
		m = max(m, known)
	}
	if isScanResult := len(words) > 0 && words[0] == "scan"; isScanResult { // as in scan_telnet
		return max(m, otherTopic)
	}
	return m
}

// hasWord reports whether some word of a text has a meaning.
func hasWord(text string, m meaning) bool {
	return slices.ContainsFunc(wordsOf(text), func(word string) bool { return vocabulary[word] == m })
}

// NamesVulnerability reports whether a type speaks of victims, or of open, vulnerable or abused services.
func NamesVulnerability(text string) bool {
	isOpenService := strings.HasPrefix(strings.ToLower(text), "open") // as in openrelay
	return isOpenService || hasWord(text, vulnerable)
}

const (
	// notUnderstood is a type that is not, and otherType is shown for all of them.
	notUnderstood = "not understood"
	otherType     = "other"
)

// typeName returns a type as it may be shown. Words outside the vocabulary may be a subscriber's name.
func typeName(text string) string {
	if name := wire.NameOf(text); name != "" && meaningOf(text, "") != unknownWords {
		return name
	}
	return otherType
}
