package cover

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"testing"
)

// edge makes the links of a network's edge.
type edge struct {
	*Links
	random *rand.Rand
}

// in returns a random address of a prefix.
func (e edge) in(prefix string) netip.Addr {
	p := netip.MustParsePrefix(prefix)
	bytes := p.Addr().AsSlice()
	for i := p.Bits(); i < 8*len(bytes); i++ {
		bytes[i/8] |= byte(e.random.IntN(2)) << (7 - i%8)
	}
	a, _ := netip.AddrFromSlice(bytes)
	return a
}

// talk adds n answered connections between random hosts of two prefixes.
func (e edge) talk(n int, clients, servers string) {
	for range n {
		client, server := e.in(clients), e.in(servers)
		e.Add(client, server, true)
		e.Add(server, client, true)
	}
}

// sweep has n scanners of a prefix probe every address of another. One address in 20 has an
// open port if the targets are in use.
func (e edge) sweep(n int, scanners, targets string, inUse bool) {
	p := netip.MustParsePrefix(targets)
	for range n {
		scanner := e.in(scanners)
		for a := p.Addr(); p.Contains(a); a = a.Next() {
			e.Add(scanner, a, inUse && a.As4()[3]%20 == 0)
		}
	}
}

func TestPropose(t *testing.T) {
	const internet, cdn, ours = "32.0.0.0/3", "203.0.113.0/24", "100.64.16.0/20"
	f := func(name, want string, noCustomer float64, traffic func(e edge)) {
		t.Helper()
		for seed := range uint64(3) {
			e := edge{New(), rand.New(rand.NewPCG(seed, 0))}
			traffic(e)
			p := e.Propose()
			var got []netip.Prefix
			for _, x := range p.Prefixes {
				got = append(got, x.Prefix)
			}
			if fmt.Sprint(got) != want || math.Abs(p.NoCustomer-noCustomer) > 0.001 || p.Links > 0 && math.Abs(p.Covered+p.NoCustomer-1) > 1e-9 {
				t.Errorf("%s, seed %d: got %+v, want %s and a share of %g without a customer", name, seed, p, want, noCustomer)
			}
			if len(e.pairs) > e.limit {
				t.Errorf("%s, seed %d: %d pairs, want at most %d", name, seed, len(e.pairs), e.limit)
			}
		}
	}
	f("no links", "[]", 0, func(edge) {})
	f("two blocks alone", "[]", 1, func(e edge) { e.talk(100, "100.64.1.0/24", cdn) })
	f("probes alone", "[]", 1, func(e edge) { e.sweep(3, internet, ours, false) })
	f("subscribers", "["+ours+"]", 0, func(e edge) { e.talk(2000, ours, internet) })
	f("servers", "["+ours+"]", 0, func(e edge) { e.talk(2000, internet, ours) })
	f("one NAT address", "[100.64.1.0/24]", 0, func(e edge) { e.talk(100, "100.64.1.7/32", internet) })
	f("neighbours that are no halves", "[100.64.1.0/24 100.64.2.0/23 100.64.5.0/24]", 0, func(e edge) {
		for _, p := range []string{"100.64.1.0/24", "100.64.2.0/23", "100.64.5.0/24"} {
			e.talk(200, p, internet)
		}
	})
	f("a CDN with more links and peers than any customers' block", "[100.64.0.0/16]", 0, func(e edge) {
		e.talk(20000, "100.64.0.0/16", cdn)
		e.talk(10000, "100.64.0.0/16", internet)
	})
	f("scanners with most links, and unused addresses", "[100.64.0.0/19]", 0, func(e edge) {
		e.talk(1000, ours, internet)
		for range 10 {
			scanner := e.in(internet).String() + "/32"
			e.sweep(1, scanner, ours, true)
			e.sweep(1, scanner, "100.64.0.0/20", false)
		}
	})
	f("customers who scan", "["+ours+"]", 0, func(e edge) {
		e.talk(2000, ours, internet)
		e.sweep(40, ours, "198.18.0.0/22", true)
	})
	f("links among customers, and transit", "["+ours+"]", 0.2, func(e edge) {
		e.talk(2000, ours, internet)
		e.talk(6000, ours, ours)
		e.talk(2000, internet, internet)
	})
	f("IPv6", "["+ours+" 2001:db8:100::/40 3fff:0:7::/48]", 0, func(e edge) {
		e.talk(2000, ours, internet)
		e.talk(2000, "2001:db8:100::/40", "2a00::/20")
		e.talk(2000, "2001:db8:100::/40", "2a00:1450::/32")
		e.talk(200, "3fff:0:7::1/128", "2a00::/20")
	})
	f("more pairs than are kept", "["+ours+"]", 0, func(e edge) {
		e.limit = 2000
		e.talk(20000, ours, internet)
	})
}

// A link between two prefixes counts for both, one within a prefix once.
func TestShares(t *testing.T) {
	const a, b, internet = "100.64.0.0/23", "100.64.8.0/24", "32.0.0.0/3"
	e := edge{New(), rand.New(rand.NewPCG(1, 0))}
	e.talk(500, a, internet)
	e.talk(200, b, internet)
	e.talk(100, a, b)
	e.talk(150, a, a)
	e.talk(50, internet, internet)
	if got, want := fmt.Sprint(e.Propose()), "{[{"+a+" 0.75} {"+b+" 0.3}] 2000 0.95 0.05}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
