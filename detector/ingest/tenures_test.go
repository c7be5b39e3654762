package ingest

import (
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestTenures(t *testing.T) {
	const window = 10
	m := New(flow.AllShards(), Config{Ahead: window}, nil)
	want := func(when string, n int) {
		t.Helper()
		if got := m.Tenures(); len(got) != n {
			t.Errorf("%s: got %+v, want %d tenures", when, got, n)
		}
	}
	both := wire.Tenures{Collector: "a", Held: []wire.Tenure{{}, {Private: true}}}
	m.Collectors["a"] = new(Collector)
	m.hear(1, both, 5)
	want("with one collector", 2)
	m.Collectors["b"] = new(Collector)
	want("with another one, whose routers may have the private address too", 1)
	m.hear(2, wire.Tenures{Collector: "a"}, 5)
	want("after the collector took them back", 0)

	m.hear(3, both, 5)
	m.forget(5+window, window)
	want("at the end of the window", 1)
	m.forget(6+window, window)
	want("after it", 0)
}
