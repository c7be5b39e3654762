package console

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
)

// Whoever asks for addresses learns that the file is saved, to whom it goes and how the
// answer comes, and finds later that they asked. Only the answer to that file counts as one.
func TestAskingEndsWell(t *testing.T) {
	b := peer.Browse(t)
	var mu sync.Mutex // guards c
	c := star()
	c.History = []api.CaseEvent{{What: "revealed", By: "somebody, for an earlier request"}}
	tell := func(w http.ResponseWriter, _ *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		_ = json.NewEncoder(w).Encode(c)
	}
	reveal := func(by, reason string) {
		mu.Lock()
		c.History = append(c.History, api.CaseEvent{What: "revealed", By: by, Note: reason})
		mu.Unlock()
		b.Eval(`import("./console/server.js").then((s) => s.refresh())`)
		b.Await("document.querySelector('main').innerText.includes('By " + by + "')")
	}
	url := serve(t, map[string]any{"status": well, "cases/1": tell, "cases/1/links": api.CaseLinks{Hosts: []api.LinkedHost{{}}, Links: [][2]uint32{}}})
	b.Screen(390, 844, "dark")
	b.Open(url + "/case?number=1")
	b.Await("document.querySelector('#ask')")
	b.Eval("document.querySelector('#ask').click()")
	b.Eval(`URL.createObjectURL = (blob) => { window.saved = blob.text(); return "#"; }`)
	b.Eval("document.querySelector('#request input').value = 'ticket 7'; document.querySelector('#request .main').click()")
	b.Await("!document.querySelector('#handed').hidden")
	reason := b.Eval("saved.then((text) => JSON.parse(text).reason)").(string)
	shoot(b, "asked")
	has := func(place string, want ...string) {
		t.Helper()
		seen := b.Eval("document.querySelector('" + place + "').innerText").(string)
		for _, text := range want {
			if !strings.Contains(seen, text) {
				t.Errorf("want %q in\n%s", text, seen)
			}
		}
	}
	has("#request", "Saved as flowhound-case-1.json", "6 pseudonyms", "an operator with the pseudonymisation key", "flowhound reveal --request flowhound-case-1.json", "audit file")
	b.Eval("document.querySelector('#handed button').click()")
	b.Open(url + "/case?number=1")
	b.Await("document.querySelector('#asked')")
	has("#asked", "Requested just now", "(ticket 7", "): flowhound-case-1.json", "Not answered yet")
	b.Eval("document.querySelector('#ask').scrollIntoView()")
	shoot(b, "asked-before")
	reveal("carl", "ticket 7") // one other host, for the same ticket
	has("#asked", "This request has not been answered yet. carl has since revealed addresses in this case")
	reveal("ben", reason)
	has("#asked", "✓ Answered by ben")
	b.Eval("document.querySelector('#ask').click()")
	if again := b.Eval("document.querySelector('#handed').hidden && !document.querySelector('#request form').hidden"); again != true {
		t.Error("nobody can ask again")
	}
	if len(b.Faults) > 0 {
		t.Errorf("the page has faults: %q", b.Faults)
	}
}
