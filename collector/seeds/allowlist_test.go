package seeds

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The hosts of a prefix that the log has no room for are exempt once they are seen, and stay so over a
// restart and a key rotation.
func TestLargeExemptPrefix(t *testing.T) {
	if testing.Short() {
		t.Skip("expands a large prefix in one goroutine")
	}
	log, old, rotated := memlog.New(), permuter(t, 1), permuter(t, 2)
	h := Harmless{Exempt: Exempt{"spam": prefixes(t, "2001:db8:5::/48", "192.0.2.25"), "scan": prefixes(t, "10.0.0.0/8")}}
	address := func(text string) flow.Addr { return flow.AddrFrom(netip.MustParseAddr(text)) }
	exempt := func(kind string) []wire.Host {
		t.Helper()
		last, _ := log.Last(t.Context(), wire.RulesKey("pop-1"))
		rules, err := wire.ReadControl(last.Message)
		if err != nil {
			t.Fatal(err)
		}
		return rules.(wire.Rules).Exempt[kind]
	}
	see := func(k *Known, hosts ...flow.Addr) {
		t.Helper()
		w, done := k.Watch(old)
		for _, a := range hosts {
			w.Name(new(flow.Host), &a)
		}
		done()
		if err := k.Tell(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	relay := address("2001:db8:5:7::25")
	k := NewKnown(log, "pop-1")
	if err := k.UseRules(t.Context(), h, old); err != nil {
		t.Fatal(err)
	}
	see(k, relay, address("2001:db8:6::1"))
	if got := exempt("spam"); len(got) != 2 || !slices.Contains(got, wire.Host{Host: old.Host(relay), Generation: 1}) || len(exempt("scan")) > 0 {
		t.Errorf("got %v, want the relay that was seen and the one that is named", got)
	}

	k = NewKnown(log, "pop-1")
	if err := k.UseRules(t.Context(), h, rotated, old); err != nil {
		t.Fatal(err)
	}
	if got := exempt("spam"); len(got) != 4 || !slices.Contains(got, wire.Host{Host: rotated.Host(relay), Generation: 2}) {
		t.Errorf("after a restart: got %v, want both relays by both pseudonyms", got)
	}

	var scanners []flow.Addr
	for _, e := range hosts(maxExempt, "10.0.0.0", Entry{}) {
		scanners = append(scanners, flow.AddrFrom(e.Prefix.Addr()))
	}
	see(k, scanners...)
	if told := len(exempt("scan")) + len(exempt("spam")); told != wire.MaxSeeds || !k.TooManyExempt() {
		t.Errorf("with too many hosts: got %d pseudonyms and a warning: %t, want a full message and a warning", told, k.TooManyExempt())
	}
}
