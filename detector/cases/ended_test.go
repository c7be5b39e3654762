package cases

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestC2Clients(t *testing.T) {
	const now = 100
	client, server := flow.Pseudonym{1}, flow.Pseudonym{2}
	f := func(kind string, seen flow.Slice, want bool) {
		t.Helper()
		x := Case{Seen: seen}
		x.Kind, x.Centre = kind, server
		x.Members = []Member{{Host: flow.Host{Pseudonym: client}}}
		c := Cases{state: state{At: now, Known: []Case{x}}}
		if got := c.c2Clients(nil)[finding.Conviction{Host: client, Listed: server}]; got != want {
			t.Errorf("a case of %s, seen at %d: got %t, want %t", kind, seen, got, want)
		}
	}
	f("c2", now, true)
	f("c2", now-1, false)
	f("popular-server", now, false)
}
