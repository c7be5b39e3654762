package cases

import (
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// reopensAt plays a week in which the hosts that sending returns scan in each slice, and stay in their
// case for a window of one day. The case is judged harmless after slice 3. It returns the slice in which
// the case reopens, 0 if it does not.
func reopensAt(t *testing.T, sending func(s int) []int) flow.Slice {
	c := New(day)
	last := map[int]flow.Slice{}
	for s := flow.Slice(1); s <= 7*day; s++ {
		for _, h := range sending(int(s)) {
			last[h] = s
		}
		g := Group{}
		g.Kind, g.Key = "scan", "TCP 8444"
		for h, contact := range last {
			if s-contact <= day {
				g.Members = append(g.Members, Member{Host: host(h), Contact: contact})
			}
		}
		g.Members = unique(g.Members)
		c.Step(s, []Group{g}, nil)
		if s > 3 && c.Find(1).Open() {
			return s
		}
		if s != 3 {
			continue
		}
		if err := c.Judge(1, wire.Verdict{Case: 1, Is: Harmless, Reason: "application"}); err != nil {
			t.Fatal(err)
		}
	}
	return 0
}

// lines returns the addresses of n lines, which each get a new one after so many slices, at different times.
func lines(n, lease, s int) (hosts []int) {
	for line := range n {
		hosts = append(hosts, 1000*line+(s+5*line)/lease)
	}
	return hosts
}

func TestReconnectsAreNoGrowth(t *testing.T) {
	f := func(name string, want flow.Slice, sending func(s int) []int) {
		t.Helper()
		if got := reopensAt(t, sending); got != want {
			t.Errorf("%s: reopens in slice %d, want %d", name, got, want)
		}
	}
	f("one line reconnects daily", 0, func(s int) []int { return lines(1, day, s) })
	f("four lines reconnect daily", 0, func(s int) []int { return lines(4, day, s) })
	f("one line reconnects four times a day", 0, func(s int) []int { return lines(1, day/4, s) })
	f("the old address has late flows", 0, func(s int) []int { return append(lines(1, day, s), lines(1, day, max(0, s-2))...) })
	f("all lines reconnect at once", 0, func(s int) []int { return []int{s / day, 1000 + s/day, 2000 + s/day} })

	grows := func(before, after int) func(int) []int {
		return func(s int) []int {
			if s < 60 {
				return lines(before, day, s)
			}
			return lines(after, day, s)
		}
	}
	f("one line becomes two", 62, grows(1, 2))
	f("four lines become seven", 0, grows(4, 7))
	f("four lines become eight", 64, grows(4, 8)) // two of them reconnect in between
	f("four lines become twelve", 60, grows(4, 12))
	f("bots act one after another", 12, func(s int) []int { return []int{max(s, 3)} })
}
