package report

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
)

// wantStages wants the only customer counted and listed in some stages, and in no other.
func (b *bench) wantStages(d *Desk, stages ...string) {
	b.t.Helper()
	for _, stage := range api.Stages {
		want := 0
		if slices.Contains(stages, stage) {
			want = 1
		}
		page, err := d.Tickets(Selection{Stage: stage, Top: 9})
		if err != nil || page.Stages[stage] != want || len(page.Tickets) != want {
			b.t.Errorf("%s: got %d tickets, the counts %v and %v, want the stages %q", stage, len(page.Tickets), page.Stages, err, stages)
		}
	}
}

func (b *bench) changeIncident(change func(*notice.Incident)) {
	_, err := b.deps.Store.update(func(st *state) error {
		change(st.Customers[b.list.Hosts[0].Pseudonym].Current())
		return nil
	})
	b.must(err)
}

func TestStagesOfCleanups(t *testing.T) {
	b := newBench(t)
	delete(b.cfg.Outputs, "late")
	d := b.desk()
	scan := func() {
		b.list.Epoch.End = b.list.Epoch.End.Add(time.Hour)
		b.list.Hosts = nil
		b.infect("198.51.100.7")
		b.must(b.poll(0, 1))
	}
	clean := func() {
		b.list.Cleanups = []api.Cleanup{{Pseudonym: b.name("198.51.100.7"), Time: b.list.Epoch.End}}
		b.must(b.poll(1, 1))
	}
	scan()
	clean()
	b.wantStages(d, "infected", "notified", "cleaned", "unverified")
	scan()
	b.wantStages(d, "infected", "notified", "cleaned", "returned")
	clean()
	b.changeIncident(func(in *notice.Incident) {
		in.Paces = []*notice.Pace{{Kind: "scan", Needed: time.Hour, Silence: time.Hour, Online: time.Hour}}
	})
	b.wantStages(d, "infected", "notified", "cleaned", "verified")
	b.must(b.deps.Store.setCursor("prompt", 0))
	b.wantStages(d, "infected", "notified", "cleaned", "unverified") // as its ticket says while it is undelivered
	b.changeIncident(func(in *notice.Incident) { in.Last.Created = time.Now().AddDate(0, 0, -31) })
	b.wantStages(d)
}

func TestFollowsCleanup(t *testing.T) {
	for steps, want := range map[string]bool{
		"infected quiet returned":                                       false,
		"infected cleaned quiet returned":                               true,
		"infected cleaned quiet returned:undone":                        false,
		"infected cleaned quiet returned cleaned quiet returned:undone": true,
		"infected cleaned quiet returned retracted infected":            false,
	} {
		var history []api.TicketEvent
		for step := range strings.FieldsSeq(steps) {
			typ, reason, _ := strings.Cut(step, ":")
			history = append(history, api.TicketEvent{Type: typ, Reason: reason})
		}
		if got := followsCleanup(history); got != want {
			t.Errorf("%s: got %t, want %t", steps, got, want)
		}
	}
}

func TestStagesOfTheGarden(t *testing.T) {
	n := newOverdueScanner(t)
	d := n.desk()
	n.changeGarden(func(g *notice.Garden) { g.ProbationEnd = time.Now().Add(time.Hour) })
	n.wantStages(d, "infected", "notified", "open", "probation")
	n.changeGarden(func(g *notice.Garden) { g.ProbationEnd = time.Time{} })
	n.wall()
	n.wantStages(d, "infected", "notified", "open", "walled")
}

// A desk in the sender's process has the index of a new state before anybody asks, and it is that of the file.
func TestIndexIsHandedOver(t *testing.T) {
	b := newBench(t)
	b.deps.Desk = b.desk()
	b.infect("198.51.100.1", "198.51.100.2", "198.51.100.3")
	b.must(b.poll(0, 1))
	file, err := os.Open(b.deps.Store.path(stateName))
	b.must(err)
	defer file.Close()
	info, err := file.Stat()
	b.must(err)
	got := b.deps.Desk.indexes[0]
	if got == nil || !got.isOf(info) {
		t.Fatalf("got %+v, want the index of the file", got)
	}
	want, err := readIndex(file, got.file)
	b.must(err)
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%+v, want\n%+v", got, want)
	}
}
