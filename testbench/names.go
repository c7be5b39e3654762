package testbench

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/traffic"
)

const (
	// sessionAge is how long the customers have been online: longer than any flow that a collector accepts.
	sessionAge = 25 * time.Hour
	// accountingTime bounds the sending of accounting. A full disk would keep it unanswered for ever.
	accountingTime = 5 * time.Minute
)

var firstNames = []string{"alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan", "judy", "olivia", "peggy", "victor"}

// accountName returns the name of the customer at a place in [ApplianceConfig.Named].
func accountName(place int) string {
	return fmt.Sprintf("%s%d@example.net", firstNames[place%len(firstNames)], 1+place/len(firstNames))
}

// customersOf returns the addresses of a network's customers.
func customersOf(n *traffic.Network) (customers []netip.Addr) {
	for h := range uint32(n.Config.Hosts) {
		if n.Subscriber(h) {
			customers = append(customers, n.Addr(h))
		}
	}
	return customers
}

// listenForAccounting returns the settings of a RADIUS server on a free loopback port. It writes a new
// secret into the state directory.
func (a *Appliance) listenForAccounting() (radius.Config, error) {
	c := radius.DefaultConfig()
	c.Listen = "127.0.0.1:0"
	c.From = []config.Prefix{{Prefix: netip.MustParsePrefix("127.0.0.1/32")}}
	c.SecretFile = filepath.Join(a.StateDir, "radius-secret")
	a.secret = rand.Text()
	return c, os.WriteFile(c.SecretFile, []byte(a.secret), 0o600)
}

// account starts a session for each customer, as a BNG does whose queue has the Starts of a day ago. An update
// follows, because the flows of a session without a record for so long count for its address. It returns when
// all are acknowledged.
func (a *Appliance) account(ctx context.Context, customers []netip.Addr) error {
	a.namer = a.keys.Namer()
	a.names = make(map[flow.Addr]string, len(customers))
	a.sessions = make([]subscribers.Update, len(customers))
	began := time.Now().Add(-sessionAge)
	for i, addr := range customers {
		name := accountName(i)
		a.names[a.permuter.Cut(flow.AddrFrom(addr))] = name
		held := seeds.Cut(netip.PrefixFrom(addr, addr.BitLen()), a.permuter.IPv6Prefix())
		a.sessions[i] = subscribers.Update{
			Kind: subscribers.Start, Name: name, Session: fmt.Sprintf("%08X", i+1), NAS: "bng-1",
			Prefixes: []netip.Prefix{held}, Time: began,
		}
	}
	if err := a.sendAccounting(ctx, a.sessions); err != nil {
		return err
	}
	return a.updateSessions(ctx)
}

// updateSessions sends an interim update for each session, which proves its holder for all flows until now.
func (a *Appliance) updateSessions(ctx context.Context) error {
	if !a.HasSubscribers() {
		return nil
	}
	updates, now := slices.Clone(a.sessions), time.Now()
	for i := range updates {
		u := &updates[i]
		u.Kind, u.Elapsed, u.Time = subscribers.Interim, now.Sub(u.Time), now
	}
	return a.sendAccounting(ctx, updates)
}

func (a *Appliance) sendAccounting(ctx context.Context, updates []subscribers.Update) error {
	ctx, cancel := context.WithTimeout(ctx, accountingTime)
	defer cancel()
	bng := exporter.Accounting{Server: a.Collector().AccountingAddress().String(), Secret: a.secret}
	return bng.Send(ctx, updates...)
}

// HasSubscribers reports whether the appliance got accounting.
func (a *Appliance) HasSubscribers() bool { return len(a.names) > 0 }

// hostAt returns what the appliance takes an address for: its subscriber, or else the address, cut.
func (a *Appliance) hostAt(addr flow.Addr) flow.Addr {
	cut := a.permuter.Cut(addr)
	if name, isNamed := a.names[cut]; isNamed {
		return a.namer.Subscriber(name)
	}
	return cut
}

// InfectedName returns the name of the first subscriber on the infected list. If there is none, it is
// that of the first customer.
func (a *Appliance) InfectedName() string {
	names := make(map[flow.Host]string, len(a.names))
	for _, name := range a.names {
		names[a.permuter.Host(a.namer.Subscriber(name))] = name
	}
	for _, customer := range a.Detector().Scores().Infected {
		if name, isNamed := names[customer.Host]; isNamed {
			return name
		}
	}
	return accountName(0)
}
