package campaigns

import (
	"math"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/testbench/subscriber"
)

// ProxyDesign is the structure of a network of residential proxies.
type ProxyDesign struct {
	Name     string
	gateways int
	each     int    // gateways that one bot uses
	port     uint16 // 0 for any
	channel  subscriber.Channel
	// The director assigns the gateways. The bots poll it at an interval, which is 0 if there is none.
	directorPort uint16
	poll         time.Duration
}

// ProxyDesigns are those of the accuracy page.
var ProxyDesigns = []ProxyDesign{
	{Name: "Popa: 35 of 360 gateways", gateways: 360, each: 35, port: 6000, channel: subscriber.Tunnel, directorPort: 443, poll: 3 * time.Hour},
	{Name: "IPIDEA: 3 of 7,400", gateways: 7400, each: 3, channel: subscriber.Dial, directorPort: 443, poll: time.Hour},
	{Name: "Socks5Systemz: 1 of 26", gateways: 26, each: 1, port: 2023, channel: subscriber.Dial, directorPort: 80, poll: 10 * time.Minute},
	{Name: "a tunnel on TCP 443: 1 of 4", gateways: 4, each: 1, port: 443, channel: subscriber.Tunnel},
	{Name: "a router that listens: 2 of 20", gateways: 20, each: 2, channel: subscriber.Listen},
}

const (
	proxyBots, reportedProxies = 80, 16

	daily = 1.0 / 86_400 // turns a number per day into one per second
)

// act is a customer's behaviour during the whole time.
type act struct {
	customer netip.Addr
	kind     subscriber.Kind
}

// ProxyNetwork is a [Network] with one botnet of proxies.
type ProxyNetwork struct {
	network  *Network
	bots     []netip.Addr // the reported ones first
	gateways []netip.AddrPort
	director netip.AddrPort
}

// NewProxies returns a network with 80 proxies, of which a sinkhole reports 16.
func NewProxies(seed uint64, customers int, d ProxyDesign) *ProxyNetwork {
	n := New(seed, customers, nil)
	p := &ProxyNetwork{network: n, bots: n.draw(proxyBots, nil), director: n.newServers(1, d.directorPort)[0]}
	for range d.gateways {
		port := d.port
		if port == 0 {
			port = n.highPort()
		}
		p.gateways = append(p.gateways, n.newServers(1, port)...)
	}
	scraped := n.drawScrapedSites()
	for _, bot := range p.bots {
		p.enrol(bot, d, scraped)
	}
	for _, bot := range p.bots[:reportedProxies] {
		n.reported[bot] = "vo1d"
	}
	n.botnets = []botnet{{bots: p.bots}}
	n.addUploaders(scraped, p.bots)
	return p
}

// drawScrapedSites returns those that the proxies' buyers want. Households visit them too, from hundreds to none.
func (n *Network) drawScrapedSites() (scraped []netip.AddrPort) {
	const count, bestRank = 300, 30
	for range count {
		rank := bestRank * math.Pow(float64(len(n.sites))/bestRank, n.rng.Float64())
		scraped = append(scraped, n.sites[int(rank)])
	}
	return scraped
}

// enrol lets a bot relay 5 to 500 MB a day, half of it from the scraped sites.
func (p *ProxyNetwork) enrol(bot netip.Addr, d ProxyDesign, scraped []netip.AddrPort) {
	n := p.network
	pages := 150 * math.Pow(100, n.rng.Float64()) * daily
	n.act(bot, subscriber.Fetch(scraped, pages/2))
	n.act(bot, subscriber.Fetch(n.sites, pages/2))
	ownPort := n.highPort()
	for _, gateway := range some(n.rng, d.each, p.gateways) {
		if d.channel == subscriber.Listen {
			gateway = netip.AddrPortFrom(gateway.Addr(), ownPort)
		}
		n.act(bot, subscriber.Relay(gateway, d.channel, pages/float64(d.each)))
	}
	if d.poll > 0 {
		polls := Periodic
		polls.pause = d.poll
		n.links = append(n.links, link{bot, p.director, polls})
	}
}

// addUploaders adds benign programs that look like a proxy. Each has a server with ten users, one of them a bot.
func (n *Network) addUploaders(scraped []netip.AddrPort, bots []netip.Addr) {
	const users, pages = 10, 3000 * daily
	upload := func(port uint16, channel subscriber.Channel) subscriber.Kind {
		return subscriber.Relay(n.newServers(1, port)[0], channel, pages)
	}
	programs := [][]subscriber.Kind{
		{upload(443, subscriber.Tunnel)},                                   // a camera
		{upload(8443, subscriber.Dial)},                                    // a backup
		{upload(443, subscriber.Tunnel), subscriber.Fetch(scraped, pages)}, // an app that sells bandwidth
	}
	for _, program := range programs {
		for _, user := range n.draw(users, some(n.rng, 1, bots)) {
			n.act(user, program...)
		}
	}
}

func (n *Network) act(customer netip.Addr, kinds ...subscriber.Kind) {
	for _, kind := range kinds {
		n.acts = append(n.acts, act{customer, kind})
	}
}

func hasHost(servers []netip.AddrPort, host netip.Addr) bool {
	return slices.ContainsFunc(servers, func(s netip.AddrPort) bool { return s.Addr() == host })
}
