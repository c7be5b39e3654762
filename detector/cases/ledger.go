package cases

import "github.com/flowhound/flowhound/federation/wire"

// Replay takes decisions in the log's order, and skips those that the cases have had. It comes after [Cases.Rename],
// since a decision may use a host's new name. Unless ignored is nil, it gets each verdict that changes no case.
func (c *Cases) Replay(decisions []wire.Decision, ignored func(at uint64, why error)) {
	l := c.openLedger()
	for _, d := range decisions {
		if err := l.take(d); err != nil && ignored != nil {
			ignored(d.At, err)
		}
	}
	l.commit()
}

// Rewind lets the cases take the decisions of a new log, whose last message is before those that they have had.
func (c *Cases) Rewind(last uint64) {
	for _, cursor := range []*uint64{&c.Judged, &c.DismissedAt, &c.CleanedAt, &c.WalledAt} {
		if *cursor > last {
			*cursor = 0
		}
	}
}

// cursorOf returns the field with the place of the newest decision of a type. Each type has its own, because a
// release that does not know a type erases the cursor with the decisions, and an upgrade then takes them again.
func (c *Cases) cursorOf(decision wire.Control) *uint64 {
	switch decision.(type) {
	case wire.Verdict:
		return &c.Judged
	case wire.Dismissal:
		return &c.DismissedAt
	case wire.Cleanup, wire.CleanupUndo:
		return &c.CleanedAt
	case wire.Garden:
		return &c.WalledAt
	}
	panic("BUG: no decision: " + decision.Message().Key)
}

// ledger enters decisions into the cases, which show those about customers after a commit.
type ledger struct {
	cases        *Cases
	dismissals   *draft[Dismissal]
	cleanups     *draft[Cleanup]
	pastCleanups *draft[PastCleanup]
	stays        *draft[Stay]
}

func (c *Cases) openLedger() *ledger {
	return &ledger{
		cases:        c,
		dismissals:   newDraft(c.Dismissals, comparePseudonyms),
		cleanups:     newDraft(c.Cleanups, compareCleaned),
		pastCleanups: newDraft(c.PastCleanups, comparePastCleaned),
		stays:        newDraft(c.Stays, compareStay),
	}
}

func (l *ledger) commit() {
	l.cases.Dismissals = l.dismissals.commit()
	l.cases.Cleanups = l.cleanups.commit()
	l.cases.PastCleanups = l.pastCleanups.commit()
	l.cases.Stays = l.stays.commit()
}

// take enters a decision, unless the cases have had it. The error is that of [Cases.Judge].
func (l *ledger) take(d wire.Decision) (err error) {
	cursor := l.cases.cursorOf(d.What)
	if d.At <= *cursor {
		return nil
	}
	switch what := d.What.(type) {
	case wire.Verdict:
		l.commit() // a verdict meets the customers as the earlier decisions have left them
		err = l.cases.Judge(d.At, what)
	case wire.Dismissal:
		l.dismiss(Dismissal{At: d.At, Since: d.Since, Dismissal: what})
	case wire.Cleanup:
		l.clean(PastCleanup{Cleanup: Cleanup{At: d.At, Since: d.Since, Cleanup: what}})
	case wire.CleanupUndo:
		l.clean(PastCleanup{Cleanup: Cleanup{At: d.At, Since: d.Since, Cleanup: wire.Cleanup(what)}, Undone: true})
	case wire.Garden:
		l.changeGarden(what, d.Since+1)
	}
	*cursor = d.At
	return err
}

// Dismiss is [Cases.Replay] for dismissals alone.
func (c *Cases) Dismiss(logged []Dismissal) {
	decisions := make([]wire.Decision, len(logged))
	for i, d := range logged {
		decisions[i] = wire.Decision{At: d.At, Since: d.Since, What: d.Dismissal}
	}
	c.Replay(decisions, nil)
}

// Clean is [Cases.Replay] for cleanups alone.
func (c *Cases) Clean(logged []Cleanup) {
	decisions := make([]wire.Decision, len(logged))
	for i, l := range logged {
		decisions[i] = wire.Decision{At: l.At, Since: l.Since, What: l.Cleanup}
	}
	c.Replay(decisions, nil)
}
