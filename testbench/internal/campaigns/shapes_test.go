package campaigns

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const day = 24 * time.Hour

var (
	unsampled = subscriber.View{Sampling: 1}
	sampled   = subscriber.View{Sampling: 1000}
	// keepalive is sampled about five times a day at 1:1000.
	keepalive = Style{Name: "keepalive", pause: 10 * time.Minute, isPeriodic: true, isHeld: true, packets: 20, replyBytes: 60}
)

func TestServerIsAHost(t *testing.T) {
	f := func(name string, servers int, ports ...uint16) {
		t.Run(name, func(t *testing.T) {
			n := New(1, 2000, []Campaign{{Bots: 80, Servers: servers, Each: 1, Ports: ports, Style: keepalive, Known: 20, Scans: true}})
			for i := range n.links {
				if l := &n.links[i]; l.style == keepalive {
					l.server = netip.AddrPortFrom(l.server.Addr(), oneOf(n.rng, ports...))
				}
			}
			check(t, n, sampled, day)
		})
	}
	f("on a port above those of its clients", 1, 59_666)
	f("on the port that the bots scan", 1, 23)
	var ports []uint16
	for i := range uint16(35) {
		ports = append(ports, 1100+701*i)
	}
	f("on many ports", 4, ports...)
}

// scene is a network without a botnet, to which a test adds traffic.
type scene struct {
	*Network
	view    subscriber.View
	records []flow.Record
	listed  []netip.Addr
}

func newScene(v subscriber.View) *scene {
	n := New(1, 1000, nil)
	n.scanners = nil
	// The steady links of the rare services would be most of the records.
	n.links = slices.DeleteFunc(n.links, func(l link) bool { return l.style != browsing })
	return &scene{Network: n, view: v}
}

func (s *scene) anyTime() time.Duration { return time.Duration(s.rng.Int64N(int64(day))) }

// talk adds both directions of a small connection, and returns them.
func (s *scene) talk(client netip.Addr, server netip.AddrPort, at time.Duration) []flow.Record {
	r := newRecord(client, server, uint16(32_768+s.rng.IntN(28_000)), at)
	r.TCPFlags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin
	r.Sampling = s.view.Sampling
	r.Packets = 6 * uint64(r.Sampling)
	r.Bytes = 120 * r.Packets
	if r.Sampling > 1 {
		r.TCPFlags = flow.TCPAck | flow.TCPPsh
	}
	reply := r
	reply.Src, reply.Dst, reply.SrcPort, reply.DstPort = r.Dst, r.Src, r.DstPort, r.SrcPort
	s.records = append(s.records, r, reply)
	return s.records[len(s.records)-2:]
}

// campaigns returns the cases of the search, leads included.
func (s *scene) campaigns(t *testing.T) []truth.Case {
	t.Helper()
	var list []seeds.Entry
	for _, a := range s.listed {
		list = append(list, seeds.Entry{Prefix: netip.PrefixFrom(a, a.BitLen()), Role: wire.Infected})
	}
	cfg := replay.Config{Customers: []netip.Prefix{subscriber.Network}, Feeds: seeds.Lists{"list": list}}
	replayed, err := replay.Run(cfg, replay.Emitted(func(emit func(*flow.Record)) {
		s.export(s.view, day, emit)
		for i := range s.records {
			emit(&s.records[i])
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	said, err := truth.Analyse(replayed.Window, truth.Replayed)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(said.Cases, func(c truth.Case) bool { return c.Servers == nil })
}

// want checks that one case alerts, with four fifths of some bots, and returns it.
func (s *scene) want(t *testing.T, bots []netip.Addr) truth.Case {
	t.Helper()
	cases := s.campaigns(t)
	if len(cases) != 1 || !cases[0].Alerts() {
		t.Fatalf("got %+v, want one case that alerts", cases)
	}
	missed := slices.DeleteFunc(slices.Clone(bots), func(a netip.Addr) bool { return slices.Contains(cases[0].Hosts, a) })
	if 5*len(missed) > len(bots) {
		t.Errorf("%d of %d bots are missing", len(missed), len(bots))
	}
	return cases[0]
}

func (s *scene) wantNone(t *testing.T) {
	t.Helper()
	for _, c := range s.campaigns(t) {
		t.Errorf("got a case: %s", c.Summary.Says)
	}
}

func TestOnlyRepliesAreSampled(t *testing.T) {
	for _, port := range []uint16{80, 666, 5976} {
		s := newScene(sampled)
		bots, server := s.draw(40, nil), s.newServers(1, port)[0]
		for i, bot := range bots {
			if both := s.talk(bot, server, s.anyTime()); i%2 == 0 {
				both[0] = both[1]
			}
		}
		s.listed = bots[:10]
		s.want(t, bots)
	}
}

func TestFastFlux(t *testing.T) {
	const alive, pause = 10, 10 * time.Minute
	s := newScene(unsampled)
	bots, servers := s.draw(50, nil), s.newServers(150, 80)
	for _, bot := range bots {
		for at := s.anyTime() % pause; at < day; at += pause {
			oldest := int(at * time.Duration(len(servers)-alive) / day)
			s.talk(bot, servers[oldest+s.rng.IntN(alive)], at)
		}
	}
	s.listed = bots[:12]
	s.want(t, bots)
}

func TestVictimHidesNoServer(t *testing.T) {
	s := newScene(unsampled)
	bots, server, victim := s.draw(30, nil), s.newServers(1, 4567), s.newServers(1, 80)[0]
	s.connect(bots, server, 1, Held)
	for _, bot := range bots[:10] {
		s.scan(bot, 23)
		for i := range 35 {
			s.talk(bot, victim, time.Hour+time.Duration(i)*2*time.Second)
		}
	}
	classes := s.want(t, bots).Servers
	if len(classes) != 2 || classes[server[0].Addr()] != group.Candidate || classes[victim.Addr()] != group.BotsOnly {
		t.Errorf("got the classes %v, want %v as a candidate, and %v as used only by bots", classes, server, victim)
	}
}

// Unused addresses are no customers, so a worm that scans them makes no app look rare.
func TestDarkAddressesAreNoCustomers(t *testing.T) {
	s := newScene(unsampled)
	for _, app := range s.newServers(20, 5223) {
		for _, user := range s.draw(190, nil) {
			s.talk(user, app, s.anyTime())
		}
	}
	for _, bot := range s.draw(12, nil) {
		for range 3000 {
			dark := netip.AddrPortFrom(subscriber.Address(10_000+s.rng.IntN(1_000_000)), 445)
			probe := newRecord(bot, dark, 40_000, s.anyTime())
			probe.TCPFlags, probe.Sampling, probe.Packets, probe.Bytes = flow.TCPSyn, 1, 1, 44
			s.records = append(s.records, probe)
		}
	}
	s.wantNone(t)
}

// A blocklist has mail servers, and these share the large providers and the servers of their spam filter.
func TestListedMailServers(t *testing.T) {
	f := func(name string, port uint16, takeMail bool) {
		t.Run(name, func(t *testing.T) {
			s := newScene(unsampled)
			mailers, servers := s.draw(24, nil), s.newServers(3, port)
			for _, mailer := range mailers {
				for range 20 {
					s.talk(mailer, oneOf(s.rng, servers...), s.anyTime())
					if takeMail {
						s.talk(s.newHost(), netip.AddrPortFrom(mailer, 25), s.anyTime())
					}
				}
			}
			s.listed = mailers[:10]
			s.wantNone(t)
		})
	}
	f("they only deliver", 25, false)
	f("they ask a filter", 2703, true)
}

// An ACS opens connections to the routers of one model. Sampled, they look like those to a server on a high port.
func TestClientOfTheBotsIsNoServer(t *testing.T) {
	s := newScene(sampled)
	routers, acs := s.draw(40, nil), s.newHost()
	for _, router := range routers {
		s.talk(acs, netip.AddrPortFrom(router, 7547), s.anyTime())
	}
	s.listed = routers[:10]
	s.wantNone(t)
}
