package report

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/api"
)

func (b *bench) makeGarden(name string) {
	file := filepath.Join(filepath.Dir(b.deps.KeyFile), name)
	b.cfg.Outputs[name] = output.Config{Format: "flowhound", File: file, Garden: &output.Garden{Warning: time.Hour}}
}

func TestGardenConfig(t *testing.T) {
	f := func(want string, change func(garden, desk *output.Config)) {
		t.Helper()
		garden := output.Config{Format: "flowhound", File: "/garden", Garden: &output.Garden{Warning: time.Hour}}
		desk := output.Config{Format: "flowhound", File: "/desk"}
		change(&garden, &desk)
		cfg := DefaultConfig()
		cfg.Outputs = map[string]output.Config{"garden": garden, "desk": desk}
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	f("garden.warning", func(garden, _ *output.Config) { garden.Garden.Warning = 0 })
	f("garden.probation", func(garden, _ *output.Config) { garden.Garden.Probation = -time.Hour })
	f("needs the format flowhound", func(garden, _ *output.Config) { garden.Format = "ecs" })
	f("one garden at most", func(garden, desk *output.Config) { desk.Garden = garden.Garden })
	f("another output must take", func(_, desk *output.Config) { desk.Kinds = []string{"flood"} })
}

// The output has walled at each notice, and still lacks the end of one incident.
func TestPlainOutputBecomesTheGarden(t *testing.T) {
	b := newBench(t)
	late := b.cfg.Outputs["late"]
	b.must(os.Mkdir(filepath.Dir(late.File), 0o700))
	b.infect("198.51.100.7", "198.51.100.8")
	b.must(b.poll(0, 1))
	b.must(os.RemoveAll(filepath.Dir(late.File)))
	b.list.Cleanups = []api.Cleanup{{Pseudonym: b.name("198.51.100.8"), Time: b.list.Epoch.End}}
	b.must(b.poll(0, 0))
	b.must(os.Mkdir(filepath.Dir(late.File), 0o700))
	late.Garden = &output.Garden{Warning: time.Hour}
	b.cfg.Outputs["late"] = late
	b.must(b.poll(0, 0))
	b.must(b.poll(0, 0))
	b.want("late", "released 198.51.100.7", "released 198.51.100.8")
	b.want("prompt", "infected 198.51.100.7", "infected 198.51.100.8", "quiet 198.51.100.8")
}

func TestNewGardenReleasesNobody(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.7")
	b.must(b.poll(0, 1))
	b.makeGarden("garden")
	b.must(b.poll(0, 0))
	if _, err := os.Stat(b.cfg.Outputs["garden"].File); err == nil {
		t.Errorf("got %q, want no event", b.events("garden"))
	}
}

func TestDetectorLearnsOfTheGarden(t *testing.T) {
	b := newBench(t)
	wantPut := func(want string) {
		t.Helper()
		b.put = nil
		b.must(b.poll(0, 0))
		if string(b.put) != want {
			t.Errorf("got %q, want %q", b.put, want)
		}
	}
	wantPut("") // the role read is enough without a garden
	b.makeGarden("garden")
	b.refusal = errors.New("this needs the role triage")
	wantPut(`{"walled":[]}`)
	status, err := b.deps.Store.Status(b.cfg)
	if err != nil || !strings.Contains(status.Service.Says, "walls no line") {
		t.Errorf("got %+v, %v, want the refusal", status, err)
	}
	b.refusal = nil
	delete(b.cfg.Outputs, "garden")
	wantPut(`{"walled":[]}`)
	wantPut("")
}

func TestRetractedReturnDisprovesNoCleanup(t *testing.T) {
	now := time.Now()
	history := []api.TicketEvent{
		{Time: now, Incident: "a", Type: "infected"},
		{Time: now, Incident: "a", Type: "quiet", Reason: "cleaned"},
		{Time: now, Incident: "b", Type: "returned", Reason: "not_cleaned"},
		{Time: now, Incident: "b", Type: "retracted", Reason: "feed"},
	}
	for steps, want := range map[int]int{2: 1, 3: 0, 4: 1} {
		if got := outcomesOf(coursesOf(history[:steps]), 7, now).Cleaned; got != want {
			t.Errorf("%d steps: got %d cleaned, want %d", steps, got, want)
		}
	}
}
