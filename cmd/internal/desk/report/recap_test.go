package report

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/api"
)

// newTrial returns a bench whose one output has the open incidents of .1 and .2, and the closed one of .3.
func newTrial(t *testing.T) *bench {
	b := newBench(t)
	delete(b.cfg.Outputs, "late")
	b.infect("198.51.100.1", "198.51.100.2", "198.51.100.3")
	b.must(b.poll(0, 1))
	b.clean("198.51.100.3")
	b.settle()
	return b
}

// settle polls until the queue is empty.
func (b *bench) settle() {
	b.t.Helper()
	b.must(b.poll(0, 0))
	b.must(b.poll(0, 0))
}

// restored returns a service that is ready to poll.
func (b *bench) restored() *Service {
	s, err := New(b.cfg, b.deps)
	b.must(err)
	b.must(s.update(s.restoreCursors))
	return s
}

func (b *bench) listenToLog() *strings.Builder {
	said := new(strings.Builder)
	b.deps.Logger = slog.New(slog.NewTextHandler(said, nil))
	return said
}

func (b *bench) clean(address string) {
	b.list.Cleanups = append(b.list.Cleanups, api.Cleanup{Pseudonym: b.name(address), Time: b.list.Epoch.End})
}

// redirect gives an output, which may be new, a new file.
func (b *bench) redirect(name string, kinds ...string) {
	b.cfg.Outputs[name] = output.Config{Format: "flowhound", File: filepath.Join(b.t.TempDir(), name), Kinds: kinds}
}

// addFlood gives the first listed host a second finding, of case 2.
func (b *bench) addFlood() {
	p := b.list.Hosts[0].Findings[0]
	p.Kind = "flood"
	p.Case = 2
	p.Flow = new(*p.Flow)
	p.Flow.Time = b.list.Epoch.End
	b.list.Hosts[0].Findings = append(b.list.Hosts[0].Findings, p)
}

func (b *bench) text(name string) string {
	text, err := os.ReadFile(b.cfg.Outputs[name].File)
	b.must(err)
	return string(text)
}

func TestNewDestinationGetsOpenIncidents(t *testing.T) {
	for _, name := range []string{"prompt", "added"} {
		b := newTrial(t)
		trial := b.text("prompt")
		b.redirect(name)
		preview, err := DryRun(t.Context(), b.cfg, b.deps)
		if b.must(err); len(preview.Recaps) != 1 || preview.Recaps[name] != 2 {
			t.Errorf("%s: a dry run has the recaps %v, want 2", name, preview.Recaps)
		}
		b.settle()
		b.want(name, "infected 198.51.100.1", "infected 198.51.100.2")
		for line := range strings.Lines(b.text(name)) {
			var e struct{ ID, Incident string }
			if b.must(json.Unmarshal([]byte(line), &e)); e.ID != e.Incident || !strings.Contains(trial, e.ID) {
				t.Errorf("%s: got %+v, want the IDs of the trial", name, e)
			}
		}
		if name == "added" && b.text("prompt") != trial {
			t.Error("the other output has got events again")
		}
		b.harmless = []uint32{1} // which also retracts the closed incident
		b.settle()
		b.want(name, "infected 198.51.100.1", "infected 198.51.100.2", "retracted 198.51.100.1", "retracted 198.51.100.2")
	}
}

func TestRecapIsAudited(t *testing.T) {
	b := newTrial(t)
	b.redirect("added")
	b.infect("198.51.100.4")
	b.settle()
	audit, err := os.ReadFile(b.deps.AuditFile)
	b.must(err)
	for reason, want := range map[string]int{`"event infected for added"`: 2, `"event infected for added, prompt"`: 1} {
		if got := strings.Count(string(audit), reason); got != want {
			t.Errorf("got %d lines with %s, want %d", got, reason, want)
		}
	}
}

func TestNewDestinationGetsNoQueuedEnd(t *testing.T) {
	b := newTrial(t)
	b.must(os.Remove(b.cfg.Outputs["prompt"].File))
	b.must(os.Mkdir(b.cfg.Outputs["prompt"].File, 0o700))
	b.clean("198.51.100.1")
	b.infect("198.51.100.4")
	b.settle()
	b.redirect("prompt")
	b.settle()
	b.want("prompt", "infected 198.51.100.2", "infected 198.51.100.4")
}

func TestRecapHasOnlyWhatStands(t *testing.T) {
	f := func(name string, change func(*bench)) {
		t.Run(name, func(t *testing.T) {
			b := newTrial(t)
			b.addFlood()
			change(b)
			b.redirect("added")
			b.settle()
			b.redirect("noc", "flood")
			b.settle()
			b.want("added", "infected 198.51.100.1", "infected 198.51.100.2")
			b.want("noc")
			if strings.Contains(b.text("added"), `"flood"`) {
				t.Errorf("got the flood in %s", b.text("added"))
			}
		})
	}
	f("waits for review", func(b *bench) {
		b.cfg.Automatic = nil
		b.infect("198.51.100.4")
	})
	f("withdrawn while the service was down", func(b *bench) {
		b.cfg.RemindAfter = 1
		b.settle()
		b.harmless = []uint32{2}
	})
}

func TestMoreKindsBringTheirIncidents(t *testing.T) {
	b := newTrial(t)
	b.addFlood()
	b.redirect("noc", "flood")
	b.settle()
	b.want("noc", "infected 198.51.100.1")
	b.cfg.Outputs["noc"] = output.Config{Format: "flowhound", File: b.cfg.Outputs["noc"].File}
	b.settle()
	b.want("noc", "infected 198.51.100.1", "infected 198.51.100.2")
}

// The output gets nothing again, and still gets the ends of all its incidents.
func TestSameDestination(t *testing.T) {
	f := func(name, output string, change func(b *bench, ledger string)) {
		t.Run(name, func(t *testing.T) {
			b := newTrial(t)
			b.must(os.Remove(b.cfg.Outputs["prompt"].File))
			change(b, b.deps.Store.path("prompt"+ledgerSuffix))
			b.settle()
			b.harmless = []uint32{1}
			b.settle()
			b.want(output, "retracted 198.51.100.1", "retracted 198.51.100.2", "retracted 198.51.100.3")
		})
	}
	f("upgrade", "prompt", func(b *bench, ledger string) { b.must(os.Remove(ledger)) })
	f("damaged ledger", "prompt", func(b *bench, ledger string) { b.must(os.WriteFile(ledger, make([]byte, 99), 0o600)) })
	f("renamed", "desk", func(b *bench, _ string) { b.cfg.Outputs = map[string]output.Config{"desk": b.cfg.Outputs["prompt"]} })
}

func TestWebhookAfterTrial(t *testing.T) {
	b := newTrial(t)
	desk := b.listen(func(http.ResponseWriter, int) {})
	hook := b.cfg.Outputs["desk"]
	for _, token := range []string{"?token=1", "2"} {
		hook.URL += token
		b.cfg.Outputs = map[string]output.Config{"prompt": hook}
		b.settle()
		if got := len(desk.requests()); got != 2 {
			t.Errorf("got %d requests, want 2", got)
		}
	}
}

func TestRenameOntoAUsedName(t *testing.T) {
	b := newTrial(t)
	b.redirect("real")
	b.settle()
	trial := b.text("prompt")
	b.cfg.Outputs = map[string]output.Config{"prompt": b.cfg.Outputs["real"], "real": b.cfg.Outputs["prompt"]}
	b.settle()
	b.want("prompt", "infected 198.51.100.1", "infected 198.51.100.2")
	if b.text("real") != trial {
		t.Error("the trial's file has got events again")
	}
}

func TestFewerKindsKeepTheirEnds(t *testing.T) {
	b := newTrial(t)
	b.redirect("noc")
	b.settle()
	b.cfg.Outputs["noc"] = output.Config{Format: "flowhound", File: b.cfg.Outputs["noc"].File, Kinds: []string{"flood"}}
	b.clean("198.51.100.1")
	b.settle()
	b.harmless = []uint32{1}
	b.settle()
	b.want("noc", "infected 198.51.100.1", "infected 198.51.100.2", "quiet 198.51.100.1", "retracted 198.51.100.1", "retracted 198.51.100.2")
}

func TestOutputThatComesBackGetsWhatItMissed(t *testing.T) {
	b := newTrial(t)
	desk := b.mailTo()
	b.settle()
	out := b.cfg.Outputs["desk"]
	delete(b.cfg.Outputs, "desk")
	b.clean("198.51.100.1")
	b.infect("198.51.100.4")
	b.settle()
	b.cfg.Outputs["desk"] = out
	b.settle()
	b.wantTickets(desk, "infected", "infected", "infected quiet")
}
