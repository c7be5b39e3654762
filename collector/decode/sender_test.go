package decode_test

import (
	"math/rand"
	"testing"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
)

// router is an exporter that tells one layout of template 256. All layouts
// have 12 bytes: no data set shows which of them it was written by.
type router struct {
	version      uint8
	port         uint16
	number, boot uint32 // boot: seconds
	layout       int
	apart        uint32 // number of its templates, 0 if they are numbered like data
}

// layouts are the orders of source, destination and packets.
var layouts = [][3]int{{0, 1, 2}, {1, 0, 2}, {2, 0, 1}, {2, 1, 0}, {0, 2, 1}, {1, 2, 0}}

// message returns a message of the router, with its template or with a record
// of n packets, or both.
func (r *router) message(second uint32, withTemplate, withData bool, n uint32) []byte {
	var sets [][]byte
	order := layouts[r.layout]
	fields := []field{{id: 8, length: 4}, {id: 12, length: 4}, {id: 2, length: 4}}
	if withTemplate {
		id := uint16(2)
		if r.version == 9 {
			id = 0
		}
		sets = append(sets, set(id, templateRecord(256, fields[order[0]], fields[order[1]], fields[order[2]])))
	}
	if withData {
		values := [][]byte{src4.AsSlice(), dst4.AsSlice(), u32(n)}
		sets = append(sets, set(256, values[order[0]], values[order[1]], values[order[2]]))
	}
	number := &r.number
	if r.apart != 0 && withTemplate {
		number = &r.apart
	}
	h := header{secs: second, uptime: (second - r.boot) * 1000, sequence: *number}
	if r.version == 9 {
		*number++
		return packet9(h, sets...)
	}
	if withData {
		*number++
	}
	return packet10(h, sets...)
}

// scene is a decoder and a clock.
type scene struct {
	tester
	second uint32
	sent   uint32
}

func newScene(t *testing.T) *scene {
	return &scene{tester: newTester(t, decode.Config{}), second: secs}
}

func (c *scene) send(r *router, withTemplate, withData bool) []flow.Record {
	c.d.SetPort(r.port)
	return c.from(exporterA, r.message(c.second, withTemplate, withData, c.sent), int64(c.second)*1000)
}

// data sends n records, a second each, and returns how many were not read as
// the router wrote them.
func (c *scene) data(r *router, n int) (wrong int) {
	for range n {
		c.second++
		c.sent++
		got := c.send(r, false, true)
		if len(got) != 1 || got[0].Src.NetIP() != src4 || got[0].Dst.NetIP() != dst4 || got[0].Packets != uint64(c.sent) {
			wrong++
		}
	}
	return wrong
}

// tell sends the router's template.
func (c *scene) tell(r *router) { c.send(r, true, false) }

// forge sends n templates of another layout from a forger that guesses.
func (c *scene) forge(random *rand.Rand, r *router, n int) {
	for range n {
		f := router{version: r.version, port: uint16(random.Uint32()), number: random.Uint32(), boot: c.second - uint32(random.Intn(1e6)), layout: (r.layout + 1) % len(layouts)}
		c.send(&f, true, false)
	}
}

// A template of another layout under a known id holds at once if the exporter
// sent it (RFC 7011 §8.4), and never if somebody else did: not one record is
// lost or read by the wrong layout.
func TestTemplateChanges(t *testing.T) {
	for _, version := range []uint8{9, 10} {
		f := func(what string, play func(c *scene, r *router, random *rand.Rand) (wrong int)) {
			t.Helper()
			c, random := newScene(t), rand.New(rand.NewSource(1))
			r := &router{version: version, port: 5000, number: 100_000, boot: secs - 500_000}
			c.tell(r)
			if wrong := c.data(r, 100) + play(c, r, random); wrong != 0 {
				t.Errorf("version %d, %s: %d records lost or read by the wrong layout", version, what, wrong)
			}
		}
		change := func(c *scene, r *router) {
			r.layout = (r.layout + 2) % len(layouts)
			c.tell(r)
		}
		restart := func(c *scene, r *router) {
			r.number, r.boot = 0, c.second
			change(c, r)
		}
		f("changed", func(c *scene, r *router, _ *rand.Rand) int {
			change(c, r)
			return c.data(r, 100)
		})
		f("changed after loss", func(c *scene, r *router, _ *rand.Rand) int {
			r.number += 100_000
			change(c, r)
			return c.data(r, 100)
		})
		f("restarted", func(c *scene, r *router, _ *rand.Rand) int {
			restart(c, r)
			return c.data(r, 500)
		})
		f("restarted on another port", func(c *scene, r *router, _ *rand.Rand) int {
			r.port++
			restart(c, r)
			return c.data(r, 500)
		})
		f("restarted after the collector's clock was ahead", func(c *scene, r *router, _ *rand.Rand) int {
			c.second += 1e6
			wrong := c.data(r, 10)
			c.second -= 1e6
			r.port++
			restart(c, r)
			c.data(r, 1)
			r.number += 1e6 // a burst of loss: a new sender, who told no template
			return wrong + c.data(r, 10)
		})
		f("two forged", func(c *scene, r *router, random *rand.Rand) int {
			c.forge(random, r, 2)
			return c.data(r, 100)
		})
		f("a forger who goes on", func(c *scene, r *router, _ *rand.Rand) int {
			forger := router{version: version, port: 5000, number: 7, boot: secs, layout: 1}
			wrong := 0
			for range 100 {
				c.tell(&forger)
				wrong += c.data(r, 1)
			}
			return wrong
		})
		f("a forger who knows all but the port", func(c *scene, r *router, _ *rand.Rand) int {
			forger := *r
			forger.port, forger.layout = 6000, 1
			c.tell(&forger)
			return c.data(r, 100)
		})
		f("a flood", func(c *scene, r *router, random *rand.Rand) int {
			wrong := 0
			for range 300 {
				c.forge(random, r, 20)
				wrong += c.data(r, 1)
			}
			change(c, r)
			return wrong + c.data(r, 10)
		})
		f("forged while the router is silent", func(c *scene, r *router, random *rand.Rand) int {
			c.second += 600
			c.forge(random, r, 2)
			return c.data(r, 100)
		})
		f("forged, then restarted, then forged", func(c *scene, r *router, random *rand.Rand) int {
			c.forge(random, r, 2)
			restart(c, r)
			wrong := c.data(r, 5)
			c.forge(random, r, 50)
			return wrong + c.data(r, 200)
		})
		f("two routers behind one address", func(c *scene, r *router, _ *rand.Rand) int {
			other := &router{version: version, port: 5000, number: 3_000_000_000, boot: secs - 100, layout: 3}
			c.tell(other)
			wrong := 0
			for range 200 {
				wrong += c.data(r, 1) + c.data(other, 1)
			}
			return wrong
		})
	}
}

// Whatever comes together of changes, restarts, loss, silence and forgery: each
// record is read as its router wrote it.
func TestTemplateChangesAtRandom(t *testing.T) {
	for seed := range int64(60) {
		random := rand.New(rand.NewSource(seed))
		c := newScene(t)
		r := &router{version: 9 + uint8(seed%2), port: 5000, number: uint32(random.Intn(1e6)), boot: secs - 500_000}
		c.tell(r)
		for range 50 {
			event := random.Intn(8)
			switch event {
			case 0, 1:
				if event == 1 {
					r.number, r.boot = 0, c.second
				}
				r.layout = random.Intn(len(layouts))
				c.tell(r)
			case 2:
				r.number += uint32(random.Intn(10_000))
			case 3:
				c.second += uint32(random.Intn(1000))
			case 4:
				c.tell(r)
			default:
				c.forge(random, r, random.Intn(4))
			}
			if wrong := c.data(r, 1+random.Intn(50)); wrong != 0 {
				t.Fatalf("seed %d: after event %d %d records are lost or read by the wrong layout", seed, event, wrong)
			}
		}
	}
}

// H3C and Huawei number their templates apart from their data, and some
// exporters' numbers follow no rule: a change holds for all that they send.
func TestTemplatesOfOddNumbers(t *testing.T) {
	for _, version := range []uint8{9, 10} {
		f := func(what string, r *router, odd func()) {
			t.Helper()
			c := newScene(t)
			r.version, r.boot = version, secs-500_000
			c.data(r, 3) // wait for the template
			wrong := 0
			for range 10 {
				odd()
				c.tell(r)
				for range 100 {
					odd()
					wrong += c.data(r, 1)
				}
				r.layout = (r.layout + 1) % len(layouts)
			}
			if wrong != 0 {
				t.Errorf("version %d, %s: %d records lost or read by the wrong layout", version, what, wrong)
			}
		}
		f("templates numbered apart", &router{number: 60_342_277, apart: 2855}, func() {})
		random, r := rand.New(rand.NewSource(1)), &router{}
		f("any number", r, func() { r.number = random.Uint32() })
		f("no number", &router{}, func() {})
		r = &router{}
		f("always the same", r, func() { r.number = 0 })
	}
}

// What a sender told is forgotten with its domain, of which an address has 256:
// the next one there is somebody else.
func TestTemplatesOfForgottenDomain(t *testing.T) {
	x := newTester(t, decode.Config{})
	from := func(port uint16, domain uint32, sets ...[]byte) []flow.Record {
		x.d.SetPort(port)
		return x.decode(packet10(header{secs: secs, domain: domain}, sets...))
	}
	from(666, 1, set(2, templateRecord(256, pair4[1], pair4[0]))) // forged
	from(5000, 1, set(2, templateRecord(256, pair4...)))
	for domain := range uint32(300) {
		from(666, 1000+domain)
	}
	if got := from(5000, 1, set(256, bytes4)); len(got) != 1 || got[0].Src.NetIP() != src4 {
		t.Errorf("got %+v, want a record from %v", got, src4)
	}
}

// In a session over TCP nobody else can speak: a change holds at once, whatever
// the numbers are.
func TestTemplateChangesInSession(t *testing.T) {
	x := newTester(t, decode.Config{})
	x.d.SetSession(1)
	x.decode(packet10(header{secs: secs}, set(2, templateRecord(256, pair4...))))
	if n := len(x.decode(packet10(header{secs: secs, sequence: 1 << 31}, set(2, templateRecord(256, pair4[1], pair4[0])), set(256, bytes4)))); n != 1 {
		t.Errorf("got %d records, want 1", n)
	}
}

// Two senders that interleave their numbers are a fork; one that restarts is
// not.
func TestFork(t *testing.T) {
	for name, proto := range protocols {
		f := func(what string, want uint64, steps ...step) {
			t.Helper()
			x := newTester(t, decode.Config{})
			for _, s := range steps {
				x.from(exporterA, proto.packet(s), now+s.ms)
			}
			if got := x.d.Stats().Forks; got != want || x.d.Exporters(nil)[0].Forks != want {
				t.Errorf("%s, %s: got %d forks, want %d", name, what, got, want)
			}
		}
		u := uint32(1)
		if proto.perRecord {
			u = 6
		}
		a := func(k uint32) step { return step{1000 + k*u, u, 1000, 0} }
		b := func(k uint32) step { return step{3_000_000_000 + k*u, u, 1000, 0} }
		f("steady", 0, steady(1000, u, 100)...)
		f("restarted", 0, a(0), a(1), b(0), b(1), b(2))
		f("restarted twice", 0, a(0), b(0), step{6_000_000, u, 1000, 0})
		f("one forged packet", 1, a(0), a(1), b(0), a(2), a(3))
		f("interleaved", 4, a(0), b(0), a(1), b(1), a(2), b(2))
	}
}
