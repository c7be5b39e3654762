package cases

import (
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

// A rule hides what it is about and no known bot, while it is there and while it
// holds for most of the group.
func TestRules(t *testing.T) {
	c := New(day)
	mesh, web, swarm := group("abcd"), group("efgh"), group("ijkl")
	mesh.Ports = []Port{{Proto: 6, Number: 179, Links: 2}, {Proto: 6, Number: 443, Links: 1}}
	web.Ports = []Port{{Proto: 6, Number: 443, Links: 2}, {Proto: 17, Number: 179, Links: 1}}
	swarm.FileSharing = true
	c.Step(1, []Group{mesh, web, swarm}, nil)
	f := func(want string, rules ...wire.Rules) {
		t.Helper()
		sources := map[string]wire.Rules{}
		for _, r := range rules {
			sources[string(rune('a'+len(sources)))] = r
		}
		c.Rule(sources)
		if got := list(c); got != want || c.CountOpen()+c.CountRuled() != 3 {
			t.Errorf("%+v: got %s, %d open, %d ruled, want %s", rules, got, c.CountOpen(), c.CountRuled(), want)
		}
	}
	routers := func(letters string) (r wire.Rules) {
		for _, l := range letters {
			r.Infrastructure = append(r.Infrastructure, wire.Host{Host: host(int(l))})
		}
		return r
	}
	bgp, https := wire.Rules{Ports: []wire.Port{{Number: 179, Proto: 6}}}, wire.Rules{Ports: []wire.Port{{Number: 443, Proto: 6}}}
	sharing := wire.Rules{FileSharing: true}
	f("1:abcd 2:efgh! 3:ijkl!", bgp)
	f("1:abcd 2:efgh 3:ijkl!", bgp, https)
	f("1:abcd! 2:efgh! 3:ijkl", sharing)
	f("1:abcd! 2:efgh 3:ijkl!", routers("aefg"))
	f("1:abcd 2:efgh 3:ijkl", routers("abcd"), https, sharing)
	f("1:abcd! 2:efgh! 3:ijkl!")

	epoch(c, "abcdmnop efgh ijKl") // the first doubled, the last has a known bot
	f("1:abcdmnop! 2:efgh 3:ijkl!", routers("abcdefghijkl"))

	// Clients of a name server are harmless with it, bots that ask it are not.
	clients := Pairs{{0, 1}, {0, 2}, {0, 3}, {0, 4}, {0, 5}, {0, 6}, {0, 7}}
	bots := Pairs{{0, 1}, {0, 2}, {1, 2}, {0, 3}, {2, 3}, {0, 4}, {3, 4}, {0, 5}, {4, 5}, {0, 6}, {5, 6}, {0, 7}, {1, 7}, {6, 7}}
	for want, pairs := range map[string]Pairs{"infrastructure": clients, "": bots} {
		c := New(day)
		g := group("abcdefgh")
		g.Pairs, g.Links = pairs, len(pairs)
		c.Step(1, []Group{g}, nil)
		if c.Rule(map[string]wire.Rules{"pop-1": routers("a")}); c.Find(1).Rule != want {
			t.Errorf("%v: got %q, want %q", pairs, c.Find(1).Rule, want)
		}
	}
}

// A person's word stands above the rules, and a rule that goes leaves it as it is.
func TestRulesAndVerdicts(t *testing.T) {
	c := New(day)
	epoch(c, "abcd")
	rules := map[string]wire.Rules{"pop-1": {Infrastructure: []wire.Host{{Host: host('a')}, {Host: host('b')}, {Host: host('c')}}}}
	f := func(want, rule string) {
		t.Helper()
		c.Rule(rules)
		if x := c.Find(1); x.State() != want || x.Rule != rule {
			t.Errorf("got %s by rule %q, want %s by %q", x.State(), x.Rule, want, rule)
		}
	}
	f(Harmless, "infrastructure")
	if err := c.Judge(1, wire.Verdict{Case: 1, Is: Botnet}); err != nil {
		t.Fatal(err)
	}
	f(Botnet, "")
	rules = nil
	f(Botnet, "")
}
