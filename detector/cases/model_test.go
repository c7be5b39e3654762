package cases

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// drawGroups draws groups of a few hosts, so that they overlap often.
func drawGroups(t *rapid.T) (groups []Group) {
	for range rapid.IntRange(0, 5).Draw(t, "groups") {
		letters := rapid.SliceOfNDistinct(rapid.ByteRange('a', 'p'), 1, 12, rapid.ID).Draw(t, "members")
		slices.Sort(letters)
		groups = append(groups, group(string(letters)))
	}
	return groups
}

// definition returns the number of the case that each group continues, 0 for none,
// as the package says it: of all pairs of a group and a case that may go on in it,
// the most alike first.
func definition(known []Case, groups []Group) []uint32 {
	of := make([]uint32, len(groups))
	taken := map[uint32]bool{}
	for {
		best, group, number := 0.0, 0, uint32(0)
		for _, x := range known {
			for i, g := range groups {
				both, either := 0.0, float64(len(g.Members))
				for _, m := range x.Members {
					if slices.ContainsFunc(g.Members, func(o Member) bool { return o.Host == m.Host }) {
						both++
					} else {
						either++
					}
				}
				half := both >= float64(len(x.Members))/2 && (x.Life != Gone || both >= float64(len(g.Members))/2)
				if both > 0 && half && of[i] == 0 && !taken[x.Number] && both/either > best {
					best, group, number = both/either, i, x.Number
				}
			}
		}
		if number == 0 {
			return of
		}
		of[group], taken[number] = number, true
	}
}

// Whatever groups and verdicts come: groups continue the cases that the
// definition says, new numbers ascend, what readers hold stays, and a state that
// is saved and restored goes on to the same bytes.
func TestModel(t *testing.T) {
	peer.SeedRapid(t)
	rapid.Check(t, func(t *rapid.T) {
		c := New(day)
		for range rapid.IntRange(1, 20).Draw(t, "epochs") {
			held := c.Copy()
			before := held.Save()
			groups, seeds := drawGroups(t), []flow.Host{host('a' + rapid.IntRange(0, 40).Draw(t, "seed"))}
			want := definition(held.All(), groups)
			twin := New(day)
			if err := twin.Restore(before); err != nil {
				t.Fatal(err)
			}
			step := rapid.SampledFrom([]flow.Slice{1, 1, 1, day, keepDays * day}).Draw(t, "step")
			verdict := wire.Verdict{
				Case: uint32(rapid.IntRange(1, 8).Draw(t, "case")), Is: rapid.SampledFrom([]string{Open, Botnet, Later}).Draw(t, "is"),
			}
			if verdict.Is == Later {
				verdict.Days = 1
			}
			for _, c := range []*Cases{c, twin} {
				c.Step(c.At+step, groups, seeds)
				_ = c.Judge(c.Judged+1, verdict)
			}
			if !bytes.Equal(c.Save(), twin.Save()) {
				t.Fatalf("restored:\n%s\nwant\n%s", twin.Save(), c.Save())
			}
			if !bytes.Equal(held.Save(), before) {
				t.Fatalf("what a reader holds changed:\n%s\nwas\n%s", held.Save(), before)
			}
			last := held.Last
			for i, number := range want {
				if number == 0 {
					last++
					number = last
				}
				if x := c.Find(number); x == nil || x.Seen != c.At || !slices.EqualFunc(x.Members, groups[i].Members, func(a, b Member) bool { return a.Host == b.Host }) {
					t.Fatalf("slice %d: group %d is not case %d", c.At, i, number)
				}
			}
		}
	})
}

// many returns groups without common hosts, other ones for each seed.
func many(seed, groups, members int) (gs []Group) {
	var pairs Pairs
	for i := range uint32(2 * MaxPairs) {
		pairs = append(pairs, [2]uint32{i, i + 1})
	}
	for i := range groups {
		g := Group{Members: make(Members, members), Pairs: pairs, Ports: make([]Port, 100)}
		g.Gain, g.Evidence = math.NaN(), make([]string, 100)
		for j := range g.Members {
			binary.BigEndian.PutUint64(g.Members[j].Host.Pseudonym[:], uint64((seed*groups+i)*members+j))
		}
		gs = append(gs, g)
	}
	return gs
}

// The memory is bounded whatever groups come, and the newest have their cases.
func TestBounds(t *testing.T) {
	if testing.Short() {
		t.Skip("millions of members in one goroutine")
	}
	f := func(groups, members, left int) {
		t.Helper()
		c := New(day)
		for seed := range 3 {
			gs := many(seed, groups, members)
			c.Step(c.At+1, gs, nil)
			weight, now := 0, 0
			for _, x := range c.All() {
				weight += x.weight()
				if x.Seen == c.At {
					now++
				}
			}
			if weight > maxWeight || len(c.All()) > maxCases || now != groups-left || c.LeftOut != left {
				t.Errorf("%d groups of %d: %d cases weigh %d, %d are new, %d left out, want %d",
					groups, members, len(c.All()), weight, now, c.LeftOut, left)
			}
		}
		c.Save()
	}
	f(3000, 5, 3000-maxCases/2)
	f(5, 300_000, 2)
}

// Former members give way when there is no room for them: the groups of now stay cases.
func TestBoundsOfFormer(t *testing.T) {
	if testing.Short() {
		t.Skip("millions of members in one goroutine")
	}
	c := New(day)
	epoch(c, "abcd efgh")
	epoch(c, "abcd efgh")
	for i := range c.Known {
		for _, m := range many(i, 1, maxWeight/2)[0].Members {
			m.Last = c.At
			c.Known[i].Former = append(c.Known[i].Former, m)
		}
	}
	epoch(c, "abcd efgh")
	if got := list(c); got != "1:abcd! 2:efgh!" || len(c.Find(1).Former) != 0 || len(c.Find(2).Former) != maxWeight/2 {
		t.Errorf("got %s with %d and %d former members, want those of one case", got, len(c.Find(1).Former), len(c.Find(2).Former))
	}
}

// A group of which only the first members are kept is the same case when it grows
// beyond that.
func TestVeryLarge(t *testing.T) {
	g := many(0, 1, 2*maxMembers)[0]
	var some Members
	for i, m := range g.Members {
		if i%4 == 0 {
			some = append(some, m)
		}
	}
	c := New(day)
	for i, members := range []Members{some, g.Members, g.Members[1:]} {
		c.Step(c.At+1, []Group{{Members: members}}, nil)
		if c.Last != 1 || c.Find(1).Hosts != len(members) {
			t.Errorf("epoch %d: got %d cases, %d hosts, want 1 and %d", i, c.Last, c.Find(1).Hosts, len(members))
		}
	}
}

// A case's past is bounded: the first event and the verdicts stay longest, and old
// sizes stand further apart.
func TestLongPast(t *testing.T) {
	c := New(day)
	epoch(c, "abcdefgh")
	if err := c.Judge(c.Judged+1, wire.Verdict{Case: 1, Is: Botnet}); err != nil {
		t.Fatal(err)
	}
	for range 1000 {
		epoch(c, "abcdefghi")
		epoch(c, "")
		epoch(c, "abcdefgh")
	}
	x := c.Find(1)
	if len(x.History) != maxEvents || x.History[0].What != Appeared || x.History[1].What != Botnet {
		t.Errorf("%d events, first %v", len(x.History), x.History[:2])
	}
	if len(x.Sizes) > maxSizes || x.Sizes[0].Slice != 1 || x.Sizes[len(x.Sizes)-1].Slice != c.At {
		t.Errorf("%d sizes from %v to %v", len(x.Sizes), x.Sizes[0], x.Sizes[len(x.Sizes)-1])
	}
}

// FuzzRestore: a hostile state is an error or one that works.
func FuzzRestore(f *testing.F) {
	c := New(day)
	epoch(c, "abcdEf xyz")
	epoch(c, "abcdEfxyz")
	f.Add(c.Save())
	f.Add(New(day).Save())
	f.Fuzz(func(t *testing.T, b []byte) {
		c := New(day)
		before := c.Save()
		if err := c.Restore(b); err != nil {
			if !bytes.Equal(c.Save(), before) {
				t.Fatalf("changed beside the error %v", err)
			}
			return
		}
		saved := c.Save()
		if err := c.Restore(saved); err != nil || !bytes.Equal(c.Save(), saved) {
			t.Fatalf("second reading of %s: %v", saved, err)
		}
		for number := range uint32(4) {
			_ = c.Judge(c.Judged+1, wire.Verdict{Case: number, Is: Botnet})
		}
		for _, words := range []string{"abcdef xyz", "ab", ""} {
			if c.At < math.MaxUint32 {
				epoch(c, words)
			}
		}
		if err := c.Restore(c.Save()); err != nil {
			t.Fatalf("after some epochs: %v", err)
		}
	})
}

// BenchmarkStep is an epoch of a large network: 40 groups, 100,000 hosts.
func BenchmarkStep(b *testing.B) {
	gs := many(0, 40, 2500)
	c := New(288)
	for b.Loop() {
		c.Step(c.At+1, gs, nil)
	}
	b.ReportMetric(float64(len(c.Save())), "saved-B")
}
