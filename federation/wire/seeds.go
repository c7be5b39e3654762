package wire

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
)

// Seeds replaces the known bots of one source.
type Seeds struct {
	Source string `json:"-"` // a collector's name, or "api"; in the key
	Hosts  []Seed `json:"hosts"`
	// Feeds are the states of a collector's feeds, ordered by name. An earlier release sends none.
	Feeds []Feed `json:"feeds,omitempty"`
}

// Message implements Control.
func (s Seeds) Message() Message { return encode(SeedsKey(s.Source), s) }

// valid reports whether s can be shown: feeds, roles and families are names, and no family is an
// address.
func (s Seeds) valid() bool {
	families := map[string]bool{"": true} // checked already
	for _, x := range s.Hosts {
		if !optionalName(x.Feed) || !optionalName(string(x.Role)) || !optionalName(string(x.Doubt)) {
			return false
		}
		if !families[x.Family] && (CheckName(x.Family) != nil || CheckRemark(x.Family) != nil) {
			return false
		}
		families[x.Family] = true
	}
	return len(s.Hosts) <= MaxSeeds && CheckName(s.Source) == nil && validFeeds(s.Feeds)
}

func optionalName(name string) bool { return name == "" || CheckName(name) == nil }

// Seed is one host that a feed lists. It is there once for each feed and port.
type Seed struct {
	Host       flow.Host
	Generation flow.Generation
	Feed       string // the name of the list that has it, "" if the source has but one
	Role       Role
	Port       uint16 // on which a C2 server listens, 0 for any
	Family     string // of malware, in the form of [CheckName]; "" if the feed names none
	Doubt      Doubt
	// Since is when the feed listed the host, and Until when the entry becomes [Outdated]. Both are
	// Unix seconds, 0 if the feed does not say.
	Since, Until uint32
}

// Role is what a feed lists a host as. One of a later release counts as none.
type Role string

// The roles. A seed of an earlier release, or of a feed that does not say, has none.
const (
	C2       Role = "c2"       // it accuses the customers that connect to it
	Infected Role = "infected" // it accuses only the host itself
	// Shared is the role of a feed whose hosts serve many sites, as a CDN does. They are no seeds,
	// and make the entries of other feeds doubtful.
	Shared Role = "shared"
)

// ListedBy returns the name of the list that has the seed of a source.
func (s Seed) ListedBy(source string) string { return cmp.Or(s.Feed, source) }

// CompareEntries orders the seeds of one host by what their feeds say.
func CompareEntries(a, b Seed) int {
	return cmp.Or(
		cmp.Compare(a.Feed, b.Feed), cmp.Compare(a.Role, b.Role), cmp.Compare(a.Port, b.Port), cmp.Compare(a.Family, b.Family),
		cmp.Compare(a.Doubt, b.Doubt), cmp.Compare(a.Since, b.Since), cmp.Compare(a.Until, b.Until))
}

// Size returns how many bytes the seed takes in a message at most, whatever its host is.
func (s Seed) Size() int {
	const host = len(`{"pseudonym":"p1.255.aaaaaaaaaaaaaaaaaaaaaaaaaa","shard":255},`)
	field := func(key string, n int) int { return min(n, 1) * (len(`,"":""`) + len(key) + n) }
	size := host + field("feed", len(s.Feed)) + field("role", len(s.Role)) + field("family", len(s.Family))
	size += field("doubt", len(s.Doubt))
	if s.Port > 0 {
		size += len(`,"port":65535`)
	}
	if s.Since > 0 {
		size += len(`,"since":4294967295`)
	}
	if s.Until > 0 {
		size += len(`,"until":4294967295`)
	}
	return size
}

// NameOf returns a text in the form of [CheckName], "cobalt-strike" for "Cobalt Strike". It is ""
// if the text has no letter or digit, or may be an address.
func NameOf(text string) string {
	name := strings.Join(words(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0123456789"), "-")
	if name = strings.TrimRight(name[:min(len(name), MaxName)], "-"); CheckRemark(text) != nil || CheckRemark(name) != nil {
		return ""
	}
	return name
}

// Host is a host and the key generation of its pseudonym.
type Host struct {
	Host       flow.Host
	Generation flow.Generation
}

// hostJSON is a Host or a Seed as it is written: the printed pseudonym has the
// generation.
type hostJSON struct {
	Pseudonym string     `json:"pseudonym"`
	Shard     flow.Shard `json:"shard"`
	Feed      string     `json:"feed,omitempty"`
	Role      Role       `json:"role,omitempty"`
	Port      uint16     `json:"port,omitempty"`
	Family    string     `json:"family,omitempty"`
	Doubt     Doubt      `json:"doubt,omitempty"`
	Since     uint32     `json:"since,omitempty"`
	Until     uint32     `json:"until,omitempty"`
}

// MarshalJSON implements [json.Marshaler].
func (s Seed) MarshalJSON() ([]byte, error) {
	return json.Marshal(hostJSON{s.Host.Pseudonym.Text(s.Generation), s.Host.Shard, s.Feed, s.Role, s.Port, s.Family, s.Doubt, s.Since, s.Until})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (s *Seed) UnmarshalJSON(b []byte) error {
	var v hostJSON
	if err := json.Unmarshal(b, &v); err != nil {
		return err
	}
	p, g, err := flow.ParsePseudonym(v.Pseudonym)
	*s = Seed{flow.Host{Pseudonym: p, Shard: v.Shard}, g, v.Feed, v.Role, v.Port, v.Family, v.Doubt, v.Since, v.Until}
	return err
}

// MarshalJSON implements [json.Marshaler].
func (h Host) MarshalJSON() ([]byte, error) {
	return Seed{Host: h.Host, Generation: h.Generation}.MarshalJSON()
}

// UnmarshalJSON reads what MarshalJSON writes.
func (h *Host) UnmarshalJSON(b []byte) error {
	var s Seed
	err := s.UnmarshalJSON(b)
	*h = Host{s.Host, s.Generation}
	return err
}
