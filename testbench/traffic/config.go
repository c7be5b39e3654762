// Package traffic draws what an ISP's routers see in a day: subscribers who
// call servers, file-sharing swarms, scanners, transit, and a botnet's overlay
// among them. A [Network] gives directed links for
// graph experiments, and flow records for everything that starts at packets.
// It is a pure function of a configuration and a seed.
package traffic

import (
	"fmt"
	"math"

	"github.com/flowhound/flowhound/testbench/botnet"
)

// pareto is a bounded Pareto distribution of whole numbers ≥ Min.
type pareto struct {
	Min   float64
	Alpha float64
	Max   float64 // 0 means unbounded
}

// Config describes a network: a background with its numbers, which [Background] makes, and
// what is in it.
type Config struct {
	Hosts int // of all kinds

	// IPv6 is the share of hosts that make up a second, smaller network of
	// their own, with its own servers, swarms and overlay: an IPv6 host can
	// talk to IPv6 hosts only, and BitTorrent's DHT keeps the two families
	// apart as well (BEP 32).
	IPv6 float64

	// Flows is the most flows that one call makes; each makes 1 … Flows with
	// equal chances. Of 3, as backgrounds have it, come about as many records as the
	// 2.1 M of BotCloud's subset.
	Flows int

	// Botnet's bots are drawn uniformly from all hosts, Bots of them; empty
	// or 0 bots mean a clean network.
	Botnet botnet.Family
	Bots   int

	// links is the number of directed links that are drawn, replies
	// included, before duplicates are merged. Scans and swarms come on top of it.
	links    int
	internal float64 // share of hosts that are the ISP's subscribers
	reply    float64 // share of calls that are answered
	activity pareto  // calls of one subscriber

	servers    float64 // share of externals that are servers
	serverZipf float64 // popularity of the r-th server ∝ r^-serverZipf
	longTail   float64 // share of subscribers' calls that go to any external

	inbound         float64 // share of links from externals to internal servers
	internalServers float64 // share of subscribers that are servers
	internalZipf    float64 // their popularity's exponent
	transit         float64 // share of links between two externals

	scanners  int     // external scanners
	scan      pareto  // hosts that one scanner probes
	scanReply float64 // share of probes that are answered

	p2p           float64 // share of subscribers that share files
	swarms        int     // swarms they choose from
	swarm         pareto  // members of a swarm
	swarmInternal float64 // share of members that are subscribers
	maxSwarms     int     // a sharer joins 1 … maxSwarms swarms
	swarmContacts pareto  // its contacts in all of them
	swarmIncoming float64 // share of those that call it

	botnetReply float64 // share of overlay links that are answered
}

// Names lists the backgrounds that [Background] knows.
var Names = []string{"isp", "nop2p", "uni", "p2pheavy", "flat"}

// referenceHosts is BotCloud's accuracy subset (François et al. 2011 §V), whose
// backgrounds are scaled to other numbers of hosts.
const referenceHosts = 323_000

// Background returns the named background, scaled to a
// number of hosts and without a botnet: isp is the reference, nop2p has no
// file sharing, uni sees few replies, in p2pheavy 15 % of the subscribers
// share files, and flat has more subscribers of more equal activity.
func Background(name string, hosts int) (Config, error) {
	scale := float64(hosts) / referenceHosts
	c := Config{
		Hosts: hosts, internal: .05,
		links: int(1.15e6 * scale), reply: .9, activity: pareto{3, 1.2, 20_000},
		servers: .10, serverZipf: 1.0, longTail: .15,
		inbound: .06, internalServers: .003, internalZipf: .9, transit: .05,
		scanners: int(math.Ceil(60 * scale)), scan: pareto{60, 1.0, 0}, scanReply: .1,
		p2p: .04, swarms: int(math.Ceil(200 * scale)), swarm: pareto{60, 1.1, 8_000},
		swarmInternal: .05, maxSwarms: 4, swarmContacts: pareto{40, 1.3, 1_500}, swarmIncoming: .5,
		Flows: 3, botnetReply: .9,
	}
	switch name {
	case "isp":
	case "nop2p":
		c.p2p = 0
	case "uni":
		c.reply = .15
	case "p2pheavy":
		c.p2p = .15
	case "flat":
		c.internal, c.serverZipf, c.activity.Alpha = .30, .7, 2.0
		c.longTail, c.p2p, c.transit = .30, .02, .30
	default:
		return Config{}, fmt.Errorf("background %q: unknown, want one of %q", name, Names)
	}
	return c, c.Validate()
}

// Infect returns c with a botnet of the family on a share of the hosts.
func (c Config) Infect(f botnet.Family, share float64) Config {
	c.Botnet, c.Bots = f, int(math.Round(share*float64(c.Hosts)))
	return c
}

// ISP returns the background isp with a number of subscribers. It has 20 hosts for each, or as many
// as the address plan can hold.
func ISP(subscribers int) (Config, error) {
	const hostsPerSubscriber = 20
	c, err := Background("isp", min(hostsPerSubscriber*subscribers, maxHosts))
	if err != nil || c.Hosts < maxHosts {
		return c, err
	}
	c.internal = float64(subscribers) / maxHosts
	return c, c.Validate()
}

// What the address plan of [Network.Addr] can hold.
const (
	maxHosts       = 1 << 24
	maxSubscribers = 1 << 22
)

// Validate returns an error for numbers that no network can have.
func (c Config) Validate() error {
	if c.Hosts < 1000 || c.Hosts > maxHosts {
		return fmt.Errorf("traffic: hosts: %d, want 1000 … %d", c.Hosts, maxHosts)
	}
	if v6 := c.ipv6Hosts(); v6 != 0 && (v6 < 1000 || c.Hosts-v6 < 1000) {
		return fmt.Errorf("traffic: ipv6: %v of %d hosts, want 0, or at least 1000 of each family", c.IPv6, c.Hosts)
	}
	if most := maxSubscribers / c.internal; float64(c.Hosts) > most {
		return fmt.Errorf("traffic: hosts: %d, want at most %.0f where a share of %v are subscribers", c.Hosts, most, c.internal)
	}
	if c.Bots < 0 || c.Bots > c.Hosts {
		return fmt.Errorf("traffic: %d bots of %d hosts", c.Bots, c.Hosts)
	}
	return nil
}

func (c Config) ipv6Hosts() int { return int(math.Round(c.IPv6 * float64(c.Hosts))) }

// family returns the part of c that one address family's hosts make up.
func (c Config) family(hosts int) Config {
	share := float64(hosts) / float64(c.Hosts)
	scale := func(n int) int { return int(math.Ceil(share * float64(n))) }
	c.Hosts, c.links = hosts, scale(c.links)
	c.scanners, c.swarms = scale(c.scanners), scale(c.swarms)
	return c
}
