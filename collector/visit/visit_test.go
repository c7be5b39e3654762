package visit

import (
	"encoding/binary"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Times are seconds since beginMS. Package testbench/edge tests what the detector makes of the contacts.
const (
	beginMS           = 1_800_000_000_000
	minute, hour, day = 60, 3600, 86_400
)

func host(n int) (h flow.Host) {
	binary.BigEndian.PutUint64(h.Pseudonym[8:], uint64(n))
	return h
}

// page returns a customer's page view.
func page(customer, server, at int) flow.Contact {
	ms := beginMS + 1000*int64(at)
	return flow.Contact{
		Local: host(-1 - customer), Remote: host(server), Slice: flow.SliceOf(ms, 300_000), FirstMS: ms, LastMS: ms + 500,
		Out: flow.Counters{Flows: 1, Packets: 12, Bytes: 1500}, In: flow.Counters{Flows: 1, Packets: 30, Bytes: 30_000},
		Port: 443, Proto: tcp, Flags: flow.TCPSyn | flow.TCPAck | flow.TCPPsh,
		Bits: flow.BitOut | flow.BitIn | flow.BitAnswered | flow.BitCustomer,
	}
}

// log is a gate with what has passed it.
type log struct {
	*Gate
	contacts []flow.Contact
}

func newLog(cfg Config) *log { return &log{Gate: New(cfg, 1)} }

// links reports whether a contact gets into the log as a link.
func (l *log) links(c flow.Contact) bool {
	passed := l.Fold([]flow.Contact{c})
	l.contacts = append(l.contacts, passed...)
	return len(passed) == 1 && !passed[0].OnlyCounts()
}

// browse lets a customer view the pages of some servers, and returns how many of them pass.
func (l *log) browse(customer, firstServer, servers, at int) (links int) {
	for i := range servers {
		if l.links(page(customer, firstServer+i, at)) {
			links++
		}
	}
	return links
}

func (l *log) told() (servers, twoWay, oneWay int) {
	for _, c := range l.contacts {
		servers += int(c.Folded.Visits.Servers)
		twoWay += int(c.Folded.Visits.TwoWay)
		oneWay += int(c.Folded.Visits.OneWay)
	}
	return servers, twoWay, oneWay
}

func TestWhatPasses(t *testing.T) {
	f := func(name string, want bool, change func(*flow.Contact)) {
		t.Helper()
		c := page(0, 1, minute)
		change(&c)
		for _, c := range []flow.Contact{c, c.Flip()} {
			l := newLog(Config{})
			l.links(page(0, 0, 0)) // the first visit of a customer always passes
			if got := l.links(c); got != want {
				t.Errorf("%s, bits %#x: got %v, want %v", name, c.Bits, got, want)
			}
		}
	}
	f("a page", false, func(*flow.Contact) {})
	f("by QUIC", false, func(c *flow.Contact) { c.Proto, c.Flags = 17, 0 })
	f("without TCP flags", false, func(c *flow.Contact) { c.Flags = 0 })
	f("another port", true, func(c *flow.Contact) { c.Port = 8443 })
	f("listed", true, func(c *flow.Contact) { c.Listed = true })
	f("sampled, to a rare server", true, func(c *flow.Contact) { c.Rate = flow.RateOf(10) })
	f("without counters", true, func(c *flow.Contact) { c.Out, c.In = flow.Counters{Flows: 1}, flow.Counters{Flows: 1} })
	f("a burst", true, func(c *flow.Contact) { c.Burst.Syns = 200 })
	f("the replies to a burst", true, func(c *flow.Contact) { c.In.Flows, c.In.Bytes = 200, 2_000_000 })
	f("small, to a rare server", true, func(c *flow.Contact) { c.In.Bytes = 900 })
	f("a handshake only", true, func(c *flow.Contact) { c.Flags &^= flow.TCPPsh })
	f("one direction", true, func(c *flow.Contact) { c.Bits &^= flow.BitIn })
	f("unanswered", true, func(c *flow.Contact) { c.Bits, c.Flags = flow.BitOut|flow.BitCustomer, flow.TCPSyn })
	f("of no customer", true, func(c *flow.Contact) { c.Bits &^= flow.BitCustomer })
	f("between customers", true, func(c *flow.Contact) { c.Bits |= flow.BitRemoteCustomer })
	f("to a customer", true, func(c *flow.Contact) { c.Bits |= flow.BitServes })
}

// Earlier visits excuse a burst of connections, so one page view does not count.
func TestVisitsBeforeBurst(t *testing.T) {
	f := func(name string, want bool, visits ...flow.Contact) {
		t.Helper()
		l := newLog(Config{})
		l.links(page(0, 0, 0)) // the first visit of a customer always passes
		l.Fold(visits)
		burst := page(0, 1, hour)
		burst.Burst.Syns = 200
		l.links(burst)
		if got := l.contacts[len(l.contacts)-1].Folded.Answered; got != want {
			t.Errorf("%s: got earlier visits %v, want %v", name, got, want)
		}
	}
	held := page(0, 1, 2*minute)
	held.LastMS += 40 * minute * 1000
	held.Flags &^= flow.TCPSyn
	f("one page view", false, page(0, 1, minute))
	f("two", true, page(0, 1, minute), page(0, 1, 5*minute))
	f("a connection that stays open", true, page(0, 1, minute), held)
}

func TestKeepAll(t *testing.T) {
	l := newLog(Config{KeepAll: true})
	if got := l.browse(0, 0, 100, 0); got != 100 || l.Bytes() != 0 {
		t.Errorf("got %d of 100 visits and %d bytes of tables", got, l.Bytes())
	}
}

// The clients of a C2 server come back at any interval, and may load much. Most visitors of a site do not.
func TestReturningClientsPass(t *testing.T) {
	f := func(name string, clients, returning, pause, want int) {
		t.Helper()
		l := newLog(Config{})
		for customer := range clients {
			l.links(page(customer, 0, 0)) // the first visit of a customer always passes
			l.links(page(customer, 1, minute))
		}
		for customer := range returning {
			l.links(page(customer, 1, minute+pause))
		}
		links := 0
		for customer := range returning {
			if l.links(page(customer, 1, minute+6*pause)) {
				links++
			}
		}
		if links != want {
			t.Errorf("%s: got %d links of %d clients, want %d", name, links, clients, want)
		}
		for customer := range clients { // a later visit tells the counts
			l.links(page(customer, 1000+customer, 12*hour))
		}
		if told, _, _ := l.told(); told+links != 2*clients {
			t.Errorf("%s: got %d folded visits and %d links, want each of the %d pairs once", name, told, links, 2*clients)
		}
	}
	f("all come back", 30, 30, hour, 30)
	f("most come back", 30, 24, hour, 24)
	f("half come back", 30, 15, hour, 0)
	f("too few to tell", 5, 5, hour, 0)
	f("within one page view", 30, 30, minute, 0)
	f("a server of all customers", 300, 300, hour, 0)
}

// A C2 server whose address changes through the day has each bot once, and sends no content.
func TestSmallVisitsPassWhileTheServerIsRare(t *testing.T) {
	l := newLog(Config{})
	links := 0
	for customer := range 150 {
		l.links(page(customer, 0, 0))
		c := page(customer, 1, 0)
		c.In.Bytes = 900
		if l.links(c) {
			links++
		}
	}
	if links != fewClients {
		t.Errorf("got %d links, want %d", links, fewClients)
	}
}

// Of a web site, small visits pass only until it is popular.
func TestSmallVisitsToASite(t *testing.T) {
	l := newLog(Config{})
	links := 0
	for customer := range 150 {
		l.links(page(customer, 0, 0))
		c := page(customer, 1, 0)
		if customer%2 == 0 {
			c.In.Bytes = 900
		}
		if l.links(c) {
			links++
		}
	}
	var told []uint16
	for _, c := range l.contacts {
		if c.Folded.Clients > 0 {
			told = append(told, c.Folded.Clients)
		}
	}
	if links != popular/2 || !slices.Contains(told, 20) || !slices.Contains(told, 100) {
		t.Errorf("got %d links and the numbers of clients %v, want %d, and 20 and 100", links, told, popular/2)
	}
}

// Each server counts once in a window, and a contact that passes takes all counts.
func TestCounts(t *testing.T) {
	l := newLog(Config{Window: 6 * time.Hour})
	listed := page(0, 0, 0)
	listed.Listed = true
	l.links(listed)
	for _, at := range []int{minute, 17 * minute, 2 * hour} {
		l.browse(0, 1, 1000, at)
	}
	l.links(listed)
	if servers, twoWay, oneWay := l.told(); servers != 1000 || twoWay != 1000 || oneWay != 0 || len(l.contacts) > 12 {
		t.Errorf("got %d servers, %d two-way and %d one-way in %d contacts; want 1000, 1000 and 0 in 12 at most", servers, twoWay, oneWay, len(l.contacts))
	}
	l.browse(0, 1, 1000, 7*hour)
	if servers, _, _ := l.told(); servers < 1500 || servers > 2000 {
		t.Errorf("in the next window: got %d servers in all, want most of them again", servers)
	}
	if got := l.Counts(); got[Folded]+got[Kept] != 2*4002 || got[Kept] > 6 {
		t.Errorf("got %v, want 8004 records, of which 6 are kept at most", got)
	}
}

func TestDirectionsInTwoFlushes(t *testing.T) {
	l := newLog(Config{})
	l.browse(0, 0, 101, 0)
	half := func(server int, without uint8) bool {
		c := page(0, server, minute)
		c.Bits &^= without
		return l.links(c)
	}
	for server := 1000; server < 1100; server++ {
		if half(server, flow.BitIn) || half(server, flow.BitOut) {
			t.Fatalf("server %d: a half passes", server)
		}
	}
	links := 0
	for server := 2000; server < 2100; server++ {
		if half(server, flow.BitIn) {
			links++
		}
	}
	if _, twoWay, oneWay := l.told(); twoWay != 200 || oneWay+links != 100 || oneWay > 200/32 {
		t.Errorf("got %d two-way, %d one-way and %d links; want 200, and most of 100 as links", twoWay, oneWay, links)
	}
	if !half(2099, flow.BitOut) {
		t.Error("the log has one half of a visit, and does not get the other")
	}
}

// passingShare returns the share of the calls that pass, of 200 pairs with so many pauses.
func passingShare(calls int, pause func(*rand.Rand) float64) float64 {
	const pairs = 200
	rng := rand.New(rand.NewPCG(44, 3))
	passed := 0
	for range pairs {
		var k clock
		at := 0.0
		for range calls {
			at += pause(rng)
			k.call(tickOf(int64(1000 * at)))
			if k.isRegular() {
				passed++
			}
		}
	}
	return float64(passed) / float64(pairs*calls)
}

func TestClock(t *testing.T) {
	f := func(interval, jitter, loss float64, calls int, least float64) {
		t.Helper()
		got := passingShare(calls, func(rng *rand.Rand) float64 {
			pause := interval * (1 + jitter*(2*rng.Float64()-1))
			if rng.Float64() < loss {
				pause += interval
			}
			return pause
		})
		t.Logf("every %v s, jitter %v, loss %v: %.2f of %d calls", interval, jitter, loss, got, calls)
		if got < least {
			t.Errorf("every %v s, jitter %v, loss %v: %.2f of %d calls pass, want %v", interval, jitter, loss, got, calls, least)
		}
	}
	f(10, 0, 0, 100, .9)
	f(minute, .1, 0, 100, .9)
	f(5*minute, .2, .1, 100, .85)
	f(5*minute, .5, 0, 100, .7)
	f(5*minute, .5, .2, 100, .5)
	f(hour, .1, 0, 24, .75)
	f(4*hour, 0, 0, 6, .5)
	got := passingShare(200, func(rng *rand.Rand) float64 { return 10 * minute * rng.ExpFloat64() })
	t.Logf("at random: %.3f", got)
	if got > .06 {
		t.Errorf("%.3f of random calls pass, want 0.06 at most", got)
	}
}

func TestBeaconPassesForDays(t *testing.T) {
	l := newLog(Config{})
	l.links(page(0, 0, 0))
	for call := range 5 * 24 {
		if got := l.links(page(0, 1, call*hour)); !got && call >= 3 {
			t.Fatalf("call %d does not pass", call)
		}
	}
}

func TestFullTablesLetVisitsPass(t *testing.T) {
	const bound = 20_000
	l := newLog(Config{MaxBytes: bound})
	for customer := range 100 {
		l.browse(customer, 100*customer, 100, 0)
	}
	if got := l.browse(200, 0, 100, 0); got != 100 || l.Bytes() > bound*11/10 || l.Counts()[NoRoom] == 0 {
		t.Errorf("got %d of 100 visits, %d bytes and %v", got, l.Bytes(), l.Counts())
	}
	l.links(page(0, 0, day+hour))
	if got := l.browse(200, 0, 100, 2*day+2*hour); got != 1 {
		t.Errorf("two days later: got %d of 100 visits, want the first", got)
	}
}

func TestTablesFade(t *testing.T) {
	l := newLog(Config{})
	l.browse(0, 0, 1000, 0)
	full := l.Bytes()
	for at := day; at <= 2*day; at += day {
		l.links(page(0, 0, at+minute))
	}
	if l.Bytes() > full/20 {
		t.Errorf("got %d of %d bytes after two days", l.Bytes(), full)
	}
}

// households returns a flush of customers who have 400 of a million servers each.
func households(rng *rand.Rand, to []flow.Contact, customers, at int) []flow.Contact {
	for range cap(to) {
		customer := rng.IntN(customers)
		favourite := flow.MixTwice(uint64(customer), rng.Uint64N(400))
		to = append(to, page(customer, int(favourite>>8%(2<<(favourite%20))), at))
	}
	return to
}

func heapBytes() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

func TestBytesAreTheHeap(t *testing.T) {
	rng, flush := rand.New(rand.NewPCG(44, 4)), make([]flow.Contact, 0, 1000)
	before := heapBytes()
	g := New(Config{}, 1)
	for at := range 500 {
		g.Fold(households(rng, flush, 2000, 10*at))
	}
	if heap := heapBytes() - before; heap > g.Bytes()*5/4 {
		t.Errorf("the tables take %d bytes, and count %d", heap, g.Bytes())
	}
	runtime.KeepAlive(flush)
	runtime.KeepAlive(g)
}

func BenchmarkFold(b *testing.B) {
	const customers = 20_000
	rng, flush := rand.New(rand.NewPCG(44, 5)), make([]flow.Contact, 0, 10_000)
	g := New(Config{}, 1)
	at := 0
	for ; at < 500; at++ {
		g.Fold(households(rng, flush, customers, at))
	}
	for ; b.Loop(); at++ {
		b.StopTimer()
		contacts := households(rng, flush, customers, at)
		b.StartTimer()
		g.Fold(contacts)
	}
	b.ReportMetric(float64(b.N*cap(flush))/b.Elapsed().Seconds(), "contacts/s")
}

// The uploads to a gateway pass, however many of the customers are its bots. Those to a web site do not.
func TestUploads(t *testing.T) {
	const uploaders = 500
	f := func(name string, uploadersOneIn, want int, changes ...func(*flow.Contact)) {
		t.Helper()
		l, got := newLog(Config{}), 0
		for customer := range uploadersOneIn * uploaders {
			l.links(page(customer, 0, 0)) // the first visit of a customer always passes
			c := page(customer, 1, minute)
			if (customer+1)%uploadersOneIn == 0 {
				c.Out, c.In = c.In, c.Out
			}
			for _, change := range changes {
				change(&c)
			}
			if l.links(c.Flip()) {
				got++
			}
		}
		if got != want {
			t.Errorf("%s: got %d links, want %d", name, got, want)
		}
	}
	f("a gateway", 1, uploaders)
	f("a site with photos", 3, 0)
	f("one request", 1, 0, func(c *flow.Contact) { c.Out.Packets, c.Out.Bytes = 10, 14_000 })
	f("small packets", 1, 0, func(c *flow.Contact) { c.Out.Packets = 500 })
	f("a call", 1, 0, func(c *flow.Contact) { c.In = c.Out })
}

func TestMayBeGateway(t *testing.T) {
	f := func(name string, s server, want bool) {
		t.Helper()
		if got := s.mayBeGateway(5000); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
	f("too large for the search", server{clients: mostClients + 1, contentLead: -1}, false)
	f("no replies, rare", server{clients: 500}, true)
	f("no replies, popular", server{clients: 501}, false)
}
