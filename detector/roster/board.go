package roster

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"math"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// boardKeeps is for how long a board remembers a finding or a report.
const boardKeeps = 30 * day

// Span is the time from a customer's first evidence to its newest. It is zero without any.
type Span struct{ First, Last Time }

// With returns the span of the evidence of both.
func (s Span) With(o Span) Span {
	if s == (Span{}) || o == (Span{}) {
		return cmp.Or(s, o)
	}
	return Span{min(s.First, o.First), max(s.Last, o.Last)}
}

// within returns the span if it reaches into some seconds before now, and else the zero Span.
func (s Span) within(seconds, now Time) Span {
	if now.since(s.Last) > seconds {
		return Span{}
	}
	return s
}

// upTo returns the span without times after latest, which a clock that was ahead has left.
func (s Span) upTo(latest Time) Span { return Span{min(s.First, latest), min(s.Last, latest)} }

// Mark says when FlowHound has found a customer, and when outside reports had it.
type Mark struct {
	Pseudonym       flow.Pseudonym
	Generation      flow.Generation
	Found, Reported Span
	Family          string // that a report names, or else a finding; "" if none does
}

// Board has the marks of the last 30 days, ascending by pseudonym. Its methods do not change it.
type Board []Mark

// News is what one epoch says of a customer. Its Found has only the findings that need no known bots.
type News struct {
	Mark
	// Led are the findings that known bots have led to. They do not count once the customer is a known bot itself.
	Led Span
	// IsListed says that a feed lists it, and IsCleared that all its findings are withdrawn.
	IsListed, IsCleared bool
}

func compareMarks(a, b Mark) int { return bytes.Compare(a.Pseudonym[:], b.Pseudonym[:]) }

// HasReported reports whether a report has had a customer.
func (b Board) HasReported(p flow.Pseudonym) bool {
	i, isKnown := slices.BinarySearchFunc(b, Mark{Pseudonym: p}, compareMarks)
	return isKnown && b[i].Reported != Span{}
}

// Step returns the board after an epoch that ends now. The news have each customer once. It trusts their
// times, which may be later: a replay knows all reports from its start.
func (b Board) Step(now Time, news []News) Board { return b.step(now, math.MaxUint32, news) }

// step forgets by one date, and keeps no time after another.
func (b Board) step(expiry, latest Time, news []News) Board {
	next := slices.Clone(b)
	for _, n := range news {
		i, isKnown := slices.BinarySearchFunc(b, n.Mark, compareMarks)
		if !isKnown {
			i = len(next)
			next = append(next, Mark{Pseudonym: n.Pseudonym, Generation: n.Generation})
		}
		next[i].take(n)
	}
	for i := range next {
		m := &next[i]
		m.Found = m.Found.upTo(latest).within(boardKeeps, expiry)
		m.Reported = m.Reported.upTo(latest).within(boardKeeps, expiry)
	}
	next = slices.DeleteFunc(next, func(m Mark) bool { return m.last() == 0 })
	if len(next) > maxRecords {
		slices.SortFunc(next, func(a, b Mark) int { return cmp.Or(cmp.Compare(b.last(), a.last()), compareMarks(a, b)) })
		next = next[:maxRecords]
	}
	slices.SortFunc(next, compareMarks)
	if len(next) == 0 {
		return nil
	}
	return next
}

func (m *Mark) last() Time { return max(m.Found.Last, m.Reported.Last) }

func (m *Mark) take(n News) {
	isReportsFamily := n.Reported != Span{}
	if n.Family != "" && (isReportsFamily || m.Family == "") {
		m.Family = n.Family
	}
	m.Reported = m.Reported.With(n.Reported)
	m.Found = m.Found.With(n.Found)
	isKnownBot := n.IsListed || m.Reported != Span{}
	wasFound := m.Found != Span{}
	if wasFound || !isKnownBot {
		m.Found = m.Found.With(n.Led)
	}
	if n.IsCleared {
		m.Found = Span{}
	}
}

// rename is [Roster.Rename] for the board.
func (b Board) rename(name func(Record) Record) Board {
	var named Board
	for i, m := range b {
		r := name(Record{Pseudonym: m.Pseudonym, Generation: m.Generation, Last: m.last()})
		if r.Pseudonym == m.Pseudonym {
			continue
		}
		if named == nil {
			named = slices.Clone(b)
		}
		named[i].Pseudonym = r.Pseudonym
		named[i].Generation = r.Generation
	}
	if named == nil {
		return b
	}
	slices.SortStableFunc(named, compareMarks)
	merged := named[:1]
	for _, m := range named[1:] {
		if same := &merged[len(merged)-1]; same.Pseudonym == m.Pseudonym {
			same.take(News{Mark: m})
		} else {
			merged = append(merged, m)
		}
	}
	return merged
}

// packedMark is a mark in a checkpoint. The bytes of its family follow it.
type packedMark struct {
	Pseudonym       flow.Pseudonym
	Generation      flow.Generation
	Found, Reported Span
	FamilyBytes     uint16
}

// MarshalJSON packs the marks: there may be hundreds of thousands.
func (b Board) MarshalJSON() ([]byte, error) {
	var packed []byte
	for _, m := range b {
		var err error
		fixed := packedMark{m.Pseudonym, m.Generation, m.Found, m.Reported, uint16(len(m.Family))}
		if packed, err = binary.Append(packed, binary.LittleEndian, &fixed); err != nil {
			return nil, err
		}
		packed = append(packed, m.Family[:fixed.FamilyBytes]...)
	}
	return json.Marshal(packed)
}

// UnmarshalJSON reads what MarshalJSON writes.
func (b *Board) UnmarshalJSON(text []byte) error {
	var packed []byte
	if err := json.Unmarshal(text, &packed); err != nil {
		return err
	}
	for *b = nil; len(packed) > 0; {
		var fixed packedMark
		n, err := binary.Decode(packed, binary.LittleEndian, &fixed)
		end := n + int(fixed.FamilyBytes)
		if err != nil || end > len(packed) {
			return errors.New("the scoreboard is cut off")
		}
		m := Mark{fixed.Pseudonym, fixed.Generation, fixed.Found, fixed.Reported, string(packed[n:end])}
		*b = append(*b, m)
		packed = packed[end:]
	}
	return nil
}
