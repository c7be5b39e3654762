package main

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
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
