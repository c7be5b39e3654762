package wire

import (
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
)

// verdictKey begins the keys of verdicts; the case's number follows.
const verdictKey = "verdict."

// VerdictKey returns the key of the verdicts on a case: two persons who judge
// one case at the same time are told so, those who judge two are not.
func VerdictKey(number uint32) string { return verdictKey + strconv.FormatUint(uint64(number), 10) }

// Verdict is what a person decided about a case. Its free texts pass [CheckRemark], so
// that nobody writes a subscriber's address there.
type Verdict struct {
	Case uint32 `json:"-"` // its number, in the key
	// Is is botnet, harmless or later; open takes the verdict back.
	Is     string `json:"is"`
	Reason string `json:"reason,omitempty"`
	Family string `json:"family,omitempty"` // of a botnet, see [CheckName]
	Days   int    `json:"days,omitempty"`   // after which later ends, or the listing of a botnet's servers
	By     string `json:"by,omitempty"`     // who decided it
	Note   string `json:"note,omitempty"`   // a ticket, or what else others should know
	// Seen is the slice of the epoch that the person saw, 0 for the newest. Servers that the case got later are
	// not listed, and later members are not reviewed.
	Seen flow.Slice `json:"seen,omitempty"`
	// FutureMembers says that botnet is also the review of the members that nobody has seen yet.
	FutureMembers bool `json:"future_members,omitempty"`
	// Servers are those that botnet lists, in a case of shared servers. nil stands for the ones that the case proposes.
	Servers *Choice `json:"servers,omitempty"`
	// Vouched are successors that the person has chosen in their own right. Any other loses its listing with the server
	// that it took over from, even if it is among the Servers.
	Vouched *Choice `json:"vouched,omitempty"`
}

// Choice is the servers that a person has chosen, at most [MaxServers].
type Choice []Name

func (c *Choice) valid() bool { return c == nil || len(*c) <= MaxServers }

// Message implements Control.
func (v Verdict) Message() Message { return encode(VerdictKey(v.Case), v) }

// verdictFeed begins the name of a [VerdictFeed]. No feed in the log can have it: a name has no space.
const verdictFeed = "case "

// VerdictFeed returns the name of the list with the C2 servers that the verdict on a case has confirmed:
// "case 12".
func VerdictFeed(number uint32) string { return verdictFeed + strconv.FormatUint(uint64(number), 10) }

// CaseOfFeed returns the case whose [VerdictFeed] has a name, 0 if the name is that of another feed.
func CaseOfFeed(name string) uint32 {
	text, isVerdict := strings.CutPrefix(name, verdictFeed)
	if !isVerdict { // an error of ParseUint would cost an allocation for each entry of a feed
		return 0
	}
	number, err := strconv.ParseUint(text, 10, 32)
	if err != nil {
		return 0
	}
	return uint32(number)
}

// IsVerdict reports whether an entry comes from the verdict on a case, and not from a threat feed.
func (s Seed) IsVerdict() bool { return CaseOfFeed(s.Feed) != 0 }

// caseNumber returns the case whose verdict has the key.
func caseNumber(key string) (number uint32, ok bool) {
	text, _ := strings.CutPrefix(key, verdictKey)
	n, err := strconv.ParseUint(text, 10, 32)
	return uint32(n), err == nil && key == VerdictKey(uint32(n))
}
