package seeds

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

func prefixes(t *testing.T, texts ...string) (ps []config.Prefix) {
	t.Helper()
	for _, text := range texts {
		var p config.Prefix
		if err := p.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
		ps = append(ps, p)
	}
	return ps
}

// A prefix stands for each of its hosts, and what has not changed is not told again.
func TestInfrastructure(t *testing.T) {
	log := memlog.New()
	f := func(ipv6Prefix int, want []string, infrastructure ...string) {
		t.Helper()
		p, err := pseudonym.NewPermuter([16]byte{1}, [16]byte{2}, 3, ipv6Prefix)
		if err != nil {
			t.Fatal(err)
		}
		h := Harmless{Infrastructure: prefixes(t, infrastructure...)}
		for range 2 {
			if err := h.Publish(t.Context(), log, "pop-1", p); err != nil {
				t.Fatal(err)
			}
		}
		entries := log.Entries()
		c, err := wire.ReadControl(entries[len(entries)-1].Message)
		if err != nil || len(entries) > 1 && string(entries[len(entries)-2].Payload) == string(entries[len(entries)-1].Payload) {
			t.Fatalf("%v: told twice, or %v", infrastructure, err)
		}
		got := map[flow.Host]bool{}
		for _, x := range c.(wire.Rules).Infrastructure {
			got[x.Host] = x.Generation == 3
		}
		for _, a := range want {
			if !got[p.Host(flow.AddrFrom(netip.MustParseAddr(a)))] {
				t.Errorf("%v: %s is missing", infrastructure, a)
			}
		}
		if len(got) != len(want) {
			t.Errorf("%v: got %d hosts, want %d", infrastructure, len(got), len(want))
		}
	}
	f(64, []string{"192.0.2.1", "10.0.0.4", "10.0.0.5", "10.0.0.6", "10.0.0.7"}, "192.0.2.1", "10.0.0.4/30", "10.0.0.5")
	f(64, []string{"2001:db8:0:4::9", "2001:db8:0:5::", "2001:db8:0:6::", "2001:db8:0:7::"}, "2001:db8:0:4::/62", "2001:db8:0:6::1")
	f(57, []string{"2001:db8::", "2001:db8:0:80::", "2001:db8:0:100::1", "2001:db8:0:180::"}, "2001:db8::/55")
	f(128, []string{"2001:db8::2", "2001:db8::3"}, "2001:db8::2/127")
	f(64, nil)
}

func TestHarmlessBounds(t *testing.T) {
	f := func(h Harmless, want string) {
		t.Helper()
		if err := h.Validate(64); (err == nil) != (want == "") || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", h, err, want)
		}
	}
	f(Harmless{Infrastructure: prefixes(t, "10.0.0.0/16")}, "")
	f(Harmless{Infrastructure: prefixes(t, "2001:db8::/48")}, "")
	f(Harmless{Infrastructure: prefixes(t, "10.0.0.0/16", "192.0.2.1")}, "infrastructure: more than 65536 hosts after adding 192.0.2.1")
	f(Harmless{Infrastructure: prefixes(t, "::/0", "0.0.0.0/0")}, "infrastructure: ")
	f(Harmless{Ports: make([]wire.Port, wire.MaxPorts+1)}, "ports: 1025")
	f(Harmless{Exempt: Exempt{"scan": prefixes(t, "10.0.0.0/17")}}, "")
	f(Harmless{Exempt: Exempt{"scan": prefixes(t, "10.0.0.0/17"), "spam": prefixes(t, "2001:db8::/32")}}, "")
}

func TestExempt(t *testing.T) {
	log, old, now := memlog.New(), permuter(t, 1), permuter(t, 2)
	h := Harmless{Exempt: Exempt{"spam": prefixes(t, "192.0.2.25"), "scan": prefixes(t, "10.0.0.0/30", "10.0.0.1"), "c2": nil}}
	if err := h.Publish(t.Context(), log, "pop-1", now, old); err != nil {
		t.Fatal(err)
	}
	c, err := wire.ReadControl(log.Entries()[0].Message)
	if err != nil {
		t.Fatal(err)
	}
	relay := flow.AddrFrom(netip.MustParseAddr("192.0.2.25"))
	want := []wire.Host{{Host: now.Host(relay), Generation: 2}, {Host: old.Host(relay), Generation: 1}}
	if got := c.(wire.Rules).Exempt; len(got) != 2 || len(got["scan"]) != 2*4 || !slices.Equal(got["spam"], want) {
		t.Errorf("got %v, want 4 scanners and the relay, each by both pseudonyms", got)
	}
}
