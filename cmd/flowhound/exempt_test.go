package main

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/collector/pseudonym"
	holders "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const exemptSettings = `  customers: [100.64.0.0/10]
  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}
  harmless:
    exempt:
      scan:
        - subscriber:auditor
        - 100.64.9.0/24
`

// scanningISP is an appliance with RADIUS accounting, whose subscribers all scan.
type scanningISP struct {
	*appliance
	dir  string
	bng  exporter.Accounting
	held map[string]string // the address of each subscriber
	rng  *rand.Rand
}

func startScanningISP(t *testing.T) *scanningISP {
	x := &scanningISP{dir: t.TempDir(), rng: rand.New(rand.NewPCG(1, 2))}
	x.bng = exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "a secret of the test"}
	x.startIn(t)
	return x
}

// startIn starts the appliance in its state directory.
func (x *scanningISP) startIn(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(x.bng.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	x.appliance = startConfigured(t, x.dir, func(config string) string { return config + fmt.Sprintf(exemptSettings, x.bng.Server, secret) })
}

// reconnect ends all sessions at a time, and starts new ones. Their subscribers scan a minute later.
func (x *scanningISP) reconnect(at time.Time, addresses map[string]string) {
	x.t.Helper()
	account := func(kind holders.Kind) {
		for name, address := range x.held {
			held := []netip.Prefix{netip.MustParsePrefix(address + "/32")}
			u := holders.Update{Kind: kind, Name: name, Session: name + address, NAS: "bng", Prefixes: held, Time: at}
			if err := x.bng.Send(x.t.Context(), u); err != nil {
				x.t.Fatal(err)
			}
		}
	}
	account(holders.Stop)
	x.held = addresses
	account(holders.Start)
	s := &situations{rng: x.rng, begin: at.Add(time.Minute)}
	for _, address := range addresses {
		s.scan(netip.MustParseAddr(address), 2000)
	}
	x.deliver(s.records)
}

// infectedNames returns the infected list, ascending. A host that is not one of some subscribers is an address.
func (x *scanningISP) infectedNames(known ...string) (names []string) {
	x.t.Helper()
	keys, err := pseudonym.ReadKeyFile(app.KeyFileIn(x.dir))
	if err != nil {
		x.t.Fatal(err)
	}
	infected := x.desk(x.dir).infected
	for _, name := range known {
		subscriber := keys.Namer().Subscriber(name)
		if _, is := infected[subscriber.NetIP()]; is {
			names = append(names, name)
			delete(infected, subscriber.NetIP())
		}
	}
	for address := range infected {
		names = append(names, address.String())
	}
	slices.Sort(names)
	return names
}

// The auditor is exempt by name, and the lab by its first address. Both stay exempt on their next addresses,
// and the heir of the auditor's address is not. That holds over a reload and a restart.
func TestExemptionsFollowSubscribers(t *testing.T) {
	x := startScanningISP(t)
	infected := func() string { return strings.Join(x.infectedNames("auditor", "lab", "bot", "heir"), " ") }
	f := func(when, want string) {
		t.Helper()
		if got := infected(); got != want {
			t.Fatalf("%s: got %q infected, want %q", when, got, want)
		}
	}
	begin := time.Now().Add(-15 * time.Minute)
	x.reconnect(begin, map[string]string{"auditor": "100.64.1.1", "lab": "100.64.9.1", "bot": "100.64.1.3"})
	f("on the first addresses", "bot")
	x.reconnect(begin.Add(4*time.Minute), map[string]string{"auditor": "100.64.2.1", "lab": "100.64.2.2", "bot": "100.64.2.3", "heir": "100.64.1.1"})
	f("after a reconnect", "bot heir")

	config := x.cmd.Args[3]
	add(t, config, "        - subscriber:bot\n")
	if err := x.cmd.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	x.await("exemption of the reload", hangTimeout, func() bool { return infected() == "heir" })

	x.kill()
	x.start(exec.Command("flowhound", "run", "--config", config))
	x.await("readiness", hangTimeout, x.ready)
	x.reconnect(begin.Add(8*time.Minute), map[string]string{"auditor": "100.64.3.1", "lab": "100.64.3.2", "bot": "100.64.3.3", "heir": "100.64.3.4"})
	f("after a kill and another reconnect", "heir")
}
