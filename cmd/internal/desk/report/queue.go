package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/pseudonym"
)

// backlog is the part of the state that the outputs read.
type backlog struct {
	Seq   uint64   `json:"seq"`   // of the newest event
	Queue []queued `json:"queue"` // events that some output lacks, by Seq
	// SetAside has the events of refused mails, by Seq.
	SetAside []queued `json:"set_aside,omitempty"`
	// Discarded has, by output, the sequence number up to which the operator has given up its refused mails.
	Discarded map[string]uint64 `json:"discarded,omitempty"`
}

type queued struct {
	Seq uint64 `json:"seq"`
	For string `json:"for,omitempty"` // the one output that gets it, "" for all
	notice.Event
}

func (q *queued) isFor(output string) bool { return q.For == "" || q.For == output }

// push queues events for one output, or for all if that is "".
func (b *backlog) push(output string, events []notice.Event) {
	for _, e := range events {
		b.Seq++
		b.Queue = append(b.Queue, queued{Seq: b.Seq, For: output, Event: e})
	}
}

// after returns the events of a queue that follow a sequence number.
func after(queue []queued, seq uint64) []queued {
	i := sort.Search(len(queue), func(i int) bool { return queue[i].Seq > seq })
	if i == len(queue) {
		return nil
	}
	return queue[i:]
}

// dropDelivered removes the events that all outputs have from the queue.
func (s *Service) dropDelivered(st *state) {
	delivered := st.Seq
	for _, c := range s.couriers {
		cursor := c.cursor.Load()
		delivered, st.Seq = min(delivered, cursor), max(st.Seq, cursor) // somebody may have replaced the file
	}
	s.keepRefused(st) // after the cursors are read, so that the ledgers have all that these have passed
	st.Queue = after(st.Queue, delivered)
}

// enqueue is [backlog.push] with the events' audit lines.
func (s *Service) enqueue(st *state, keys *keyring, output string, events []notice.Event) {
	if len(events) == 0 {
		return
	}
	st.push(output, events)
	earlier := st.audit
	st.audit = func() error {
		if earlier != nil {
			if err := earlier(); err != nil {
				return err
			}
		}
		return s.audit(keys, output, events)
	}
}

// audit writes a line for each address and subscriber of each event, however often that will be sent.
func (s *Service) audit(keys *keyring, output string, events []notice.Event) error {
	names := map[notice.Type][]string{}
	for _, e := range events {
		names[e.Type] = append(names[e.Type], slices.Compact(e.Pseudonyms())...)
	}
	outputs := cmp.Or(output, strings.Join(slices.Sorted(maps.Keys(s.cfg.Outputs)), ", "))
	for _, t := range slices.Sorted(maps.Keys(names)) {
		r := pseudonym.Request{Time: time.Now(), User: s.deps.User, Case: auditCase, Reason: fmt.Sprintf("event %s for %s", t, outputs), Pseudonyms: names[t]}
		if _, err := pseudonym.Reveal(keys.Keys, s.deps.AuditFile, r); err != nil {
			return err
		}
	}
	return nil
}
