package notice

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

var begin = time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)

func at(hour int) time.Time { return begin.Add(time.Duration(hour) * time.Hour) }

// part is a finding of a case whose evidence flow is of an hour.
func part(number uint32, hour int) score.Part {
	return score.Part{Kind: "scan", Count: 8048, Weight: 85, Case: number, Time: at(hour), Flow: &flow.Evidence{Time: at(hour), Proto: 6, DstPort: 23}}
}

// addresses is a network without accounting.
type addresses struct{}

func (addresses) IsSubscriber(string) bool            { return false }
func (addresses) IsOnline(string) finding.Answer      { return finding.AnswerUnknown }
func (addresses) Of(_ *Claim, customer string) Holder { return Holder{Customer: customer} }
func (addresses) Seal(_, _ *Event) Sealed             { return Sealed{} }

// desk steps a state, and passes it through JSON each time, as the service does.
type desk struct {
	*State
	t        *testing.T
	view     View
	hour     int
	blind    bool
	review   []string // the kinds that need one
	selected []string
	events   []Event
	last     Outcome
}

func newDesk(t *testing.T) *desk {
	return &desk{State: new(State), t: t, view: View{
		Holders: addresses{}, Hosts: map[string]Host{}, Harmless: map[uint32]bool{},
		Ended: map[Subject]Ending{},
	}}
}

func (d *desk) list(names string, parts ...score.Part) {
	for _, name := range strings.Fields(names) {
		d.view.Hosts[name] = Host{Score: 85, Findings: parts}
	}
}

func (d *desk) rules() Rules {
	r := Rules{RemindAfter: 24 * time.Hour, QuietAfter: 6 * time.Hour, ForgetAfter: 100 * time.Hour, MaxPerHour: 3, Selected: d.selected}
	r.NeedsReview = func(kind string) bool { return slices.Contains(d.review, kind) }
	return r
}

// step wants the events at an hour, each as "name:type@hour of its evidence".
func (d *desk) step(hour int, want string) {
	d.t.Helper()
	d.view.Now, d.view.Watched, d.hour = at(hour), at(hour).Sub(at(d.hour)), hour
	if d.blind {
		d.view.Watched = 0
	}
	d.view.WindowStart = at(hour - 24)
	d.view.Window = 24 * time.Hour
	d.last = d.Step(d.view, d.rules())
	events := d.last.Events
	if got := describe(events); got != want {
		d.t.Fatalf("hour %d: got %q, want %q", hour, got, want)
	}
	d.events = append(d.events, events...)
	text, err := json.Marshal(d.State)
	if d.State = new(State); err != nil || json.Unmarshal(text, d.State) != nil {
		d.t.Fatalf("state %s: %v", text, err)
	}
}

func (d *desk) wantHeld(want string) {
	d.t.Helper()
	if got := describe(d.Held()); got != want || d.Stopped.IsZero() {
		d.t.Fatalf("stopped at %v: held %q, want %q", d.Stopped, got, want)
	}
}

func describe(events []Event) string {
	var words []string
	for _, e := range events {
		words = append(words, fmt.Sprintf("%s:%s@%v", e.Pseudonym, e.Type, e.Flow().Time.Sub(begin).Hours()))
	}
	return strings.Join(words, " ")
}

func TestLifeOfACustomer(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(1, "a:infected@0")
	for hour := 2; hour <= 23; hour++ {
		d.list("a", part(1, hour))
		d.step(hour, "")
	}
	d.list("a", part(1, 24))
	d.step(25, "a:still_infected@24")
	d.list("a", part(1, 26))
	d.step(26, "")
	d.step(31, "")
	d.step(32, "a:quiet@26")
	d.step(49, "") // the old evidence is still listed
	d.list("a", part(1, 26), part(2, 50))
	d.step(50, "a:returned@50")
	clear(d.view.Hosts)
	d.step(97, "") // it has paused for a day before
	d.step(98, "a:quiet@50")
	d.step(198, "")
	if len(d.Customers) != 0 {
		t.Errorf("got %v, want the customer forgotten", d.Customers)
	}
	d.list("a", part(1, 199))
	d.step(199, "a:infected@199")

	ids := map[string]bool{}
	for i, first := range []int{0, 0, 0, 3, 3, 5} {
		if e := d.events[i]; e.Incident != d.events[first].ID || ids[e.ID] {
			t.Errorf("event %d: got %+v, want a new id, and that of event %d as its incident", i, e, first)
		}
		ids[d.events[i].ID] = true
	}
	if got := d.events[3].Findings; len(got) != 1 || got[0].Case != 2 {
		t.Errorf("returned with %+v, want the new finding only: the old one may be another subscriber's", got)
	}
}

// Without accounting, a different finding after a pause may be the next holder's.
func TestSecondHolderOfAnAddress(t *testing.T) {
	spam := func(hour int) score.Part {
		p := ofKind("spam", 2, hour)
		p.Flow.DstPort = 25
		return p
	}
	d := newDesk(t)
	d.list("a b", part(1, 0))
	d.step(0, "a:infected@0 b:infected@0")
	d.list("a", part(1, 0), spam(2))
	d.list("b", part(1, 2), spam(2)) // one bot does both
	d.step(2, "a:infected@2")
	d.list("b", part(1, 2), spam(4))
	d.step(4, "")
	d.step(6, "a:quiet@0")
	d.step(8, "a:quiet@2")
	d.step(10, "b:quiet@4")
	d.step(11, "")
	if d.events[3].Incident != d.events[0].ID || d.events[4].Incident != d.events[2].ID {
		t.Errorf("got %+v, want each incident to end with its own flow", d.events)
	}
}

func TestSameEvidenceHasSameID(t *testing.T) {
	first, second := newDesk(t), newDesk(t)
	first.list("a", part(1, 0))
	first.step(1, "a:infected@0")
	second.list("a", part(1, 0))
	second.step(2, "a:infected@0")
	if first.events[0].ID != second.events[0].ID {
		t.Errorf("got %s and %s", first.events[0].ID, second.events[0].ID)
	}
}

func TestTimeWithoutFlowsIsNotQuiet(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(0, "a:infected@0")
	d.step(5, "")
	d.blind = true
	clear(d.view.Hosts) // the window has emptied
	d.step(500, "")
	d.blind = false
	d.step(501, "a:quiet@0")
}

func TestOnlyConvictingFlowsAreEvidence(t *testing.T) {
	d := newDesk(t)
	listed, hint := score.Part{Kind: "listed", Weight: 60, Case: 2}, part(0, 9)
	hint.Weight = 20
	d.list("a", listed, hint)
	d.step(0, "")
	if got := d.last.WithoutFlow; got != 1 || len(d.Customers) != 0 {
		t.Errorf("got %d hosts without a flow and customers %v, want 1 and none", got, d.Customers)
	}
	d.list("a", part(1, 1), listed, hint)
	d.step(1, "a:infected@1")
	d.list("a", part(1, 1), score.Part{Kind: "spam", Count: 679, Weight: 70, Time: at(7)}, listed, hint)
	d.step(7, "") // a finding without a flow dates nothing, but shows that the host goes on
	d.step(12, "")
	d.step(13, "a:quiet@1")
}

func TestHarmlessVerdictRetracts(t *testing.T) {
	d := newDesk(t)
	d.list("a b", part(1, 0))
	d.list("c", part(1, 0), part(2, 0))
	d.step(0, "a:infected@0 b:infected@0 c:infected@0")
	d.list("b", part(1, 1), part(2, 1))
	d.view.Harmless[1] = true
	d.step(1, "a:retracted@0 b:retracted@0 b:infected@1")
	d.step(2, "")
	d.view.Harmless[1] = false
	d.step(3, "a:infected@0")
	if first, again := d.events[0], d.events[len(d.events)-1]; first.ID == again.ID {
		t.Errorf("the notice after the retraction has the old id %s, which a receiver would drop", first.ID)
	}
}

func TestLimitHoldsAll(t *testing.T) {
	d := newDesk(t)
	d.list("a b", part(1, 0))
	d.step(0, "a:infected@0 b:infected@0")
	d.list("c d", part(2, 0))
	d.step(0, "")
	d.list("a", part(1, 30))
	d.list("e", part(3, 30))
	d.step(30, "b:quiet@0") // a stop neither ends by itself nor keeps a cleaned customer waiting
	d.wantHeld("c:infected@0 d:infected@0 e:infected@30")
	if got := d.Resume(); got != 3 {
		t.Errorf("resumed %d, want 3", got)
	}
	d.view.Harmless[3] = true
	d.list("f g h", part(1, 30))
	d.step(30, "c:infected@0 d:infected@0 f:infected@30 g:infected@30 h:infected@30 a:still_infected@30")
	d.list("i j k", part(1, 31))
	d.step(31, "i:infected@31 j:infected@31 k:infected@31")
}

func TestResumeReleasesOnlyWhatWasHeld(t *testing.T) {
	d := newDesk(t)
	d.list("a b c d", part(1, 0))
	d.step(0, "")
	d.Resume()
	d.list("e f g h", part(2, 0))
	d.step(0, "a:infected@0 b:infected@0 c:infected@0 d:infected@0")
	d.wantHeld("e:infected@0 f:infected@0 g:infected@0 h:infected@0")
}

func TestDiscard(t *testing.T) {
	d := newDesk(t)
	d.list("a b c", part(1, 0))
	d.list("d", part(1, 1), part(2, 0))
	d.step(1, "")
	if got := d.Discard(1); got != 4 {
		t.Errorf("discarded %d, want 4", got)
	}
	d.wantHeld("d:infected@0")
	d.Resume()
	d.list("a b c", part(1, 2)) // the bad feed is still there
	d.step(2, "d:infected@0")
	d.list("a", part(1, 3), part(2, 2))
	delete(d.view.Hosts, "b")
	d.step(3, "a:infected@2")
	d.list("b", part(1, 4))
	d.step(4, "b:infected@4")
}

func TestDiscardFollowsAServer(t *testing.T) {
	d := newDesk(t)
	d.list("a b c d", contact("s", 1, 0))
	d.step(0, "")
	d.Discard(1)
	d.Resume()
	d.list("a", contact("s", 2, 1))
	d.list("b", contact("t", 3, 1))
	d.step(1, "b:infected@1")
}

func TestRename(t *testing.T) {
	d := newDesk(t)
	d.list("a b", part(1, 0))
	d.step(0, "a:infected@0 b:infected@0")
	if got := d.Rename(func(name string) string { return map[string]string{"a": "x"}[name] }); got != 1 {
		t.Errorf("dropped %d, want 1", got)
	}
	clear(d.view.Hosts)
	d.list("x", part(1, 0))
	d.step(6, "x:quiet@0")
	if d.events[2].Incident != d.events[0].ID {
		t.Errorf("got %+v, want the incident %s", d.events[2], d.events[0].ID)
	}
}
