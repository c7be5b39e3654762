package notice

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/score"
)

// upgrade reads the customers of a state of version 1. SCAN and SPAM stand for findings of hour 0.
func (d *desk) upgrade(customers string) {
	d.t.Helper()
	text := func(p score.Part) string {
		b, err := json.Marshal(p)
		if err != nil {
			d.t.Fatal(err)
		}
		return string(b)
	}
	customers = strings.ReplaceAll(customers, "NOTICE", `{"id":"i","incident":"i","type":"infected","pseudonym":"a","findings":[SCAN]}`)
	customers = strings.NewReplacer("SCAN", text(part(1, 0)), "SPAM", text(ofKind("spam", 2, 0))).Replace(customers)
	if err := json.Unmarshal([]byte(customers), &d.Customers); err != nil {
		d.t.Fatal(err)
	}
}

func TestUpgradeKeepsEveryStage(t *testing.T) {
	d := newDesk(t)
	d.review = []string{"spam"}
	d.Stopped = at(0)
	d.upgrade(`{
		"a": {"findings": [SCAN], "last": NOTICE, "claims": [{"kind": "scan", "case": 1}]},
		"approved": {"findings": [SCAN], "approved": true},
		"discarded": {"findings": [SCAN], "discarded": [{"kind": "scan", "case": 1}]},
		"held": {"findings": [SCAN], "held": true},
		"released": {"review": [SPAM], "released": ["spam"]},
		"review": {"review": [SPAM], "review_since": "2026-12-16T00:00:00Z"}}`)
	d.wantHeld("held:infected@0")
	d.list("a approved discarded held", part(1, 0))
	d.list("released review", ofKind("spam", 2, 0))
	d.step(0, "approved:infected@0 released:infected@0")
	d.wantHeld("held:infected@0")
	d.wantReview("review:spam")
	if since := d.Customers["review"].ReviewSince; !since.Equal(at(-24)) {
		t.Errorf("waits since %v", since)
	}
	d.step(6, "a:quiet@0 approved:quiet@0 released:quiet@0")
	// Release 0.5.0 gives this event the same ID.
	if e := d.events[2]; e.Incident != "i" || e.ID != "ba6c5e99-7697-4213-a88e-181dde77b006" {
		t.Errorf("got %+v", e)
	}
}

func TestUpgradeKeepsJoinedIncidents(t *testing.T) {
	d := newDesk(t)
	d.upgrade(`{"a": {"findings": [SCAN], "last": NOTICE, "claims": [{"kind": "scan", "case": 1}], "joined": [
		{"last": {"id": "j", "incident": "j", "type": "infected", "pseudonym": "a", "findings": [SPAM]}, "claims": [{"kind": "spam", "case": 2}]}]}}`)
	d.list("a", part(1, 0), ofKind("spam", 2, 0))
	d.step(0, "")
	d.step(6, "a:quiet@0 a:quiet@0")
	if d.events[0].Incident != "i" || d.events[1].Incident != "j" {
		t.Errorf("got %+v, want both incidents to end", d.events)
	}
}

// Release 0.4.0 stores the cases of an incident, and no claims.
func TestUpgradeWithoutClaims(t *testing.T) {
	d := newDesk(t)
	d.upgrade(`{"a": {"findings": [SCAN], "last": NOTICE, "cases": [1, 2]}}`)
	d.view.Ended[Subject{"a", "scan"}] = Ending{By: ByDismissal}
	d.step(1, "")
	d.view.Harmless[2] = true
	d.step(2, "a:retracted@0")
}
