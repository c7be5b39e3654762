package notice

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// reported is the finding of a row of an hour.
func reported(hour int) score.Part {
	p := part(0, hour)
	p.Kind = "listed"
	p.Report = &score.Report{Feed: "cert"}
	return p
}

// issued lets the feed have reports that begin at some hours.
func (d *desk) issued(hours ...int) {
	d.view.Issues = map[string][]time.Time{"cert": {}}
	for _, hour := range hours {
		d.view.Issues["cert"] = append(d.view.Issues["cert"], at(hour))
	}
}

func TestReportedCustomerIsQuietAfterThreeReports(t *testing.T) {
	d := newDesk(t)
	d.issued(0)
	d.list("a", reported(10))
	d.step(30, "a:infected@10")
	d.issued(0, 24, 48)
	d.step(80, "")
	d.list("a", reported(75))
	d.issued(0, 24, 48, 72)
	d.step(100, "a:still_infected@75")

	d.issued(96, 97, 98, 99) // the files of one day
	d.step(130, "")
	d.issued(120) // a file that replaces the one before
	d.step(150, "")
	clear(d.view.Hosts)
	d.issued()
	d.step(1000, "") // the inbox has stopped
	d.issued(1001)
	d.step(1030, "a:quiet@75")
}

func TestReportsCountInAnyOrder(t *testing.T) {
	d := newDesk(t)
	d.issued(0, 72)
	d.list("a", reported(10))
	d.step(100, "a:infected@10")
	d.step(110, "")
	d.issued(0, 24, 48, 72)
	d.step(111, "a:quiet@10")
}

func TestIncidentOfARemovedFeedEnds(t *testing.T) {
	d := newDesk(t)
	d.issued(0)
	d.list("a", reported(10))
	d.step(30, "a:infected@10")
	d.step(60, "")
	d.view.Issues = nil
	d.step(61, "a:quiet@10")
}

// oneLine is a network whose accounting proves every flow.
type oneLine struct{ addresses }

func (oneLine) IsSubscriber(string) bool { return true }
func (oneLine) Of(_ *Claim, customer string) Holder {
	return Holder{Customer: customer, Proof: flow.Proven}
}

// A report about a bot that has a ticket opens no other, goes with the next reminder, and keeps the ticket open.
func TestReportJoinsAnOpenIncident(t *testing.T) {
	d := newDesk(t)
	d.view.Holders = oneLine{}
	d.issued(0)
	d.list("a", part(1, 20))
	d.step(20, "a:infected@20")
	d.list("a", part(1, 25), reported(10))
	d.step(25, "")
	d.list("a", part(1, 44), reported(10))
	d.step(44, "a:still_infected@44")
	if got := d.events[1].Findings; len(got) != 2 || got[1].Report == nil {
		t.Errorf("got %+v, want the scan and the report", got)
	}
	d.step(60, "")
	d.issued(0, 24, 48, 72)
	d.step(100, "a:quiet@44")
}

// A report joins the case of the listed hosts when its customer has traffic.
func TestDiscardedReportStaysSoInACase(t *testing.T) {
	d := newDesk(t)
	d.list("a b c d", reported(10))
	d.step(30, "")
	d.Discard(0)
	d.Resume()
	inCase := reported(10)
	inCase.Case = 7
	d.list("a", inCase)
	d.step(31, "")
}
