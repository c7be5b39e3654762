package collector

import (
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// An exporter that begins more contacts than it may loses those, counted; its
// known contacts and other exporters go on, and the next flush's time gives it
// a new budget.
func TestNewContactsBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) {
			c.NewContacts = 100
			c.Exporters = []exporters.Config{
				{Name: "forged", From: []config.Prefix{{Prefix: netip.MustParsePrefix("192.0.2.1/32")}}, NewContacts: 10},
				{Name: "honest", From: []config.Prefix{{Prefix: netip.MustParsePrefix("192.0.2.2/32")}}},
			}
		}})
		packet := func(from string, net byte, pairs ...byte) udp.Packet {
			var records []record
			for _, i := range pairs {
				records = append(records, record{src: flowAddr(10, net, 0, i), dst: flowAddr(10, net, 1, i)})
			}
			return r.v5(from, records...)
		}
		many := func(first, n byte) (pairs []byte) {
			for i := range n {
				pairs = append(pairs, first+i)
			}
			return pairs
		}
		r.sources[0].feed(packet("192.0.2.1", 1, many(0, 25)...), packet("192.0.2.2", 2, many(0, 30)...), // 15 too many
			packet("192.0.2.1", 1, many(5, 10)...), // 5 known, 5 not
			packet("192.0.2.2", 2, many(20, 30)...))
		f := func(contacts, dropped float64) {
			t.Helper()
			synctest.Wait()
			if got, drops := r.metric("contacts_total"), r.metric("records_filtered_total", "new_contacts"); got != contacts || drops != dropped {
				t.Errorf("%v contacts and %v records dropped, want %v and %v", got, drops, contacts, dropped)
			}
			r.conserved()
		}
		time.Sleep(r.cfg.Flush + time.Second)
		f(10+50, 20)
		if got := flows(paired(t, r.log.read(t).contacts)); got != 10+5+60 {
			t.Errorf("%d flows, want 75", got)
		}
		r.sources[0].feed(packet("192.0.2.1", 1, many(100, 12)...))
		time.Sleep(r.cfg.Flush)
		f(10+50+10, 22)
		advised := func() (names []string) {
			for _, e := range r.Exporters() {
				if strings.Contains(e.Advice, "raise new_contacts") {
					names = append(names, e.Name)
				}
			}
			return names
		}
		if got := advised(); len(got) != 1 || got[0] != "forged" {
			t.Errorf("the list of exporters says that %v lose records, want only forged", got)
		}
		for range 3 {
			time.Sleep(4 * time.Minute)
			r.sources[0].feed(packet("192.0.2.1", 1, 1))
		}
		if got := advised(); got != nil {
			t.Errorf("12 minutes later it still says that of %v", got)
		}
		r.stop()
	})
}

// An exporter that no list names is known when it was heard for a while. Until then its contacts say so, unless a known one tells
// of them too, and strangers share a bound, of which one gets half; who goes
// beyond it remains a stranger.
func TestStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) {
			c.Memory = 100 * strangerBytes
		}})
		send := func(from string, port uint16, first, n int) {
			for i := first; i < first+n; i++ {
				r.sources[0].feed(r.v5(from, record{src: flowAddr(10, byte(port), 0, byte(i)), dst: "10.255.0.1", sport: 40000, dport: port}))
			}
		}
		f := func(what string, port uint16, contacts, strangers int) {
			t.Helper()
			time.Sleep(r.cfg.Flush + time.Second)
			synctest.Wait()
			all, marked := 0, 0
			for _, c := range paired(t, r.log.read(t).contacts) {
				if c.Port == port {
					all++
					marked += int(c.Bits & flow.BitStranger / flow.BitStranger)
				}
			}
			if all != contacts || marked != strangers {
				t.Errorf("%s: %d contacts, %d of strangers only, want %d and %d", what, all, marked, contacts, strangers)
			}
		}
		for range 10 + 1 {
			send("192.0.2.1", 9, 0, 1)
			time.Sleep(time.Minute)
		}
		send("192.0.2.1", 1, 0, 200)
		f("a known exporter", 1, 200, 0)
		send("198.51.100.1", 2, 0, 60)
		send("192.0.2.1", 2, 0, 30)
		f("a stranger, and a known exporter that tells the same in part", 2, 50, 20)
		for i := range byte(4) {
			send(flowAddr(203, 0, 113, i), 3, 40*int(i), 40)
		}
		f("many strangers", 3, 100, 100)
		for range 10 {
			send("198.51.100.1", 4, 0, 50)
			send("198.51.100.2", 5, 0, 51) // one too many
			time.Sleep(time.Minute)
		}
		send("198.51.100.1", 6, 0, 150)
		f("an exporter that was heard for a while", 6, 150, 0)
		send("198.51.100.2", 7, 0, 150)
		f("one that always went too far", 7, 50, 50)
		r.conserved()
		r.stop()
	})
}

// Whatever the mix of exporters, budgets and early flushes: no exporter begins
// more contacts than it may, and no record is unaccounted for. The reference
// is a map.
func TestNewContactsAgainstMap(t *testing.T) {
	for seed := range uint64(30) {
		synctest.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 3))
			limit := 20 + rng.IntN(60)
			r := startRig(t, setup{config: func(c *Config) { c.NewContacts, c.Dedup.Mode = limit, dedupOff }})
			left := map[byte]int{}
			known := map[[2]string]bool{}
			kept, dropped := uint64(0), 0
			for range 40 {
				var batch []udp.Packet
				for range 1 + rng.IntN(6) {
					from := byte(rng.IntN(3))
					if _, ok := left[from]; !ok {
						left[from] = limit
					}
					var records []record
					for range 1 + rng.IntN(9) {
						x := record{src: flowAddr(10, 0, 0, byte(rng.IntN(12))), dst: flowAddr(10, 1, 0, byte(rng.IntN(12)))}
						records = append(records, x)
						switch pair := [2]string{x.src, x.dst}; {
						case known[pair]:
							kept++
						case left[from] > 0:
							left[from]--
							known[pair] = true
							kept++
						default:
							dropped++
						}
					}
					batch = append(batch, r.v5(flowAddr(192, 0, 2, from), records...))
				}
				r.sources[0].feed(batch...)
			}
			r.stop()
			if got := r.metric("records_filtered_total", "new_contacts"); got != float64(dropped) || r.metric("contacts_total") != float64(len(known)) {
				t.Errorf("seed %d: %v dropped and %v contacts, want %d and %d", seed, got, r.metric("contacts_total"), dropped, len(known))
			}
			if got := flows(paired(t, r.log.read(t).contacts)); got != kept {
				t.Errorf("seed %d: %d flows, want %d", seed, got, kept)
			}
			r.conserved()
		})
	}
}
