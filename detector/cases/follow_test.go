package cases

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const cameras = "abcdefghij"

// network gives a desk the epochs of customers that use servers on TCP 443. Its window is a day.
type network struct {
	*desk
	links map[[2]byte]succession.Use // by server and client
}

// newNetwork returns one in which a verdict lists the cameras' server x for some days.
func newNetwork(t *testing.T, days int) network {
	n := network{&desk{New(day), t}, map[[2]byte]succession.Use{}}
	n.step(2*day, campaign(cameras+"x"))
	n.judge(wire.Verdict{Case: 1, Is: Botnet, Days: days})
	n.run(6, 'x', cameras)
	return n
}

// run lets epochs pass in which some clients use a server.
func (n network) run(epochs int, server byte, clients string) {
	for range epochs {
		now := n.At + 1
		oldest := now - day + 1
		for _, client := range []byte(clients) {
			u := n.links[[2]byte{server, client}]
			if u.Last < oldest {
				u = succession.Use{Client: named(client, 1).Host, Generation: 1, First: now, Service: finding.Service{Proto: finding.TCP, Port: 443}}
			}
			u.Last = now
			u.Connections += 10
			n.links[[2]byte{server, client}] = u
		}
		n.Advance(&result.Result{At: now, OldestSlice: oldest, EndOf: hourEnd, Botnets: []succession.Observed{n.observe(oldest)}})
		if err := n.Restore(n.Save()); err != nil {
			n.t.Fatal(err)
		}
	}
}

func (n network) observe(oldest flow.Slice) succession.Observed {
	var listed, others []succession.Server
	for link, u := range n.links {
		u.First = max(u.First, oldest)
		switch s := (succession.Server{Host: named(link[0], 1).Host, Generation: 1, Uses: []succession.Use{u}}); {
		case u.Last < oldest:
		case n.Find(1).follows(s.Host):
			listed = append(listed, s)
		default:
			others = append(others, s)
		}
	}
	return succession.Observed{Case: 1, Listed: succession.Merge(listed), Others: succession.Merge(others)}
}

func wireName(l byte) wire.Name {
	return wire.Name{Pseudonym: named(l, 1).Host.Pseudonym, Generation: 1}
}

func (n network) wall(clients string) {
	for _, l := range []byte(clients) {
		n.Stays = append(n.Stays, Stay{Host: wireName(l), From: n.At})
	}
	slices.SortFunc(n.Stays, func(a, b Stay) int { return compareStay(a, b.Host.Pseudonym) })
}

// own makes a server the operator's infrastructure.
func (n network) own(server byte) {
	n.UseShared(map[string]wire.Rules{"pop": {Infrastructure: []wire.Host{{Host: named(server, 1).Host}}}})
}

func TestGardenPageIsNoSuccessor(t *testing.T) {
	f := func(name, want string, prepare func(network)) {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t, 30)
			prepare(n)
			n.run(12, 'y', cameras)
			n.wantListed(want)
			n.judge(wire.Verdict{Case: 1, Is: Botnet})
			n.wantListed(want)
		})
	}
	f("a true move", "x:443 y:443", func(network) {})
	f("walled", "x:443", func(n network) { n.wall(cameras) })
	f("infrastructure", "x:443", func(n network) { n.own('y') })
	f("released, and seen again", "x:443 y:443", func(n network) {
		n.wall(cameras)
		for i := range n.Stays {
			n.Stays[i].To = n.At
		}
		n.run(3, 'x', cameras)
	})
}

func TestNextClientOfSilentServer(t *testing.T) {
	f := func(name, clients string, want bool, prepare func(network)) {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t, 30)
			prepare(n)
			n.run(2*day, 'x', "")
			n.run(3, 'x', clients)
			a := n.Verdicts().Admissions[finding.ListedServer{Case: 1, Server: wireName('x').Pseudonym}]
			if got := a.Admits(wireName(clients[0]).Pseudonym, n.At-2); got != want {
				t.Errorf("got the admission %t, want %t", got, want)
			}
		})
	}
	wall := func(n network) { n.wall(cameras) }
	f("a new bot", "k", true, wall)
	f("a walled bot comes back", "a", true, wall)
	f("a new tenant's crowd", "klmnopqr", false, wall)
	f("the bots left by themselves", "k", false, func(network) {})
	f("the bots are at an unknown garden's page", "k", true, func(n network) {
		n.own('y')
		n.run(6, 'y', cameras)
	})
	f("walled after they left", "k", false, func(n network) {
		n.run(8, 'x', "")
		wall(n)
	})
	f("walled after a move", "k", false, func(n network) {
		n.run(4, 'y', cameras)
		wall(n)
	})
}

// One bot is no fifth of the botnet, but all that the garden has left of it.
func TestLastFreeBotKeepsServerAlive(t *testing.T) {
	n := newNetwork(t, 30)
	n.wall(cameras[1:])
	n.run(3*day, 'x', cameras[:1])
	if got := n.Find(1).Track(named('x', 1).Host); got.Alive != n.At || got.Remaining != len(cameras) {
		t.Errorf("slice %d: got alive in %d with %d remaining bots, want now with all", n.At, got.Alive, got.Remaining)
	}
}

func TestListingLapsesUnderWalledBots(t *testing.T) {
	for _, walled := range []string{cameras, ""} {
		n := newNetwork(t, 5)
		f := func(when string, warns, alerts bool) {
			t.Helper()
			x := n.Find(1)
			level, _ := n.Calls(x)
			if (n.lapse(x) > 0) != warns || (level == finding.Likely) != alerts {
				t.Errorf("walled %q, %s: got lapse %d and %q, want a warning %t and an alert %t", walled, when, n.lapse(x), level, warns, alerts)
			}
		}
		remain := walled != ""
		n.wall(walled)
		n.run(4*day, 'x', "")
		f("before the end", remain, false)
		n.run(10*day, 'x', "")
		f("long after it", remain, remain)
		if remain {
			n.judge(wire.Verdict{Case: 1, Is: Botnet})
			n.wantListed("x:443")
			f("renewed", false, false)
		}
	}
}

// Release 0.7.0 noted no parents.
func TestOlderSuccessorsAreWithdrawn(t *testing.T) {
	n := newNetwork(t, 30)
	for _, server := range []byte("yzw") {
		n.run(6, server, cameras)
	}
	n.Find(1).changeTracks(func(t *Track) { t.Parent = flow.Host{} })
	n.run(1, 'w', cameras)
	n.wantListed("w:443 x:443 y:443 z:443")
	n.judge(wire.Verdict{Case: 1, Is: Botnet, Servers: &wire.Choice{wireName('x'), wireName('z'), wireName('w')}})
	n.run(6, 'w', cameras)
	n.wantListed("x:443")
}

// No search finds the campaign any more, but a member still uses its server.
func TestSuspectedCampaignLasts(t *testing.T) {
	f := func(name string, client byte, want bool, prepare func(*desk)) {
		t.Run(name, func(t *testing.T) {
			d, g := &desk{New(day), t}, campaign(cameras+"x")
			g.Campaign.Bots = 3
			d.step(1, g)
			d.step(1, g)
			prepare(d)
			for range 2 * day {
				server := succession.Server{Host: named('x', 1).Host, Uses: []succession.Use{{Client: named(client, 1).Host, Last: d.At}}}
				d.Advance(&result.Result{At: d.At + 1, Suspected: []succession.Server{server}})
			}
			if got := d.Suspected()[wireName('x').Pseudonym]; got != want {
				t.Errorf("got suspected %t, want %t: %s", got, want, history(d.Find(1)))
			}
		})
	}
	f("unjudged", 'a', true, func(*desk) {})
	f("only a stranger", 'k', false, func(*desk) {})
	f("postponed", 'a', true, func(d *desk) { d.judge(wire.Verdict{Case: 1, Is: Later, Days: 7}) })
	f("harmless", 'a', false, func(d *desk) { d.judge(wire.Verdict{Case: 1, Is: Harmless}) })
	f("its known bots are exempt", 'a', false, func(d *desk) {
		scanners := []wire.Host{{Host: named('a', 1).Host}, {Host: named('b', 1).Host}}
		d.UseShared(map[string]wire.Rules{"pop": {Exempt: map[string][]wire.Host{"scan": scanners}}})
	})
}

// After a lapse there is no listing to inherit. The renewal confirms the next server.
func TestMoveAfterLapse(t *testing.T) {
	n := newNetwork(t, 1)
	n.run(day, 'x', cameras)
	n.run(10*day, 'y', cameras)
	n.wantListed("")
	if x := n.Find(1); !x.Open() || !x.MayBeControlledBy(named('y', 1).Host) {
		t.Fatalf("got the state %s, want an open case that watches y: %s", x.State(), history(x))
	}
	n.judge(wire.Verdict{Case: 1, Is: Botnet})
	if !n.isListed(wireName('y').Pseudonym) {
		t.Error("the renewal does not list y")
	}
}
