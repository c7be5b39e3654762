package wire

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
)

// Control is a Commit, a Close, a Seeds, a Rules, a Tenures, a Reports, a Names, a League or what a [Decision] has, by value.
type Control interface {
	// Message returns the encoded message.
	Message() Message
}

var _ = []Control{Commit{}, Close{}, Seeds{}, Verdict{}, Dismissal{}, Cleanup{}, CleanupUndo{}, Garden{}, Rules{}, Tenures{}, Reports{}, Names{}, League{}}

// Commit ends a flush: it makes the batches right before it count.
type Commit struct {
	Collector string `json:"-"` // in the key
	// StartedMS is when the collector started, Unix milliseconds, and Flush
	// counts its flushes since then: 1, 2, 3, … The two name a flush in every
	// log that it is forwarded to.
	StartedMS int64  `json:"started_ms"`
	Flush     uint64 `json:"flush"`
	// Batches is the number of messages before this one that belong to the
	// flush. A log that dropped its oldest messages may hold only some.
	Batches    int             `json:"batches"`
	Generation flow.Generation `json:"generation"` // of every pseudonym in them
	// Keys is the fingerprint of the key file that made the pseudonyms.
	Keys string `json:"keys"`
	// Ended is the newest slice that is over by the collector's clock. It goes
	// back when the clock is set back.
	Ended flow.Slice `json:"ended"`
	// Records is the number of flow records in the flush. Contacts counts what
	// they became, two for each: once for either host. Late is how many of the
	// records were moved to slice Ended+1 because their own was over.
	Records  uint64 `json:"records"`
	Contacts uint64 `json:"contacts"`
	Late     uint64 `json:"late"`
	AtMS     int64  `json:"at_ms"` // the collector's clock, Unix milliseconds
	// SilentSinceMS is, by that clock, when the exporter that has most recently fallen silent sent its
	// last records. It is 0 if all exporters of customers' flows are sending.
	SilentSinceMS int64 `json:"silent_since_ms,omitempty"`
}

// maxTimeMS is the beginning of the year 9000. JSON has no times after the year 9999.
const maxTimeMS = 221_845_392_000_000

func (c Commit) valid() bool {
	isTime := c.SilentSinceMS >= 0 && c.SilentSinceMS < maxTimeMS
	return c.Batches >= 0 && CheckName(c.Collector) == nil && isTime
}

// Before returns how many of the n batches right before the commit, from the first on, are to be
// passed over, and whether the rest is the whole flush. With too few, the log has dropped the
// beginning. With too many, a server was killed while it stored a transaction, and left its
// beginning behind: that was never acknowledged, and costs the flush after it nothing.
func (c Commit) Before(n int) (others int, whole bool) {
	if n < c.Batches {
		return n, false
	}
	return n - c.Batches, true
}

// Message implements Control.
func (c Commit) Message() Message { return encode(CommitKey(c.Collector), c) }

// ErrKeys occurs when the pseudonyms in a log were made with another key file:
// one host would be two there.
var ErrKeys = errors.New("the contact log has pseudonyms from another key file")

// CheckKeys returns ErrKeys if the newest commit of any collector, which may be
// none, has another fingerprint than keys.
func CheckKeys(newest Entry, keys string) error {
	control, _ := ReadControl(newest.Message)
	if c, ok := control.(Commit); ok {
		return c.CheckKeys(keys)
	}
	return nil // detectors skip an unreadable one, too
}

// CheckKeys returns ErrKeys if the commit has another fingerprint than keys.
func (c Commit) CheckKeys(keys string) error {
	if c.Keys != keys {
		return fmt.Errorf("%w: collector %q has %s, this collector has %s; copy the other collector's key file to this node", ErrKeys, c.Collector, c.Keys, keys)
	}
	return nil
}

// Close ends a slice for everybody: the epoch of Slice ranks what is in the log
// before this message, contacts of slices ≤ Slice only.
type Close struct {
	Slice flow.Slice `json:"slice"`
	// Without names the live collectors that were not waited for, ascending.
	Without []string `json:"without,omitempty"`
	// Offset is how many slices the log's count is ahead of the collectors'
	// clocks, from this slice on: 0 unless those clocks stepped.
	Offset int64 `json:"offset,omitempty"`
	// Members are the detectors that rank the epoch together, ascending by
	// name, and Owners has for each shard the place in Members of the one that
	// keeps it. Both are absent where a detector is alone.
	Members []Member `json:"members,omitempty"`
	Owners  []byte   `json:"owners,omitempty"`
	// Once says that the members look for contacts of their hosts in the batches
	// of all shards. Those of release ec259b1 do not, see [FormerRing].
	Once bool `json:"once,omitempty"`
	// Packs says that all detectors read several batches in one message. Those of release
	// 0.5.0 and earlier do not, see [ForReaders].
	Packs bool `json:"packs,omitempty"`
	// Oldest, unless 0, is the slice with which the window begins, because a member has no room for
	// more. Every reader forgets the slices before it, so that all have the same window.
	Oldest flow.Slice `json:"oldest,omitempty"`
	// Confirmed are the C2 servers that verdicts list or may list soon, each with its port and under each of its
	// names. It is for the collectors, which keep all connections to them, as to the hosts of their own feeds, and
	// answer with [Rules.Shared].
	Confirmed []Seed `json:"confirmed,omitempty"`
	// Questions are about the hosts with findings. The collectors answer with [Tenures].
	Questions Questions `json:"questions,omitempty"`
}

// Member is a detector of the ring.
type Member struct {
	Name    string `json:"name"`
	Address string `json:"address"` // where the other members reach it, host:port
}

func (m Member) valid() bool { return CheckName(m.Name) == nil && len(m.Address) <= MaxAddress }

// maxOffset is the most by which two slices differ.
const maxOffset = 1<<32 - 1

// valid reports whether c can be followed: whatever it names is there.
func (c Close) valid() bool {
	alone := len(c.Members) == 0 && len(c.Owners) == 0
	if len(c.Without) > MaxWithout || c.Offset < -maxOffset || c.Offset > maxOffset || !alone && len(c.Owners) != flow.Shards {
		return false
	}
	if c.Oldest > c.Slice || len(c.Confirmed) > MaxServers || len(c.Questions) > MaxQuestions {
		return false
	}
	for i, m := range c.Members {
		if !m.valid() || i > 0 && c.Members[i-1].Name >= m.Name {
			return false
		}
	}
	return !slices.ContainsFunc(c.Owners, func(owner byte) bool { return int(owner) >= len(c.Members) })
}

// Message implements Control.
func (c Close) Message() Message { return encode(closeKey, newCloseMessage(c)) }

func encode(key string, v any) Message {
	b, err := json.Marshal(v)
	if err != nil {
		panic("BUG: control message: " + err.Error())
	}
	return Message{key, b}
}

// ReadControl decodes a control message. Both results are nil for a message of
// a later release that this one does not know.
func ReadControl(m Message) (Control, error) {
	if name, ok := strings.CutPrefix(m.Key, commitKey); ok {
		c := Commit{Collector: name}
		return read(m, &c, func() bool { return c.valid() })
	}
	if name, ok := strings.CutPrefix(m.Key, seedsKey); ok {
		s := Seeds{Source: name}
		return read(m, &s, func() bool { return s.valid() && len(m.Payload) <= maxSeedsPayload })
	}
	if name, ok := strings.CutPrefix(m.Key, rulesKey); ok {
		r := Rules{Collector: name}
		return read(m, &r, func() bool { return r.valid() })
	}
	if name, ok := strings.CutPrefix(m.Key, tenuresKey); ok {
		t := Tenures{Collector: name}
		return read(m, &t, func() bool { return t.valid() })
	}
	if name, ok := strings.CutPrefix(m.Key, reportsKey); ok {
		r := Reports{Collector: name}
		return read(m, &r, func() bool { return r.valid() })
	}
	if name, ok := strings.CutPrefix(m.Key, changesKey); ok {
		c := ReportChanges{Collector: name}
		return read(m, &c, func() bool { return c.valid() })
	}
	if number, ok := caseNumber(m.Key); ok {
		v := Verdict{Case: number}
		return read(m, &v, func() bool {
			hasNames := CheckName(v.Is) == nil && optionalName(v.Reason) && optionalName(v.Family)
			return hasNames && CheckRemark(v.By) == nil && CheckRemark(v.Note) == nil && v.Servers.valid() && v.Vouched.valid()
		})
	}
	if m.Key == DismissalKey {
		d := Dismissal{}
		return read(m, &d, func() bool { return d.Validate() == nil })
	}
	if m.Key == CleanupKey {
		c := Cleanup{}
		return read(m, &c, func() bool { return c.Validate() == nil })
	}
	if m.Key == CleanupUndoKey {
		u := CleanupUndo{}
		return read(m, &u, func() bool { return Cleanup(u).Validate() == nil })
	}
	if m.Key == GardenKey {
		g := Garden{}
		return read(m, &g, func() bool { return g.valid() })
	}
	if m.Key == namesKey {
		n := Names{}
		return read(m, &n, func() bool { return n.valid() })
	}
	if m.Key == leagueKey {
		l := League{}
		return read(m, &l, func() bool { return l.valid() })
	}
	if m.Key == closeKey {
		return readClose(m)
	}
	return nil, nil
}

// Check returns the error with which readers would skip a control message. Whoever appends one
// that holds anything from outside asks first.
func Check(m Message) error {
	_, err := ReadControl(m)
	return err
}

// read decodes the payload of m into v and returns it, if it is valid then.
func read[T Control](m Message, v *T, valid func() bool) (Control, error) {
	if err := json.Unmarshal(m.Payload, v); err != nil {
		return nil, fmt.Errorf("control message %.60q: %w", m.Key, err)
	}
	if !valid() {
		return nil, fmt.Errorf("control message %.60q: a name or a number is out of bounds", m.Key)
	}
	return *v, nil
}
