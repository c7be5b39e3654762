package testbench

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// Appliance is that of flowhound run, on free loopback ports and with its state in
// a temporary directory. It has the key, so that suspects can be compared with the
// truth.
type Appliance struct {
	*app.App
	NetFlow  netip.AddrPort // where it listens for export packets
	StateDir string

	slice    time.Duration
	keys     *pseudonym.KeyFile
	permuter *pseudonym.Permuter
	namer    pseudonym.Namer
	names    map[flow.Addr]string // of the subscribers, by their cut addresses
	sessions []subscribers.Update // their Starts
	secret   string               // of RADIUS accounting
	end      func() error
}

// ApplianceConfig is what an [Appliance] has besides the defaults.
type ApplianceConfig struct {
	Slice, Flush time.Duration  // nobody waits five minutes for a result here
	Customers    []netip.Prefix // collector.customers
	C2           []byte         // the content of a feed with the role c2, if there is one
	Infected     []byte         // and of one with the role infected
	// Named are the customers that RADIUS accounting makes subscribers, by an address of each.
	Named []netip.Addr
	// Configure changes the configuration last, if it is set.
	Configure func(*app.Config)
}

// StartAppliance starts an appliance, which log tells about.
func StartAppliance(ctx context.Context, log io.Writer, c ApplianceConfig) (*Appliance, error) {
	dir, err := os.MkdirTemp("", "flowhound-demo-")
	if err != nil {
		return nil, err
	}
	a := &Appliance{slice: c.Slice, StateDir: dir, end: func() error { return nil }}
	if err := a.start(ctx, log, c); err != nil {
		return nil, errors.Join(err, a.Stop())
	}
	return a, nil
}

func (a *Appliance) start(ctx context.Context, log io.Writer, c ApplianceConfig) (err error) {
	cfg := app.DefaultConfig()
	cfg.StateDir = a.StateDir
	cfg.Slice, cfg.Window = a.slice, 10*time.Hour // some look around for long
	cfg.Collector.Flush, cfg.Collector.Grace = c.Flush, c.Flush
	cfg.HTTP.Listen, cfg.Collector.Listen = "127.0.0.1:0", []string{"127.0.0.1:0"}
	for _, p := range c.Customers {
		cfg.Collector.Customers = append(cfg.Collector.Customers, config.Prefix{Prefix: p})
	}
	cfg.Collector.Feeds = seeds.Feeds{}
	if err := errors.Join(a.addFeed(cfg.Collector.Feeds, "demo-feed", wire.C2, c.C2), a.addFeed(cfg.Collector.Feeds, "honeypot", wire.Infected, c.Infected)); err != nil {
		return err
	}
	hasSubscribers := len(c.Named) > 0
	if hasSubscribers {
		if cfg.Collector.Subscribers.RADIUS, err = a.listenForAccounting(); err != nil {
			return err
		}
	}
	cfg.Logging.Level = app.Quiet
	if c.Configure != nil {
		c.Configure(&cfg)
	}
	if a.App, err = app.New(cfg, app.All, app.Deps{Logger: app.NewLogger(log, cfg.Logging), Demo: true}); err != nil {
		return err
	}
	end, err := a.Background(ctx)
	if err != nil {
		return err
	}
	a.end = end
	if a.NetFlow, err = netip.ParseAddrPort(a.Collector().Listening()[0]); err != nil {
		return err
	}
	if a.keys, err = pseudonym.ReadKeyFile(app.KeyFileIn(a.StateDir)); err != nil {
		return err
	}
	if a.permuter, err = a.keys.Permuter(a.keys.Newest()); err != nil {
		return err
	}
	if !hasSubscribers {
		return nil
	}
	return a.account(ctx, c.Named)
}

// addFeed writes a feed into the state directory, unless it has no content.
func (a *Appliance) addFeed(feeds seeds.Feeds, name string, role wire.Role, content []byte) error {
	if content == nil {
		return nil
	}
	path := filepath.Join(a.StateDir, string(role)+".txt")
	feeds[name] = seeds.Feed{Path: path, Role: role}
	return os.WriteFile(path, content, 0o600)
}

// Stop ends the appliance and removes all that it wrote.
func (a *Appliance) Stop() error { return errors.Join(a.end(), os.RemoveAll(a.StateDir)) }

// Received returns how many flow records were decoded.
func (a *Appliance) Received() uint64 { return a.Collector().Status().Records }

// pseudonym returns the printed pseudonym of the host with an address.
func (a *Appliance) pseudonym(addr netip.Addr) string {
	return a.permuter.Host(a.hostAt(flow.AddrFrom(addr))).Pseudonym.Text(a.permuter.Generation())
}

// AwaitEpoch waits for an epoch that covers all flow records that were received, also in its search for
// groups. In a large graph, that search can be several epochs away.
func (a *Appliance) AwaitEpoch(ctx context.Context) error {
	// Records that arrived after their slice had ended count into the one that
	// was open then, which is not later than now's.
	want := flow.SliceOf(time.Now().UnixMilli(), a.slice.Milliseconds())
	return again.Until(ctx, 50*time.Millisecond, 50*time.Millisecond, func() bool {
		e, _ := a.Detector().Epoch()
		return e != nil && e.SearchedAt >= want
	})
}

// Found is a case of the newest epoch, and how sure it is.
type Found struct {
	*cases.Case
	finding.Judgement
}

// Found returns the cases of the newest epoch, the surest botnet first, then the highest gain.
func (a *Appliance) Found() (found []Found) {
	known := a.Detector().Cases()
	all := known.All()
	for i := range all {
		if x := &all[i]; x.Seen >= known.At {
			found = append(found, Found{x, x.Judge()})
		}
	}
	slices.SortStableFunc(found, func(a, b Found) int {
		return cmp.Or(a.Judgement.Compare(&b.Judgement), cmp.Compare(b.Gain, a.Gain))
	})
	return found
}

// Members returns the addresses of a case's hosts, none of which may be [ApplianceConfig.Named].
func (a *Appliance) Members(x *cases.Case) (hosts []netip.Addr, err error) {
	for _, m := range x.Members {
		h, err := a.keys.Reveal(m.Host.Pseudonym, m.Generation)
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}
