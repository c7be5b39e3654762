package report

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// desk returns that of the appliance beside a service that has started.
func (b *bench) desk() *Desk {
	s := Service{cfg: b.cfg, deps: b.deps}
	_, err := s.startHealthLog()
	b.must(err)
	return NewDesk(b.cfg, b.deps.Store, b.deps.KeyFile)
}

// ticket returns the only ticket for a pseudonym, which must be in a state.
func (b *bench) ticket(d *Desk, name, state string) api.Ticket {
	b.t.Helper()
	page, err := d.Tickets(Selection{Pseudonyms: []string{name}, Top: 10})
	b.must(err)
	if len(page.Tickets) != 1 || page.Tickets[0].State != state || page.Counts[state] != 1 {
		b.t.Fatalf("got %+v, want one ticket in the state %s", page, state)
	}
	return page.Tickets[0]
}

func TestDeskWithoutService(t *testing.T) {
	f := func(cfg Config, want string) {
		t.Helper()
		d := NewDesk(cfg, StoreIn(t.TempDir()), "")
		page, err := d.Tickets(Selection{Top: 1})
		if err != nil || page.Service.State != want {
			t.Errorf("got %+v, %v, want %s", page, err, want)
		}
		if _, err := d.Send(t.Context(), "a", []string{"scan"}, "anna"); !errors.Is(err, ErrNotWaiting) {
			t.Errorf("send: got %v", err)
		}
	}
	f(DefaultConfig(), api.ReportNotSetUp)
	f(newBench(t).cfg, api.ReportNotRunning)
}

func TestTicketFromReviewToRetraction(t *testing.T) {
	b := newBench(t)
	b.cfg.Automatic = nil
	b.infect("198.51.100.7")
	d, name := b.desk(), b.name("198.51.100.7")
	b.must(b.poll(0, 1))
	if got := b.ticket(d, name, api.TicketReview); got.Score != 85 || got.Since.IsZero() || got.Findings[0].Text != "scanned" {
		t.Errorf("got %+v, want the score, the time and the finding", got)
	}
	b.wantStages(d, "infected", "review")
	send := func(kind string) error {
		_, err := d.Send(t.Context(), name, []string{kind}, "anna")
		return err
	}
	if err := send("spam"); !errors.Is(err, ErrNotWaiting) {
		t.Errorf("another kind: got %v", err)
	}
	b.must(os.WriteFile(b.deps.AuditFile, []byte("broken\n"), 0o600))
	if send("scan") == nil {
		t.Error("a notice is released without an audit line")
	}
	b.ticket(d, name, api.TicketReview)
	b.must(os.Remove(b.deps.AuditFile))
	b.must(send("scan"))
	b.ticket(d, name, api.TicketReleased)
	if err := send("scan"); !errors.Is(err, ErrNotWaiting) {
		t.Errorf("a second click: got %v", err)
	}
	audit, err := os.ReadFile(b.deps.AuditFile)
	if err != nil || strings.Count(string(audit), `"user":"anna"`) != 1 || !strings.Contains(string(audit), name+" (scan)") {
		t.Errorf("got %v and the audit file\n%swant one line with the login and the customer", err, audit)
	}

	b.must(b.poll(0, 0))
	b.want("prompt", "infected 198.51.100.7")
	if got := b.ticket(d, name, api.TicketUndelivered); !slices.Equal(got.Undelivered, []string{"late"}) {
		t.Errorf("got %+v, want the output late", got)
	}
	b.wantStages(d, "infected", "unsent")
	b.must(os.Mkdir(filepath.Dir(b.cfg.Outputs["late"].File), 0o700))
	b.must(b.poll(0, 0))
	notified := b.ticket(d, name, api.TicketNotified)
	b.wantStages(d, "infected", "notified", "open")
	b.must(b.poll(1, 1))
	b.must(b.poll(1, 1))
	quiet := b.ticket(d, name, api.TicketQuiet)
	b.wantStages(d, "infected", "notified", "quiet")
	b.harmless = []uint32{1}
	b.must(b.poll(1, 1))
	got := b.ticket(d, name, api.TicketRetracted)
	b.wantStages(d)
	keepsTimes := !got.FirstNotice.IsZero() && got.FirstNotice.Equal(notified.FirstNotice) && got.LastNotice.Equal(notified.LastNotice)
	if !keepsTimes || quiet.Quiet.IsZero() || got.Retracted.IsZero() || got.Reason != "verdict" {
		t.Errorf("got %+v after %+v and %+v", got, notified, quiet)
	}
}

func TestSelectTickets(t *testing.T) {
	b := newBench(t)
	b.cfg.MaxPerHour = 1
	b.infect("198.51.100.1", "198.51.100.2", "198.51.100.3")
	b.list.Hosts[2].Findings[0].Case = 2
	d := b.desk()
	b.must(b.poll(0, 1))
	_, err := Discard(b.deps, 2)
	b.must(err)
	f := func(s Selection, total, shown int) {
		t.Helper()
		page, err := d.Tickets(s)
		if err != nil || page.Total != total || len(page.Tickets) != shown || page.Service.State != api.ReportStopped {
			t.Errorf("%+v: got %+v, %v, want %d of %d", s, page, err, shown, total)
		}
	}
	f(Selection{Top: 2}, 3, 2)
	f(Selection{Top: 2, Offset: 2}, 3, 1)
	f(Selection{Top: 9, Case: 1}, 2, 2)
	f(Selection{Top: 9, Stage: api.StageUnsent}, 2, 2)
	f(Selection{Top: 9, Stage: api.StageDiscarded}, 1, 1)
	f(Selection{Top: 9, States: []string{api.TicketHeld, api.TicketQuiet}}, 2, 2)
	f(Selection{Top: 9, Pseudonyms: []string{b.name("198.51.100.9")}}, 0, 0)
	b.ticket(d, b.name("198.51.100.3"), api.TicketDiscarded)
	_, err = Resume(b.deps, 2)
	b.must(err)
	b.ticket(d, b.name("198.51.100.1"), api.TicketReleased)
}

// Either side may be the first to use the new key.
func TestTicketsOverKeyRotation(t *testing.T) {
	b := newBench(t)
	b.cfg.Automatic = nil
	b.infect("198.51.100.7", "198.51.100.8")
	d, old := b.desk(), b.name("198.51.100.7")
	b.must(b.poll(0, 1))
	_, err := b.keys.Rotate()
	b.must(err)
	renamed := b.name("198.51.100.7")
	f := func(asked, stored string) {
		t.Helper()
		got := b.ticket(d, asked, api.TicketReview)
		if got.Pseudonym != stored || !slices.Equal(got.Matches, []string{asked}) {
			t.Errorf("%s: got %+v, want the ticket of %s", asked, got, stored)
		}
		keys, err := newKeyring(b.keys.Keys)
		b.must(err)
		st, err := d.excerpt(keys, []string{asked})
		if err != nil || len(st.Customers) != 1 || st.Customers[renamed] == nil {
			t.Errorf("%s: got the excerpt %+v, %v, want only %s", asked, st, err, renamed)
		}
	}
	f(renamed, old)
	b.must(b.poll(0, 0))
	f(old, renamed)
}

// The detector lists an address, and the ticket is its subscriber's.
func TestTicketOfSubscriber(t *testing.T) {
	n := newISP(t)
	delete(n.cfg.Outputs, "late")
	d, address := n.desk(), n.name("198.51.100.7")
	n.online("anna@isp.example", 0, 50, "198.51.100.7/32")
	n.finds("", "198.51.100.7", 1, 55)
	n.step()
	n.ticket(d, address, api.TicketAccounting)
	n.wantStages(d, "infected", "accounting")
	n.account(subscribers.Interim, "anna@isp.example", 0, 60, "198.51.100.7/32")
	n.must(n.poll(1, 1))
	got := n.ticket(d, address, api.TicketNotified)
	if got.Pseudonym == address || got.Matches != nil || !slices.Equal(got.SourceOf, []string{address}) {
		t.Errorf("got %+v, want the subscriber's ticket", got)
	}
	text, err := json.Marshal(got)
	n.must(err)
	for _, secret := range []string{"anna", "198.51", "account"} {
		if strings.Contains(string(text), secret) {
			t.Errorf("the ticket has %q: %s", secret, text)
		}
	}
}

func TestDeskDuringPoll(t *testing.T) {
	b := newBench(t)
	b.cfg.Automatic = nil
	b.infect("198.51.100.7")
	d, name := b.desk(), b.name("198.51.100.7")
	b.must(b.poll(0, 1))
	b.onPage = func() { // under the store's lock
		b.ticket(d, name, api.TicketReview)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		if _, err := d.Send(ctx, name, []string{"scan"}, "anna"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("send: got %v, want a timeout", err)
		}
	}
	b.must(b.poll(0, 0))
	b.want("prompt")
}

func TestDeskWithDamagedState(t *testing.T) {
	b := newBench(t)
	d := b.desk()
	for _, text := range []string{``, `[]`, `{"version":3}`, `{"version":1,"customers":{"a":{"held":true}}}`, `{"version":1,"customers":{`, `{"version":1,"queue":7}`} {
		b.must(b.deps.Store.write(stateName, []byte(text)))
		if _, err := d.Tickets(Selection{Top: 1}); err == nil {
			t.Errorf("%s: no error", text)
		}
	}
}

// BenchmarkTickets reads the state of a large outbreak anew, and reports what stays in memory.
func BenchmarkTickets(b *testing.B) {
	const customers = 200_000
	sent := &flow.Evidence{Time: time.Now(), Proto: 6, SrcPort: 51234, DstPort: 23}
	scan := score.Part{Kind: "scan", Text: "tried 8,048 addresses on TCP 23 that did not answer", Weight: 85, Case: 1, Time: sent.Time, Flow: sent}
	v := notice.View{Now: sent.Time, Holders: addresses{}, Hosts: map[string]notice.Host{}}
	for i := range customers {
		v.Hosts[fmt.Sprintf("p1.1.%026d", i)] = notice.Host{Score: 85, Findings: []score.Part{scan}}
	}
	store := Store(b.TempDir())
	_, err := store.update(func(st *state) error {
		st.Step(v, notice.Rules{MaxPerHour: customers})
		return nil
	})
	if err != nil {
		b.Fatal(err)
	}
	v.Hosts = nil
	var d *Desk
	for b.Loop() {
		d = NewDesk(DefaultConfig(), store, "")
		if page, err := d.Tickets(Selection{Top: 50}); err != nil || page.Total != customers {
			b.Fatalf("got %d tickets, %v", page.Total, err)
		}
	}
	var memory runtime.MemStats
	runtime.GC()
	runtime.GC() // encoding/json keeps its buffers for one more cycle
	runtime.ReadMemStats(&memory)
	b.ReportMetric(float64(memory.HeapAlloc)/customers, "B/customer")
	runtime.KeepAlive(d)
}
