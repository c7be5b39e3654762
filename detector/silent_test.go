package detector

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// When the hosts of a botnet had contact with each other first and last is still known when the graph
// has forgotten it, of each host.
func TestLastContacts(t *testing.T) {
	rng := rand.New(rand.NewPCG(9, 9))
	bots := choose(rng, 300, 24)
	isBot := func(h uint32) bool { return slices.Contains(bots, h) }
	background := slices.DeleteFunc(backgroundLinks(rng, 300), func(l [2]uint32) bool { return isBot(l[0]) && isBot(l[1]) })
	overlay := botLinks(rng, bots)
	silent := func(l [2]uint32) flow.Slice { return firstSlice + 2 + flow.Slice(min(l[0], l[1])%4) }
	want := map[string]time.Time{}
	for _, l := range overlay {
		for _, h := range l {
			if end := time.Unix(int64(silent(l)+1), 0).UTC(); end.After(want[host(h).Pseudonym.Text(0)]) {
				want[host(h).Pseudonym.Text(0)] = end
			}
		}
	}

	l, dir := newMemLog(), t.TempDir()
	c := newFakeCollector(l, "pop")
	pass := func(from, to flow.Slice) (d *Detector, x api.CaseDetails) {
		for s := from; s < to; s++ {
			now := slices.Clone(background)
			for _, l := range overlay {
				if s <= silent(l) {
					now = append(now, l)
				}
			}
			c.flush(s, now, s)
			l.close(s)
		}
		d = boot(t, l, dir, testConfig())
		settled(t, d)
		code, body := ask(d, "GET", "/api/v1/cases/1?top=100", "")
		if err := json.Unmarshal([]byte(body), &x); err != nil || code != 200 {
			t.Fatal(code, body)
		}
		return d, x
	}
	d, x := pass(firstSlice, firstSlice+7)
	var list api.Cases
	_, body := ask(d, "GET", "/api/v1/cases", "")
	last := slices.MaxFunc(slices.Collect(maps.Values(want)), time.Time.Compare)
	if err := json.Unmarshal([]byte(body), &list); err != nil || !list.Cases[0].LastActive.Equal(last) || !x.Seen.After(last) {
		t.Errorf("got %s, %v, want a case that is still seen and was active last at %v", body, err, last)
	}
	stop(t, d)
	check := func() {
		t.Helper()
		if len(x.Members) < 20 {
			t.Fatalf("got %d members of 24 bots", len(x.Members))
		}
		for _, m := range x.Members {
			if m.FirstContact.IsZero() || m.FirstContact.After(m.LastContact) {
				t.Errorf("%s had contact first at %v, and last at %v", m.Pseudonym, m.FirstContact, m.LastContact)
			}
			if !m.LastContact.Equal(want[m.Pseudonym]) {
				t.Errorf("%s had contact last at %v, want %v", m.Pseudonym, m.LastContact, want[m.Pseudonym])
			}
		}
	}
	check()
	if _, x = pass(firstSlice+7, firstSlice+20); !x.Seen.Equal(time.Unix(int64(firstSlice+7), 0)) {
		t.Fatalf("the botnet was seen at %v, but it is silent", x.Seen)
	}
	check()
}
