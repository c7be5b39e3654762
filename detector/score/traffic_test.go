package score_test

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/degrade"
)

const (
	tcp, udp = finding.TCP, finding.UDP

	hour       = 3600.0 // seconds
	span       = 6 * hour
	beginMS    = 1_767_225_600_000
	households = 300
)

var customers = netip.MustParsePrefix("100.64.0.0/16")

// traffic is what a perfect meter sees of a small ISP. Times are seconds since the begin.
type traffic struct {
	*rand.Rand
	records           []flow.Record
	taken, outsideNew int
	sites             []flow.Addr // the first is the most popular
}

// newTraffic returns households that browse.
func newTraffic() *traffic {
	n := &traffic{Rand: rand.New(rand.NewPCG(1, 2))}
	n.sites = n.outside(600)
	for _, household := range n.customers(households) {
		for range 4 {
			site := n.sites[n.IntN(1+n.IntN(len(n.sites)))]
			n.visit(n.when(), household, site)
		}
		n.visit(n.when(), household, n.sites[0])
	}
	n.taken = 0 // the programs run in these households
	return n
}

// customers returns so many customers that no earlier call returned.
func (n *traffic) customers(count int) (hosts []flow.Addr) {
	for range count {
		hosts = append(hosts, flow.AddrFrom(netip.AddrFrom4([4]byte{100, 64, byte(n.taken / 200), byte(10 + n.taken%200)})))
		n.taken++
	}
	return hosts
}

// outside returns so many outside hosts that no earlier call returned.
func (n *traffic) outside(count int) (hosts []flow.Addr) {
	for range count {
		n.outsideNew++
		hosts = append(hosts, flow.AddrFrom(netip.AddrFrom4([4]byte{198, 18, byte(n.outsideNew >> 8), byte(n.outsideNew)})))
	}
	return hosts
}

func (n *traffic) when() float64 { return n.Float64() * span }

func (n *traffic) ephemeral() uint16 { return uint16(49_152 + n.IntN(16_000)) }

// some returns a random choice of hosts.
func (n *traffic) some(count int, of []flow.Addr) (hosts []flow.Addr) {
	for _, i := range n.Perm(len(of))[:count] {
		hosts = append(hosts, of[i])
	}
	return hosts
}

// load is what one direction of a connection carries.
type load struct{ packets, size uint64 }

// send adds one direction of a connection.
func (n *traffic) send(at float64, from, to flow.Addr, source uint16, s finding.Service, flags uint8, l load) {
	ms := beginMS + int64(at*1000)
	r := flow.Record{
		Src: from, Dst: to, SrcPort: source, DstPort: s.Port, Proto: s.Proto,
		Packets: l.packets, Bytes: l.packets * l.size, StartMS: ms, EndMS: ms + 500, Sampling: 1, Direction: flow.FromCaller,
	}
	if s.Proto == tcp {
		r.TCPFlags = flags
	}
	n.records = append(n.records, r)
}

// reply adds the other direction of the newest record.
func (n *traffic) reply(flags uint8, l load) {
	r := n.records[len(n.records)-1]
	at := float64(r.StartMS-beginMS+30) / 1000
	n.send(at, r.Dst, r.Src, r.DstPort, finding.Service{Proto: r.Proto, Port: r.SrcPort}, flags, l)
	n.records[len(n.records)-1].Direction = flow.ToCaller
}

// talk adds a complete connection.
func (n *traffic) talk(at float64, client, server flow.Addr, s finding.Service, out, back load) {
	const complete = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin
	n.send(at, client, server, n.ephemeral(), s, complete, out)
	n.reply(complete, back)
}

// chat adds a connection with little data.
func (n *traffic) chat(at float64, client, server flow.Addr, s finding.Service) {
	n.talk(at, client, server, s, load{5, 120}, load{5, 300})
}

// try adds a connection that nobody answers.
func (n *traffic) try(at float64, client, server flow.Addr, s finding.Service) {
	n.send(at, client, server, n.ephemeral(), s, flow.TCPSyn, load{2, 60})
}

// visit adds the download of a web page.
func (n *traffic) visit(at float64, client, server flow.Addr) {
	n.talk(at, client, server, on(tcp, 443), load{12 + n.Uint64N(78), 110}, load{20 + n.Uint64N(180), 1300})
}

func on(proto uint8, port uint16) finding.Service { return finding.Service{Proto: proto, Port: port} }

// outcome is what FlowHound says of a window.
type outcome struct {
	*score.Lists
	groups []finding.Summary
	alerts []finding.Summary
	// alerted has the members of the groups that alert.
	alerted map[netip.Addr]bool
}

// judge returns the outcome of the traffic under an export.
func (n *traffic) judge(t *testing.T, e degrade.Export) outcome {
	t.Helper()
	cfg := replay.Config{Customers: []netip.Prefix{customers}, Late: degrade.Late}
	return judge(t, cfg, e.Of(n.records, customers.Contains, 1))
}

func judge(t *testing.T, cfg replay.Config, source replay.Exports) outcome {
	t.Helper()
	r, err := replay.RunExports(cfg, source)
	if err != nil {
		t.Fatal(err)
	}
	e, err := epoch.Compute(r.Window, epoch.DefaultConfig(), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	o := outcome{Lists: score.Compute(e, nil), alerted: map[netip.Addr]bool{}}
	for i, g := range e.Groups {
		s := e.Group(i + 1).Summary
		o.groups = append(o.groups, s)
		if s.Alarm() == finding.Harmless {
			continue
		}
		o.alerts = append(o.alerts, s)
		for _, m := range g.Members {
			o.alerted[replay.Addr(m.Host).NetIP()] = true
		}
	}
	return o
}

// has reports whether there is a group of a kind.
func (o outcome) has(kind string) bool {
	return slices.ContainsFunc(o.groups, func(s finding.Summary) bool { return s.Kind == kind })
}

// wantNobodyInfected fails if a customer is on the infected list.
func (o outcome) wantNobodyInfected(t *testing.T) {
	t.Helper()
	if len(o.Infected) > 0 {
		t.Errorf("got %d infected customers, want none: %s", len(o.Infected), o.Infected[0].Parts[0].Text)
	}
}

// wantCalm also fails if a case alerts.
func (o outcome) wantCalm(t *testing.T) {
	t.Helper()
	o.wantNobodyInfected(t)
	for _, s := range o.alerts {
		t.Errorf("got an alert, want none: %s, %+v", s.Says, s.Signs)
	}
}

// wantClean also fails if a customer is on the watch list.
func (o outcome) wantClean(t *testing.T) {
	t.Helper()
	o.wantCalm(t)
	if len(o.Watch) > 0 {
		t.Errorf("got %d customers on the watch list, want none: %s", len(o.Watch), o.Watch[0].Parts[0].Text)
	}
}
