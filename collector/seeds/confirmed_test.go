package seeds

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A server that a verdict lists counts as listed, by its name of this key or of the one before, until the
// verdict ends. Its held connections are oriented, whichever port is lower.
func TestUseConfirmed(t *testing.T) {
	permuter := func(g flow.Generation) *pseudonym.Permuter {
		p, err := pseudonym.NewPermuter([16]byte{byte(g)}, [16]byte{9}, g, 64)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	addr := func(text string) flow.Addr { return flow.AddrFrom(netip.MustParseAddr(text)) }
	seed := func(text string, g flow.Generation) wire.Seed {
		return wire.Seed{Host: permuter(g).Host(addr(text)), Generation: g, Port: 48101}
	}
	k := NewKnown(memlog.New(), "pop-1")
	f := func(text string, want bool) {
		t.Helper()
		w, done := k.Watch(permuter(3))
		defer done()
		if a := addr(text); w.Lists(&a) != want {
			t.Errorf("%s: got listed %t, want %t", text, !want, want)
		}
	}
	servers := []wire.Seed{seed("203.0.113.1", 3), seed("203.0.113.2", 2), seed("203.0.113.3", 1), seed("2001:db8::", 3)}
	k.UseConfirmed(servers, permuter(3), permuter(2))
	f("203.0.113.1", true)
	f("203.0.113.2", true)
	f("203.0.113.3", false)
	f("2001:db8::5", true)
	held := []flow.Record{{Src: addr("198.51.100.7"), Dst: addr("203.0.113.1"), SrcPort: 40000, DstPort: 48101, Proto: 6, TCPFlags: flow.TCPAck}}
	if k.Orient(held); held[0].Direction != flow.FromCaller {
		t.Errorf("got the direction %v, want the customer as the client", held[0].Direction)
	}
	k.UseConfirmed(nil, permuter(3))
	f("203.0.113.1", false)
}

// The log learns which servers no feed could list. A collector that restarts keeps saying so before it has read a Close.
func TestSharedServersAreTold(t *testing.T) {
	p, err := pseudonym.NewPermuter([16]byte{1}, [16]byte{9}, 1, 64)
	if err != nil {
		t.Fatal(err)
	}
	log := memlog.New()
	start := func() *Known {
		k := NewKnown(log, "pop-1")
		own := Loaded{shared: Lists{"own": {{Prefix: netip.MustParsePrefix("203.0.113.128/25")}}}}
		if err := k.UseFeeds(t.Context(), own, p); err != nil {
			t.Fatal(err)
		}
		if err := k.UseRules(t.Context(), Harmless{}, p); err != nil {
			t.Fatal(err)
		}
		return k
	}
	var asked []wire.Seed
	var shared []wire.Host
	for i, text := range []string{"203.0.113.1", "203.0.113.200", "104.21.33.7", "8.8.8.8"} {
		h := p.Host(flow.AddrFrom(netip.MustParseAddr(text)))
		asked = append(asked, wire.Seed{Host: h, Generation: 1, Port: 443})
		if i > 0 {
			shared = append(shared, wire.Host{Host: h, Generation: 1})
		}
	}
	f := func(k *Known, want []wire.Host) {
		t.Helper()
		if err := k.Tell(t.Context()); err != nil {
			t.Fatal(err)
		}
		last, _ := log.Last(t.Context(), wire.RulesKey("pop-1"))
		told, _ := wire.ReadControl(last.Message)
		if rules, _ := told.(wire.Rules); !slices.Equal(rules.Shared, want) {
			t.Errorf("got the shared servers %v, want %v", rules.Shared, want)
		}
	}
	k := start()
	k.UseConfirmed(asked, p)
	f(k, shared)
	k = start()
	f(k, shared)
	k.UseConfirmed(asked[:1], p)
	f(k, nil)
}
