package cases

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// twin returns a group of the hosts of some letters, by their names of a generation.
func twin(letters string, generation flow.Generation, contact flow.Slice) Group {
	g := group(letters)
	g.Hosts = len(letters)
	for i, l := range []byte(letters) {
		g.Members[i] = named(l, generation)
		g.Members[i].Contact = contact
	}
	return g
}

// rotated returns cases with one confirmed botnet, whose hosts have got the names of generation 2.
func rotated(t *testing.T, letters string) *Cases {
	t.Helper()
	c := New(day)
	c.Step(1, []Group{twin(letters, 1, 1)}, nil)
	if err := c.Judge(1, wire.Verdict{Case: 1, Is: Botnet}); err != nil {
		t.Fatal(err)
	}
	now := map[wire.Name]wire.Name{}
	for _, l := range []byte(letters) {
		now[wire.Name{Pseudonym: named(l, 1).Host.Pseudonym, Generation: 1}] = wire.Name{Pseudonym: named(l, 2).Host.Pseudonym, Generation: 2}
	}
	c.Rename(now)
	return c
}

// stepTo takes the groups of the next slice, and compares the cases with a text of [list].
func stepTo(t *testing.T, c *Cases, want string, groups ...Group) {
	t.Helper()
	c.Step(c.At+1, groups, nil)
	if got := list(c); got != want {
		t.Fatalf("slice %d: got %s, want %s", c.At, got, want)
	}
}

// The case has the hosts and the contacts of the new twin, also while the old twin is the better group.
func TestTwinsAreJoined(t *testing.T) {
	c := rotated(t, "abcdef")
	stepTo(t, c, "1:abcdefg", twin("abcdef", 1, 1), twin("cdefg", 2, 2))
	x := c.Find(1)
	if x.Hosts != 7 || x.Members[0].Contact != 1 || x.Members[2].Contact != 2 {
		t.Errorf("got %d hosts, %+v, want 7, and contacts of a in slice 1 and of c in slice 2", x.Hosts, x.Members)
	}
}

// The customers a and b stay, while their outside peers change until the twins share none.
func TestTwinsDriftApart(t *testing.T) {
	c := rotated(t, "abcdefgh")
	stepTo(t, c, "1:abcdefghij", twin("abcdefgh", 1, 1), twin("abghij", 2, 2))
	newer := twin("abijklm", 2, 3)
	stepTo(t, c, "1:abefghijklm", twin("abefgh", 1, 1), newer)
	if x := c.OfGroup(&newer); x == nil || !c.Confirmed(x) {
		t.Errorf("got the case %+v for the new twin, want the confirmed one", x)
	}
}

// Another group that has a few of a botnet's hosts is no twin of it.
func TestStrangerIsNoTwin(t *testing.T) {
	c := rotated(t, "abcdef")
	stepTo(t, c, "1:abcdef 2:fuvwxy!", twin("abcdef", 1, 1), twin("fuvwxy", 2, 2))
}

// The verdict holds for a twin that another search found.
func TestTwinOfAnotherKind(t *testing.T) {
	c := rotated(t, "abcdef")
	newer := twin("abcde", 2, 2)
	newer.Kind = "shared-peers"
	stepTo(t, c, "1:abcdef", twin("abcdef", 1, 1), newer)
	if x := c.OfGroup(&newer); x == nil || !c.Confirmed(x) {
		t.Errorf("got the case %+v for the new twin, want the confirmed one", x)
	}
}

// A group by port has each host under both names, and is no twin of itself.
func TestGroupWithBothNames(t *testing.T) {
	c := rotated(t, "abcdef")
	both := twin("abcdef", 1, 1)
	both.Members = unique(slices.Concat(both.Members, twin("abcdef", 2, 2).Members))
	both.Hosts = len(both.Members)
	stepTo(t, c, "1:abcdef", both)
}
