package subscribers

import (
	"bytes"
	"errors"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// blockOf is a block of the shared address 203.0.113.7.
func blockOf(customer string, first, last uint16, atMS int64) flow.PortBlock {
	return flow.PortBlock{Inside: addr(customer), Outside: addr("203.0.113.7"), First: first, Last: last, Step: 1, AtMS: atMS}
}

// whose returns for whom a flow from and to a port of the shared address counts.
func whose(t *testing.T, table *Table, proto uint8, port uint16, fromMS, toMS int64) string {
	t.Helper()
	out := flow.Record{Src: addr("203.0.113.7"), Dst: addr("198.51.100.1"), SrcPort: port, DstPort: 443, Proto: proto, StartMS: fromMS, EndMS: toMS}
	in := out
	in.Src, in.Dst, in.SrcPort, in.DstPort = out.Dst, out.Src, out.DstPort, out.SrcPort
	records := []flow.Record{out, in}
	table.Resolve(records)
	if records[0].Src != records[1].Dst || records[0].Dst != out.Dst || records[1].Src != out.Dst {
		t.Fatalf("port %d: %v > %v and back %v > %v", port, records[0].Src.NetIP(), records[0].Dst.NetIP(), records[1].Src.NetIP(), records[1].Dst.NetIP())
	}
	if replaced := records[0].Src != out.Src; replaced != (records[0].Public.Addr() == out.Src) || records[1].Public != (flow.Addr4{}) {
		t.Fatalf("port %d: got the public addresses %v and back %v", port, records[0].Public.Addr().NetIP(), records[1].Public.Addr().NetIP())
	}
	return records[0].Src.NetIP().String()
}

func TestResolve(t *testing.T) {
	const second, minute, hour = 1000, 60_000, 3_600_000
	const shared, anna, ben = "203.0.113.7", "100.64.0.1", "2001:db8:5::"
	table := newTable(t)
	now := start
	f := func(what string, proto uint8, port uint16, fromMS, toMS int64, want string) {
		t.Helper()
		if got := whose(t, table, proto, port, fromMS, toMS); got != want {
			t.Errorf("%s: port %d counts for %s, want %s", what, port, got, want)
		}
	}
	f("nobody tells", tcp, 1024, now, now, shared)
	table.Tell(blockOf(anna, 1024, 2047, now), now)
	table.Tell(blockOf(ben, 2048, 3071, now), now)
	f("first port", tcp, 1024, now, now, anna)
	f("last port", udp, 2047, now, now, anna)
	f("the next one's first", tcp, 2048, now, now, ben)
	f("below all", tcp, 1023, now, now, shared)
	f("above all", tcp, 3072, now, now, shared)
	f("ICMP has no ports", 1, 1024, now, now, shared)
	f("before the customer had them", tcp, 1024, now-hour, now-2*minute, shared)
	f("the router's clock is behind", tcp, 1024, now-2*second, now-2*second, anna)

	// He gives them back; records of flows come later than that.
	released := blockOf(anna, 1024, 2047, now+hour)
	released.Released = true
	table.Tell(released, now+hour)
	f("a late record", tcp, 1024, now+hour-minute, now+hour, anna)
	f("after the release", tcp, 1024, now+hour+2*minute, now+hour+3*minute, shared)
	table.Tell(blockOf(ben, 1024, 2047, now+2*hour), now+2*hour)
	f("somebody else has them", tcp, 1024, now+2*hour, now+2*hour, ben)
	table.Tell(released, now+2*hour) // not his any more
	f("an old release", tcp, 1024, now+3*hour, now+3*hour, ben)

	// A block belongs to whom it was given last, and for a week if nobody repeats it.
	const week = 7 * 24 * hour
	f("for a week", tcp, 1024, now+week, now+week, ben)
	f("no longer", tcp, 1024, now+week+3*hour, now+week+3*hour, shared)
	table.Tell(blockOf(ben, 1024, 2047, now+week), now+week)
	f("told again", tcp, 1024, now+week+3*hour, now+week+3*hour, ben)
	f("and since when", tcp, 1024, now+3*hour, now+3*hour, ben)

	// A protocol that is told has blocks of its own.
	only := blockOf(anna, 3000, 3999, now+hour)
	only.Proto = udp
	table.Tell(only, now+hour)
	f("UDP", udp, 3050, now+2*hour, now+2*hour, anna)
	f("what it replaced", udp, 2048, now+2*hour, now+2*hour, shared)
	f("before that", udp, 3050, now, now, ben)
	f("TCP", tcp, 3050, now, now, ben)

	// Ports some steps apart: those between them are somebody else's.
	apart := blockOf(anna, 10000, 10000+8*511, now)
	apart.Step, apart.Outside = 8, addr("203.0.113.8")
	next := apart
	next.Inside, next.First, next.Last = addr(ben), apart.First+1, apart.Last+1
	table.Tell(apart, now)
	table.Tell(next, now)
	for i, want := range []string{anna, ben, "203.0.113.8", "203.0.113.8", "203.0.113.8", "203.0.113.8", "203.0.113.8", "203.0.113.8", anna} {
		r := []flow.Record{{Src: apart.Outside, SrcPort: 10080 + uint16(i), Proto: tcp, StartMS: now, EndMS: now}}
		if table.Resolve(r); r[0].Src != addr(want) {
			t.Errorf("every eighth port: %d counts for %v, want %s", r[0].SrcPort, r[0].Src.NetIP(), want)
		}
	}

	// A clock that is wrong by years.
	table.Tell(blockOf(anna, 5000, 5999, 0), now)
	f("told now", tcp, 5000, now, now, anna)
}

// A NAT may give a block to the next customer at once (RFC 6888 REQ-8 has exceptions).
func TestBlockReusedAtOnce(t *testing.T) {
	const second = 1000
	const bot, next = "100.64.0.1", "100.64.0.2"
	changeMS := start + 600*second
	release := blockOf(bot, 1024, 2047, changeMS)
	release.Released = true
	allocation := blockOf(next, 1024, 2047, changeMS)
	for name, events := range map[string][]flow.PortBlock{
		"in order":     {release, allocation},
		"release late": {allocation, release},
		"release lost": {allocation},
	} {
		table := newTable(t)
		table.Tell(blockOf(bot, 1024, 2047, start), start)
		for _, event := range events {
			table.Tell(event, changeMS)
		}
		f := func(what string, fromMS, toMS int64, want string) {
			t.Helper()
			if got := whose(t, table, tcp, 1500, fromMS, toMS); got != want {
				t.Errorf("%s: a flow %s counts for %s, want %s", name, what, got, want)
			}
		}
		f("until 11 s before", changeMS-60*second, changeMS-11*second, bot)
		f("from 11 s after", changeMS+11*second, changeMS+60*second, next)
		f("at the change", changeMS-second, changeMS-second, flow.Ambiguous.NetIP().String())
		f("across the change", changeMS-60*second, changeMS+60*second, flow.Ambiguous.NetIP().String())
	}
}

// reference does what Table says, port by port.
type reference map[uint8]map[uint16]*flow.PortBlock

func (r reference) tell(b flow.PortBlock) {
	protocols := []uint8{tcp, udp}
	protocols = slices.DeleteFunc(protocols, func(proto uint8) bool { return b.Proto != 0 && b.Proto != proto })
	replaced := map[*flow.PortBlock]bool{}
	for _, proto := range protocols {
		for port := int(b.First); port <= int(b.Last); port++ {
			replaced[r[proto][uint16(port)]] = true
		}
	}
	for _, owners := range r {
		maps.DeleteFunc(owners, func(_ uint16, had *flow.PortBlock) bool { return replaced[had] })
	}
	for _, proto := range protocols {
		for port := int(b.First); port <= int(b.Last); port++ {
			r[proto][uint16(port)] = &b
		}
	}
}

// Whatever blocks overlap, a port is whose it was given to last. A restart changes
// nothing.
func TestAgainstReference(t *testing.T) {
	keys, p := newKeys(t)
	for seed := range uint64(peer.Size(10, 2)) {
		rng := rand.New(rand.NewPCG(seed, 0))
		table, want := newTable(t), reference{tcp: {}, udp: {}}
		nowMS := start
		for customer := range byte(100) {
			first := rng.IntN(1 << 16)
			last := min(first+rng.IntN(2000), 1<<16-1)
			b := blockOf(netip.AddrFrom4([4]byte{100, 64, 0, customer}).String(), uint16(first), uint16(last), nowMS)
			b.Proto = []uint8{0, 0, tcp, udp, 1}[rng.IntN(5)]
			table.Tell(b, nowMS)
			want.tell(b)
			nowMS += 10_000
		}
		saved := table.AppendSaved(nil, p)
		restored := newTable(t)
		if err := restored.Restore(saved, keys, start); err != nil || restored.Len() != table.Len() {
			t.Fatalf("seed %d: restored %d blocks of %d: %v", seed, restored.Len(), table.Len(), err)
		}
		for proto, owners := range want {
			for port := int(seed) % 7; port < 1<<16; port += 7 {
				expect := "203.0.113.7"
				if b := owners[uint16(port)]; b != nil {
					expect = b.Inside.NetIP().String()
				}
				for name, x := range map[string]*Table{"table": table, "restored": restored} {
					if got := whose(t, x, proto, uint16(port), nowMS, nowMS); got != expect {
						t.Fatalf("seed %d %s protocol %d port %d: got %s, want %s", seed, name, proto, port, got, expect)
					}
				}
			}
		}
	}
}

func TestRestoreRefuses(t *testing.T) {
	keys, p := newKeys(t)
	table := newTable(t)
	table.Tell(blockOf("100.64.0.1", 1024, 2047, start), start)
	saved := table.AppendSaved(nil, p)
	for _, a := range []string{"100.64.0.1", "203.0.113.7"} {
		if four := netip.MustParseAddr(a).As4(); bytes.Contains(saved, four[:]) {
			t.Errorf("the file holds %s", a)
		}
	}
	for i := range saved {
		damaged := bytes.Clone(saved)
		damaged[i] ^= 1
		if err := newTable(t).Restore(damaged, keys, start); !errors.Is(err, ErrSaved) {
			t.Errorf("byte %d changed: got %v", i, err)
		}
		if err := newTable(t).Restore(saved[:i], keys, start); !errors.Is(err, ErrSaved) {
			t.Errorf("%d bytes: got %v", i, err)
		}
	}
	other, err := pseudonym.NewKeys(rand.NewChaCha8([32]byte{2}), "test", 64)
	if err != nil {
		t.Fatal(err)
	}
	if err := newTable(t).Restore(saved, other, start); !errors.Is(err, pseudonym.ErrWrongKey) {
		t.Errorf("with other keys: got %v", err)
	}
	later := newTable(t)
	if err := later.Restore(saved, keys, start+8*24*3_600_000); err != nil || later.Len() != 0 {
		t.Errorf("blocks of the past: got %d, %v", later.Len(), err)
	}
}

// Whatever comes, the table has an end. A block without room still ends that of the holder before.
func TestBounds(t *testing.T) {
	if testing.Short() {
		t.Skip("fills the table to its bounds in one goroutine")
	}
	const greedy, other, shared = "100.64.0.1", "100.64.0.2", "203.0.113.7"
	const later = start + 60_000
	table := newTable(t)
	table.Tell(blockOf(other, 60000, 60999, start), start)
	for port := range uint16(maxPerHolder + 10) {
		table.Tell(blockOf(greedy, port, port, start), start)
	}
	if table.Size() != 1+maxPerHolder || table.Refused() != 10 {
		t.Errorf("%d leases and %d refused, want %d and 10", table.Size(), table.Refused(), 1+maxPerHolder)
	}
	table.Tell(blockOf(greedy, 60000, 60999, later), later)
	if got := whose(t, table, tcp, 60000, later+10_000, later+10_000); got != shared {
		t.Errorf("a refused block counts for %s, want %s", got, shared)
	}
}

func BenchmarkResolve(b *testing.B) {
	f := func(name string, addresses int, told bool) {
		b.Run(name, func(b *testing.B) {
			table, rng := newTable(b), rand.New(rand.NewPCG(1, 2))
			if told {
				for i := range addresses {
					for first := 1024; first < 1<<16; first += 1024 {
						p := flow.PortBlock{First: uint16(first), Last: uint16(first + 1023), Step: 1, AtMS: start}
						p.Outside = flow.AddrFrom(netip.AddrFrom4([4]byte{203, 0, byte(i >> 8), byte(i)}))
						p.Inside = flow.AddrFrom(netip.AddrFrom4([4]byte{100, byte(64 + first>>10), byte(i >> 8), byte(i)}))
						table.Tell(p, start)
					}
				}
			}
			records := make([]flow.Record, 512)
			work := make([]flow.Record, 512)
			for i := range records {
				records[i] = flow.Record{Src: flow.AddrFrom(netip.AddrFrom4([4]byte{203, 0, byte(rng.IntN(max(addresses>>8, 1))), byte(rng.IntN(256))})),
					Dst:     flow.AddrFrom(netip.AddrFrom4([4]byte{byte(1 + rng.IntN(200)), byte(rng.IntN(256)), 1, 1})),
					SrcPort: uint16(rng.IntN(1 << 16)), DstPort: 443, Proto: tcp, StartMS: start, EndMS: start}
			}
			b.ResetTimer()
			for range b.N {
				copy(work, records)
				table.Resolve(work)
			}
			b.ReportMetric(float64(512*b.N)/b.Elapsed().Seconds(), "records/s")
		})
	}
	f("nobody tells", 2048, false)
	f("100000 customers", 2048, true)
}
