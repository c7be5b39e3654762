package ledger

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func saved(t *testing.T) *Ledger {
	l := New(Header{Destination: "mail:1"})
	must(t, l.Save(filepath.Join(t.TempDir(), "desk.ledger")))
	return l
}

func reread(t *testing.T, l *Ledger) *Ledger {
	t.Helper()
	l, err := Read(l.path)
	must(t, err)
	return l
}

func TestCompactKeepsWhatIsInUse(t *testing.T) {
	l := saved(t)
	entries := []Entry{{Incident: "7", Thread: "7", Event: "refused", Seq: 1, Refusal: "554"}}
	for i := range minLines {
		entries = append(entries, Entry{Incident: fmt.Sprint(i), Thread: fmt.Sprint(i), Event: "first", Seq: 2})
	}
	must(t, l.Record(entries...))
	must(t, l.Compact(func() map[string]bool { return map[string]bool{"7": true} }))
	must(t, l.Record(Entry{Incident: "7", Thread: "7", End: "quiet", Event: "second", Seq: 3}))
	l = reread(t, l)
	if got := fmt.Sprint(l.incidents, l.firstMails); got != "map[7:quiet] map[7:first]" {
		t.Errorf("got %s, want only incident 7", got)
	}
	if got := l.Refusals(); len(got) != 1 || !got[0].IsSuperseded {
		t.Errorf("got the refusals %+v, want a superseded one", got)
	}
}

func TestFailedWriteIsMadeUpFor(t *testing.T) {
	l := saved(t)
	must(t, os.Remove(l.path))
	if l.Record(Entry{Incident: "a"}) == nil {
		t.Error("got no error")
	}
	must(t, l.Record())
	if _, isKnown := reread(t, l).Lookup("a"); !isKnown {
		t.Error("the incident is lost")
	}
}

const sample = `{"destination":"mail:1"}` + "\n" + `{"incident":"a","thread":"a","seq":1,"refusal":"554"}` + "\n"

func TestDamage(t *testing.T) {
	for end, want := range map[string]error{`{"inci`: nil, "\x00\n": ErrDamaged} {
		if l, err := parse([]byte(sample + end)); !errors.Is(err, want) || len(l.incidents) != 1 {
			t.Errorf("%q: got %v and %v, want %v and incident a", end, err, l.incidents, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(sample))
	f.Fuzz(func(t *testing.T, text []byte) {
		if l, err := parse(text); err == nil && l.Destination == "" || l.CountRefusals() != len(l.Refusals()) {
			t.Errorf("got %+v", l)
		}
	})
}
