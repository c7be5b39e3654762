package console

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// An address that somebody writes into a dialog stays there: it is neither sent nor saved.
func TestDialogsKeepAddresses(t *testing.T) {
	b := peer.Browse(t)
	judge := func(w http.ResponseWriter, _ *http.Request) {
		t.Error("the verdict was sent")
		_, _ = w.Write([]byte("{}"))
	}
	url := serve(t, map[string]any{"status": well, "cases/1": star(), "cases/1/verdict": judge,
		"cases/1/links": api.CaseLinks{Hosts: []api.LinkedHost{{}}, Links: [][2]uint32{}}})
	f := func(button, dialog, fill, want string) {
		t.Helper()
		b.Open(url + "/case?number=1")
		b.Await("document.querySelector('" + button + "')")
		b.Eval(fmt.Sprintf("document.querySelector(%q).click(); var form = document.querySelector('%s form'); %s; form.querySelector('.main').click()", button, dialog, fill))
		b.Await("form.querySelector('[role=alert]').textContent || !form.checkVisibility()")
		if got := b.Eval("form.querySelector('[role=alert]').textContent").(string); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %s…", fill, got, want)
		}
		if kept := b.Eval("JSON.stringify(localStorage)").(string); strings.Contains(kept, "198.51") {
			t.Errorf("%s: the browser keeps %s", fill, kept)
		}
	}
	const verdict = "form.verdict.value = 'botnet reported'; "
	f("#judge-1", "#judge", verdict+"form.by.value = 'anna'; form.note.value = 'about 198.51.100.7'", "note: word 2 looks like an address")
	f("#judge-1", "#judge", verdict+"form.by.value = '198.51.100.7'", "name: word 1 looks like an address")
	f("#ask", "#request", "form.reason.value = 'complaint about 198.51.100.7'", "reason: word 3 looks like an address")
}

// The page refuses the same texts as the detector, in the same words.
func TestRemarksAsTheDetector(t *testing.T) {
	texts := []string{"", "Zoë, Büro 3", "2026-12-17T03:10:00+01:00", "198[.]51[DOT]100(.)7", "IPv6:2001:DB8:1:2:3:4:5:6", "at 02:00:5e:10:00:00.", "0200.5e10.0000",
		"a\tb", "a\u00a0b", strings.Repeat("🙂", wire.MaxRemark), strings.Repeat("a", wire.MaxRemark+1)}
	const seed = 1
	r := rand.New(rand.NewPCG(seed, seed))
	groups, between := []string{"", "7", "51", "5E", "00", "198", "db8", "2001", "51413", "x"}, []string{".", ":", "-", "_", " ", "[.]", "[:]", "(.)", "dot", "/"}
	for range 5000 {
		text, usual := "", between[r.IntN(len(between))]
		for range 1 + r.IntN(10) {
			text += groups[r.IntN(len(groups))] + []string{usual, usual, usual, between[r.IntN(len(between))]}[r.IntN(4)]
		}
		texts = append(texts, text)
	}
	list, err := json.Marshal(texts)
	if err != nil {
		t.Fatal(err)
	}
	b := peer.Browse(t)
	b.Open(serve(t, map[string]any{"status": well, "cases": someCases(1)}))
	for i, got := range b.Eval(fmt.Sprintf(`import("./console/remark.js").then((r) => %s.map(r.objection))`, list)).([]any) {
		want := ""
		if err := wire.CheckRemark(texts[i]); err != nil {
			want = err.Error()
		}
		if got != want {
			t.Errorf("seed %d, %q: got %q, want %q", seed, texts[i], got, want)
		}
	}
}
