package wire

import "time"

// Doubt is the reason why an entry of a feed gives only hints, "" if it can convict. A doubt of a
// later release counts like any other.
type Doubt string

// The doubts that a feed states itself.
const (
	LowConfidence Doubt = "low-confidence"
	Offline       Doubt = "offline"
	Outdated      Doubt = "outdated"         // expired, or last seen long ago
	Compromised   Doubt = "compromised-site" // a legitimate site, which has innocent visitors
)

// The doubts that a collector adds.
const (
	UncertainColumn Doubt = "uncertain-column" // the address may be a victim's or a sensor's
	UncertainPort   Doubt = "uncertain-port"   // a port is stated, and cannot be read
	SharedServer    Doubt = "shared-server"    // see [Shared]
	OwnNetwork      Doubt = "own-network"      // a network of C2 servers within the customer prefixes
)

// Doubted returns the seed with a doubt, unless it has one already. A doubted C2 server loses its
// role, so that a detector of an earlier release does not convict its clients either.
func (s Seed) Doubted(why Doubt) Seed {
	if s.Doubt == "" {
		s.Doubt = why
	}
	if s.Doubt != "" && s.Role == C2 {
		s.Role = ""
	}
	return s
}

// At returns the seed as it counts at a time: after Until it is [Outdated].
func (s Seed) At(t time.Time) Seed {
	if s.Until != 0 && t.Unix() >= int64(s.Until) {
		return s.Doubted(Outdated)
	}
	return s
}
