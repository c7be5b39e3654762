package app

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// exchangePort is where a detector that was invited listens for the others, unless
// the configuration says it.
const exchangePort = "8471"

// identify finds out who this machine is to others. One that listens for them and was
// not invited by any begins a ring, unless it keeps the log of another.
func (a *App) identify() error {
	dir := a.cfg.StateDir
	if a.role != CollectorOnly && !a.cfg.log().Joins() && (a.cfg.Log.Listen != "" || a.cfg.Detector.Listen != "") {
		if err := identity.Found(dir, identity.ID{Role: identity.Detector, Name: a.cfg.ownName()}); err != nil {
			return err
		}
	}
	own, err := identity.Open(dir, a.deps.Logger)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		own = nil
	case err != nil:
		return err
	case own.Role == identity.Collector && a.role != CollectorOnly:
		return fmt.Errorf("%s was invited as a collector and cannot run in another role", own)
	}
	a.identity.Store(own)
	if own != nil {
		a.deps.Logger.Info("node identity loaded", "identity", own.String())
	}
	if err := a.cfg.follow(own); err != nil {
		return err
	}
	if a.role == CollectorOnly && a.cfg.Log.URL == "" {
		return errors.New("a standalone collector needs the address of the contact log: invite it (flowhound invite --help), or set log.url")
	}
	return nil
}

// follow takes over what the identity says and the configuration leaves out: the
// machine's name, and where the log is.
func (c *Config) follow(own *identity.Identity) error {
	if own == nil {
		return nil
	}
	if err := c.followName(own); err != nil {
		return err
	}
	if own.Log == "" || c.Log.URL != "" || c.Log.Listen != "" {
		return nil
	}
	c.Log.URL = own.Log
	if own.Role == identity.Detector && c.Detector.Listen == "" {
		host, err := addressTowards(own.Log)
		if err != nil {
			return fmt.Errorf("detector.listen: empty, and no local address has a route to the contact log: %w", err)
		}
		c.Detector.Listen = net.JoinHostPort(host, exchangePort)
	}
	return nil
}

// followName takes over the name in a certificate, and refuses another one.
func (c *Config) followName(own *identity.Identity) error {
	name, unset := &c.Detector.Name, ""
	if own.Role == identity.Collector {
		name, unset = &c.Collector.Name, collector.DefaultConfig().Name
	}
	if *name != unset && *name != own.Name {
		return fmt.Errorf("%s.name is %q, but this node's certificate is for %s: change the name back, or invite the node under the new name", own.Role, *name, own)
	}
	*name = own.Name
	return nil
}

// Join accepts an invitation, a file, for the machine with this configuration.
func (c Config) Join(file string) error {
	c.settle()
	invitation, err := smallfile.Read(file, smallfile.MaxSettings)
	if err != nil {
		return fmt.Errorf("invitation: %w", err)
	}
	if err := os.MkdirAll(c.StateDir, 0o700); err != nil {
		return fmt.Errorf("state_dir: %w", err)
	}
	if err := checkOwner(c.StateDir); err != nil {
		return err
	}
	return identity.Join(c.StateDir, invitation)
}

// Invite returns an invitation to the machine with this configuration, good for life.
// Others reach it at host, which may be empty where log.listen tells.
func (c Config) Invite(id identity.ID, host string, life time.Duration) ([]byte, error) {
	c.settle()
	if id.Role == identity.Detector && c.Detector.Listen == "" && len(c.Log.Cluster) == 0 {
		return nil, errors.New("detector.listen: empty, so the detector on this node cannot share its graph with other detectors")
	}
	address := c.Log.URL
	if address == "" {
		own, port, err := net.SplitHostPort(c.Log.Listen)
		if err != nil {
			return nil, errors.New("log.listen: empty, so no other node can reach the contact log; is this the right --config?")
		}
		if ip := net.ParseIP(own); host == "" && (own == "" || ip != nil && ip.IsUnspecified()) {
			return nil, fmt.Errorf("log.listen %q has no address at which other nodes can reach this node: pass one with --listen", c.Log.Listen)
		}
		address = "nats://" + net.JoinHostPort(cmp.Or(host, own), port)
	}
	return identity.Invite(c.StateDir, id, address, life)
}

// addressTowards returns this machine's address on the way to the first of some URLs.
// It sends nothing.
func addressTowards(urls string) (string, error) {
	first, _, _ := strings.Cut(urls, ",")
	u, err := url.Parse(first)
	if err != nil {
		return "", err
	}
	conn, err := net.Dial("udp", net.JoinHostPort(u.Hostname(), exchangePort))
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	host, _, err := net.SplitHostPort(conn.LocalAddr().String())
	return host, err
}

// ownName returns what the first machine of a ring is called: as the configuration calls
// its detector or else its collector, or else as the machine.
func (c Config) ownName() string {
	if c.Detector.Name == "" && c.Collector.Name != collector.DefaultConfig().Name {
		return c.Collector.Name
	}
	return cmp.Or(c.Detector.Name, machineName())
}

// machineName returns the machine's own name, without its domain.
func machineName() string {
	host, _ := os.Hostname() // without one the name is not valid
	host, _, _ = strings.Cut(host, ".")
	return strings.ToLower(host)
}

// identityMetrics returns the metrics of this machine's identity, all 0 without one.
func (a *App) identityMetrics() []prometheus.Collector {
	value := func(of func(*identity.Identity) float64) func() float64 {
		return func() float64 {
			if own := a.identity.Load(); own != nil {
				return of(own)
			}
			return 0
		}
	}
	all := []prometheus.Collector{prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "flowhound_identity_expiry_timestamp_seconds",
		Help: "Unix time at which this node's certificate expires, or 0 if it has none.",
	}, value(func(own *identity.Identity) float64 { return float64(max(0, own.Expires().Unix())) }))}
	for r := range identity.Refusals {
		all = append(all, prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name:        "flowhound_identity_refused_certificates_total",
			Help:        "Certificates of other nodes that were refused, by reason.",
			ConstLabels: prometheus.Labels{"reason": r.String()},
		}, value(func(own *identity.Identity) float64 { return float64(own.Refused()[r]) })))
	}
	return all
}
