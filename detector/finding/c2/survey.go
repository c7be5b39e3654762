package c2

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// socket is a service of a listed server.
type socket = finding.Socket

func (c connection) socket(w *finding.Window) socket {
	return socket{Host: w.View.Host(c.Peer()), Port: c.Service().Port}
}

// usage counts the customers that a listed socket would convict. The nodes of a ring exchange it.
type usage struct {
	Socket  socket
	Clients int
	// Of the clients:
	Beacons  int
	Visitors int // use it as a web site
	Unclear  int // use it on a web port, but too briefly, too sparsely sampled or without counters
	Vouched  int // are among the Unclear, and a verdict says that they are bots
	Earlier  int // used it before it was listed, and do not beacon
	Relays   int // may be proxies that upload to it, whatever else they count as
	Bulk     int // upload more than the Relays
	// Confirmed may be proxies, busy or idle, and a verdict lists the server, or would if it is proposed.
	Confirmed int
	// Folded counts the customers whose visits to the host have no link: they came before it was listed. The
	// host's owner tells them, with port 0.
	Folded int
	// Reviewed says that the server has a case of [Popular] already.
	Reviewed bool
}

func (u *usage) add(o usage) {
	u.Socket = o.Socket
	u.Clients += o.Clients
	u.Beacons += o.Beacons
	u.Visitors += o.Visitors
	u.Unclear += o.Unclear
	u.Vouched += o.Vouched
	u.Earlier += o.Earlier
	u.Relays += o.Relays
	u.Bulk += o.Bulk
	u.Confirmed += o.Confirmed
	u.Folded += o.Folded
	u.Reviewed = u.Reviewed || o.Reviewed
}

// addFolded adds clients that have no link. The collector would have kept a beacon.
func (u *usage) addFolded(clients int) {
	u.Clients += clients
	u.Unclear += clients
	u.Earlier += clients
}

const (
	// several customers are more than a botnet's new or resting bots usually are.
	several = 20
	// manyVisitors make a web site in a network of any size, if most other clients beacon or visit too.
	manyVisitors = 50
	// visitorShare is the share of the customers that makes one in a small network: one in so many.
	visitorShare = 20
	// A server that crowd customers use, and one in crowdShare, is legitimate whatever they do.
	// Update and telemetry services beacon too.
	crowd, crowdShare = 1000, 10
)

// popularServer is a listed socket that customers use like a legitimate server.
type popularServer struct {
	usage
	// legitimate says that the clients that beacon are no bots either.
	legitimate bool
	gateway    *gateway // nil if it is none
}

func (u usage) isCrowded(customers int) bool {
	return u.Clients >= crowd && crowdShare*u.Clients >= customers
}

// judge reports whether a socket is popular among so many customers.
func (u usage) judge(customers int) (s popularServer, popular bool) {
	isGoodShare := func(n int) bool { return n >= several && visitorShare*n >= customers }
	isCrowded := u.isCrowded(customers)
	// Under sampling some bots look like visitors: their only packet was a certificate.
	hasManyVisitors := u.Visitors >= manyVisitors && 2*u.Visitors >= u.Clients-u.Beacons
	unclear := u.Unclear
	if hasFewVisitors := visitorShare*u.Visitors < u.Clients; hasFewVisitors { // among a site's clients, many load content
		unclear -= u.Vouched
	}
	isWebSite := hasManyVisitors || isGoodShare(u.Visitors+unclear)
	wasInUse := u.Earlier >= several
	mostBeacon := 2*u.Beacons > u.Clients
	// Earlier use leaves the window within a day, and visitors come and go. That is no reason to
	// convict those who come next.
	staysInReview := u.Reviewed && !mostBeacon
	return popularServer{usage: u, legitimate: isCrowded || !mostBeacon}, isCrowded || isWebSite || wasInUse || staysInReview
}

// popularServers are the same on all nodes.
type popularServers map[socket]popularServer

// legitimate returns the hosts that have a legitimate service.
func (p popularServers) legitimate() map[flow.Host]bool {
	hosts := map[flow.Host]bool{}
	for _, s := range p {
		if s.legitimate && s.gateway == nil {
			hosts[s.Socket.Host] = true
		}
	}
	return hosts
}

// hosts returns those that are no gateways, in canonical order.
func (p popularServers) hosts() (hosts []flow.Host) {
	for _, s := range p {
		if s.gateway == nil {
			hosts = append(hosts, s.Socket.Host)
		}
	}
	slices.SortFunc(hosts, flow.Host.Compare)
	return slices.Compact(hosts)
}

// surveyServers counts the clients of the listed and the proposed servers on all nodes, in one round or two.
func surveyServers(w *finding.Window) (popularServers, error) {
	all, err := round.Gather(w.Ring, ownUsage(w))
	if err != nil {
		return nil, err
	}
	sums := usages{}
	for node, told := range all {
		for _, u := range told {
			if min(u.Clients, u.Beacons, u.Visitors, u.Unclear, u.Vouched, u.Earlier, u.Relays, u.Bulk, u.Confirmed, u.Folded) < 0 {
				return nil, fmt.Errorf("member %d: a negative number of clients", node)
			}
			sums.add(u)
		}
	}
	popular := popularServers{}
	for _, u := range sums {
		if flow.IsWeb(finding.TCP, u.Socket.Port) {
			u.addFolded(sums[socket{Host: u.Socket.Host}].Folded)
		}
		if s, ok := u.judge(w.Customers()); ok && u.Clients > 0 {
			popular[u.Socket] = s
		}
	}
	return popular, popular.findGateways(w)
}

// usages are sums by socket.
type usages map[socket]usage

func (all usages) add(u usage) {
	sum := all[u.Socket]
	sum.add(u)
	all[u.Socket] = sum
}

// ownUsage counts this node's customers.
func ownUsage(w *finding.Window) []usage {
	var shards [flow.Shards]usages
	parallel.For(flow.Shards, runtime.GOMAXPROCS(0), func(_, s int) {
		if len(w.Feeds) > 0 && w.View.Owned(flow.Shard(s)) {
			shards[s] = shardUsage(w, flow.Shard(s))
		}
	})
	sums := usages{}
	for _, shard := range shards {
		for _, u := range shard {
			sums.add(u)
		}
	}
	proposed := sums.addProposed(w)
	for _, x := range slices.Concat(w.ListedHosts, proposed) {
		if folded := w.Activity.FoldedClients(w.View, x); folded > 0 && w.Owns(x) {
			sums.add(usage{Socket: socket{Host: w.View.Host(x)}, Folded: folded})
		}
	}
	own := make([]usage, 0, len(sums))
	for _, u := range sums {
		u.Reviewed = slices.Contains(w.Verdicts.Targets[popularName], u.Socket.Host.Pseudonym)
		own = append(own, u)
	}
	return own
}

// addProposed counts the clients of the proposed servers as if a verdict listed them, so that their cases can warn. It
// returns these servers.
func (all usages) addProposed(w *finding.Window) (servers []graph.Vertex) {
	isProposed := map[socket]bool{}
	for _, s := range w.Verdicts.Proposed {
		if y, isInView := w.View.Find(s.Host); isInView && !w.IsListed(y) {
			isProposed[s] = true
			servers = append(servers, y)
		}
	}
	slices.Sort(servers)
	servers = slices.Compact(servers)
	clients := map[graph.Vertex]bool{}
	for _, y := range servers {
		for _, p := range w.View.Of(y) {
			clients[p.Vertex()] = true
		}
	}
	for x := range clients {
		for l := range w.Links(x).All() {
			c := connection{client: x, Link: l}
			if _, isServer := slices.BinarySearch(servers, l.Peer()); isServer && isProposed[c.socket(w)] {
				all.add(c.usage(w))
			}
		}
	}
	return servers
}

func mayBeCustomer(w *finding.Window, x graph.Vertex) bool {
	return w.Customers() == 0 || w.View.Has(x, graph.Customer)
}

func shardUsage(w *finding.Window, s flow.Shard) usages {
	sums := usages{}
	for x, end := w.View.Shard(s); x < end; x++ {
		if !mayBeCustomer(w, x) {
			continue
		}
		for c := range connections(w, x) {
			if c.convicts {
				sums.add(c.usage(w))
			}
		}
	}
	return sums
}

// usage returns what one connection adds to the usage of its socket.
func (c connection) usage(w *finding.Window) usage {
	u := usage{Socket: c.socket(w), Clients: 1}
	isWeb := flow.IsHTTPPort(c.Service().Port)
	p := c.pattern(w)
	hidesPattern := c.Rate() != 0 || !c.Volume().IsKnown()
	mayBeVisit := hidesPattern && !failed(c.Link)
	switch {
	case p == beacons:
		u.Beacons = 1
	case isWeb && p == visits:
		u.Visitors = 1
	case isWeb && (p == brief || mayBeVisit):
		u.Unclear = 1
	}
	if u.Unclear == 1 && c.isVouched(w) {
		u.Vouched = 1
	}
	if (p == visits || p == brief) && c.precedesListing(w) {
		u.Earlier = 1
	}
	if c.mayRelay(w) {
		u.Relays = 1
	}
	if c.isBulk(w) {
		u.Bulk = 1
	}
	isProposed := len(c.entries) == 0
	if (isProposed || c.isConfirmed()) && c.mayWork(w) {
		u.Confirmed = 1
	}
	return u
}

// isVouched reports whether a verdict says that the client is a bot, or would if it listed this proposed server. That
// does not count for one that came once, or where the flows could not show a visitor's download.
func (c connection) isVouched(w *finding.Window) bool {
	cameOnce := c.Rate() == 0 && c.First() == c.Last()
	if cameOnce || !c.Volume().IsKnown() || w.LacksReplies(c.client) || w.LacksReturnPaths() {
		return false
	}
	client, server := w.View.Host(c.client).Pseudonym, w.View.Host(c.Peer()).Pseudonym
	vouches := func(e wire.Seed) bool {
		return w.Verdicts.Admissions[finding.ListedServer{Case: wire.CaseOfFeed(e.Feed), Server: server}].Vouches(client, c.First())
	}
	return len(c.entries) == 0 || slices.ContainsFunc(c.entries, vouches)
}

// precedesListing reports whether the client used the server before any feed listed it. Every bot precedes the verdict
// that rests on its flows, so that says nothing.
func (c connection) precedesListing(w *finding.Window) bool {
	if len(c.entries) == 0 || c.isConfirmed() {
		return false
	}
	// The graph keeps the flow of a web visit only if the collector had the server listed at the time.
	if c.Service().Layer() == graph.Web && !c.flow.Known() {
		return true
	}
	if w.End == nil {
		return false
	}
	used := w.End(c.Last())
	listedThen := func(e wire.Seed) bool { return !used.Before(time.Unix(int64(e.Since), 0)) }
	return !slices.ContainsFunc(c.entries, listedThen)
}
