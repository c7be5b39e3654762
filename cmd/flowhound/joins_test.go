package main

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// Accounting is switched on after six lines have scanned. Alice and Erin go on, and Erin's address is dismissed
// already. Bob has stopped, Carol has an IPv6 prefix, and Dave a NAT's ports. Heir got the address of a bot.
func TestOneSubscriberIsOneRow(t *testing.T) {
	x := &scanningISP{dir: t.TempDir(), rng: rand.New(rand.NewPCG(1, 2))}
	x.bng = exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "a secret of the test"}
	secret := filepath.Join(t.TempDir(), "secret")
	writeText(t, secret, x.bng.Secret)
	start := func() {
		x.appliance = startConfigured(t, x.dir, func(config string) string {
			return config + "  customers: [100.64.0.0/10, 198.51.100.0/24, 2001:db8::/40]\n" +
				fmt.Sprintf("  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}\n", x.bng.Server, secret)
		})
	}
	run := func(args ...string) string {
		t.Helper()
		status, said := invoke(t, append(args, "--server", x.http, "--key", filepath.Join(x.dir, "keys"))...)
		if status != 0 {
			t.Fatalf("%q: got status %d and %q", args, status, said)
		}
		return said
	}
	rows := func() string {
		return strings.Join(x.infectedNames("alice", "bob", "carol", "dave", "erin", "heir"), " ")
	}
	wantRows := func(when, want string) {
		t.Helper()
		if got := rows(); got != want {
			t.Fatalf("%s: got %q infected, want %q", when, got, want)
		}
	}
	address := netip.MustParseAddr
	alice, bob, erin, heir := address("198.51.100.1"), address("100.64.1.2"), address("198.51.100.5"), address("198.51.100.6")
	shared := address("198.51.100.200")

	start()
	now := time.Now()
	s := &situations{rng: x.rng, begin: now.Add(-3 * time.Minute)}
	for _, line := range []netip.Addr{alice, bob, shared, erin, heir} {
		s.scan(line, 300)
	}
	for n := range 300 {
		s.sometime(address("2001:db8:3:1::7"), address(fmt.Sprintf("3fff:%x::1", n)), 23, unanswered)
	}
	x.deliver(s.records)
	run("dismiss", erin.String(), "--kind", "scan", "--reason", "an audit")
	wantRows("without accounting", "100.64.1.2 198.51.100.1 198.51.100.200 198.51.100.6 2001:db8:3:1::")

	update := func(name string, held netip.Prefix, lasted time.Duration) table.Update {
		return table.Update{Kind: table.Interim, Name: name, Session: name, NAS: "bng", Prefixes: []netip.Prefix{held}, Time: now.Add(-2 * time.Minute), Elapsed: lasted}
	}
	whole := func(a netip.Addr) netip.Prefix { return netip.PrefixFrom(a, 32) }
	ports := []table.Ports{{Addr: shared, First: 32768, Last: 65535}}
	err := x.bng.Send(t.Context(),
		update("alice", whole(alice), time.Hour), update("bob", whole(bob), time.Hour), update("erin", whole(erin), time.Hour),
		update("carol", netip.MustParsePrefix("2001:db8:3::/48"), time.Hour), update("heir", whole(heir), 10*time.Second),
		table.Update{Name: "dave", Session: "dave", NAS: "bng", Ports: ports, Time: now.Add(-time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	s = &situations{rng: x.rng, begin: now.Add(-time.Minute)}
	s.scan(alice, 300)
	s.scan(erin, 300)
	x.deliver(s.records)
	x.awaitEpochs(3)
	const joined = "198.51.100.6 alice bob carol dave"
	wantRows("with accounting", joined)
	var scans api.CaseDetails
	x.getJSON("/api/v1/cases/1", &scans)
	if len(scans.Members) != 6 || scans.Hosts != 6 || x.metrics()["flowhound_detector_infected_hosts"] != 5 {
		t.Errorf("got the case %+v, want 6 members of which 5 count as infected", scans)
	}
	if found := run("lookup", alice.String()); strings.Count(found, "bot score") != 1 {
		t.Errorf("lookup: got %s, want one host", found)
	}

	run("keys", "rotate")
	x.kill()
	start()
	x.awaitEpochs(3)
	wantRows("after a rotation and a kill", joined)

	run("dismiss", "alice", "--kind", "scan", "--reason", "a known scanner")
	run("dismiss", bob.String(), "--kind", "scan", "--reason", "a known scanner")
	run("dismiss", "erin", "--kind", "scan", "--undo")
	wantRows("after two dismissals and an undo", "198.51.100.6 carol dave erin")
	revealed := run("reveal", "--infected", "--reason", "test", "--output", "csv")
	if strings.Contains(revealed, "alice") || strings.Count(revealed, ",erin,erin,") != 1 || !strings.Contains(revealed, "2001:db8:3:1::") {
		t.Errorf("reveal --infected: got %s, want Erin once, and Carol's address", revealed)
	}
}
