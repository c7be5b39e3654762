package story

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
)

// infection is the activities of a line's malware.
type infection []*activity

// familyAt returns "" for a time at which the line was clean.
func (in infection) familyAt(t time.Time) string {
	for _, a := range in {
		if a.isOn(t) {
			return a.malware
		}
	}
	return ""
}

func (in infection) has(t time.Time) bool { return in.familyAt(t) != "" }

func (in infection) beganBefore(t time.Time) bool {
	return slices.ContainsFunc(in, func(a *activity) bool { return a.from.Before(t) })
}

// infections has the lines that have ever been infected.
func (w *world) infections() map[*line]infection {
	all := map[*line]infection{}
	for _, a := range w.traffic.activities {
		if a.malware != "" {
			all[a.line] = append(all[a.line], a)
		}
	}
	return all
}

// ticket is an incident as the ticket system has it.
type ticket struct {
	line           *line // nil if its notice names nobody who is known
	opened, closed time.Time
	delivered      time.Time // its first notice
	isMerged       bool
	isClaimed      bool // the customer has ended it
}

func (t *ticket) isOpen(at time.Time) bool {
	return !at.Before(t.opened) && (t.closed.IsZero() || at.Before(t.closed))
}

// openAt returns the first of some tickets that is open at a time, nil if none is.
func openAt(tickets []*ticket, at time.Time) *ticket {
	for _, t := range tickets {
		if t.isOpen(at) {
			return t
		}
	}
	return nil
}

func byLine(tickets []*ticket) map[*line][]*ticket {
	lines := map[*line][]*ticket{}
	for _, t := range tickets {
		lines[t.line] = append(lines[t.line], t)
	}
	return lines
}

// lineOf returns who gets the notice of an event. For one without a name, the desk looks its address up.
func (n *network) lineOf(e *event) *line {
	if l := cmp.Or(n.shared[e.Session], n.lines[e.customer()]); l != nil {
		return l
	}
	address, _ := netip.ParseAddr(e.Address)
	for _, l := range n.lines {
		if s := l.sessionAt(e.Time); s != nil && s.prefix.Contains(address) {
			return l
		}
	}
	return nil
}

// ticketsOf returns the tickets that some events have made.
func (n *network) ticketsOf(events []event) (tickets []*ticket) {
	incidents := map[string]*ticket{}
	for i := range events {
		e := &events[i]
		t := incidents[e.Incident]
		if t == nil {
			t = &ticket{line: n.lineOf(e), opened: e.Created, delivered: e.delivered}
			incidents[e.Incident] = t
			tickets = append(tickets, t)
		}
		if !e.Type.Accuses() && t.closed.IsZero() {
			t.closed = e.Created
			t.isMerged = e.Reason == notice.Merged
			t.isClaimed = e.Reason == notice.Cleaned
		}
	}
	return tickets
}

// tally compares tickets with the truth.
type tally struct {
	bots, botsNotified          int
	botTime, withTicket         time.Duration
	innocents                   int
	closed, closedWhileInfected int
}

// truth prints how the events so far compare with what the malware did.
func (w *world) truth(c *call) error {
	from := begin.Add(option(c, "from", 0, parseMinutes))
	if _, err := c.rest(); err != nil {
		return err
	}
	infections := w.infections()
	tickets := w.network.ticketsOf(w.events.all)
	var sum tally
	sum.countBots(infections, tickets, from, time.Now())
	sum.countClosed(infections, tickets)
	sum.innocents = len(w.wrongNotices(infections))

	w.printf("bots notified: %d of %d", sum.botsNotified, sum.bots)
	w.printf("bot-days with an open ticket: %.0f of %.0f (%.0f %%)",
		sum.withTicket.Hours()/24, sum.botTime.Hours()/24, percent(sum.withTicket, sum.botTime))
	w.printf("innocents notified: %d", sum.innocents)
	w.printf("tickets closed while infected: %d of %d", sum.closedWhileInfected, sum.closed)
	w.printf("the operator's decisions: %d", w.decisions)
	if len(w.claims) > 0 {
		w.printClaims(infections)
	}
	if w.garden.exists() {
		w.printGarden(infections, tickets, from)
	}
	return nil
}

func percent(part, whole time.Duration) float64 {
	return 100 * part.Hours() / max(whole, time.Minute).Hours()
}

func (sum *tally) countBots(infections map[*line]infection, tickets []*ticket, from, now time.Time) {
	ticketsOf := byLine(tickets)
	for l, in := range infections {
		sum.bots++
		if len(ticketsOf[l]) > 0 {
			sum.botsNotified++
		}
		for at := from; at.Before(now); at = at.Add(time.Minute) {
			if !in.has(at) {
				continue
			}
			sum.botTime += time.Minute
			if openAt(ticketsOf[l], at) != nil {
				sum.withTicket += time.Minute
			}
		}
	}
}

// countClosed leaves out a ticket that goes on in another one, or that its customer has ended.
func (sum *tally) countClosed(infections map[*line]infection, tickets []*ticket) {
	for _, t := range tickets {
		if t.closed.IsZero() || t.isMerged || t.isClaimed {
			continue
		}
		sum.closed++
		if infections[t.line].has(t.closed) {
			sum.closedWhileInfected++
		}
	}
}

// innocents prints the customers that truth counts as innocent, by their first wrong notice.
func (w *world) innocents(c *call) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	customers := grouping{}
	for customer, e := range w.wrongNotices(w.infections()) {
		said := strings.TrimSpace(e.says() + " " + e.Server)
		customers.add(clock(e.Created)+" "+said, customer)
	}
	w.printLines(customers.lines())
	return nil
}

// wrongNotices returns, for each customer, the first notice that accuses it of a flow from a time at which
// it was clean.
func (w *world) wrongNotices(infections map[*line]infection) map[string]*event {
	first := map[string]*event{}
	for i := range w.events.all {
		e := &w.events.all[i]
		in := infections[w.network.lineOf(e)]
		// An activity's last packet can have the second at which it ends.
		wasInfected := in.has(e.Time) || in.has(e.Time.Add(-time.Second))
		if e.Type.Accuses() && !wasInfected && first[e.customer()] == nil {
			first[e.customer()] = e
		}
	}
	return first
}
