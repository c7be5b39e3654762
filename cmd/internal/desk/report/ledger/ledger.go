// Package ledger remembers what one destination of events has got: which incidents, which mail began each
// thread, and which mails it has refused. A ledger has only IDs, and neither addresses nor pseudonyms.
//
// Its file is a journal of JSON lines, so that a delivery costs the same however many incidents are open.
package ledger

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

// Header says whose a ledger is.
type Header struct {
	Destination string `json:"destination,omitempty"`
	Former      string `json:"former,omitempty"` // the output's destination before this one
	Since       uint64 `json:"since,omitempty"`  // the sequence number of the last event before it was set
}

// Entry is one delivery. Only that of a mail has more than Incident and End, and an empty one is ignored.
type Entry struct {
	Incident string   `json:"incident,omitempty"`
	End      string   `json:"end,omitempty"` // the type of the event if it ends the incident
	Thread   string   `json:"thread,omitempty"`
	Event    string   `json:"event,omitempty"`
	Seq      uint64   `json:"seq,omitempty"`   // of the event in the queue
	Kinds    []string `json:"kinds,omitempty"` // of a notice's findings, nil for an end
	// Refusal has the server's codes if it has refused the mail for good, and Time is when it last did.
	Refusal string    `json:"refusal,omitempty"`
	Time    time.Time `json:"time,omitzero"`
	// IsSuperseded says that a later mail of the thread has replaced it. After that, this one would mislead the desk.
	IsSuperseded bool `json:"superseded,omitempty"`
}

// supersedes reports whether an accepted mail replaces a refused one of its thread. A notice of other findings does not.
func (e Entry) supersedes(refused Entry) bool {
	if refused.Seq >= e.Seq {
		return false
	}
	hasEnded := e.Kinds == nil || e.Incident != refused.Incident
	isUntold := func(kind string) bool { return !slices.Contains(e.Kinds, kind) }
	return hasEnded || !slices.ContainsFunc(refused.Kinds, isUntold)
}

// Ledger is that of one destination. It is safe for concurrent use.
type Ledger struct {
	Header // not changed once it is saved

	mu         sync.Mutex         // guards the rest, and the file
	incidents  map[string]string  // the [Entry.End] of the last event
	firstMails map[string]string  // the ID of the first accepted event, by thread
	refusals   map[string][]Entry // by thread
	journal
}

// New returns an empty ledger. It is only in memory until [Ledger.Save].
func New(h Header) *Ledger {
	return &Ledger{Header: h, incidents: map[string]string{}, firstMails: map[string]string{}, refusals: map[string][]Entry{}}
}

// Lookup reports whether the destination was sent an event of an incident, even one that it refused, and returns
// the [Entry.End] of the last.
func (l *Ledger) Lookup(incident string) (end string, isKnown bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	end, isKnown = l.incidents[incident]
	return end, isKnown
}

// FirstMail returns the ID of the event whose mail began a thread, "" if none has.
func (l *Ledger) FirstMail(thread string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.firstMails[thread]
}

// Refusals returns the refused mails in the order of their events.
func (l *Ledger) Refusals() []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := slices.Concat(slices.Collect(maps.Values(l.refusals))...)
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Compare(a.Seq, b.Seq) })
	return all
}

// CountRefusals returns the length of [Ledger.Refusals].
func (l *Ledger) CountRefusals() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, refusals := range l.refusals {
		n += len(refusals)
	}
	return n
}

// Assume adds a delivery to a ledger that is not saved yet.
func (l *Ledger) Assume(e Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.apply(e)
}

// Record adds deliveries, and returns when they are on disk. After an error they still count, and the next call saves them.
func (l *Ledger) Record(entries ...Entry) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var news []Entry
	for _, e := range entries {
		end, isKnown := l.incidents[e.Incident]
		isRepetition := isKnown && end == e.End && e.Thread == ""
		if e.Incident != "" && !isRepetition {
			l.apply(e)
			news = append(news, e)
		}
	}
	if l.isBehind {
		return l.rewrite()
	}
	return l.append(news)
}

func (l *Ledger) apply(e Entry) {
	if e.Incident != "" {
		l.incidents[e.Incident] = e.End
	}
	if e.Thread == "" {
		return
	}
	l.dropRefusals(e.Thread, func(earlier Entry) bool { return earlier.Seq == e.Seq })
	if e.Refusal != "" {
		l.refusals[e.Thread] = append(l.refusals[e.Thread], e)
		return
	}
	l.firstMails[e.Thread] = cmp.Or(l.firstMails[e.Thread], e.Event)
	for i, refused := range l.refusals[e.Thread] {
		if e.supersedes(refused) {
			l.refusals[e.Thread][i].IsSuperseded = true
		}
	}
}

func (l *Ledger) dropRefusals(thread string, isOver func(Entry) bool) {
	l.refusals[thread] = slices.DeleteFunc(l.refusals[thread], isOver)
	if len(l.refusals[thread]) == 0 {
		delete(l.refusals, thread)
	}
}

// ForgetRefusals drops those that are over.
func (l *Ledger) ForgetRefusals(isOver func(Entry) bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for thread, refusals := range l.refusals {
		if slices.ContainsFunc(refusals, isOver) {
			l.dropRefusals(thread, isOver)
			l.isBehind = true
		}
	}
	if !l.isBehind {
		return nil
	}
	return l.rewrite()
}

// Compact drops the incidents and threads that are not in use, once the file has doubled.
func (l *Ledger) Compact(inUse func() map[string]bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lines < 2*l.compacted+minLines {
		return nil
	}
	ids := inUse()
	maps.DeleteFunc(l.incidents, func(incident, _ string) bool { return !ids[incident] })
	maps.DeleteFunc(l.firstMails, func(thread, _ string) bool { return !ids[thread] })
	err := l.rewrite()
	l.compacted = l.lines
	return err
}
