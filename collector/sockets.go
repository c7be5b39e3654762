package collector

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/collector/repeat"
)

// Input is where datagrams come from: the sockets of [Listen], or what replaces
// them in tests and replays.
type Input interface {
	// Workers returns the number of sources, at least 1.
	Workers() int
	// Source returns source i, 0 ≤ i < Workers.
	Source(i int) Source
	// Stats returns the counts of every socket.
	Stats() []udp.SocketStats
	// Refused returns why some of the configured addresses bring nothing, nil
	// if all work.
	Refused() error
	// Close releases the input after every Receive has returned.
	Close() error
}

// Source is where one worker's datagrams come from; [*udp.Worker] is one.
type Source interface {
	// Receive calls handle for each batch of datagrams until ctx ends.
	Receive(ctx context.Context, handle func([]udp.Packet)) error
}

// Listen opens the sockets of a collector. Those that the service manager
// opened for this process it takes over; the caller may close them then. Packets
// wait in them from now on, so that a process that listens first of all loses
// none while its log and its collector start.
func Listen(cfg Config, files []*os.File) (Input, error) {
	s, err := udp.Open(udp.Config{Addresses: cfg.Listen, Workers: cfg.Workers,
		ReceiveBuffer: cfg.ReceiveBuffer, Files: files, Gather: gatherFor(cfg)})
	if err != nil {
		return nil, err
	}
	return sockets{s}, nil
}

// gatherFor returns how long datagrams may gather between two reads. Their copies leave as one burst, which
// must fit the buffer of the collector that they are repeated to.
func gatherFor(cfg Config) time.Duration {
	if len(cfg.Repeat) > 0 {
		return time.Millisecond
	}
	return 10 * time.Millisecond
}

// sockets makes udp's sockets an Input.
type sockets struct{ *udp.Sockets }

func (s sockets) Source(i int) Source { return s.Worker(i) }

// openSockets takes the input, or opens it, and makes a worker for each of its
// sources. These, and no others, know the templates from before the restart.
func (c *Collector) openSockets() error {
	c.sockets = c.deps.Input
	if c.sockets == nil {
		var err error
		if c.sockets, err = Listen(c.cfg, nil); err != nil {
			return err
		}
	}
	if err := c.openRepeater(); err != nil {
		return err
	}
	for i := range c.sockets.Workers() {
		decoding := c.decoding()
		decoding.Saved, decoding.SavedName = c.templates.recall()
		w := c.newWorker(decoding)
		w.copies = c.repeater.Copies()
		source := c.sockets.Source(i)
		w.receive = func(ctx context.Context) error { return source.Receive(ctx, w.datagrams) }
	}
	return nil
}

// openRepeater begins to copy datagrams to other collectors. One that is this
// collector itself would get each of them without end.
func (c *Collector) openRepeater() (err error) {
	if c.repeater, err = repeat.Start(c.cfg.Repeat, c.deps.Logger); err != nil {
		return fmt.Errorf("collector.%w", err)
	}
	for _, to := range c.repeater.Receivers() {
		for _, own := range c.Listening() {
			a, err := netip.ParseAddrPort(own)
			if err == nil && a.Port() == to.Port() && (a.Addr() == to.Addr() || a.Addr().IsUnspecified() && isLocal(to.Addr())) {
				return fmt.Errorf("collector.repeat: %s is this collector itself", to)
			}
		}
	}
	return nil
}

// isLocal reports whether an address is one of this machine's.
func isLocal(a netip.Addr) bool {
	addresses, _ := net.InterfaceAddrs()
	return a.IsLoopback() || slices.ContainsFunc(addresses, func(x net.Addr) bool {
		p, err := netip.ParsePrefix(x.String())
		return err == nil && p.Addr().Unmap() == a
	})
}

// Ready returns what keeps the collector from hearing every router, nil if
// nothing does.
func (c *Collector) Ready() error {
	if err := c.sockets.Refused(); err != nil {
		return fmt.Errorf("collector.listen: %s", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return nil
}

// Listening returns the addresses that the collector's sockets are bound to,
// host:port, each once.
func (c *Collector) Listening() []string {
	var addresses []string
	for _, s := range c.sockets.Stats() {
		if !slices.Contains(addresses, s.Address) {
			addresses = append(addresses, s.Address)
		}
	}
	return addresses
}

// AccountingAddress returns the address at which a started collector receives RADIUS accounting, with the
// port that was found for port 0. It is the zero value without collector.subscribers.radius.
func (c *Collector) AccountingAddress() netip.AddrPort {
	if c.holders.radius == nil {
		return netip.AddrPort{}
	}
	return c.holders.radius.Addr()
}
