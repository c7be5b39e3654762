package beacon

import (
	"cmp"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// Three links with one pace do not stand out among those of a household. They do if they also carry the
// same request. Only unsampled flows with counters show a request's size.

const (
	// smallestRequest is more bytes than a port check sends.
	smallestRequest = 320
	// largestRequest is fewer bytes than an upload has, or the ACKs of a large download.
	largestRequest = 8000
	// smallestExchange is more bytes than a port check has with the banner.
	smallestExchange = 750
	// requestSeconds is the shortest interval. Monitors and file sharers come back every minute.
	requestSeconds = 90
	// paceSlack is the share by which the intervals of one list differ.
	paceSlack = .1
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
	last     uint32         // the newest connection, Unix seconds
	exchange finding.Volume // of a usual connection, both directions together
}

func (b beacon) isUncommon() bool { return b.Service().Uncommon() }

// isRequest reports whether most connections of a beacon carry one request that the server accepts.
func (b beacon) isRequest() bool {
	isAccepted := b.Reply() == finding.AnswerYes && isAnswered(b.State)
	hasOneSize := b.SameSize(b.State)
	hasRequest := finding.ChainVolume(b.State).AtLeast(smallestRequest) == finding.AnswerYes
	return isAccepted && hasOneSize && hasRequest
}

// isSteady reports whether a beacon has kept its interval for many rounds, with a small request.
func (b beacon) isSteady() bool {
	isSmall := finding.ChainVolume(b.State).AtMost(largestRequest) == finding.AnswerYes
	return isSmall && b.Pauses() >= steadyRounds && b.jitter <= steadyJitter
}

// hasSmallReply reports whether the flows have the server's replies, and these are messages.
func (b beacon) hasSmallReply() bool {
	hasContent := b.exchange.AtLeast(smallestExchange) == finding.AnswerYes
	isSmall := b.exchange.AtMost(largestMessage) == finding.AnswerYes
	return b.PeerSent() == finding.AnswerYes && hasContent && isSmall
}

// hasSameReply reports whether two beacons get about the same reply. The services that a dashboard asks each have
// another amount to say.
func (b beacon) hasSameReply(o beacon) bool {
	certificate := finding.VolumeOf(certificateBytes)
	isWithin := func(a, b finding.Volume) bool { return a.Exceeds(b.Plus(certificate), 1) == finding.AnswerNo }
	differByCertificate := isWithin(b.exchange, o.exchange) && isWithin(o.exchange, b.exchange)
	return differByCertificate || b.exchange.Near(o.exchange, meanRatio) == finding.AnswerYes
}

// shortFans returns the fans of this node's customers that are short lists.
func (s *Search) shortFans(paces *chain.Paces) (found []group.Group) {
	if s.Activity == nil || s.Activity.Empty() {
		return nil
	}
	for x := range s.View.OwnedVertices() {
		if len(s.Activity.Recurring(x)) >= leastServers {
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
		list, links := listAround(first, requests, dead, s.LacksReplies(client))
		for _, b := range links {
			isTaken[b.Peer()] = true
		}
		if list != group.NoList {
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
	for l, calls := range s.UsualCalls(client) {
		b, ok := s.beaconOf(l, calls)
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
func (s *Search) beaconOf(l finding.Link, calls finding.UsualCalls) (b beacon, ok bool) {
	service := l.Service()
	if service.Proto != tcp || l.Rate() != 0 || s.Peers(l.Peer()) >= popular {
		return b, false
	}
	mayBeC2 := flow.IsHTTPPort(service.Port) || service.Uncommon() && !service.Swarm()
	if !mayBeC2 || calls.Irregular() {
		return b, false
	}
	beat := calls.Beat(0)
	b = beacon{Link: l, State: calls.State, interval: interval{beat.Pause, beat.Jitter}, last: beat.Last}
	b.exchange = calls.Exchange(l)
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
