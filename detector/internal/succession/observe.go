package succession

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/chance"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Bounds of the other servers of one botnet.
const (
	mostServers = 64
	mostClients = 1 << 17 // of all together
	// A server has at most so many times more or fewer clients than the botnet has bots.
	sizeRatio = 32
	// A server with at most fewClients needs only one bot, if that uses it on a listed port.
	fewClients = 8
)

// FleetSize is the number of endpoints above which a botnet's servers are a fleet. If it has as many different ports,
// any server may have one of them by chance.
const FleetSize = 256

// listing has the listed ports of each server of a case.
type listing map[flow.Host][]uint16

// Observe returns what a window shows of each case whose verdict lists servers, by number. It takes two rounds if
// there is one.
func Observe(w *finding.Window) ([]Observed, error) {
	listings := listingsOf(w.Feeds)
	if len(listings) == 0 {
		return nil, nil
	}
	numbers := slices.Sorted(maps.Keys(listings))
	tallies := make([]tally, len(numbers))
	for i, number := range numbers {
		tallies[i] = ownTally(w, w.Verdicts.Botnets[number], listings[number])
	}
	told, err := round.GatherEach(w.Ring, tallies)
	if err != nil {
		return nil, err
	}
	own := make([]Observed, len(numbers))
	for i, number := range numbers {
		others := sumOf(told, i).choose(listings[number], w.Customers())
		own[i].Listed = ownUses(w, listings[number], withoutTraces)
		own[i].Others = ownUses(w, others, withTraces)
	}
	parts, err := round.GatherEach(w.Ring, own)
	if err != nil {
		return nil, err
	}
	return join(numbers, parts, w.Slice)
}

// ObserveSuspected returns who uses [finding.Verdicts.Suspected]. It always takes a round, since the nodes have not
// agreed on these servers.
func ObserveSuspected(w *finding.Window) ([]Server, error) {
	ports := listing{}
	for _, s := range w.Verdicts.Suspected {
		ports[s.Host] = append(ports[s.Host], s.Port)
	}
	var own []Server
	if len(ports) > 0 {
		own = ownUses(w, ports, withTraces)
	}
	parts, err := round.Gather(w.Ring, own)
	if err != nil {
		return nil, err
	}
	servers := slices.Concat(parts...)
	if err := check(servers, w.Slice); err != nil {
		return nil, err
	}
	return Merge(servers), nil
}

// listingsOf returns the entries of verdicts that convict or have expired, by case. The nodes have agreed on them.
func listingsOf(feeds map[flow.Pseudonym][]wire.Seed) map[uint32]listing {
	listings := map[uint32]listing{}
	for _, entries := range feeds {
		for _, e := range entries {
			isFollowed := e.Role == wire.C2 || e.Doubt == wire.Outdated
			if !isFollowed || !e.IsVerdict() {
				continue
			}
			number := wire.CaseOfFeed(e.Feed)
			if listings[number] == nil {
				listings[number] = listing{}
			}
			listings[number][e.Host] = append(listings[number][e.Host], e.Port)
		}
	}
	return listings
}

// tally counts the bots of one botnet at their servers.
type tally struct {
	Bots    int
	Servers []tallied
}

type tallied struct {
	Host flow.Host
	Bots int
	// Peers are those on all nodes, and Linked of them have a link.
	Peers, Linked int
	// KeepsPort says that it has few clients, and that a bot uses it on a listed port that is rare.
	KeepsPort bool
}

// ownTally counts those of some bots that this node owns.
func ownTally(w *finding.Window, bots []flow.Host, listed listing) (t tally) {
	least, most := max(leastClients, len(bots)/sizeRatio), len(bots)*sizeRatio
	keepsPort := smallOnPorts(w, bots, listed.rarePorts())
	hasSize := func(y graph.Vertex) bool { return keepsPort[y] || w.Peers(y) >= least && w.Peers(y) <= most }
	var counts map[graph.Vertex]int
	t.Bots, counts = countBots(w.View, bots, hasSize)
	for y, n := range counts {
		t.Servers = append(t.Servers, tallied{w.View.Host(y), n, w.Peers(y), int(w.View.WholeDegree(y)), keepsPort[y]})
	}
	return t
}

// rarePorts returns the listed ports that belong to no everyday service.
func (l listing) rarePorts() map[uint16]bool {
	isRare := map[uint16]bool{}
	for _, ports := range l {
		for _, port := range ports {
			isRare[port] = graph.LayerOf(finding.TCP, port) == graph.Open
		}
	}
	if len(isRare) > FleetSize {
		return nil
	}
	return isRare
}

// smallOnPorts returns the servers with few clients that this node's bots use on some ports.
func smallOnPorts(w *finding.Window, bots []flow.Host, ports map[uint16]bool) map[graph.Vertex]bool {
	servers := map[graph.Vertex]bool{}
	for _, h := range bots {
		x, isInView := w.View.Find(h)
		if !isInView || !w.Owns(x) || !w.Activity.Has(x) {
			continue
		}
		for l := range w.Links(x).All() {
			isUse := ports[l.Service().Port] && l.Reply() != finding.AnswerNo
			if isUse && w.Peers(l.Peer()) <= fewClients {
				servers[l.Peer()] = true
			}
		}
	}
	return servers
}

// countBots counts those of some bots that a view owns, in all and at the servers of a size.
func countBots(v *graph.View, bots []flow.Host, hasSize func(graph.Vertex) bool) (own int, byServer map[graph.Vertex]int) {
	byServer = map[graph.Vertex]int{}
	for _, h := range bots {
		x, isInView := v.Find(h)
		if !isInView || !v.Owns(x) {
			continue
		}
		own++
		for _, p := range v.Of(x) {
			if y := p.Vertex(); hasSize(y) && mayBeControl(v, y, p.Layer()) && !v.Has(y, graph.Customer) {
				byServer[y]++
			}
		}
	}
	return own, byServer
}

// Candidates returns servers among which [Observe] chooses the others of some botnets. A node of a ring cannot tell
// them, for the bots may be on other nodes. It reports whether it has returned all.
func Candidates(v *graph.View, botnets map[uint32][]flow.Host) (servers []graph.Vertex, areAll bool) {
	for _, bots := range botnets {
		if len(bots) > 0 && !ownsAllShards(v) {
			return nil, false
		}
		isSmall := func(y graph.Vertex) bool { return int(v.Degree(y)) <= len(bots)*sizeRatio }
		_, counts := countBots(v, bots, isSmall)
		for y, n := range counts {
			if n >= leastClients || v.Degree(y) <= fewClients {
				servers = append(servers, y)
			}
		}
	}
	return servers, true
}

func ownsAllShards(v *graph.View) bool {
	for s := range flow.Shards {
		if !v.Owned(flow.Shard(s)) {
			return false
		}
	}
	return true
}

// mayBeControl reports whether its clients in a layer have chosen a server. Those of DNS and NTP go where they are sent.
func mayBeControl(v *graph.View, server graph.Vertex, l graph.Layer) bool {
	if l.IsForLookups() { // a gateway may only have the port
		return !v.Offers(server, l)
	}
	return l == graph.Web || !l.Everyday()
}

// sumOf adds up what all nodes told of one botnet.
func sumOf(told [][]tally, botnet int) (sum tally) {
	servers := map[flow.Host]tallied{}
	for _, node := range told {
		sum.Bots += node[botnet].Bots
		for _, s := range node[botnet].Servers {
			s.Bots += servers[s.Host].Bots
			s.KeepsPort = s.KeepsPort || servers[s.Host].KeepsPort
			servers[s.Host] = s
		}
	}
	sum.Servers = slices.SortedFunc(maps.Values(servers), func(a, b tallied) int {
		return cmp.Or(cmp.Compare(b.Bots, a.Bots), cmp.Compare(a.Peers, b.Peers), a.Host.Compare(b.Host))
	})
	return sum
}

// choose returns the servers with the most bots, without ports. It leaves out the listed ones, and those that the
// bots use as all customers do.
func (t tally) choose(listed listing, customers int) listing {
	const beyondChance = 7
	chosen, clients := listing{}, 0
	for _, s := range t.Servers {
		_, isListed := listed[s.Host]
		hasMostlyBots := 2*s.Bots > s.Linked
		hasBots := s.Bots >= leastClients || s.KeepsPort
		if isListed || !hasBots || clients+s.Peers > mostClients || len(chosen) == mostServers {
			continue
		}
		if hasMostlyBots || s.KeepsPort || chance.Bound(s.Bots, t.Bots, float64(s.Peers)/float64(max(1, customers))) >= beyondChance {
			chosen[s.Host] = nil
			clients += s.Peers
		}
	}
	return chosen
}

// join adds up what the nodes have observed of each case, in a window that ends with a slice.
func join(numbers []uint32, parts [][]Observed, now flow.Slice) ([]Observed, error) {
	all := make([]Observed, len(numbers))
	for i, number := range numbers {
		o := Observed{Case: number}
		for _, node := range parts {
			o.Listed = append(o.Listed, node[i].Listed...)
			o.Others = append(o.Others, node[i].Others...)
		}
		if err := check(slices.Concat(o.Listed, o.Others), now); err != nil {
			return nil, err
		}
		all[i] = Observed{number, Merge(o.Listed), Merge(o.Others)}
	}
	return all, nil
}

// check reports servers that no node can have observed by a slice.
func check(servers []Server, now flow.Slice) error {
	isBad := func(u Use) bool { return u.First > u.Last || u.Last > now }
	for _, s := range servers {
		if s.Hidden < 0 || slices.ContainsFunc(s.Uses, isBad) {
			return errors.New("a use of a server is out of bounds")
		}
	}
	return nil
}
