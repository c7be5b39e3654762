package all

import (
	"cmp"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// floodVerdict returns a test of whether some steps convict the subject of a flood.
func floodVerdict(t *testing.T) func(name string, want bool, steps ...func(*network)) {
	return func(name string, want bool, steps ...func(*network)) {
		t.Helper()
		n := newNetwork()
		inTurn(steps...)(n)
		if got := n.convicts(t, "flood"); got != want {
			t.Errorf("%s: got convicted %v, want %v", name, got, want)
		}
	}
}

// beginExport lets the export begin before the next step.
func beginExport(n *network) {
	n.send(98, n.outside(), udp, 123)
	n.slice++
}

// tour is a burst from one socket to each of some addresses. By default they are half an hour apart, last a minute,
// and have 20,000 packets of UDP a second, between other ports each time.
type tour struct {
	victims, size      int
	perSecond, seconds int
	apart              flow.Slice
	proto              uint8
	port, source       uint16
	options            []option
}

func (r tour) play(n *network) {
	seconds, proto := cmp.Or(r.seconds, 60), cmp.Or(r.proto, udp)
	for i := range r.victims {
		port, source := cmp.Or(r.port, uint16(20_000+1000*i)), cmp.Or(r.source, 40_000+uint16(n.slice))
		if proto != udp {
			port, source = 0, 0
		}
		options := of(bursts(cmp.Or(r.perSecond, 20_000)*seconds, r.size, seconds, 1), from(source))
		n.send(subject, crowdVictim+i, proto, port, append(options, r.options...)...)
		n.slice += cmp.Or(r.apart, 6)
	}
}

// touch lets so many customers, from the first on, send one packet to each address of a tour.
func touch(first, customers int, proto uint8, options ...option) func(*network) {
	return func(n *network) {
		for i := range 8 * customers {
			n.send(first+i/8, crowdVictim+i%8, proto, 9, options...)
		}
		n.slice++
	}
}

func TestSeries(t *testing.T) {
	expect(t, "words", tour{victims: 4, size: 1428}.play,
		"flood: sent 1.2 million UDP packets (1.7 GB) to port 20000 of one address in 60 s, and flooded at least 3 other victims within a day")
	f := floodVerdict(t)
	least := func(name string, r tour) {
		t.Helper()
		f(name, true, r.play)
		r.victims--
		f(name+", one victim less", false, r.play)
	}
	least("Mirai's size", tour{victims: 3, size: 540, perSecond: 2000})
	least("the same, fast and to one port", tour{victims: 3, size: 540, port: 443})
	least("random sizes", tour{victims: 3, size: 650, options: of(ragged)})
	least("pulses", tour{victims: 8, size: 540, seconds: 10})
	least("smaller pulses of random sizes", tour{victims: 8, size: 760, seconds: 10, perSecond: 8000, options: of(ragged)})
	least("few packets each", tour{victims: 8, size: 540, seconds: 30, perSecond: 2000})
	least("GRE", tour{victims: 3, size: 578, perSecond: 2000, proto: gre})
	least("GRE with a tunnel's mix", tour{victims: 8, size: 578, proto: gre, options: of(ragged)})
	least("full packets", tour{victims: 4, size: 1428})
	least("some of them shorter", tour{victims: 8, size: 1428, options: of(ragged)})
	least("at the rate of an upload", tour{victims: 8, size: 1428, perSecond: 7000})
	least("as small as ACKs", tour{victims: 8, size: 108})
	least("game servers", tour{victims: 4, size: 1428, perSecond: 2000, port: 27_015})
	f("full GRE without a reply", true, (*network).seeReplies, tour{victims: 3, size: 1400, perSecond: 2000, proto: gre}.play)
}

func TestSeriesWithMoreTraffic(t *testing.T) {
	f, floods := floodVerdict(t), tour{victims: 4, size: 1428}.play
	f("each victim three times", true, floods, floods, floods)
	f("a later visit", true, floods, touch(subject, 1, tcp, connected(9, 9000)))
	f("long attacks", true, tour{victims: 4, size: 1428, seconds: 1500}.play)
	f("back to back", true, tour{victims: 4, size: 1428, seconds: 300, apart: 1}.play)
	f("beside a stream", true, func(n *network) { n.spread(1, udp, 9000, bursts(200_000_000, 1344, 9000, 1), from(50_000)) }, floods)
}

func TestSeriesAfterCleanup(t *testing.T) {
	f := func(victims int, want bool) {
		t.Helper()
		n := newNetwork()
		cleanedAt := time.Unix(300*int64(n.slice+20), 0) // after four attacks
		n.verdicts.Cleaned = map[flow.Pseudonym]time.Time{host(subject).Pseudonym: cleanedAt}
		tour{victims: 4 + victims, size: 1428}.play(n)
		if got := n.apply(t).Subjects[0].Findings[0].Flow.Time().After(cleanedAt); got != want {
			t.Errorf("%d more victims: got a return %v, want %v", victims, got, want)
		}
	}
	f(1, false)
	f(4, true)
}

// Without the way back, only the guard of each case tells it from a series.
func TestSeriesOrProgram(t *testing.T) {
	verdict, floods := floodVerdict(t), tour{victims: 4, size: 1428}.play
	f := func(name string, steps ...func(*network)) { t.Helper(); verdict(name, false, steps...) }
	f("the same two receivers again", tour{victims: 2, size: 578, proto: gre}.play, tour{victims: 2, size: 578, proto: gre}.play)
	f("a new one each day", tour{victims: 8, size: 540, apart: 288}.play)
	f("copies of one stream", tour{victims: 4, size: 1344, seconds: 7200, apart: 1}.play)
	f("a tunnel that moves", tour{victims: 8, size: 1428, seconds: 1800}.play)
	f("video feeds", tour{victims: 8, size: 1344, perSecond: 4000}.play)
	unstated := func(c *flow.Contact) { c.Rate = flow.UnknownRate }
	f("the same at an assumed sampling rate", tour{victims: 8, size: 1344, perSecond: 2000 * int(flow.UnknownRate.N()), options: of(unstated)}.play)
	f("calls", tour{victims: 8, size: 540, perSecond: 500}.play)
	f("uploads, and later calls", tour{victims: 8, size: 1428, perSecond: 2000}.play, tour{victims: 8, size: 540, perSecond: 500}.play)
	f("calls, and later uploads", tour{victims: 4, size: 540, perSecond: 100}.play, floods)
	f("a relay of calls", tour{victims: 8, size: 650, perSecond: 2500, options: of(ragged)}.play)
	f("speed tests", tour{victims: 8, size: 1428, seconds: 12}.play)
	f("servers of one program", tour{victims: 8, size: 1492, port: 33_001}.play)
	f("a speed test's web port", tour{victims: 8, size: 1428, port: 8080}.play)
	f("resolvers", tour{victims: 8, size: 75, port: 53}.play)
	f("a VPN's port", tour{victims: 8, size: 540, port: 51_820}.play)
	f("IPsec", tour{victims: 8, size: 1428, proto: esp}.play)
	f("a mesh VPN", tour{victims: 8, size: 1340, source: 41_641}.play)
	f("a reflector's fragments", tour{victims: 8, size: 1500, options: of(from(0))}.play)
	f("private addresses", tour{victims: 4, size: 1428, options: of(func(c *flow.Contact) { c.Traits.Private = true })}.play)
	f("feedback", tour{victims: 4, size: 1428, options: of(repliedWith(50_000))}.play)
	f("a session", tour{victims: 4, size: 1428, options: of(func(c *flow.Contact) { c.Traits.LoggedIn = true })}.play)
	f("an export without bytes", tour{victims: 8}.play)
	f("receivers that it used before", touch(subject, 1, udp), floods)
	f("and much, before three uploads", touch(subject, 1, udp, sends(60, 100)), floods, floods, floods)
	f("servers of other customers", touch(50, 5, udp), floods)
	f("an upload to a cloud, and three others", tour{victims: 3, size: 1428}.play, func(n *network) {
		n.spread(1, udp, 443, bursts(1_200_000, 1278, 60, 1), from(50_000))
	})
}
