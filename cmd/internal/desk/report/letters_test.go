package report

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

const caller = "198.51.100.1"

// reword changes how the first step for a camera begins.
func (b *bench) reword(verb string) {
	english, err := os.ReadFile("advice/texts.yaml")
	b.must(err)
	b.cfg.Texts = filepath.Join(b.t.TempDir(), "texts.yaml")
	b.write(b.cfg.Texts, strings.Replace(string(english), "Pull out", verb, 1))
}

func (b *bench) sentAdvice() *api.Advice {
	b.t.Helper()
	kept, err := b.desk().SentAdvice(b.keys.Keys, b.name(caller))
	b.must(err)
	return kept
}

// wantLetter compares the caller's letter with the first event of an output.
func (b *bench) wantLetter(output, verb string) {
	b.t.Helper()
	var sent struct {
		Text string `json:"subscriber_text"`
	}
	b.must(json.NewDecoder(strings.NewReader(b.text(output))).Decode(&sent))
	kept := b.sentAdvice()
	if kept == nil || kept.Text != sent.Text || !strings.HasPrefix(kept.Devices[0].Steps[0], verb) {
		b.t.Fatalf("got %+v, want a step with %q, and the text %q", kept, verb, sent.Text)
	}
}

// Each poll of the bench is a restart.
func TestLetterStaysAsSent(t *testing.T) {
	b := newBench(t)
	b.reword("Débranchez")
	b.infect(caller)
	b.must(b.poll(0, 1))
	b.wantLetter("prompt", "Débranchez")

	b.reword("Ziehen Sie")
	b.list.Hosts[0].Findings[0].Flow.DstPort = 445 // that of a computer
	b.must(b.poll(1, 1))
	b.wantLetter("prompt", "Débranchez")
	standard, err := b.desk().StandardAdvice(b.name(caller), nil)
	if err != nil || !strings.Contains(standard.Text, "Ziehen Sie") {
		t.Errorf("standard advice: got %+v, %v, want the present texts", standard, err)
	}

	_, err = b.keys.Rotate()
	b.must(err)
	b.wantLetter("prompt", "Débranchez")
	b.must(b.poll(0, 0))
	b.must(b.keys.Erase(1))
	b.wantLetter("prompt", "Débranchez")
}

func TestLetterOfWaitingNoticeFollowsTexts(t *testing.T) {
	f := func(verb string, pollsAfterReload bool) {
		t.Helper()
		b := newBench(t)
		delete(b.cfg.Outputs, "prompt")
		b.infect(caller)
		b.must(b.poll(0, 1))
		s := b.restored()
		b.reword("Débranchez")
		b.must(s.ReloadTexts(b.cfg))
		if pollsAfterReload {
			b.must(s.poll(t.Context()))
		}
		b.must(os.Mkdir(filepath.Dir(b.cfg.Outputs["late"].File), 0o700))
		b.drain(s.couriers[0])
		b.wantLetter("late", verb)
	}
	f("Débranchez", true)
	f("Pull out", false)
}

func TestNoLetterUnlessAnOutputGetsIt(t *testing.T) {
	f := func(only output.Config) {
		t.Helper()
		b := newBench(t)
		only.File = filepath.Join(t.TempDir(), "events")
		b.cfg.Outputs = map[string]output.Config{"only": only}
		b.infect(caller)
		b.must(b.poll(0, 1))
		if kept := b.sentAdvice(); kept != nil {
			t.Errorf("output %+v: got %+v, want no letter", only, kept)
		}
	}
	f(output.Config{Format: "flowhound", Kinds: []string{"flood"}})
	f(output.Config{Format: "xarf", Reporter: "Example <abuse@isp.example>"})
}

// The address may have passed to somebody else.
func TestNextIncidentInheritsNoLetter(t *testing.T) {
	b := newBench(t)
	b.infect(caller)
	b.must(b.poll(0, 1))
	b.list.Hosts = nil
	b.clean(caller)
	b.must(b.poll(1, 1))
	delete(b.cfg.Outputs, "late")
	b.redirect("prompt", "flood")
	b.infect(caller)
	b.must(b.poll(1, 1))
	if kept := b.sentAdvice(); kept != nil {
		t.Errorf("got the letter of %v, want none", kept.Time)
	}
}

func TestLetterIsSmallSealedAndErased(t *testing.T) {
	b := newBench(t)
	b.infect(caller)
	b.must(b.poll(0, 1))
	st, _, err := b.deps.Store.load()
	b.must(err)
	letter := st.Customers[b.name(caller)].Current().Letter
	stored, err := json.Marshal(letter)
	b.must(err)
	t.Logf("%d bytes for a text of %d", len(stored), len(b.sentAdvice().Text))
	if len(stored) > 450 {
		t.Errorf("got %d bytes, want at most 450", len(stored))
	}
	if _, err := st.Wordings[letter.Wording].Unpack(letter.Data); err == nil {
		t.Error("the letter can be read without the key")
	}

	b.list.Hosts = nil
	b.clean(caller)
	b.must(b.poll(1, 1))
	b.wantLetter("prompt", "Pull out")
	s := b.restored()
	s.cfg.ForgetAfter = time.Nanosecond
	b.must(s.update(func(st *state, keys *keyring) error { // a poll would first wait until it trusts the date
		_, err := advance(t.Context(), st, keys, s.cfg, s.deps, s.lines, false)
		return err
	}))
	st, _, err = b.deps.Store.load()
	b.must(err)
	if kept := b.sentAdvice(); kept != nil || len(st.Wordings) > 0 {
		t.Errorf("after the ticket is forgotten: got %+v and %d wordings", kept, len(st.Wordings))
	}
}

// A garden that is down lacks no notice.
func TestHistoryHasDelivery(t *testing.T) {
	f := func(isGarden bool, want string) {
		t.Helper()
		b := newBench(t)
		if isGarden {
			b.makeGarden("late")
		}
		b.infect(caller)
		b.must(b.poll(0, 1))
		b.must(b.deps.Store.setCursor("late", 0))
		notice := b.ticket(b.desk(), b.name(caller), api.TicketUndelivered).History[0]
		if got := strings.Join(notice.Undelivered, " "); got != want {
			t.Errorf("garden %v: the notice is queued for %q, want %q", isGarden, got, want)
		}
	}
	f(false, "late")
	f(true, "")
}

// The health file does not say which output is the garden.
func TestGardenIsKnownFromState(t *testing.T) {
	n := newOverdueScanner(t)
	n.wall()
	garden := n.cfg.garden()
	n.must(n.deps.Store.setCursor(garden, 0))
	d := n.desk()
	n.must(n.deps.Store.write(healthName, []byte(`{"outputs": {"garden": {}, "prompt": {}}}`)))
	steps := n.ticket(d, n.list.Hosts[0].Pseudonym, api.TicketUndelivered).History
	if last := steps[len(steps)-1]; !slices.Equal(last.Undelivered, []string{garden}) {
		t.Errorf("got %+v, want a wall that the garden lacks", last)
	}
}

func TestStandardAdviceIsNotAnothers(t *testing.T) {
	b := newBench(t)
	f := func(want string) {
		t.Helper()
		present := []score.Part{{Kind: "spam", Flow: b.infect()}}
		got, err := b.desk().StandardAdvice(b.name(caller), present)
		if err != nil || len(got.Devices) != 1 || !slices.Equal(got.Devices[0].Kinds, []string{want}) {
			t.Errorf("got %+v, %v, want only the steps for %s", got.Devices, err, want)
		}
	}
	b.infect(caller)
	b.addFlood()
	b.must(b.poll(0, 1))
	f(b.sentAdvice().Devices[0].Kinds[0]) // the other finding may be of another holder of the address

	b.list.Hosts = nil
	b.harmless = []uint32{1, 2}
	b.must(b.poll(1, 1))
	b.want("prompt", "infected "+caller, "retracted "+caller)
	f("spam")
}

func TestFailedLetterStopsNoUpdate(t *testing.T) {
	b := newBench(t)
	said := b.listenToLog()
	b.infect(caller)
	b.must(b.poll(0, 1))
	b.must(b.restored().update(func(st *state, _ *keyring) error {
		st.push("", []notice.Event{st.Queue[0].Event})
		st.Queue[1].Findings[0].Server = "no pseudonym"
		return nil
	}))
	if kept := b.sentAdvice(); kept != nil || !strings.Contains(said.String(), "cannot keep") {
		t.Errorf("got %+v and the log %q, want no letter and a warning", kept, said)
	}
}
