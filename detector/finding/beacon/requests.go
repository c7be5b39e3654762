package beacon

import (
	"cmp"
	"maps"
	"math"
	"math/bits"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// Three links with one pace do not stand out among those of a household. They do if they also carry the
// same request. Only unsampled flows of both directions, with counters, show a request's size.

const (
	// smallestRequest is more bytes than a port check sends.
	smallestRequest = 320
	// smallestExchange is more bytes than it has with the banner.
	smallestExchange = 750
	// requestSeconds is the shortest interval. Monitors and file sharers come back every minute.
	requestSeconds = 90
	// paceSlack is the share by which the intervals of one list differ.
	paceSlack = .07
	// certificateBytes is by how much the replies to one request differ, as the servers' certificates do.
	certificateBytes = 2000
	// meanRatio is the factor by which larger ones differ, as a bot also loads an update now and then.
	meanRatio = 1.3
	// swarmPorts is the number of unusual TCP ports from which a host shares files. Among that many peers,
	// some are alike by chance.
	swarmPorts = 30
)

// beacon is a customer's link to a rare TCP server, with an even interval.
type beacon struct {
	finding.Link
	chain.State
	interval
	last uint32         // the newest connection, Unix seconds
	mean finding.Volume // of a connection, both directions together
}

func (b beacon) isUncommon() bool { return b.Service().Uncommon() }

// isRequest reports whether most connections of a beacon are one small exchange, seen in both directions.
func (b beacon) isRequest() bool {
	isExchange := b.PeerSent() == finding.AnswerYes && b.Reply() == finding.AnswerYes && isAnswered(b.State)
	hasOneSize := b.SameSize(b.State)
	hasRequest := finding.ChainVolume(b.State).AtLeast(smallestRequest) == finding.AnswerYes
	hasContent := b.mean.AtLeast(smallestExchange) == finding.AnswerYes
	isSmall := b.mean.AtMost(largestMessage) == finding.AnswerYes
	return isExchange && hasOneSize && hasRequest && hasContent && isSmall
}

// hasSameRequest reports whether most requests of two beacons have one size, and get about the same reply. The
// services that a dashboard asks each have another amount to say.
func (b beacon) hasSameRequest(o beacon) bool {
	certificate := finding.VolumeOf(certificateBytes)
	isWithin := func(a, b finding.Volume) bool { return a.Exceeds(b.Plus(certificate), 1) == finding.AnswerNo }
	differByCertificate := isWithin(b.mean, o.mean) && isWithin(o.mean, b.mean)
	return b.SameSize(o.State) && (differByCertificate || b.mean.Near(o.mean, meanRatio) == finding.AnswerYes)
}

// shortFans returns the fans of this node's customers that are short lists.
func (s *Search) shortFans(paces *chain.Paces) (found []group.Group) {
	if s.Activity == nil || s.Activity.Empty() {
		return nil
	}
	for x := range s.View.OwnedVertices() {
		// Where many replies are missing, a part of a monitor's long list would look like a short one.
		if len(s.Activity.Recurring(x)) >= leastServers && !s.LacksReplies(x) {
			found = append(found, s.shortFansOf(paces, x)...)
		}
	}
	return found
}

// shortFansOf returns those of one client. Each steady link that is in no fan yet begins one.
func (s *Search) shortFansOf(paces *chain.Paces, client graph.Vertex) (found []group.Group) {
	requests, dead := s.beaconsOf(client)
	isTaken := map[graph.Vertex]bool{}
	for _, first := range requests {
		if first.jitter > steadyJitter || isTaken[first.Peer()] {
			continue
		}
		hasPace := func(b beacon) bool { return math.Abs(b.seconds-first.seconds) <= paceSlack*first.seconds }
		alike := selected(requests, func(b beacon) bool { return hasPace(b) && b.hasSameRequest(first) })
		for _, b := range alike {
			isTaken[b.Peer()] = true
		}
		if list, links := shortListOf(alike, selected(dead, hasPace)); list != group.NoList {
			g := s.fanOf(paces, client, links, len(requests)+len(dead))
			g.Clock.List = list
			found = append(found, g)
		}
	}
	return found
}

// beaconsOf returns the beacons of a client that repeat one small request, the steadiest first, and those
// to dead servers on uncommon ports. It returns none if they are too few for a list.
func (s *Search) beaconsOf(client graph.Vertex) (requests, dead []beacon) {
	for l, state := range s.Recurring(client) {
		b, ok := s.beaconOf(l, state)
		switch {
		case !ok:
		case b.isRequest():
			requests = append(requests, b)
		case b.isUncommon() && b.IsDead():
			dead = append(dead, b)
		}
	}
	if len(requests) < leastAnswering || len(requests)+len(dead) < leastServers {
		return nil, nil
	}
	if since, isSharing := sharesSince(s.Links(client)); isSharing {
		mayBePeer := func(b beacon) bool { return b.Last() >= since && b.Service().Unusual() }
		requests = slices.DeleteFunc(requests, mayBePeer)
		dead = slices.DeleteFunc(dead, mayBePeer)
	}
	slices.SortFunc(requests, func(a, b beacon) int {
		return cmp.Or(cmp.Compare(a.jitter, b.jitter), s.View.Host(a.Peer()).Compare(s.View.Host(b.Peer())))
	})
	return requests, dead
}

// beaconOf returns a link as a beacon, if it may be one to a C2 server.
func (s *Search) beaconOf(l finding.Link, state chain.State) (b beacon, ok bool) {
	service := l.Service()
	if service.Proto != tcp || l.Rate() != 0 || s.Peers(l.Peer()) >= popular {
		return b, false
	}
	mayBeC2 := flow.IsHTTPPort(service.Port) || service.Uncommon() && !service.Swarm()
	if !mayBeC2 || state.Irregular() {
		return b, false
	}
	beat := state.Beat(0)
	b = beacon{Link: l, State: state, interval: interval{beat.Pause, beat.Jitter}, last: beat.Last}
	b.mean = l.Volume().Per(l.Connections())
	return b, b.seconds >= requestSeconds && b.jitter <= evenJitter
}

// sharesSince returns the slice in which a host had used swarmPorts unusual TCP ports, if it has.
func sharesSince(links finding.Links) (since flow.Slice, isSharing bool) {
	firstUse := map[uint16]flow.Slice{}
	for l := range links.All() {
		s := l.Service()
		if s.Proto != tcp || !s.Unusual() {
			continue
		}
		if first, isUsed := firstUse[s.Port]; !isUsed || l.First() < first {
			firstUse[s.Port] = l.First()
		}
	}
	if len(firstUse) < swarmPorts {
		return 0, false
	}
	return slices.Sorted(maps.Values(firstUse))[swarmPorts-1], true
}

// fanOf returns the fan of some links, which were chosen among so many candidates of a client.
func (s *Search) fanOf(paces *chain.Paces, client graph.Vertex, links []beacon, candidates int) group.Group {
	var pairs []graph.Chain
	var states []chain.State
	for _, b := range links {
		pairs = append(pairs, graph.Chain{Caller: client, Server: b.Peer(), Port: b.Service().Port, Proto: tcp, State: b.State})
		states = append(states, b.State)
	}
	shared := paces.Of(states, candidates)
	g := s.paced(&chains{shape: fans}, &shared, pairs)
	g.Expected = shared.Share * float64(candidates)
	return g
}

// selected returns the links for which a condition holds.
func selected(links []beacon, holds func(beacon) bool) (some []beacon) {
	for _, b := range links {
		if holds(b) {
			some = append(some, b)
		}
	}
	return some
}

// steadiest returns the interval with the least jitter among some links, which lost the fewest flows.
func steadiest(links []beacon) interval {
	return slices.MinFunc(links, func(a, b beacon) int { return cmp.Compare(a.jitter, b.jitter) }).interval
}

// activeHours returns in how many hours of a day some links were used.
func activeHours(links []beacon) int {
	var hours chain.Hours
	for _, b := range links {
		hours |= b.Hours()
	}
	return bits.OnesCount32(uint32(hours))
}

// areConcurrent reports whether most of some links were used in the last two rounds.
func areConcurrent(links []beacon) bool {
	newest := slices.MaxFunc(links, func(a, b beacon) int { return cmp.Compare(a.last, b.last) })
	recent := selected(links, func(b beacon) bool { return float64(newest.last-b.last) <= 2*newest.seconds })
	return 2*len(recent) > len(links)
}
