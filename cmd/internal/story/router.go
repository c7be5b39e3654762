package story

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// router samples and exports the traffic of some activities.
type router struct {
	address netip.Addr
	view    subscriber.View
	encoder *exporter.Encoder
	isDown  bool

	exportEvery time.Duration
	unsent      []flow.Record
}

// export sends the records that wait, if that is due.
func (r *router) export(now time.Time, send func(from netip.Addr, datagram []byte)) error {
	if isDue := now.Truncate(r.exportEvery).Equal(now); !isDue || r.isDown {
		return nil
	}
	return r.exportFirst(len(r.unsent), now, send)
}

// exportFirst sends the n records that have waited longest.
func (r *router) exportFirst(n int, now time.Time, send func(from netip.Addr, datagram []byte)) error {
	emit := func(datagram []byte) error {
		send(r.address, datagram)
		return nil
	}
	for i := range n {
		if err := r.encoder.Add(&r.unsent[i], now.UnixMilli(), emit); err != nil {
			return err
		}
	}
	r.unsent = slices.Delete(r.unsent, 0, n)
	return r.encoder.Flush(now.UnixMilli(), emit)
}

// router adds a router, or takes one down and up again.
func (w *world) router(c *call) error {
	isDown, isUp := c.flag("down"), c.flag("up")
	view := subscriber.View{Sampling: uint32(option(c, "sampling", 1, parseCount)), Outbound: c.flag("outbound")}
	view.ActiveTimeout = option(c, "active", 0, parseMinutes)
	exportEvery := option(c, "export", time.Minute, parseMinutes)
	protocol := exporter.Protocol(c.text("protocol", string(exporter.IPFIX)))
	words, err := c.rest("ADDRESS")
	if err != nil {
		return err
	}
	address, err := netip.ParseAddr(words[0])
	if err != nil {
		return err
	}
	r := w.traffic.routerAt(address)
	switch changesState := isDown || isUp; {
	case r == nil && changesState:
		return fmt.Errorf("no router has the address %s", address)
	case changesState:
		r.isDown = isDown
		return nil
	case r != nil:
		return fmt.Errorf("router %s is there already", address)
	}
	r, err = w.traffic.addRouter(address, view, protocol)
	if err != nil {
		return err
	}
	r.exportEvery = exportEvery
	return nil
}

func (t *traffic) routerAt(address netip.Addr) *router {
	i := slices.IndexFunc(t.routers, func(r *router) bool { return r.address == address })
	if i < 0 {
		return nil
	}
	return t.routers[i]
}

func (t *traffic) addRouter(address netip.Addr, view subscriber.View, protocol exporter.Protocol) (*router, error) {
	const templateEvery = 20 // packets
	boot := time.Now().Add(-10 * day)
	encoder, err := exporter.New(exporter.Config{
		Protocol: protocol, Domain: 1, Sampling: view.Sampling, TemplateEvery: templateEvery, BootMS: boot.UnixMilli(),
	})
	if err != nil {
		return nil, err
	}
	r := &router{address: address, view: view, encoder: encoder, exportEvery: time.Minute}
	t.routers = append(t.routers, r)
	return r, nil
}

// via returns the router at an address. Without one it is the first router, by default an unsampled one.
func (t *traffic) via(address netip.Addr) (*router, error) {
	switch r := t.routerAt(address); {
	case r != nil:
		return r, nil
	case address.IsValid():
		return nil, fmt.Errorf("via: no router has the address %s", address)
	case len(t.routers) > 0:
		return t.routers[0], nil
	}
	return t.addRouter(bngAddress, subscriber.View{Sampling: 1}, exporter.IPFIX)
}
