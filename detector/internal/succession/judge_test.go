package succession

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// The window of the tests is a day of slices of five minutes. Something moves in the slice moved.
const oldest, moved flow.Slice = 1000, 1200

const c2Port, otherPort = 5976, 3333

func host(n int) flow.Host {
	var h flow.Host
	h.Pseudonym[0], h.Pseudonym[1] = byte(n>>8), byte(n)
	return h
}

// uses returns those of the customers from..to-1, with one connection in each slice. The bots are 0 to 29.
func uses(from, to int, port uint16, first, last flow.Slice) (all []Use) {
	for n := from; n < to; n++ {
		all = append(all, Use{
			Client: host(n), First: first, Last: last, Connections: uint32(last - first + 1), Service: finding.Service{Proto: finding.TCP, Port: port},
		})
	}
	return all
}

func server(n int, parts ...[]Use) Server {
	return Merge([]Server{{Host: host(n), Uses: slices.Concat(parts...)}})[0]
}

// botnet returns one with some listed servers, as it is in a slice.
func botnet(now flow.Slice, listed ...Server) Botnet {
	b := Botnet{Bots: Clients{}, Confirmed: oldest + 10, Window: Window{oldest, now}, Before: map[flow.Host]Known{}}
	for _, s := range listed {
		clients := s.clients(b.Window)
		began, _ := s.Span()
		b.Listed = append(b.Listed, Listed{clients, began})
		b.Services = append(b.Services, s.Services()...)
		b.Unseen = s.Pace(b.Window).Unseen
		for h, c := range clients {
			if c.Last > b.Bots[h].Last {
				b.Bots[h] = c
			}
		}
	}
	return b
}

func TestJudge(t *testing.T) {
	const now = moved + 12
	left := server(900, uses(0, 30, c2Port, oldest, moved))
	live := server(900, uses(0, 30, c2Port, oldest, now))
	next := func(port uint16, more ...[]Use) Server {
		return server(901, append(more, uses(0, 30, port, moved, now))...)
	}
	// f judges the first of the other servers. The person has left out the rest.
	f := func(name string, want Standing, b Botnet, others ...Server) {
		t.Run(name, func(t *testing.T) {
			b.Others = others
			for _, s := range others[1:] {
				b.Before[s.Host] = Known{Standing: Declined}
			}
			if got := b.Judge()[0]; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
	f("all bots move", Successor, botnet(now, left), next(c2Port))
	f("to another port", Successor, botnet(now, left), next(otherPort))
	f("with a new bot", Successor, botnet(now, left), next(c2Port, uses(100, 101, c2Port, moved+5, now)))
	f("half move", Successor, botnet(now, server(900, uses(0, 15, c2Port, oldest, moved), uses(15, 30, c2Port, oldest, now))),
		server(901, uses(0, 15, c2Port, moved, now)))
	f("a few move, and keep the port", Successor, botnet(now, left), server(901, uses(0, 4, c2Port, moved, now)))
	f("one of two servers moves", Successor, botnet(now, left, server(902, uses(0, 30, 8080, oldest, now))), next(c2Port))
	f("a second server after a move", Unrelated, botnet(now, server(900, uses(0, 30, c2Port, oldest, 1100)), server(902, uses(0, 30, c2Port, 1100, now))), next(443))

	f("too early", Pending, botnet(moved+1, left), server(901, uses(0, 30, c2Port, moved, moved+1)))
	f("beside the C2 server", Unrelated, botnet(now, live), next(c2Port))
	f("used once, as a loader is", Unrelated, botnet(now, left), server(901, uses(0, 20, 80, moved, moved), uses(20, 30, 80, now, now)))
	f("a few friends", Unrelated, botnet(now, left), server(901, uses(0, 4, 27015, moved, now)))
	fleet := botnet(now, left)
	for port := range uint16(FleetSize) {
		fleet.Services = append(fleet.Services, finding.Service{Proto: finding.TCP, Port: 27000 + port})
	}
	f("a few friends, on one of a fleet's ports", Unrelated, fleet, server(901, uses(0, 4, 27015, moved, now)))
	f("used before", Unsure, botnet(now, left), server(901, uses(0, 30, otherPort, moved-20, now)))
	f("used before, by others too", UsedBefore, botnet(now, left), server(901, uses(0, 38, otherPort, oldest, now)))
	f("as old as the window", Unsure, botnet(now, server(900, uses(0, 30, c2Port, oldest-5, oldest))), server(901, uses(0, 30, otherPort, oldest, now)))
	f("clients of its own", UnsureWithOthers, botnet(now, left), next(c2Port, uses(100, 108, c2Port, moved, now)))
	f("mostly others", OwnClients, botnet(now, live), next(otherPort, uses(100, 145, otherPort, moved, now)))
	hidden := next(443)
	hidden.Hidden = 20
	f("folded visitors", UnsureWithOthers, botnet(now, left), hidden)
	f("no port", Unsure, botnet(now, left), next(0))
	f("long after the takedown", Unsure, botnet(now, server(900, uses(0, 30, c2Port, 500, 600))), next(c2Port))
	blurred := botnet(now, left)
	blurred.Unseen = 1
	f("most bots unseen", Unsure, blurred, next(c2Port))
	// The bots are seen every 20 slices. Nothing was exported for long after their first ones at the new server.
	slow := botnet(moved+50, left)
	for h := range slow.Bots {
		slow.Bots[h] = Client{Last: moved, Pause: 20}
	}
	f("an outage", Pending, slow, server(901, uses(0, 30, otherPort, moved, moved+2)))

	tried := server(900, uses(0, 30, c2Port, oldest, now))
	for i := range tried.Uses {
		tried.Uses[i].Answered = moved
	}
	retrying := botnet(now, tried)
	retrying.Bots = tried.WithoutRetries(retrying.Bots)
	f("a fallback", Successor, retrying, next(c2Port))
	f("a check of the connection", UnsureAfterNotice, retrying, next(80))

	// leaving returns the botnet after its first bots have left a server on a port. The first of these are treated.
	leaving := func(port uint16, bots, treated int) Botnet {
		b := botnet(now, server(900, uses(0, bots, port, oldest, moved), uses(bots, 30, port, oldest, now)))
		for n := range treated {
			b.Bots[host(n)] = Client{Last: moved, Pause: 1, Treated: moved}
		}
		return b
	}
	arrived := func(port uint16, bots int) Server { return server(901, uses(0, bots, port, moved, now)) }
	f("cleaned bots", AfterNotice, leaving(c2Port, 10, 10), arrived(otherPort, 10))
	f("cleaned bots keep the port", UnsureAfterNotice, leaving(c2Port, 10, 10), arrived(c2Port, 10))
	f("false claims beside witnesses", Successor, leaving(c2Port, 30, 25), next(c2Port))
	f("two witnesses", Unsure, leaving(c2Port, 4, 2), arrived(c2Port, 4))
	f("most owners claim their update", UnsureAfterNotice, leaving(c2Port, 30, 25), next(otherPort))
	f("some owners update without a word", UnsureAfterNotice, leaving(c2Port, 15, 0), arrived(otherPort, 15))
	f("the page of an unknown garden", UnsureAfterNotice, leaving(c2Port, 30, 0), next(443))
	f("a web server moves", Successor, leaving(443, 30, 0), next(443))
	f("the last two bots", Unsure, leaving(c2Port, 30, 0), arrived(c2Port, 2))
	f("two former bots on another port", Unrelated, leaving(c2Port, 30, 0), arrived(otherPort, 2))
	f("two of many bots", Unrelated, leaving(c2Port, 2, 0), arrived(c2Port, 2))

	called := botnet(now, left)
	called.Before[host(901)] = Known{Standing: Unsure}
	f("visitors come after the case has reopened", UnsureWithOthers, called, server(901, uses(0, 90, 443, oldest, now)))

	short := botnet(now, left)
	short.Oldest = moved + 5
	f("born before a short window", Unsure, short, server(901, uses(0, 30, c2Port, short.Oldest, now)))
	short.Before[host(901)] = Known{Pending, moved}
	f("pending since then", Successor, short, server(901, uses(0, 30, c2Port, short.Oldest, now)))

	pool := func(port uint16, miners int) Server { return server(903, uses(0, 30+miners, port, oldest, moved)) }
	f("the pool moves", Heir, botnet(now, live), next(c2Port), pool(otherPort, 0))
	f("both move: the pool's port", Heir, botnet(now, left), next(otherPort), pool(otherPort, 0))
	f("both move: the C2 port", Successor, botnet(now, left), next(c2Port), pool(otherPort, 0))
	f("both move: the pool's clients", Heir, botnet(now, left), next(c2Port, uses(30, 33, c2Port, moved, now)), pool(c2Port, 3))
	f("both move: not the pool's clients", Successor, botnet(now, left), next(c2Port), pool(c2Port, 8))
	f("both move: nothing tells", Unsure, botnet(now, left), next(c2Port), pool(c2Port, 1))

	for _, before := range []Standing{Declined, UsedBefore, OwnClients, Heir, UnsureWithOthers, UnsureAfterNotice} {
		b := botnet(now, left)
		b.Before[host(901)] = Known{Standing: before}
		f("once "+string(before), before, b, next(c2Port))
	}
}

// sampled returns the uses of some customers that are seen at random, with a mean pause.
func sampled(rng *rand.Rand, from, to int, port uint16, first, last flow.Slice, pause float64) (all []Use) {
	for n := from; n < to; n++ {
		for at := float64(first) + rng.ExpFloat64()*pause; at < float64(last+1); at += rng.ExpFloat64() * pause {
			u := uses(n, n+1, port, flow.Slice(at), flow.Slice(at))[0]
			u.IsSampled = true
			all = append(all, u)
		}
	}
	return all
}

// A keepalive each minute is seen every 66 slices at 1:1000. The C2 server or a pool that only bots use gets a new address.
func TestJudgeSampled(t *testing.T) {
	const pause, seeds = 66, 100
	followed := 0
	for seed := range uint64(seeds) {
		rng := rand.New(rand.NewPCG(seed, 0))
		for _, c2Moves := range []bool{true, false} {
			standing := Unrelated
			for now := moved + 6; now < moved+120 && standing != Successor; now += 12 {
				c2 := server(900, sampled(rng, 0, 100, c2Port, oldest, map[bool]flow.Slice{true: moved, false: now}[c2Moves], pause))
				b := botnet(now, c2)
				b.Others = []Server{server(901, sampled(rng, 0, 100, c2Port, moved, now, pause))}
				standing = b.Judge()[0]
			}
			if standing == Successor && !c2Moves {
				t.Errorf("seed %d: a server beside the C2 server has inherited its listing", seed)
			}
			if standing == Successor {
				followed++
			}
		}
	}
	if followed < seeds*95/100 {
		t.Errorf("followed %d of %d moves, want 95 %%", followed, seeds)
	}
}

// At 1:1000, retries of a dead server look like its use, and a few cleaned bots like a part of the botnet.
func TestSampledDoubts(t *testing.T) {
	const pause, now = 66, moved + 144
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		b := botnet(now, server(900, sampled(rng, 0, 30, c2Port, oldest, now, pause)))
		b.Others = []Server{server(901, sampled(rng, 0, 30, c2Port, moved, now, pause))}
		if got := b.Judge()[0]; !got.NeedsDecision() {
			t.Errorf("seed %d: got %q for a move with retries, want a decision", seed, got)
		}

		b = botnet(now, server(900, sampled(rng, 0, 30, c2Port, oldest, moved, pause)))
		for h, bot := range b.Bots {
			bot.Treated = moved
			b.Bots[h] = bot
		}
		b.Others = []Server{server(901, sampled(rng, 0, 30, otherPort, moved, now, pause))}
		if got := b.Judge()[0]; got != AfterNotice {
			t.Errorf("seed %d: got %q for cleaned bots, want %q", seed, got, AfterNotice)
		}
	}
}

func TestPace(t *testing.T) {
	const pause = 66
	w := Window{oldest, oldest + 287}
	s := server(900, sampled(rand.New(rand.NewPCG(1, 0)), 0, 1000, c2Port, w.Oldest+1, w.Now, pause))
	missed := float64(1000-len(s.Uses)) / float64(len(s.Uses))
	if p := s.Pace(w); math.Abs(p.Pause-pause) > pause/10 || math.Abs(p.Unseen-missed) > 0.01 {
		t.Errorf("got %+v, want a pause of %d and %.3f unseen", p, pause, missed)
	}
	for i := range s.Uses { // the links are five days old
		s.Uses[i].First = w.Oldest
		s.Uses[i].Connections *= 5
	}
	if p := s.Pace(w); math.Abs(p.Pause-pause) > pause/4 {
		t.Errorf("old links: got %+v, want a pause of %d", p, pause)
	}
	once := server(900, uses(0, 30, c2Port, moved, moved))
	if p := once.Pace(w); p != (Pace{Pause: 288}) {
		t.Errorf("one sighting: got %+v, want the window", p)
	}
}

// A few former bots among the clients of the next tenant do not keep a server alive.
func TestLastWith(t *testing.T) {
	left := server(900, uses(0, 30, c2Port, oldest, moved))
	bots := left.clients(Window{oldest, moved})
	f := func(returned int, want flow.Slice) {
		t.Helper()
		s := server(900, left.Uses, uses(0, returned, c2Port, moved+50, moved+50), uses(100, 160, c2Port, moved+50, moved+60))
		if got := s.LastWith(bots); got != want {
			t.Errorf("%d of 30 bots: got slice %d, want %d", returned, got, want)
		}
	}
	f(5, moved)
	f(6, moved+50)
}
