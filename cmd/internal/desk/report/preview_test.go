package report

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
)

// timeless returns an event without the time at which it was made.
func timeless(t *testing.T, text []byte) map[string]any {
	t.Helper()
	var e map[string]any
	if err := json.Unmarshal(text, &e); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	delete(e, "created")
	return e
}

// The desk and the dry run show a notice as the output gets it later, and only with its audit lines.
func TestPreviewIsTheNotice(t *testing.T) {
	n := newISP(t)
	n.cfg.Automatic = nil
	delete(n.cfg.Outputs, "late")
	d := n.desk()
	n.online("anna@isp.example", 0, 60, "198.51.100.7/32")
	n.finds("anna@isp.example", "198.51.100.7", 1, 55)
	n.step()
	name := n.ticket(d, n.name("198.51.100.7"), api.TicketReview).Pseudonym

	table, err := subscribers.NewReader(n.deps.SubscribersFile).Read(n.keys.Keys)
	n.must(err)
	g := holder.Register{Keys: n.keys.Keys, Table: table, Now: time.Now()}
	if shown, err := d.Notices(g, "", []string{name}, func([]string) error { return os.ErrPermission }); err == nil || shown != nil {
		t.Errorf("without an audit line: got %s, %v", shown, err)
	}
	shown, err := d.Notices(g, "", []string{name, n.name("198.51.100.8")}, func([]string) error { return nil })
	n.must(err)

	plain, err := DryRun(t.Context(), n.cfg, n.deps)
	n.must(err)
	if _, err := DryRunFor(t.Context(), n.cfg, n.deps, "for Anna@isp.example"); err == nil || plain.Revealed != nil {
		t.Errorf("got %v for a name in the reason, and %s without a reason", err, plain.Revealed)
	}
	preview, err := DryRunFor(t.Context(), n.cfg, n.deps, "ticket 7")
	n.must(err)
	audit, err := os.ReadFile(n.deps.AuditFile)
	n.must(err)
	for _, revealed := range []string{name, n.name("198.51.100.7")} {
		if !strings.Contains(string(audit), `"reason":"ticket 7","pseudonym":"`+revealed) {
			t.Errorf("the audit file lacks %s:\n%s", revealed, audit)
		}
	}

	_, err = d.Send(t.Context(), name, []string{plain.Review[0].Findings[0].Kind}, "ben")
	n.must(err)
	n.must(n.poll(0, 0))
	sent, err := os.ReadFile(n.cfg.Outputs["prompt"].File)
	n.must(err)
	if len(shown) != 1 || len(preview.Revealed) != 1 || preview.Revealed[0].Waits != api.TicketReview {
		t.Fatalf("got %s and %s, want one notice in review", shown, preview.Revealed)
	}
	want := timeless(t, sent)
	if want["subscriber_text"] == nil {
		t.Errorf("got %s, want a text for the subscriber", sent)
	}
	for _, got := range []json.RawMessage{shown[name], preview.Revealed[0].Event, preview.Revealed[0].Outputs["prompt"]} {
		if !reflect.DeepEqual(timeless(t, got), want) || want["subscriber"] != "anna@isp.example" {
			t.Errorf("got %s, want %s", got, sent)
		}
	}
}

// Tickets that wait are released together with a line each, or none is.
func TestSendAll(t *testing.T) {
	b := newBench(t)
	b.cfg.Automatic = nil
	b.infect("198.51.100.1", "198.51.100.2", "198.51.100.3")
	d := b.desk()
	b.must(b.poll(0, 1))
	var asked []api.TicketToSend
	for _, address := range []string{"198.51.100.1", "198.51.100.9", "198.51.100.3"} {
		asked = append(asked, api.TicketToSend{Pseudonym: b.name(address), SendRequest: api.SendRequest{Kinds: []string{"scan"}}})
	}
	b.must(os.WriteFile(b.deps.AuditFile, []byte("broken\n"), 0o600))
	if results, err := d.SendAll(t.Context(), asked, "anna"); err == nil || results != nil {
		t.Errorf("without an audit line: got %+v, %v", results, err)
	}
	b.must(os.Remove(b.deps.AuditFile))
	results, err := d.SendAll(t.Context(), asked, "anna")
	b.must(err)
	for i, waited := range []bool{true, false, true} {
		if r := results[i]; r.Pseudonym != asked[i].Pseudonym || (r.Ticket != nil) != waited || (r.Error == "") != waited {
			t.Errorf("ticket %d: got %+v, want it released: %t", i, r, waited)
		}
	}
	if chain, err := pseudonym.VerifyAudit(b.deps.AuditFile); err != nil || chain.Lines != 2 {
		t.Errorf("got %d audit lines, %v, want 2", chain.Lines, err)
	}
	b.must(b.poll(0, 0))
	b.ticket(d, b.name("198.51.100.1"), api.TicketUndelivered)
	b.ticket(d, b.name("198.51.100.2"), api.TicketReview)
}
