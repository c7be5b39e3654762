package main

import (
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// The everyday situations of an access ISP last 7 minutes, in rounds of 30 seconds.
const (
	ispRounds = 14
	ispRound  = 30 * time.Second
)

// subscribers returns n customers from a number on.
func subscribers(first, n int) (hosts []netip.Addr) {
	for i := range n {
		hosts = append(hosts, subscriber.Address(first+i))
	}
	return hosts
}

// outsider returns the nth outside host of a block. It is only ever a field of flow records.
func outsider(block byte, n int) netip.Addr {
	return netip.AddrFrom4([4]byte{block, byte(n >> 16), byte(n >> 8), byte(n)})
}

// Who takes part.
var (
	households    = subscribers(1000, 1000)
	telnetScanner = subscribers(0, 1)
	spammer       = subscribers(1, 1)
	flooder       = subscribers(2, 1)
	loneCaller    = subscribers(3, 1)
	greFlooder    = subscribers(4, 1)
	httpFlooder   = subscribers(5, 1)
	carpetBomber  = subscribers(6, 1)
	loadBalancer  = subscribers(7, 1)
	threeCallers  = subscribers(10, 3)
	eightCallers  = subscribers(20, 8)
	eightHolders  = subscribers(30, 8)
	thirtyBots    = subscribers(100, 30)
	plugs         = subscribers(200, 30) // a feed lists the first one's household as infected

	listedServers  = []netip.Addr{outsider(45, 1), outsider(45, 2), outsider(45, 3), outsider(45, 4)}
	listedScanners = []netip.Addr{outsider(45, 5), outsider(45, 6)} // once, and in each round
	unlistedServer = outsider(46, 1)
	floodVictim    = outsider(46, 2)
	plugMaker      = outsider(46, 3)
	greVictim      = outsider(46, 4)
	httpVictim     = outsider(46, 5)
	backend        = outsider(46, 6)
)

// exchange is what both ends of a flow send: TCP flags, packets and bytes.
type exchange struct {
	proto          uint8
	flags          [2]uint8
	packets, bytes [2]uint64
	took           time.Duration
}

const whole = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin

var (
	unanswered = exchange{6, [2]uint8{flow.TCPSyn}, [2]uint64{1}, [2]uint64{40}, 0}
	rejected   = exchange{6, [2]uint8{flow.TCPSyn, flow.TCPRst | flow.TCPAck}, [2]uint64{1, 1}, [2]uint64{40, 40}, 0}
	request    = exchange{6, [2]uint8{whole, whole}, [2]uint64{6, 5}, [2]uint64{700, 900}, 300 * time.Millisecond}
	delivery   = exchange{6, [2]uint8{whole, whole}, [2]uint64{16, 14}, [2]uint64{6000, 1400}, 3 * time.Second}
	opened     = exchange{6, [2]uint8{whole &^ flow.TCPFin, whole &^ flow.TCPFin}, [2]uint64{4, 3}, [2]uint64{230, 170}, time.Second}
	keptAlive  = exchange{6, [2]uint8{flow.TCPAck | flow.TCPPsh, flow.TCPAck | flow.TCPPsh}, [2]uint64{2, 1}, [2]uint64{106, 54}, 50 * time.Millisecond}
	grePart    = exchange{47, [2]uint8{}, [2]uint64{600_000}, [2]uint64{600_000 * 578}, ispRound - time.Second}
	carpetPart = exchange{17, [2]uint8{}, [2]uint64{900}, [2]uint64{900 * 650}, ispRound - time.Second}
	keptOpen   = exchange{6, [2]uint8{whole, whole}, [2]uint64{300, 300}, [2]uint64{70_000, 90_000}, ispRound - time.Second}
	floodPart  = exchange{17, [2]uint8{}, [2]uint64{1_200_000}, [2]uint64{1_680_000_000}, ispRound - time.Second}
)

// situations writes the flow records of one round.
type situations struct {
	rng     *rand.Rand
	round   int
	begin   time.Time
	records []flow.Record
}

// fetchMail adds a connection that shows flowhound report that flows still arrive. A web visit would not do,
// because the collector may fold all but the first.
func (s *situations) fetchMail(host netip.Addr) {
	const imaps = 993
	s.flow(host, outsider(24, 1), s.ephemeral(), imaps, 0, request)
}

// situationsIn returns the records of a round of all situations, which began at a time.
func situationsIn(round int, begin time.Time) []flow.Record {
	s := &situations{rng: rand.New(rand.NewPCG(30, uint64(round))), round: round, begin: begin.Add(time.Duration(round) * ispRound)}
	for _, h := range households {
		s.sometime(h, outsider(23, s.rng.IntN(1+s.rng.IntN(400))), 443, request)
	}
	s.scan(telnetScanner[0], 20_000/ispRounds)
	for i := range 1500 / ispRounds {
		s.sometime(spammer[0], outsider(24, round*1000+i), 25, [...]exchange{delivery, request, unanswered}[i%3])
	}
	s.flow(flooder[0], floodVictim, 40_000, 80, 0, floodPart)
	s.flow(greFlooder[0], greVictim, 0, 0, 0, grePart)
	for i := range 256 {
		s.flow(carpetBomber[0], outsider(47, i), 40_000, 443, 0, carpetPart)
	}
	if round < 2 {
		s.requestMuch(httpFlooder[0], httpVictim)
		s.requestMuch(loadBalancer[0], backend)
		for i := range 55 {
			s.flow(outsider(48, i), loadBalancer[0], s.ephemeral(), 443, 0, keptOpen)
		}
	}
	s.beacon(loneCaller, listedServers[0], 443)
	s.beacon(threeCallers, listedServers[1], 443)
	s.beacon(eightCallers, listedServers[2], 443)
	s.hold(eightHolders, listedServers[3], 443)
	s.hold(thirtyBots, unlistedServer, 23)
	for _, h := range thirtyBots {
		s.scan(h, 90)
	}
	if round == 1 {
		s.sweep(listedScanners[0])
	}
	s.sweep(listedScanners[1])
	s.beacon(plugs, plugMaker, 8883)
	return s.records
}

func (s *situations) flow(client, server netip.Addr, from, port uint16, after time.Duration, x exchange) {
	at := s.begin.Add(after)
	r := flow.Record{
		Src: flow.AddrFrom(client), Dst: flow.AddrFrom(server), SrcPort: from, DstPort: port, Proto: x.proto,
		StartMS: at.UnixMilli(), EndMS: at.Add(x.took).UnixMilli(), Sampling: 1,
	}
	for side := range 2 {
		if r.TCPFlags, r.Packets, r.Bytes = x.flags[side], x.packets[side], x.bytes[side]; r.Packets > 0 {
			s.records = append(s.records, r)
		}
		r.Src, r.Dst, r.SrcPort, r.DstPort, r.StartMS, r.EndMS = r.Dst, r.Src, r.DstPort, r.SrcPort, r.StartMS+20, r.EndMS+20
	}
}

func (s *situations) ephemeral() uint16 { return uint16(32768 + s.rng.IntN(28000)) }

func (s *situations) sometime(client, server netip.Addr, port uint16, x exchange) {
	s.flow(client, server, s.ephemeral(), port, time.Duration(s.rng.Int64N(int64(ispRound-x.took))), x)
}

// requestMuch opens 180 connections a second to a web server.
func (s *situations) requestMuch(client, server netip.Addr) {
	for range 180 * int(ispRound/time.Second) {
		s.sometime(client, server, 80, request)
	}
}

// scan probes telnet at random addresses, of which one in twenty refuses.
func (s *situations) scan(host netip.Addr, targets int) {
	for i := range targets {
		x := unanswered
		if i%20 == 0 {
			x = rejected
		}
		s.sometime(host, outsider(byte(60+s.rng.IntN(30)), s.rng.IntN(1<<24)), 23, x)
	}
}

// beacon lets each host open a connection at its own second of the round.
func (s *situations) beacon(hosts []netip.Addr, server netip.Addr, port uint16) {
	for i, h := range hosts {
		s.flow(h, server, s.ephemeral(), port, time.Duration(i*900+s.rng.IntN(300))*time.Millisecond, request)
	}
}

// hold lets each host open a connection in the first round, and keep it alive in the others.
func (s *situations) hold(hosts []netip.Addr, server netip.Addr, port uint16) {
	x := keptAlive
	if s.round == 0 {
		x = opened
	}
	for i, h := range hosts {
		s.flow(h, server, uint16(50_000+i), port, time.Duration(i*900)*time.Millisecond, x)
	}
}

// sweep probes all households in their order. Some refuse, and some have the port open.
func (s *situations) sweep(scanner netip.Addr) {
	for i, h := range households {
		s.flow(scanner, h, s.ephemeral(), 7547, time.Duration(i*25)*time.Millisecond, [...]exchange{unanswered, unanswered, rejected, request}[i%4])
	}
}
