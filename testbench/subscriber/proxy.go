package subscriber

import (
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// Channel is how a proxy and its gateway exchange what is relayed.
type Channel int

// The channels.
const (
	Tunnel Channel = iota // the proxy holds one connection
	Dial                  // it opens a connection for each one that it relays
	Listen                // the gateway does, and the gateway's port is that on which the proxy listens
)

// A page has so many bytes in each direction, and takes so many seconds.
const pageRequest, pageResponse, pageSeconds = 1800, 32_000, 3

// Fetch downloads pages from some sites, by Zipf's law. A shopper does so, and a proxy for its buyers.
func Fetch(sites []netip.AddrPort, perSecond float64) Kind {
	return Kind{Name: "fetch", Daily: true, play: func(d *day) {
		d.repeat(perSecond, session(pageRequest, pageResponse, 2, pageSeconds), func() socket {
			rank := int(d.between(1, float64(len(sites)+1)))
			site := sites[rank-1]
			return d.to(flow.AddrFrom(site.Addr()), site.Port())
		})
	}}
}

// Relay uploads pages to a gateway. With [Fetch] at the same rate, that is a residential proxy.
func Relay(gateway netip.AddrPort, channel Channel, perSecond float64) Kind {
	return Kind{Name: "relay", Daily: true, play: func(d *day) {
		host, port := flow.AddrFrom(gateway.Addr()), gateway.Port()
		switch channel {
		case Tunnel:
			const pingSeconds = 300
			pages := int64(perSecond*d.seconds() + d.rng.Float64())
			pings := int64(d.seconds()/pingSeconds) + 1
			d.hold(tunnelSession(pages, pings), d.to(host, port))
		case Dial:
			upload := session(pageResponse, pageRequest, 2, pageSeconds)
			d.repeat(perSecond, upload, func() socket { return d.to(host, port) })
		case Listen:
			download := session(pageRequest, pageResponse, 2, pageSeconds)
			d.repeat(perSecond, download.reversed(), func() socket { return d.from(host, port) })
		}
	}}
}

func tunnelSession(pages, pings int64) shape {
	const pingBytes = 40
	sent := pages*pageResponse + pings*pingBytes
	received := pages*pageRequest + pings*pingBytes
	return session(sent, received, pages+pings, 0)
}
