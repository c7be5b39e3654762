package seeds

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A network's hosts are seeds once they are seen, each by the names of all feeds that
// list it, and as long as these do.
func TestNetworks(t *testing.T) {
	if testing.Short() {
		t.Skip("loads feeds that are too large for the log")
	}
	p, err := pseudonym.NewPermuter([16]byte{1}, [16]byte{2}, 3, 64)
	if err != nil {
		t.Fatal(err)
	}
	log := memlog.New()
	k := NewKnown(log, "pop-1")
	see := func(addrs ...string) {
		w, done := k.Watch(p)
		defer done()
		for _, text := range addrs {
			a := flow.AddrFrom(netip.MustParseAddr(text))
			var h flow.Host
			if w.Name(&h, &a); h != p.Host(a) {
				t.Errorf("%s has another name when it is watched for", text)
			}
		}
	}
	f := func(want string) {
		t.Helper()
		if err := k.Tell(t.Context()); err != nil {
			t.Fatal(err)
		}
		last, err := log.Last(t.Context(), wire.SeedsKey("pop-1"))
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]bool{}
		if last.Seq > 0 {
			c, err := wire.ReadControl(last.Message)
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range c.(wire.Seeds).Hosts {
				a, err := p.Reveal(s.Host.Pseudonym)
				if err != nil || s.Generation != 3 || s.Host != p.Host(flow.AddrFrom(a)) {
					t.Errorf("seed %+v: %v", s, err)
				}
				got[fmt.Sprint(a, " ", s.Feed)] = true
			}
		}
		for _, w := range strings.Split(want, ", ") {
			if w != "" && !got[w] {
				t.Errorf("%s is missing in %v", w, got)
			}
			delete(got, w)
		}
		if len(got) > 0 {
			t.Errorf("got also %v, want %s", got, want)
		}
	}
	use := func(lists Lists) {
		t.Helper()
		if err := k.Use(t.Context(), lists, p); err != nil {
			t.Fatal(err)
		}
	}
	list := func(texts ...string) (l []Entry) {
		for _, text := range texts {
			l = append(l, Entry{Prefix: netip.MustParsePrefix(text)})
		}
		return l
	}
	see("192.0.2.1")
	f("")
	if len(log.Entries()) > 0 {
		t.Error("seeds are written before there are lists")
	}
	use(Lists{"drop": list("192.0.2.0/24", "10.0.0.0/8", "2001:db8::/32"), "own": list("192.0.2.64/26", "198.51.100.7/32", "2001:db8:1:2::/64")})
	f("198.51.100.7 own, 2001:db8:1:2:: own")
	see("192.0.2.1", "192.0.2.65", "192.0.2.65", "203.0.113.9", "2001:db8::5", "198.51.100.7")
	const all = "192.0.2.1 drop, 192.0.2.65 drop, 192.0.2.65 own, 2001:db8:: drop"
	f(all + ", 198.51.100.7 own, 2001:db8:1:2:: own")
	written := len(log.Entries())
	k = NewKnown(log, "pop-1") // a restart forgets none
	use(Lists{"drop": list("192.0.2.0/24", "10.0.0.0/8", "2001:db8::/32"), "own": list("192.0.2.64/26", "198.51.100.7/32", "2001:db8:1:2::/64")})
	see("192.0.2.1")
	if f(all + ", 198.51.100.7 own, 2001:db8:1:2:: own"); len(log.Entries()) != written {
		t.Error("the same seeds are written again")
	}
	use(Lists{"drop": list("192.0.2.0/24", "2001:db8::/32")})
	f("192.0.2.1 drop, 192.0.2.65 drop, 2001:db8:: drop")
	use(Lists{"other": list("192.0.2.0/26")})
	f("192.0.2.1 other")
	use(Lists{"other": list("203.0.113.0/24")})
	f("")

	// There is room for so many. Then those that are still there count.
	use(Lists{"drop": list("10.0.0.0/8", "192.0.2.1/32")})
	var some []string
	for a := netip.MustParseAddr("10.0.0.0"); len(some) < 40_000; a = a.Next() {
		some = append(some, a.String())
	}
	see(some...)
	if k.Len() != 40_001 {
		t.Errorf("got %d seeds, want 40,001", k.Len())
	}
	for i := range some {
		some[i] = strings.Replace(some[i], "10.0", "10.9", 1)
	}
	see(some...)
	chosen, _ := k.seeds()
	recent := 0
	for _, s := range chosen {
		if a, _ := p.Reveal(s.Host.Pseudonym); a.As4()[1] == 9 {
			recent++
		}
	}
	if len(chosen) != wire.MaxSeeds || recent != 40_000 {
		t.Errorf("after 40,000 others: got %d seeds with %d of these, want %d with all", len(chosen), recent, wire.MaxSeeds)
	}

	// Whoever forges hosts of a network cannot push out those that are listed themselves.
	var own []Entry
	for a := netip.MustParseAddr("198.18.0.0"); len(own) < 40_000; a = a.Next() {
		own = append(own, Entry{Prefix: netip.PrefixFrom(a, 32)})
	}
	use(Lists{"drop": list("10.0.0.0/8"), "own": own})
	see(some...)
	seeds, _ := k.seeds()
	listed := 0
	for _, s := range seeds {
		if s.Feed == "own" {
			listed++
		}
	}
	if len(seeds) != wire.MaxSeeds || listed != len(own) {
		t.Errorf("beside 40,000 hosts of a network: got %d seeds, %d of them listed, want %d and %d", len(seeds), listed, wire.MaxSeeds, len(own))
	}

	// Of a feed that is too large for the log, the hosts count that are seen.
	for a := netip.MustParseAddr("198.19.0.0"); len(own) <= wire.MaxSeeds; a = a.Next() {
		own = append(own, Entry{Prefix: netip.PrefixFrom(a, 32)})
	}
	use(Lists{"large": append(own, list("2001:db8:7::7/128")...), "small": list("192.0.2.1/32", "198.18.0.9/32")})
	f("192.0.2.1 small, 198.18.0.9 small")
	see("198.18.0.9", "198.19.0.1", "2001:db8:7::", "198.20.0.1")
	f("192.0.2.1 small, 198.18.0.9 small, 198.18.0.9 large, 198.19.0.1 large, 2001:db8:7:: large")
}

// BenchmarkName names hosts of which one in a hundred is in one of 1,500 networks, as
// many as DROP has.
func BenchmarkName(b *testing.B) {
	p, err := pseudonym.NewPermuter([16]byte{1}, [16]byte{2}, 3, 64)
	if err != nil {
		b.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(1, 1))
	random := func() netip.Addr { return netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, rng.Uint32()))) }
	var drop []Entry
	for range 1500 {
		drop = append(drop, Entry{Prefix: netip.PrefixFrom(random(), 17).Masked()})
	}
	addrs := make([]flow.Addr, 1<<16)
	for i := range addrs {
		addrs[i] = flow.AddrFrom(random())
	}
	for name, lists := range map[string]Lists{"none": nil, "drop": {"drop": drop}} {
		b.Run(name, func(b *testing.B) {
			k := NewKnown(memlog.New(), "pop-1")
			if err := k.UseFeeds(b.Context(), Loaded{Lists: lists}, p); err != nil {
				b.Fatal(err)
			}
			w, done := k.Watch(p)
			defer done()
			var h flow.Host
			for i := 0; b.Loop(); i++ {
				w.Name(&h, &addrs[i%len(addrs)])
			}
		})
	}
}
