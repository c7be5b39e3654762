package c2

import "testing"

// The conditions hold in a network of any size. Package all tests them on traffic.
func TestJudge(t *testing.T) {
	f := func(name string, u usage, wantPopular bool) {
		t.Run(name, func(t *testing.T) {
			for _, customers := range []int{300, 20_000, 1_000_000} {
				if _, popular := u.judge(customers); popular != wantPopular {
					t.Errorf("%+v among %d customers: got popular %t, want %t", u, customers, popular, wantPopular)
				}
			}
		})
	}
	f("a web site", usage{Clients: 60, Visitors: 55, Unclear: 5}, true)
	f("in use before it was listed", usage{Clients: 20, Earlier: 20}, true)
	f("a large service that is polled", usage{Clients: 100_000, Beacons: 100_000}, true)
	f("a botnet with some new bots", usage{Clients: 280, Beacons: 270, Unclear: 10}, false)
	f("a botnet that was under review", usage{Clients: 280, Beacons: 270, Reviewed: true}, false)
	f("a few callers", usage{Clients: 10, Visitors: 10, Earlier: 10}, false)
}
