package report

import (
	"context"
	"errors"
	"net/url"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/ledger"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp"
)

// deliver sends one batch, and returns how many of its events are done.
func (c *courier) deliver(ctx context.Context) (int, error) {
	pending := c.due()
	batch := pending[:min(len(pending), batchSize)]
	events, err := c.prepare(batch)
	if err != nil {
		return 0, err
	}
	defer c.notify()
	if c.cfg.Outputs[c.name].Mail != "" {
		return c.sendMails(ctx, batch, events)
	}
	return c.sendLines(ctx, pending, events)
}

// prepare reveals a batch, and marks the events that the output does not get.
func (c *courier) prepare(batch []queued) ([]output.Event, error) {
	keys, err := openKeyring(c.deps.KeyFile)
	if err != nil {
		return nil, err
	}
	defer keys.Wipe()
	events, err := keys.reveal(batch)
	if err != nil {
		return nil, err
	}
	audience := c.audience()
	for i, q := range batch {
		events[i].IsObsolete = !audience.admit(q)
	}
	output.Advise(events, c.inUse.Load())
	return events, nil
}

// sendLines sends the first of the pending events to a file or a webhook.
func (c *courier) sendLines(ctx context.Context, pending []queued, events []output.Event) (int, error) {
	// A wall that is skipped may have arrived at an earlier attempt, so its release must be admitted too.
	entries := make([]ledger.Entry, len(events))
	for i, e := range events {
		if !e.IsObsolete {
			entries[i] = entryOf(&e.Event)
		}
	}
	markObsolete(events, pending)
	sent, err := c.out.Send(ctx, events)
	if sent > 0 {
		err = errors.Join(err, c.commit(pending[sent-1].Seq, entries[:sent]...))
	}
	return sent, err
}

// sendMails commits each mail by itself: the next may answer it, and few ticket systems drop a duplicate.
func (c *courier) sendMails(ctx context.Context, batch []queued, events []output.Event) (done int, _ error) {
	defer c.out.Close()
	for i, e := range events {
		if e.IsObsolete && i < len(events)-1 {
			continue // a later commit covers it
		}
		entry, err := c.sendMail(ctx, e, batch[i].Seq)
		if _, isDeferred := errors.AsType[*smtp.Deferral](err); isDeferred {
			c.retries = nil // a mail that is set aside must not hold up the others this way either
		}
		if err != nil {
			return done, err
		}
		done = i + 1
		if err := c.commit(batch[i].Seq, entry); err != nil {
			return done, err
		}
	}
	return done, nil
}

// sendMail returns no error for a mail that is refused for good.
func (c *courier) sendMail(ctx context.Context, e output.Event, seq uint64) (ledger.Entry, error) {
	if e.IsObsolete {
		return ledger.Entry{}, nil
	}
	e.FirstMail = c.ledger.FirstMail(e.Thread())
	e.Link = c.deps.Console + "/host?pseudonym=" + url.QueryEscape(e.Pseudonym)
	e.Warning = c.cfg.warningFor(e.FindingKinds())
	_, err := c.out.Send(ctx, []output.Event{e})
	entry := c.mailEntry(&e, seq)
	rejection, isRefused := errors.AsType[*smtp.Rejection](err)
	if !isRefused {
		return entry, err
	}
	entry.Refusal = rejection.Error()
	entry.Time = time.Now().UTC()
	c.metrics.errors.WithLabelValues(c.name).Inc()
	if !c.isRetry(seq) {
		c.deps.Logger.Error("mail refused and set aside: see flowhound report status", "output", c.name, "id", e.ID, "type", e.Type, "err", err)
	}
	return entry, nil
}

func (c *courier) isRetry(seq uint64) bool { return seq <= c.cursor.Load() }

func (c *courier) mailEntry(e *output.Event, seq uint64) ledger.Entry {
	entry := entryOf(&e.Event)
	entry.Thread = e.Thread()
	entry.Event = e.ID
	entry.Seq = seq
	if e.Type.Accuses() {
		entry.Kinds = e.FindingKinds()
	}
	if c.isRetry(seq) { // it may not be the incident's last event
		entry.End, _ = c.ledger.Lookup(e.Incident)
	}
	return entry
}

// commit notes that the events up to a sequence number are done. The ledger goes first, so that it has all that
// the cursor has passed: in memory for a poll, and on disk for a crash.
func (c *courier) commit(seq uint64, entries ...ledger.Entry) error {
	err := c.ledger.Record(entries...)
	for len(c.retries) > 0 && c.retries[0].Seq <= seq {
		c.retries = c.retries[1:]
	}
	c.cursor.Store(max(seq, c.cursor.Load()))
	if err != nil {
		return err
	}
	return c.deps.Store.setCursor(c.name, c.cursor.Load())
}
