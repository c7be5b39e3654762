// Package subscriber generates the traffic of single subscribers, as the flow records that a router
// exports of it: bots that scan, spam, guess passwords, flood or connect to a C2 server, and benign
// subscribers who look like them. Rates and sizes are assumptions, stated at each [Kind]; they are
// not fitted to the detector's rules.
package subscriber

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Kind is one behaviour, a row of [Situations].
type Kind struct {
	Name  string
	Right Outcome
	// Finding is the kind of finding that a bot or a reflector deserves, and "" for all others.
	Finding string
	// Together is the number of subscribers who act together; 0 means one alone.
	Together int
	// Daily says that it draws its rates for each subscriber, and can act for any time. The other kinds
	// tell a fixed story, and need the time of [Span].
	Daily bool
	// Lasts, if set, is how long a daily kind acts in a network with all others. It is for those that
	// make thousands of records a second.
	Lasts time.Duration
	// Misjudged says why flows cannot give it what is right, "" if they can.
	Misjudged string
	play      func(*day)
}

// Span is the time in which every situation has room.
const Span = 6 * time.Hour

// Outcome is what is right for the subscribers of a [Kind]. Only bots may be in a case that alerts.
type Outcome int

// The values of Outcome.
const (
	Unaccused Outcome = iota // benign; the watch list is acceptable
	Unlisted                 // benign, and on no list
	Watched                  // benign, and on the watch list with its finding
	Infected                 // a bot, on the infected list for its finding
	Suspected                // a bot, on either list with its finding, as flows cannot prove more
)

// IsBot reports whether the subscribers are infected.
func (k Kind) IsBot() bool { return k.Right == Infected || k.Right == Suspected }

// Subscribers returns how many act together, at least 1.
func (k Kind) Subscribers() int { return max(1, k.Together) }

// Named returns the kind of [Situations] that has a name.
func Named(name string) (Kind, bool) {
	for _, k := range Situations {
		if k.Name == name {
			return k, true
		}
	}
	return Kind{}, false
}

// Act lets a subscriber behave in this way from one time to another. The seed chooses its rates, sizes
// and peers.
func (k Kind) Act(r *Router, subscriber netip.Addr, from, to time.Time, seed uint64) {
	k.ActTogether(r, []netip.Addr{subscriber}, from, to, seed)
}

// ActTogether is [Kind.Act] for a group of subscribers, who may connect to each other.
func (k Kind) ActTogether(r *Router, group []netip.Addr, from, to time.Time, seed uint64) {
	for i, member := range group {
		k.play(&day{
			router: r, self: flow.AddrFrom(member), group: group, place: i,
			rng: rand.New(rand.NewPCG(seed+uint64(i), 1)), fromMS: from.UnixMilli(), toMS: to.UnixMilli(),
		})
	}
}

// Play is [Kind.Act] beside light browsing of 100 to 3,000 connections a day.
func (k Kind) Play(r *Router, subscriber netip.Addr, from, to time.Time, seed uint64) {
	Kind{play: func(d *day) {
		k.play(d)
		d.browse(d.between(100, 3000) * daily)
	}}.Act(r, subscriber, from, to, seed)
}

// Network has the addresses that no peer has: those for benchmarks (RFC 2544 appendix C.2.2).
var Network = netip.MustParsePrefix("198.18.0.0/15")

// Addresses is the number of subscribers that [Network] has room for.
const Addresses = 1<<17 - 2

// Address returns the nth address of [Network], n from 0 to less than [Addresses].
func Address(n int) netip.Addr {
	n++
	return netip.AddrFrom4([4]byte{198, 18 + byte(n>>16), byte(n >> 8), byte(n)})
}

// minute and hour are in seconds.
const minute, hour = 60, 3600

// daily turns a number per day into one per second.
const daily = 1.0 / 86400

// day is a subscriber during some time, usually a day.
type day struct {
	router       *Router
	self         flow.Addr
	group        []netip.Addr // all who act together
	place        int          // of self in group
	rng          *rand.Rand
	fromMS, toMS int64
}

// during returns a random part of the day, or all of it if it is no longer.
func (d *day) during(seconds float64) *day {
	part := *d
	if spare := d.toMS - d.fromMS - int64(seconds*1000); spare > 0 {
		part.fromMS += d.rng.Int64N(spare)
		part.toMS = part.fromMS + int64(seconds*1000)
	}
	return &part
}

// part returns the seconds that begin so many seconds into the day. It is the same for all of a group.
func (d *day) part(after, seconds float64) *day {
	part := *d
	part.fromMS += int64(after * 1000)
	part.toMS = part.fromMS + int64(seconds*1000)
	return &part
}

func (d *day) seconds() float64 { return float64(d.toMS-d.fromMS) / 1000 }

// repeat makes connections of one shape at random times, at a mean rate. ends is asked only for
// those of which the router samples a packet.
func (d *day) repeat(perSecond float64, s shape, ends func() socket) {
	n := int64(perSecond*d.seconds() + d.rng.Float64())
	d.router.connections(n, &s, func(int64) (socket, int64) {
		return ends(), d.fromMS + d.rng.Int64N(max(1, d.toMS-d.fromMS-s.tookMS))
	})
}

// times makes n connections of one shape at random times.
func (d *day) times(n int, s shape, ends func() socket) {
	d.repeat(float64(n)/d.seconds(), s, ends)
}

// series makes n connections of one shape, evenly spread over the time. ends gets their numbers.
func (d *day) series(n int, s shape, ends func(i int) socket) {
	roomMS := max(0, d.toMS-d.fromMS-s.tookMS)
	d.router.connections(int64(n), &s, func(i int64) (socket, int64) {
		return ends(int(i)), d.fromMS + i*roomMS/int64(n)
	})
}

// once makes one connection at the start of the time.
func (d *day) once(s shape, ends socket) {
	d.series(1, s, func(int) socket { return ends })
}

// every makes a connection at a fixed interval, with up to 2 % of jitter.
func (d *day) every(seconds float64, s shape, ends func() socket) {
	stepMS := int64(seconds * 1000)
	firstMS := d.fromMS + d.rng.Int64N(stepMS)
	d.router.connections((d.toMS-s.tookMS-stepMS/50-firstMS+stepMS)/stepMS, &s, func(i int64) (socket, int64) {
		return ends(), firstMS + i*stepMS + d.rng.Int64N(stepMS/50+1)
	})
}

// hold makes one connection that lasts all the time.
func (d *day) hold(s shape, ends socket) {
	s.tookMS = d.toMS - d.fromMS
	d.router.connections(1, &s, func(int64) (socket, int64) { return ends, d.fromMS })
}

// to returns the ends of a connection that the subscriber opens.
func (d *day) to(peer flow.Addr, port uint16) socket {
	return socket{d.self, peer, d.ephemeral(), port}
}

// from returns the ends of a connection that a peer opens.
func (d *day) from(peer flow.Addr, port uint16) socket {
	return socket{d.self, peer, port, d.ephemeral()}
}

// ephemeral returns a client's port: of Linux's range, or any above 1023 as a NAT gives.
func (d *day) ephemeral() uint16 {
	if d.rng.IntN(4) == 0 {
		return uint16(1024 + d.rng.IntN(64512))
	}
	return uint16(32768 + d.rng.IntN(28232))
}

// between draws a number whose logarithm is uniform: sizes differ by orders of magnitude.
func (d *day) between(least, most float64) float64 {
	return least * math.Pow(most/least, d.rng.Float64())
}

func oneOf[T any](d *day, choices ...T) T { return choices[d.rng.IntN(len(choices))] }

// pool is a set of outside hosts. Those of the constants are the same for all subscribers.
type pool uint64

const (
	webServers pool = iota + 1
	deadServers
	mailServers
	deadMailServers
	nameServers
	deadNameServers
	resolvers
	listedServers
	gameServers
	scanners
	botPeers
	relays
	sweepers
	cloudServers
	brokers
	portals
	listServers
	plugCloud
	browsedGames
	desktopUsers
	chatServers
	teredoServers
	otherPathServers
	goneServers
	mediaServers
	victims
)

// host returns the nth host of a pool, a public IPv4 address outside [Network].
func (p pool) host(n int) flow.Addr {
	x := uint64(p)*0x9e3779b97f4a7c15 + uint64(n)
	for {
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9 // the finalizer of SplitMix64
		x = (x ^ x>>27) * 0x94d049bb133111eb
		var a [4]byte
		binary.BigEndian.PutUint32(a[:], uint32(x>>32))
		switch a[0] {
		case 0, 10, 100, 127, 169, 172, 192, 198, 203: // these have reserved parts
		default:
			if a[0] < 224 {
				return flow.AddrFrom(netip.AddrFrom4(a))
			}
		}
		x++
	}
}

// own returns a pool that no other subscriber uses.
func (d *day) own() pool { return pool(d.rng.Uint64()) }

// anybody returns a random host of the Internet.
func (d *day) anybody() flow.Addr { return d.own().host(0) }

// nthAfter returns the IPv4 address that comes n after another.
func nthAfter(first string, n int) flow.Addr {
	a := netip.MustParseAddr(first).As4()
	binary.BigEndian.PutUint32(a[:], binary.BigEndian.Uint32(a[:])+uint32(n))
	return flow.AddrFrom(netip.AddrFrom4(a))
}

// chance returns true with a probability from 0 to 1.
func (d *day) chance(p float64) bool { return d.rng.Float64() < p }

// among returns one of the first n hosts of a pool.
func (d *day) among(p pool, n int) flow.Addr { return p.host(d.rng.IntN(n)) }

// popular returns one of the first n hosts of a pool by Zipf's law.
func (d *day) popular(p pool, n int) flow.Addr { return p.host(int(d.between(1, float64(n)))) }

// C2Servers returns the C2 servers of all kinds that a feed lists.
func C2Servers() (feed []netip.AddrPort) {
	for n := range listed {
		host, port := c2Server(n)
		feed = append(feed, netip.AddrPortFrom(host.NetIP(), port))
	}
	return feed
}

// listed is the number of C2 servers.
const listed = 200

func c2Server(n int) (flow.Addr, uint16) {
	ports := [...]uint16{443, 80, 23, 8080, 447, 6667, 48101}
	return listedServers.host(n), ports[n%len(ports)]
}
