package console

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/internal/peer"
)

// Whoever confirmed a botnet sees on the list whether it is over.
func TestConfirmed(t *testing.T) {
	b := peer.Browse(t)
	list := someCases(3)
	for i := range list.Cases[:2] {
		c := &list.Cases[i]
		c.State, c.Seen, c.JoinedLately, c.Says = cases.Botnet, list.Epoch.End, 17, "317 hosts call one server"
	}
	list.Cases[0].LastActive = list.Epoch.End.Add(-10 * time.Minute)
	// The second one is silent, but its contacts are still in the window.
	list.Cases[1].LastActive, list.Cases[1].JoinedLately = list.Epoch.End.Add(-3*time.Hour), 0
	list.Confirmed, list.Open = list.Cases[:2], 1
	url := serve(t, map[string]any{"status": well, "cases": list})
	b.Screen(390, 844, "dark")
	b.Open(url + "/cases")
	b.Await("document.querySelector('#confirmed')")
	b.Eval("document.querySelector('#confirmed').scrollIntoView()")
	shoot(b, "confirmed")
	b.Screen(1200, 800, "light")
	b.Eval("scrollTo(0, 0)")
	shoot(b, "confirmed-wide")
	seen := b.Eval("document.querySelector('main').innerText").(string)
	for _, want := range []string{"2 confirmed botnets: 1 still active", "active now", "17", "3 h before the newest data"} {
		if !strings.Contains(seen, want) {
			t.Errorf("want %q in\n%s", want, seen)
		}
	}
	if exact := b.Eval("document.querySelector('#confirmed time').title"); exact != "2026-12-17 00:10:00 UTC" {
		t.Errorf("the second one was last active at %q", exact)
	}
	if n := b.Eval("document.querySelectorAll('#case-1').length"); n != 1. {
		t.Errorf("case 1 is listed %v times", n)
	}
	if len(b.Faults) > 0 {
		t.Errorf("the page has faults: %q", b.Faults)
	}
}
