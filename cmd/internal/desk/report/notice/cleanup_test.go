package notice

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

func (d *desk) clean(name string, hour int) { d.view.Cleanups = map[string]time.Time{name: at(hour)} }

func TestCleanupEndsTheIncident(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(1, "a:infected@0")
	d.clean("a", 3)
	d.step(4, "a:quiet@0")
	if got := d.events[1].Reason; got != Cleaned {
		t.Errorf("got the reason %q, want %q", got, Cleaned)
	}
	d.list("a", part(1, 2), ofKind("spam", 2, 3))
	d.step(5, "") // the list has them under an address that turned out to be the customer's
	d.view.Cleanups = nil
	d.step(6, "") // the incident has moved to a subscriber, who has no cleanup
	d.list("a", part(1, 7))
	d.step(7, "a:returned@7")

	var got []string
	for _, e := range d.Customers["a"].History() {
		got = append(got, e.Type)
	}
	if want := []string{"infected", api.Cleaned, "quiet", "returned"}; !slices.Equal(got, want) {
		t.Errorf("got the history %q, want %q", got, want)
	}
}

func TestEarlierFlowOpensNoIncident(t *testing.T) {
	d := newDesk(t)
	d.clean("a", 3)
	d.list("a", part(1, 2))
	d.step(4, "")
	if len(d.Customers) > 0 {
		t.Errorf("got %v, want nothing remembered", d.Customers)
	}
}

func TestCleanupBeforeTheEvidenceEndsNothing(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 2))
	d.step(2, "a:infected@2")
	d.clean("a", 1)
	d.step(3, "")
}

// A garden may hide the bot, so only the silence after its release verifies a cleanup.
func TestSilenceCountsFromTheCleanup(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(0, "a:infected@0")
	d.step(4, "")
	d.clean("a", 5)
	d.step(5, "a:quiet@0")
	if got := d.Customers["a"].Current().Paces[0].Silence; got != 0 {
		t.Errorf("got a silence of %v, want none", got)
	}
	d.list("a", part(1, 50))
	d.step(50, "a:returned@50")
	d.wantWait("a", api.WaitForQuietAfter, 6) // the clean time was no pause of the bot
}

func TestCleanedNoticeIsStillRetracted(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(0, "a:infected@0")
	d.clean("a", 1)
	clear(d.view.Hosts)
	d.step(1, "a:quiet@0")
	d.view.Harmless[1] = true
	d.step(2, "a:retracted@0")
}

func TestHistoryLastsAsLongAsTickets(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(0, "a:infected@0")
	d.clean("a", 1)
	d.step(1, "a:quiet@0")
	d.list("a", part(1, 2))
	d.step(2, "a:returned@2")
	for hour := 3; hour <= 101; hour++ {
		d.list("a", part(1, hour))
		d.view.Now = at(hour)
		d.Step(d.view, Rules{RemindAfter: time.Hour, QuietAfter: time.Hour, ForgetAfter: 100 * time.Hour, MaxPerHour: 1})
		want := 5 // with the last reminder
		if hour == 101 {
			want = 2
		}
		if got := d.Customers["a"].History(); len(got) != want {
			t.Fatalf("hour %d: got %+v, want %d steps", hour, got, want)
		}
	}
}

func TestOutputTakesSomeKinds(t *testing.T) {
	d := newDesk(t)
	d.selected = []string{"flood"}
	step := func(hour int, all, floods string, parts ...score.Part) {
		t.Helper()
		d.list("a", parts...)
		d.view.Now = at(hour)
		events := d.Step(d.view, d.rules()).Events
		if got := describe(eventsFor(events, nil)); got != all {
			t.Fatalf("hour %d, all kinds: got %q, want %q", hour, got, all)
		}
		if got := describe(eventsFor(events, d.selected)); got != floods {
			t.Fatalf("hour %d, floods: got %q, want %q", hour, got, floods)
		}
	}
	step(0, "a:infected@0", "", part(1, 0))
	step(1, "", "", part(1, 1), ofKind("spam", 3, 1))
	step(2, "a:still_infected@1", "a:infected@1", part(1, 2), ofKind("flood", 2, 1))
	step(3, "", "", part(1, 3), ofKind("flood", 2, 3))

	// The flood was wrong, and the scan was not.
	d.view.Ended[Subject{"a", "flood"}] = Ending{By: ByDismissal}
	step(4, "", "a:retracted@1", part(1, 4))
	step(5, "", "", part(1, 5))
	clear(d.view.Ended)
	step(6, "a:still_infected@6", "a:infected@6", part(1, 6), ofKind("flood", 2, 6))

	// The end arrives although the last notice has no flood.
	step(40, "a:still_infected@40", "", part(1, 40))
	d.view.Harmless = map[uint32]bool{1: true, 2: true, 3: true}
	step(41, "a:retracted@40", "a:retracted@40")
}

func eventsFor(events []Event, kinds []string) (taken []Event) {
	for _, e := range events {
		if own, isTaken := e.For(kinds); isTaken {
			taken = append(taken, own)
		}
	}
	return taken
}
