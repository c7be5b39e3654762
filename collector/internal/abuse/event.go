package abuse

import "strings"

// Event is what one row states of a host. Each format gives this type, with the texts in the row's own words.
type Event struct {
	Claim         Claim
	Address, Port string
	DstPort       string
	Protocol      string // of transport, or of the application
	Time, Zone    string // Zone is for a Time that states none
	Family        string
	Reporter      string
	Type          string // such as sinkhole
	// IsDoubted says that the reporter has withdrawn the row, or has little confidence in it.
	IsDoubted bool

	margin     uint16 // see [Row]
	hasExploit bool   // the row names the exploit that the host sent
	hasRequest bool   // the host sent requests of HTTP
	isSite     bool   // the address is that of a URL or a network, and of no client
	isWeak     bool   // the claim rests on a field that names a botnet, but not the host's part in it
	isUTC      bool   // the format defines its times so
	isBarePort bool   // the name of the column does not say whose port it is
	// hasUnreadTime says that the row has no Time, but a field of an unknown name that looks like one.
	hasUnreadTime bool
	// hasUnknownType says that the row states a type, but none that its format defines.
	hasUnknownType bool
}

// Claim is what a row says that its host is, or did.
type Claim uint8

// The claims.
const (
	Unstated Claim = iota // the row does not say, or not in words that are known
	Harmless              // it is a victim, can be abused, or did something that no bot does
	Controls              // it is a C2 server
	Serves                // it hosts malware or a phishing page
	Infected
	Attacks  // it scans, guesses passwords, sends exploits or spam
	Probes   // it sent a packet to a darknet
	Requests // it sent a request to a web honeypot
	Floods   // it is a source of a DDoS attack
)

// Accuses reports whether the event says that its host is infected or attacked somebody. Nothing else decides that.
func (e *Event) Accuses() bool { return e.IsProven() && !e.IsDoubted && !e.isSite }

// IsProven reports whether the event is what a bot does, and cannot be an innocent host's.
func (e *Event) IsProven() bool {
	// Without a handshake, anybody may have sent a packet in the host's name.
	protocol := protocolOf(e.Protocol)
	isSpoofable := lacksHandshake(protocol)
	switch e.Claim {
	case Infected:
		return true
	case Attacks:
		return !isSpoofable
	case Probes: // a darknet also gets backscatter, but Mirai's scans have a fingerprint
		return protocol == tcp && strings.Contains(strings.ToLower(e.Family), "mirai")
	case Requests: // so do browsers and crawlers
		return !isSpoofable && (e.hasExploit || e.Family != "")
	case Floods: // a reflector sends no requests
		return !isSpoofable && e.hasRequest
	}
	return false
}

// SaysInfected reports whether the reporter calls the host infected, and not only the source of an attack.
func (e *Event) SaysInfected() bool { return e.Claim == Infected || e.Family != "" }
