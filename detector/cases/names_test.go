package cases

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// named returns the host of a letter by its name of a generation.
func named(l byte, g flow.Generation) Member {
	h := host(int(l))
	h.Pseudonym[3], h.Pseudonym[4] = byte(g), 255-l
	return Member{Host: h, Generation: g}
}

// After the keys rotated a group is there by both names for a day, and stays one
// case, with its number and verdict.
func TestRename(t *testing.T) {
	c := New(day)
	now := map[wire.Name]wire.Name{}
	// Small letters are hosts by their first names, large ones by their second.
	f := func(words, want string) {
		t.Helper()
		var groups []Group
		for _, word := range strings.Fields(words) {
			g := group(word)
			for i, l := range []byte(word) {
				if g.Members[i] = named(l, 1); l < 'a' {
					g.Members[i] = named(l+'a'-'A', 2)
				}
			}
			groups = append(groups, g)
		}
		next := c.Copy()
		next.Rename(now)
		next.Step(c.At+1, groups, []flow.Host{named('z', 1).Host})
		c = next
		if got := list(c); got != want || c.LeftOut != 0 {
			t.Errorf("slice %d: %s: got %s, want %s", c.At, words, got, want)
		}
		for i := range groups {
			if c.NumberOf(&groups[i]) == 0 {
				t.Errorf("slice %d: %s: group %d is no case", c.At, words, i)
			}
		}
	}
	f("abcdef uvw", "1:abcdef! 2:uvw!")
	if err := c.Judge(1, wire.Verdict{Case: 1, Is: Harmless, Reason: "application"}); err != nil {
		t.Fatal(err)
	}
	for l := byte('a'); l < 'x'; l++ {
		before, after := named(l, 1), named(l, 2)
		now[wire.Name{Pseudonym: before.Host.Pseudonym, Generation: 1}] = wire.Name{Pseudonym: after.Host.Pseudonym, Generation: 2}
	}
	f("abcdef uvw", "1:abcdef 2:uvw!") // no collector has the new keys yet
	f("abcdef uvw ABC", "1:abcdef 2:uvw!")
	f("abcdef UVWX uvw ABCDEF", "1:abcdef 2:uvwx!")
	f("ABCDEFG bcdef UVWX", "1:abcdefg 2:uvwx!")
	if m := c.Find(1).Members[0]; m.Host != named('a', 2).Host || m.Generation != 2 || m.Since != 1 {
		t.Errorf("got %+v, want a by its new name since slice 1", m)
	}
	if x, _ := c.Of(named('u', 1).Host.Pseudonym); x == nil || x.Number != 2 {
		t.Errorf("case of a former name: got %v", x)
	}
	rules := map[string]wire.Rules{"pop-1": {}}
	for l := byte('u'); l < 'y'; l++ {
		rules["pop-1"] = wire.Rules{Infrastructure: append(rules["pop-1"].Infrastructure, wire.Host{Host: named(l, 1).Host})}
	}
	if c.Rule(rules); c.Find(2).Rule != "infrastructure" {
		t.Error("a rule does not know its hosts by their new names")
	}
	c.Rule(nil)
	now = nil
	f("ABCDEFG UVWX", "1:abcdefg 2:uvwx!")
	if err := New(day).Restore(c.Save()); err != nil {
		t.Error(err)
	}
}

// If the collector's restart comes late, a group has a case for each of its names. One
// more rotation joins them, in the older one with its verdict.
func TestRenameLate(t *testing.T) {
	by := func(g flow.Generation) Group {
		var x Group
		for l := byte('a'); l < 'g'; l++ {
			x.Members = append(x.Members, named(l, g))
		}
		x.Kind, x.Gain = "overlay", 10
		return x
	}
	c := New(day)
	c.Step(1, []Group{by(1)}, nil)
	if err := c.Judge(1, wire.Verdict{Case: 1, Is: Harmless, Reason: "application"}); err != nil {
		t.Fatal(err)
	}
	c.Step(2, []Group{by(1), by(2)}, nil)
	now := map[wire.Name]wire.Name{}
	for i, m := range by(3).Members {
		for g := range flow.Generation(2) {
			former := by(g + 1).Members[i]
			now[wire.Name{Pseudonym: former.Host.Pseudonym, Generation: former.Generation}] = wire.Name{Pseudonym: m.Host.Pseudonym, Generation: 3}
		}
	}
	for s := flow.Slice(3); s <= 2+hour(day); s++ {
		c.Rename(now)
		c.Step(s, []Group{by(1), by(2), by(3)}, nil)
	}
	if one, two := c.Find(1), c.Find(2); one.State() != Harmless || two.Into != 1 || c.CountOpen() != 0 {
		t.Errorf("got case 1 %s, case 2 in %d, %d open", one.State(), two.Into, c.CountOpen())
	}
}

// Former members get the names of now, and are none if that is a member's.
func TestRenameFormer(t *testing.T) {
	c := New(day)
	f := func(members ...Member) {
		g := group(strings.Repeat("a", len(members)))
		g.Members = members
		c.Step(c.At+1, []Group{g}, nil)
	}
	a, b, x, y := named('a', 1), named('b', 1), named('x', 1), named('y', 1)
	f(a, b, x, y)
	f(a, b, x, y)
	f(a, b, named('x', 2)) // it is there by its new name already
	before := c.Copy()
	c.Rename(map[wire.Name]wire.Name{
		{Pseudonym: x.Host.Pseudonym, Generation: 1}: {Pseudonym: named('x', 2).Host.Pseudonym, Generation: 2},
		{Pseudonym: y.Host.Pseudonym, Generation: 1}: {Pseudonym: named('y', 2).Host.Pseudonym, Generation: 2},
	})
	if got := c.Find(1).Former; len(got) != 1 || got[0].Host != named('y', 2).Host || got[0].Generation != 2 || got[0].Last != 2 {
		t.Errorf("got %+v, want y by its second name", got)
	}
	if got := before.Find(1).Former; len(got) != 2 || got[0].Host != x.Host {
		t.Errorf("what a reader holds changed: %+v", got)
	}

	of := func(m Member, number uint32, left flow.Slice) {
		t.Helper()
		if in, l := c.Of(m.Host.Pseudonym); in == nil || in.Number != number || l != left {
			t.Errorf("host %d: got %+v, left %d, want case %d, left %d", m.Host.Shard, in, l, number, left)
		}
	}
	of(a, 1, 0)
	of(x, 1, 0)
	of(y, 1, 2)
	other := group("pqr")
	other.Members[2] = named('y', 2) // it is in another case since
	c.Step(c.At+1, []Group{other}, nil)
	of(y, 2, 0)
}
