package story

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
)

// updateTime is how long after a true claim the malware may go on: the customer must first fetch the update.
const updateTime = time.Hour

// claim is a customer's word that it has cleaned up.
type claim struct {
	line       *line
	at         time.Time
	verified   time.Time // when its ticket first said so, or zero
	wasClean   bool      // no malware was active then
	hadScanned bool
}

// claim records the cleanup of customers, as the desk or a portal does, whether or not they have cleaned up.
// It prints refusals.
func (w *world) claim(c *call) error {
	words, err := c.rest("WHO")
	if err != nil {
		return err
	}
	lines, err := w.network.find(words[0])
	if err != nil {
		return err
	}
	infections := w.infections()
	for _, l := range lines {
		asked := api.CleanupRequest{Pseudonym: w.pseudonymOf(l)}
		if err := client().Post(w.ctx, "/api/v1/cleanups", asked, new(api.Cleanup)); err != nil {
			w.printf("%s: %v", l.name, err)
			continue
		}
		hadScanned := slices.ContainsFunc(infections[l], func(a *activity) bool { return a.verb == "scan" })
		w.claims = append(w.claims, &claim{line: l, at: time.Now(), wasClean: !infections[l].has(time.Now()), hadScanned: hadScanned})
	}
	return nil
}

func (w *world) pseudonymOf(l *line) string { return w.withPseudonyms("<" + l.login() + ">") }

// unclaim undoes the latest cleanup of customers.
func (w *world) unclaim(c *call) error {
	words, err := c.rest("WHO")
	if err != nil {
		return err
	}
	lines, err := w.network.find(words[0])
	if err != nil {
		return err
	}
	for _, l := range lines {
		if err := client().Delete(w.ctx, "/api/v1/cleanups/"+w.pseudonymOf(l), new(any)); err != nil {
			w.printf("%s: %v", l.name, err)
			continue
		}
		undone := w.latestClaim(l, thisMinute())
		w.claims = slices.DeleteFunc(w.claims, func(c *claim) bool { return c == undone })
	}
	return nil
}

// latestClaim returns a line's last claim up to and in a minute, nil if it has none.
func (w *world) latestClaim(l *line, minute time.Time) *claim {
	for _, c := range slices.Backward(w.claims) {
		if c.line == l && c.at.Before(minute.Add(time.Minute)) {
			return c
		}
	}
	return nil
}

// updateAfter returns from when the line of a true claim was clean. Of several claims before one update,
// only the last is true.
func (w *world) updateAfter(c *claim, in infection) (updated time.Time, isTrue bool) {
	for at := c.at.Truncate(time.Minute); at.Sub(c.at) <= updateTime; at = at.Add(time.Minute) {
		mayHaveUpdate := c.wasClean || c.line.isConnected(at)
		if mayHaveUpdate && !in.has(at) {
			return at, w.latestClaim(c.line, at) == c
		}
	}
	return time.Time{}, false
}

// followClaims notes whose pages say by now that the scan has stopped since the cleanup. It looks every ten minutes, for a day.
func (w *world) followClaims(now time.Time) {
	for _, c := range w.claims {
		isDue := now.Minute()%10 == 0 && now.Sub(c.at) <= day
		if !isDue || !c.hadScanned || !c.verified.IsZero() {
			continue
		}
		t, _ := w.ticketOf(c.line.login()) // the appliance may be down
		hasStopped := func(a api.Activity) bool { return a.Kind == "scan" && a.State == api.ActivityStopped }
		if slices.ContainsFunc(t.Activities, hasStopped) && t.Cleaned.Equal(c.at.Truncate(time.Second)) {
			c.verified = now
		}
	}
}

// ticketOf returns the ticket on a customer's page, the zero value if it has none.
func (w *world) ticketOf(name string) (api.Ticket, error) {
	var page api.Tickets
	err := w.ask(&page, "tickets?host=%s", w.withPseudonyms("<"+name+">"))
	if err != nil || page.Host.Ticket == nil {
		return api.Ticket{}, err
	}
	return *page.Host.Ticket, nil
}

// ticket prints what a customer's page says of its ticket, or with history its incidents.
func (w *world) ticket(c *call) error {
	wantsHistory := c.flag("history")
	words, err := c.rest("WHO")
	if err != nil {
		return err
	}
	t, err := w.ticketOf(words[0])
	if err != nil || t.State == "" {
		return err
	}
	if wantsHistory {
		for _, e := range t.History {
			w.printf("%s %s", clock(e.Time), e.Says)
		}
		return nil
	}
	w.printf("%s: %s", t.Label, t.Says)
	for _, a := range t.Activities {
		w.printf("%s: %s", a.Kind, a.Says)
	}
	return nil
}

// printClaims prints how soon the tickets told the true claims of scanners from the false ones.
func (w *world) printClaims(infections map[*line]infection) {
	var verified, returned delays
	falseVerified := 0
	for _, c := range w.claims {
		updated, isTrue := w.updateAfter(c, infections[c.line])
		switch {
		case !c.hadScanned:
		case isTrue:
			verified.add(updated, c.verified)
		default:
			returned.add(c.at, w.returnAfter(c))
		}
		if !isTrue && !c.verified.IsZero() {
			falseVerified++
		}
	}
	w.printf("cleaned scanners seen to have stopped: %d of %d, the last after %.1f hours", verified.done, verified.all, verified.longest.Hours())
	w.printf("false claims of scanners returned: %d of %d, the last after %.0f minutes", returned.done, returned.all, returned.longest.Minutes())
	w.printf("false claims of scanners taken for true: %d", falseVerified)
}

// returnAfter returns the time of the first event returned after a claim, zero if there is none.
func (w *world) returnAfter(c *claim) time.Time {
	for i := range w.events.all {
		if e := &w.events.all[i]; e.Type == notice.Returned && e.Created.After(c.at) && w.network.lineOf(e) == c.line {
			return e.Created
		}
	}
	return time.Time{}
}

// delays sums up how long something took.
type delays struct {
	all, done int
	longest   time.Duration
}

// add takes one that has not ended if end is zero.
func (d *delays) add(begin, end time.Time) {
	d.all++
	if !end.IsZero() {
		d.done++
		d.longest = max(d.longest, end.Sub(begin))
	}
}
