package report

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/ledger"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/pseudonym"
)

// A mail that the server refuses for good must not hold up the others. The courier notes it in its ledger and goes
// on, and the state keeps the event until the mail arrives, is superseded, or is discarded.

const (
	// retryRefused is the pause between attempts. The cause is often a filter or a quota, which somebody mends.
	retryRefused = time.Hour
	// supersededLasts is how long a superseded mail still counts, so that its alert is seen.
	supersededLasts = 24 * time.Hour
)

// RefusedMail is one that is set aside.
type RefusedMail struct {
	Output       string    `json:"output"`
	Event        string    `json:"event"`
	Answer       string    `json:"answer"` // the server's codes
	Time         time.Time `json:"time"`   // of the last attempt
	IsSuperseded bool      `json:"superseded,omitempty"`
	// Type and Pseudonym are those of the event, unless it is superseded.
	Type      notice.Type `json:"type,omitempty"`
	Pseudonym string      `json:"pseudonym,omitempty"`

	seq uint64
}

// find returns the event with a sequence number.
func (b *backlog) find(seq uint64) (_ queued, ok bool) {
	for _, events := range [][]queued{b.Queue, b.SetAside} {
		if rest := after(events, seq-1); len(rest) > 0 && rest[0].Seq == seq {
			return rest[0], true
		}
	}
	return queued{}, false
}

// awaited returns the event of an output's refused mail, if that is still to be sent.
func (b *backlog) awaited(output string, refusal ledger.Entry) (_ queued, ok bool) {
	if refusal.IsSuperseded || refusal.Seq <= b.Discarded[output] {
		return queued{}, false
	}
	q, isKept := b.find(refusal.Seq)
	q.For = output
	return q, isKept && q.ID == refusal.Event // a restored state may reuse the number
}

// isOverAt returns the test whether a refusal of an output no longer needs the operator.
func (b *backlog) isOverAt(output string) func(ledger.Entry) bool {
	return func(refusal ledger.Entry) bool {
		if refusal.IsSuperseded {
			return time.Since(refusal.Time) > supersededLasts || refusal.Seq <= b.Discarded[output]
		}
		_, isAwaited := b.awaited(output, refusal)
		return !isAwaited
	}
}

// keepRefused saves the events of refused mails, before the queue drops them.
func (s *Service) keepRefused(st *state) {
	var kept []queued
	for _, c := range s.couriers {
		for _, refusal := range c.ledger.Refusals() {
			if q, isAwaited := st.awaited(c.name, refusal); isAwaited {
				kept = append(kept, q)
			}
		}
	}
	slices.SortStableFunc(kept, func(a, b queued) int { return cmp.Compare(a.Seq, b.Seq) })
	st.SetAside = kept
}

// planRetries puts the refused mails before the pending events, at a start and then every hour.
func (c *courier) planRetries() {
	if time.Since(c.retried) >= retryRefused {
		c.retried = time.Now()
		c.retries = c.ledger.Refusals()
	}
}

// nextRetries returns a batch of the refused mails that are due.
func (c *courier) nextRetries() (batch []queued) {
	b := c.backlog.Load()
	for _, refusal := range c.retries {
		// After a crash, a mail may be pending too.
		if q, isAwaited := b.awaited(c.name, refusal); isAwaited && c.isRetry(q.Seq) {
			batch = append(batch, q)
		}
		if len(batch) == batchSize {
			break
		}
	}
	return batch
}

// refusedMails returns those of all outputs.
func (s Store) refusedMails(st *state, cfg Config) (mails []RefusedMail) {
	for _, name := range slices.Sorted(maps.Keys(cfg.Outputs)) {
		if cfg.Outputs[name].Mail == "" {
			continue
		}
		l, _ := s.ledger(name) // the service reports a ledger that it cannot read
		if l == nil {
			continue
		}
		for _, r := range slices.DeleteFunc(l.Refusals(), st.isOverAt(name)) {
			m := RefusedMail{Output: name, Event: r.Event, Answer: r.Refusal, Time: r.Time, IsSuperseded: r.IsSuperseded, seq: r.Seq}
			if q, isAwaited := st.awaited(name, r); isAwaited {
				m.Type = q.Type
				m.Pseudonym = q.Pseudonym
			}
			mails = append(mails, m)
		}
	}
	return mails
}

// DiscardRefused gives up the mails that are set aside, with a line in the audit file, and returns how many.
func DiscardRefused(cfg Config, deps Deps) (n int, err error) {
	if err := deps.Store.exists(); err != nil {
		return 0, err
	}
	_, err = deps.Store.update(func(st *state) error {
		mails := deps.Store.refusedMails(st, cfg)
		if n = len(mails); n == 0 {
			return errors.New("no mail is set aside")
		}
		if st.Discarded == nil {
			st.Discarded = map[string]uint64{}
		}
		for _, m := range mails {
			st.Discarded[m.Output] = m.seq
		}
		r := pseudonym.Request{Time: time.Now(), User: deps.User, Case: auditCase, Reason: "flowhound report discard --refused"}
		st.audit = func() error { return pseudonym.Note(deps.AuditFile, r, fmt.Sprintf("refused mails: %d", n)) }
		return nil
	})
	return n, err
}
