package seeds

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestRoles(t *testing.T) {
	f := func(role wire.Role, text, want, warning string) {
		t.Helper()
		path := filepath.Join(t.TempDir(), "feed")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var got, warnings []string
		loader := Loader{Now: time.Now(), Warn: func(err error) { warnings = append(warnings, err.Error()) }}
		loaded := loader.Load(Feeds{"f": {Path: path, Role: role}})
		entries, err := loaded.Lists["f"], loaded.Err
		for _, e := range entries {
			got = append(got, fmt.Sprintf("%v %s:%d:%s", e.Prefix, e.Role, e.Port, e.Family))
		}
		said := strings.Join(warnings, "\n")
		if err != nil || strings.Join(got, ", ") != want || !strings.Contains(said, warning) || warning == "" && said != "" {
			t.Errorf("%q as %q:\ngot  %s (%q, %v)\nwant %s (%q)", text, role, strings.Join(got, ", "), said, err, want, warning)
		}
	}
	const stated = `{"source.ip":"192.0.2.1","source.port":443,"classification.type":"c2-server","malware.name":"win.cobalt_strike"}
{"source.ip":"192.0.2.2","classification.type":"infected-system","malware.name":"seen at 192.0.2.9"}
{"source.ip":"192.0.2.3","classification.type":"scanner"}
{"source.ip":"192.0.2.4","source.port":80,"classification.type":"malware-distribution"}
{"source.ip":"192.0.2.5","classification.type":"blacklist"}
`
	const first = "192.0.2.1/32 c2:443:cobalt-strike, 192.0.2.2/32 infected:0:, 192.0.2.3/32 infected:0:, 192.0.2.4/32 :0:, "
	f(wire.C2, stated, first+"192.0.2.5/32 c2:0:", "")
	f("", stated, first+"192.0.2.5/32 :0:", "")
	f(wire.Infected, stated, "192.0.2.2/32 infected:0:, 192.0.2.3/32 infected:0:", "")
	f(wire.C2, "192.0.2.1:23\n192.0.2.1:666\n198.18.0.0/20\n", "192.0.2.1/32 c2:23:, 192.0.2.1/32 c2:666:, 198.18.0.0/20 c2:0:", "")

	const server = "192.0.2.1/32 c2:0:"
	f(wire.C2, "192.0.2.1\n192.0.2.1\n0.0.0.0/0\n", server, "a prefix shorter than /8")
	f(wire.C2, "192.0.2.1\n44.0.0.0/8\n198.18.0.0/19\n2001:db8::/47\n", server, "a prefix shorter than /20, or /48 for IPv6 (3 in all)")
	f(wire.C2, "192.0.2.1\n10.0.0.1\n100.64.0.0/24\n64:ff9b::c000:201\nfd00::1\n", server, "special-purpose address (4 in all)")
	f(wire.C2, "192.0.2.1\n8.8.8.8:53\n", server, "a public DNS resolver")
	f(wire.Infected, "100.64.0.7\n10.0.0.0/8\n", "100.64.0.7/32 infected:0:, 10.0.0.0/8 infected:0:", "")
	f("", `{"source.ip":"10.0.0.1","source.port":443,"classification.type":"c2-server"}`, "10.0.0.1/32 :0:", "special-purpose")
}

func permuter(t *testing.T, g flow.Generation) *pseudonym.Permuter {
	t.Helper()
	p, err := pseudonym.NewPermuter([16]byte{byte(g)}, [16]byte{2}, g, 64)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// hosts returns n entries like e, from its address on.
func hosts(n int, first string, e Entry) (list []Entry) {
	for a := netip.MustParseAddr(first); len(list) < n; a = a.Next() {
		e.Prefix = netip.PrefixFrom(a, 32)
		list = append(list, e)
	}
	return list
}

// flush shows some hosts to k, and returns the seeds that the log has then.
func flush(t *testing.T, k *Known, p *pseudonym.Permuter, seen ...Entry) []wire.Seed {
	t.Helper()
	w, done := k.Watch(p)
	for _, e := range seen {
		a := flow.AddrFrom(e.Prefix.Addr())
		w.Name(new(flow.Host), &a)
	}
	done()
	if err := k.Tell(t.Context()); err != nil {
		t.Fatal(err)
	}
	last, err := k.log.Last(t.Context(), wire.SeedsKey(k.collector))
	if err != nil {
		t.Fatal(err)
	}
	c, err := wire.ReadControl(last.Message)
	if err != nil {
		t.Fatal(err)
	}
	return c.(wire.Seeds).Hosts
}

// A C2 server of a large feed is a seed on each of its ports once it was seen, after however many
// infected hosts, and stays one over a restart and a key rotation.
func TestC2ServersComeFirst(t *testing.T) {
	if testing.Short() {
		t.Skip("feeds that are too large for the log")
	}
	long, old, rotated, log := strings.Repeat("x", wire.MaxName), permuter(t, 1), permuter(t, 2), memlog.New()
	servers := hosts(wire.MaxSeeds+1, "198.18.0.0", Entry{Role: wire.C2, Port: 443, Family: "emotet"})
	drones := hosts(2*wire.MaxSeeds, "100.64.0.0", Entry{Role: wire.Infected, Family: long})
	lists := Lists{"c2": append(servers, Entry{Prefix: servers[7].Prefix, Role: wire.C2, Port: 8080, Family: "qakbot"}), long: drones}
	f := func(p *pseudonym.Permuter, seeds []wire.Seed) {
		t.Helper()
		host := p.Host(flow.AddrFrom(servers[7].Prefix.Addr()))
		want := []wire.Seed{
			{Host: host, Generation: p.Generation(), Feed: "c2", Role: wire.C2, Port: 443, Family: "emotet"},
			{Host: host, Generation: p.Generation(), Feed: "c2", Role: wire.C2, Port: 8080, Family: "qakbot"},
		}
		n := len(seeds)
		if got := slices.DeleteFunc(seeds, func(s wire.Seed) bool { return s.Role != wire.C2 }); !slices.Equal(got, want) || n < 40_000 {
			t.Errorf("got %v among %d seeds, want %v in a full message", got, n, want)
		}
	}
	k := NewKnown(log, "pop-1")
	if err := k.Use(t.Context(), lists, old); err != nil {
		t.Fatal(err)
	}
	f(old, flush(t, k, old, append(slices.Clip(drones), servers[7])...))
	f(old, flush(t, k, old, drones[wire.MaxSeeds:]...))
	k = NewKnown(log, "pop-1")
	if err := k.Use(t.Context(), lists, rotated, old); err != nil {
		t.Fatal(err)
	}
	f(rotated, flush(t, k, rotated))
}

func TestC2FeedsAreToldWholeFirst(t *testing.T) {
	got := toldWhole(Lists{
		"c2":     hosts(30_000, "198.18.0.0", Entry{Role: wire.C2}),
		"drones": hosts(20_000, "100.64.0.0", Entry{Role: wire.Infected}),
		"own":    hosts(100, "100.64.0.0", Entry{}),
		"large":  hosts(40_000, "198.19.0.0", Entry{Role: wire.C2}),
	}, 64)
	if !got["c2"] || got["drones"] || !got["own"] || got["large"] {
		t.Errorf("got %v, want c2 and own", got)
	}
}
