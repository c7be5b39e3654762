package story

import (
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
)

// claim is a customer's word that it has cleaned up.
type claim struct {
	line       *line
	at         time.Time
	verified   time.Time // when its ticket first said so, or zero
	isTrue     bool      // no malware was active then
	hadScanned bool
}

// claim records the cleanup of customers, as the desk or a portal does, whether or not they have cleaned up.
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
		asked := api.CleanupRequest{Pseudonym: w.withPseudonyms("<" + l.name + ">")}
		if err := client().Post(w.ctx, "/api/v1/cleanups", asked, new(api.Cleanup)); err != nil {
			return fmt.Errorf("record the cleanup: %w", err)
		}
		hadScanned := slices.ContainsFunc(infections[l], func(a *activity) bool { return a.verb == "scan" })
		w.claims = append(w.claims, &claim{line: l, at: time.Now(), isTrue: !infections[l].has(time.Now()), hadScanned: hadScanned})
	}
	return nil
}

// followClaims notes whose pages say by now that the scan has stopped since the cleanup. It looks every ten minutes, for a day.
func (w *world) followClaims(now time.Time) {
	for _, c := range w.claims {
		isDue := now.Minute()%10 == 0 && now.Sub(c.at) <= day
		if !isDue || !c.hadScanned || !c.verified.IsZero() {
			continue
		}
		t, _ := w.ticketOf(c.line.name) // the appliance may be down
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
func (w *world) printClaims() {
	var verified, returned delays
	falseVerified := 0
	for _, c := range w.claims {
		switch {
		case !c.hadScanned:
		case c.isTrue:
			verified.add(c.at, c.verified)
		default:
			returned.add(c.at, w.returnAfter(c))
		}
		if !c.isTrue && !c.verified.IsZero() {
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
