package notice

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func (d *desk) wantReview(want string) {
	d.t.Helper()
	var waiting []string
	for _, name := range slices.Sorted(maps.Keys(d.Customers)) {
		for _, p := range Findings(d.Customers[name].At(Review)) {
			waiting = append(waiting, name+":"+p.Kind)
		}
	}
	if got := strings.Join(waiting, " "); got != want {
		d.t.Fatalf("hour %d: review queue %q, want %q", d.hour, got, want)
	}
}

func (d *desk) release(name, kind string) {
	d.t.Helper()
	if !d.Release(name, []string{kind}) {
		d.t.Fatalf("%s of %s does not wait", kind, name)
	}
}

func TestReviewQueue(t *testing.T) {
	d := newDesk(t)
	d.review = []string{"spam"}
	d.list("a", part(1, 0))
	d.list("b c d e", ofKind("spam", 2, 0))
	d.step(0, "a:infected@0")
	d.step(1, "")
	d.wantReview("b:spam c:spam d:spam e:spam")
	if since := d.Customers["b"].ReviewSince; !since.Equal(at(0)) || !d.Stopped.IsZero() {
		t.Errorf("waits since %v, and stopped at %v", since, d.Stopped)
	}
	if d.Release("a", []string{"scan"}) || d.Release("b", []string{"scan"}) || d.Release("x", []string{"spam"}) {
		t.Error("released what does not wait")
	}

	d.release("b", "spam")
	d.release("c", "spam")
	d.view.Ended[Subject{"c", "spam"}] = Ending{By: ByDismissal}
	confirmed := ofKind("spam", 3, 0)
	confirmed.Reviewed = true
	d.list("d", confirmed)
	delete(d.view.Hosts, "e")
	d.step(2, "b:infected@0 d:infected@0")
	d.wantReview("")
	if len(d.Customers) != 3 {
		t.Errorf("got %d customers, want those forgotten that got no notice", len(d.Customers))
	}
}

func TestOneReviewLastsForAnIncident(t *testing.T) {
	d := newDesk(t)
	d.review = []string{"scan"}
	d.list("a", part(1, 0))
	d.step(0, "")
	d.release("a", "scan")
	d.step(0, "a:infected@0")
	d.list("a", part(1, 24))
	d.step(24, "a:still_infected@24")
	d.step(72, "a:quiet@24")
	d.step(73, "")
	d.wantReview("") // the old evidence is still listed
	d.list("a", part(1, 74))
	d.step(74, "")
	d.release("a", "scan")
	d.step(74, "a:returned@74")
}

func TestNoticeHasNoUnreviewedFinding(t *testing.T) {
	d := newDesk(t)
	d.review = []string{"spam"}
	d.list("a", part(1, 0), ofKind("spam", 2, 1))
	d.step(1, "a:infected@0")
	d.list("a", part(1, 0), ofKind("spam", 2, 10))
	d.step(10, "") // the traffic goes on
	d.wantReview("a:spam")
	d.release("a", "spam")
	d.step(10, "a:still_infected@10")
	if got := d.events[0].Findings; len(got) != 1 {
		t.Errorf("the first notice has %+v", got)
	}
}

func TestRetractedKindIsReviewedAgain(t *testing.T) {
	d := newDesk(t)
	d.review = []string{"scan"}
	d.list("a", part(1, 0))
	d.step(0, "")
	d.release("a", "scan")
	d.step(0, "a:infected@0")
	d.list("a", part(2, 1))
	d.view.Harmless[1] = true
	d.step(1, "a:retracted@0")
	d.wantReview("a:scan")
}

func TestReleasedNoticePassesTheLimit(t *testing.T) {
	d := newDesk(t)
	d.review = []string{"spam"}
	d.list("a b c d", part(1, 0))
	d.list("e", ofKind("spam", 2, 0))
	d.step(0, "")
	d.release("e", "spam")
	d.step(0, "e:infected@0")
	d.wantHeld("a:infected@0 b:infected@0 c:infected@0 d:infected@0")
}
