package console

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// The routers page has a column for the known subscribers only where they are measured.
func TestKnownSubscribers(t *testing.T) {
	b := peer.Browse(t)
	b.Screen(1400, 600, "light")
	f := func(name string, coverage any, want string) {
		t.Helper()
		edge := map[string]any{"name": "edge", "versions": []int{10}, "rate": 1, "records": 1, "dropped": 0, "clock_skew": 0, "subscriber_coverage": coverage}
		b.Open(serve(t, map[string]any{"status": well, "exporters": []any{edge}}) + "/routers")
		b.Await("document.querySelector('main table')")
		shoot(b, name)
		got := b.Eval("['thead', 'tbody'].map((part) => document.querySelector(`main ${part} tr > :last-child`).innerText.trim()).join(': ')").(string)
		if !strings.EqualFold(got, want) {
			t.Errorf("%s: the last column is %q, want %q", name, got, want)
		}
	}
	f("coverage-high", 0.97, "Known subscribers: 97 %")
	f("coverage-none", 0, "Known subscribers: 0 %")
	f("coverage-absent", nil, "Clock skew: none")
	if len(b.Faults) > 0 {
		t.Errorf("the page has faults: %q", b.Faults)
	}
}
