package cases

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
)

// The server of a star has a role, also after the keys rotated and from a checkpoint, and a
// case remembers the surest level that it had.
func TestCentre(t *testing.T) {
	c := New(day)
	g := group("abcdefgh")
	for i := range g.Members {
		g.Members[i].Host.Pseudonym[2] = byte(i)
	}
	g.Kind, g.Gain, g.Period, g.Centre = "star", 100, 300, g.Members[2].Host.Pseudonym
	g.Scanners, g.Callers = 7, 7 // and hardly anybody else calls it
	c.Step(1, []Group{g}, nil)
	next := wire.Name{Generation: 2}
	next.Pseudonym[3] = 9
	c.Rename(map[wire.Name]wire.Name{{Pseudonym: g.Centre, Generation: 1}: next})
	saved := c.Save()
	if c = New(day); c.Restore(saved) != nil {
		t.Fatalf("a checkpoint that does not load: %s", saved)
	}
	f := func(level finding.Level) {
		t.Helper()
		x, roles := c.Find(1), 0
		for _, m := range x.Members {
			if role := x.Role(m); role != "" {
				roles++
				if role != "server" || m.Host.Pseudonym != next.Pseudonym {
					t.Errorf("got role %q of %v", role, m)
				}
			}
		}
		if roles != 1 || x.Surest != finding.Likely || x.Judge().Level != level {
			t.Errorf("got %d roles, %s, once %s", roles, x.Judge().Level, x.Surest)
		}
	}
	f(finding.Likely)
	g.Strangers, g.Centre = 1e6, next.Pseudonym
	g.Members[2].Host.Pseudonym = next.Pseudonym
	c.Step(2, []Group{g}, nil)
	f(finding.Maybe)
}
