package main

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Customers that fall silent after the first half of the rounds, while their peers go on.
var (
	peerBots      = subscribers(300, 20) // only the first two fall silent: one changes its address, one is cleaned
	webScanner    = subscribers(330, 1)[0]
	telnetBot     = subscribers(331, 1)[0]
	c2Client      = subscribers(332, 1)[0]
	floodBot      = subscribers(333, 1)[0]
	spamBot       = subscribers(334, 1)[0]
	passwordBot   = subscribers(335, 1)[0]
	beaconBots    = subscribers(340, 18) // only the first falls silent
	behindNAT     = netip.MustParseAddr("100.127.0.7")
	sharedAddress = netip.MustParseAddr("203.0.113.7") // whose ports from 2048 on that one has

	silenced = map[netip.Addr]string{
		peerBots[0]: "overlay", peerBots[1]: "overlay", webScanner: "scan", telnetBot: "scan", c2Client: "c2", floodBot: "flood",
		spamBot: "spam", passwordBot: "brute-force",
	}
)

const peerPort = 16464

var (
	datagram    = exchange{17, [2]uint8{}, [2]uint64{1}, [2]uint64{90}, 0}
	gossip      = exchange{17, [2]uint8{}, [2]uint64{2, 2}, [2]uint64{180, 900}, 2 * time.Second}
	unreachable = exchange{1, [2]uint8{}, [2]uint64{1}, [2]uint64{118}, 0}
	reset       = exchange{6, [2]uint8{flow.TCPRst}, [2]uint64{1}, [2]uint64{40}, 0}
	failedLogin = exchange{6, [2]uint8{whole, whole}, [2]uint64{12, 12}, [2]uint64{1500, 2500}, 2 * time.Second}
)

// changeOfHands returns the records before the bots of silenced stop, and after. The next holders of their
// addresses surf, and refuse what the old peers send.
func changeOfHands(begin time.Time) (halves [2][]flow.Record) {
	for round := range ispRounds {
		s := &situations{rng: rand.New(rand.NewPCG(32, uint64(round))), round: round, begin: begin.Add(time.Duration(round) * ispRound)}
		half := 2 * round / ispRounds
		for _, h := range slices.Concat(households[:300], peerBots, subscribers(330, 6)) {
			s.sometime(h, outsider(23, s.rng.IntN(1+s.rng.IntN(100))), 443, request)
		}
		s.gossip(half == 0)
		s.beacon(beaconBots[half:], unlistedServer, 443)
		if half == 0 {
			s.abuse()
		} else {
			s.sometime(webScanner, outsider(25, round), 80, unanswered) // a dead link
			s.sometime(floodBot, floodVictim, 443, request)
			s.flow(listedServers[0], c2Client, 443, 50_000, time.Second, exchange{6, [2]uint8{flow.TCPAck | flow.TCPPsh}, [2]uint64{5}, [2]uint64{400}, 0})
			s.flow(c2Client, listedServers[0], 50_000, 443, time.Second, reset)
		}
		halves[half] = append(halves[half], s.records...)
	}
	return halves
}

// gossip lets the bots of a P2P botnet and their 200 peers outside talk. Far fewer peers would be a pool of servers.
func (s *situations) gossip(all bool) {
	for i, h := range peerBots {
		for range 8 {
			peer, after := outsider(47, s.rng.IntN(200)), time.Duration(s.rng.IntN(27_000))*time.Millisecond
			if all || i > 1 {
				s.flow(h, peer, uint16(20_000+i), peerPort, after, gossip)
				continue
			}
			s.flow(peer, h, peerPort, uint16(20_000+i), after, datagram)
			if i == 0 {
				s.flow(h, peer, 0, 3<<8|3, after, unreachable)
			}
		}
	}
}

func (s *situations) abuse() {
	s.scan(telnetBot, 200)
	for i := range 200 {
		s.sometime(webScanner, outsider(byte(60+s.rng.IntN(30)), s.rng.IntN(1<<24)), 80, unanswered)
		s.flow(sharedAddress, outsider(26, s.round*1000+i), uint16(2048+i), 2323, time.Duration(i*100)*time.Millisecond, unanswered)
	}
	for i := range 80 {
		s.sometime(spamBot, outsider(24, s.round*1000+i), 25, delivery)
		s.sometime(passwordBot, outsider(27, s.round*1000+i), 22, failedLogin)
	}
	s.flow(floodBot, floodVictim, 40_000, 80, 0, floodPart)
	s.flow(c2Client, listedServers[0], 50_000, 443, 0, [...]exchange{opened, keptAlive}[min(s.round, 1)])
}

// wantLastFlow wants a flow that is one of a host's records, from its last half minute of abuse.
func wantLastFlow(t *testing.T, host netip.Addr, got *flow.Evidence, abuse []flow.Record) {
	t.Helper()
	if got == nil {
		t.Fatalf("%s: got no flow", host)
	}
	own := slices.DeleteFunc(slices.Clone(abuse), func(r flow.Record) bool { return r.Src != flow.AddrFrom(host) || r.DstPort != got.DstPort })
	isIt := func(r flow.Record) bool {
		return r.EndMS/1000 == got.Time.Unix() && r.SrcPort == got.SrcPort && r.Proto == got.Proto && r.Dst.NetIP().As4()[0] != 23 // no visit
	}
	newer := func(r flow.Record) bool {
		return r.EndMS/1000 > got.Time.Unix()+int64(ispRound.Seconds()) && got.DstPort != 443
	}
	if !slices.ContainsFunc(own, isIt) || slices.ContainsFunc(own, newer) {
		t.Errorf("%s: got %+v, want one of its last flows before it stopped", host, *got)
	}
}

func partOf(t *testing.T, parts []score.Part, kind string) score.Part {
	t.Helper()
	i := slices.IndexFunc(parts, func(p score.Part) bool { return p.Kind == kind })
	if i < 0 {
		t.Fatalf("got %+v, want a finding %s", parts, kind)
	}
	return parts[i]
}

// givePorts sends the appliance a NAT's port block allocation (RFC 8158 §4.6.9).
func (a *appliance) givePorts(at time.Time) {
	be := binary.BigEndian
	var b []byte
	// The header, a template with natEvent, the time, both addresses and the ports, and its data set.
	for _, n := range []uint16{10, 73, 0, 0, 0, 0, 0, 2, 2, 32, 256, 6, 230, 1, 323, 8, 8, 4, 225, 4, 361, 2, 362, 2, 256, 25} {
		b = be.AppendUint16(b, n)
	}
	be.PutUint32(b[4:], uint32(time.Now().Unix()))
	b = slices.Concat(be.AppendUint64(append(b, 16), uint64(at.UnixMilli())), behindNAT.AsSlice(), sharedAddress.AsSlice(), []byte{8, 0, 15, 255})
	to, err := net.DialUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 9)}, net.UDPAddrFromAddrPort(a.udp))
	if err == nil {
		defer to.Close()
		_, err = to.Write(b)
	}
	if err != nil {
		a.t.Fatal(err)
	}
	a.await("port block", hangTimeout, func() bool {
		return strings.Contains(string(a.get("/metrics")), "\nflowhound_collector_port_blocks 2\n")
	})
}

// After a bot has changed its address or was cleaned, nothing that is said of it is dated later: not by
// the packets of its old peers, nor by what the next holder of the address sends.
func TestEvidenceEndsWithTheBot(t *testing.T) {
	t.Parallel()
	dir, begin := t.TempDir(), time.Now().Add(-ispRounds*ispRound)
	configure := func(config string) string {
		return config + fmt.Sprintf("  customers: [%s]\n  feeds: {feodo: {path: %q, role: c2}}\n", subscriber.Network, feedFile(t, listedServers[0])) +
			"  exporters: [{name: edge, from: [127.0.0.9/32]}]\n" // only such a one is believed about port blocks
	}
	a, halves := startConfigured(t, dir, configure), changeOfHands(begin)
	a.givePorts(begin)
	a.deliver(halves[0])
	a.deliver(halves[1])
	d, change := a.desk(dir), begin.Add(ispRounds/2*ispRound)
	listed := func(h netip.Addr) []score.Part { return append(d.infected[h].Findings, d.watch[h].Findings...) }
	for h, kind := range silenced {
		p := partOf(t, listed(h), kind)
		wantLastFlow(t, h, p.Flow, halves[0])
		m := d.members[p.Case][h]
		if !p.Time.Equal(p.Flow.Time) || !reflect.DeepEqual(m.Flow, p.Flow) || !m.LastContact.Equal(p.Time) || m.FirstContact.After(change) {
			t.Errorf("%s: got finding %+v and member %+v, want both at the time of %+v", h, p, m, *p.Flow)
		}
	}
	if p := partOf(t, listed(peerBots[2]), "overlay"); p.Time.Before(change.Add(5 * ispRound)) {
		t.Errorf("a bot that goes on: got %+v", p)
	}

	translated := partOf(t, listed(behindNAT), "scan").Flow
	wantLastFlow(t, sharedAddress, translated, halves[0])
	_, reports := invoke(t, "reveal", "--infected", "--kind", "scan", "--output", "xarf", "--reporter", "Example ISP <abuse@isp.example>",
		"--reason", "test", "--key", app.KeyFileIn(dir), "--server", a.http)
	if want := fmt.Sprintf(`"source_identifier":"%s","source_port":%d`, sharedAddress, translated.SrcPort); !strings.Contains(reports, want) {
		t.Errorf("behind a NAT: got %s, want %s", reports, want)
	}
	_, explained := invoke(t, "explain", d.infected[behindNAT].Pseudonym, "--server", a.http)
	if want := words.Flow(translated); !strings.Contains(strings.Join(strings.Fields(explained), " "), want) {
		t.Errorf("got %s, want %q", explained, want)
	}

	slice := a.state().Roles.Detector.Epoch.Slice
	a.kill()
	a = startConfigured(t, dir, configure)
	a.await("epoch", hangTimeout, func() bool { e := a.state().Roles.Detector.Epoch; return e != nil && e.Slice >= slice })
	again := a.desk(dir)
	for h, kind := range silenced {
		before, after := partOf(t, listed(h), kind), partOf(t, append(again.infected[h].Findings, again.watch[h].Findings...), kind)
		if !reflect.DeepEqual(before.Flow, after.Flow) || !reflect.DeepEqual(before.Flow, again.members[after.Case][h].Flow) {
			t.Errorf("%s after a crash: got %+v, want %+v", h, after.Flow, before.Flow)
		}
	}
}

// Files give the same evidence, and that of a beacon to a web server which no feed lists.
func TestEvidenceInFiles(t *testing.T) {
	halves := changeOfHands(time.Unix(1_790_000_000, 0))
	r, err := replay.Run(replay.Config{
		Customers: []netip.Prefix{subscriber.Network}, Feeds: seeds.Lists{"feodo": {{Prefix: netip.PrefixFrom(listedServers[0], 32), Role: wire.C2}}},
	}, func(add func([]flow.Record) error) error { return add(slices.Concat(halves[:]...)) })
	if err != nil {
		t.Fatal(err)
	}
	e, err := epoch.Compute(r.Window, epoch.DefaultConfig(), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	lists := score.Compute(e, nil)
	f := func(h netip.Addr, kind string) {
		t.Helper()
		wantLastFlow(t, h, partOf(t, lists.Of(replay.Host(flow.AddrFrom(h)).Pseudonym).Parts, kind).Flow, halves[0])
	}
	for h, kind := range silenced {
		f(h, kind)
	}
	f(beaconBots[0], "star")
}
