package beacon

import (
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/relay"
)

// What a list of peers takes.
const (
	leastPeers  = 10
	leastRounds = 6 // pauses with each peer: those of a call or a download do not stay so long
	// peerSeconds is the shortest interval. VPNs, VoIP and games keep NAT bindings open, which takes a packet
	// every few minutes (RFC 4787 §4.3).
	peerSeconds = 600
	// swarmOneIn is the share of peers on a program's default port from which they are that program's DHT.
	swarmOneIn = 20
)

// isPeerList reports whether a fan is a P2P bot that asks the same peers for news in each round. all are the
// pairs of its client, at any pace.
func isPeerList(pairs, all []graph.Chain, c *group.Clock, seesReplies bool) bool {
	peers := pairsThat(pairs, isLastingPeer)
	answering := pairsThat(peers, hasSmallReplies)
	arePeers := len(peers) >= leastPeers && 2*len(peers) > len(pairs) && len(answering) >= leastServers
	haveOwnPorts := 2*len(portsOf(peers)) > len(peers) && !isSwarm(pairs)
	round := interval{c.Period(), c.Jitter}
	isBotsRound := round.seconds >= peerSeconds && round.jitter <= evenJitter && !round.isTimer()
	return arePeers && haveOwnPorts && isBotsRound && !areRelays(peers, all, seesReplies)
}

// areRelays reports whether the peers of a fan are rather a vendor's relays.
func areRelays(peers, all []graph.Chain, seesReplies bool) bool {
	isDead := func(p *graph.Chain) bool { return finding.ChainReply(p.State, seesReplies) == finding.AnswerNo }
	if mostPairs(peers, isDead) { // no vendor keeps such a pool, whatever its ports
		return false
	}
	if 2*len(inPortRanges(peers)) > len(peers) {
		return true
	}
	// A bot may retry its dead peers less often, so that they are not in the fan. Those on one port are one service.
	dead := portsOf(pairsThat(pairsThat(all, mayBePeer), isDead))
	live := len(peers) - len(pairsThat(peers, isDead))
	return !relay.IsStale(len(dead), live)
}

// hiddenPeerLists returns the lists of peers that stand out among a client's pairs once its relays are left out.
// A client has only one fan by its pace, which may be that of a messenger at the bot's address.
func (s *Search) hiddenPeerLists(paces *chain.Paces, of *chains, all []graph.Chain) (lists []group.Group) {
	const mostPools = 3 // bounds the work for one client
	seesReplies := of.seesReplies(s.View, all[0].Caller)
	_, fan := samePace(paces, all)
	for range mostPools {
		if !mostPairs(fan, mayBePeer) || isSwarm(fan) {
			break
		}
		all = withoutRelays(all, fan)
		var shared chain.Group
		shared, fan = samePace(paces, all)
		if !shared.Alarming() || s.sweeps(fan) {
			break
		}
		g := s.paced(of, &shared, fan)
		g.Expected = shared.Share * float64(len(all))
		if isPeerList(fan, all, g.Clock, seesReplies) {
			g.Clock.List = group.PeerList
			lists = append(lists, g)
		}
	}
	return lists
}

// withoutRelays returns a client's pairs without those of a fan. If the ports show which of these are relays,
// the others stay: a bot may have the same pace.
func withoutRelays(all, fan []graph.Chain) []graph.Chain {
	relays := inPortRanges(fan)
	if 2*len(relays) <= len(fan) {
		relays = fan
	}
	isRelay := map[graph.Vertex]bool{}
	for i := range relays {
		isRelay[relays[i].Server] = true
	}
	return pairsThat(all, func(p *graph.Chain) bool { return !isRelay[p.Server] })
}

func inPortRanges(pairs []graph.Chain) []graph.Chain {
	inRange := relay.InRanges(portsOf(pairs))
	return pairsThat(pairs, func(p *graph.Chain) bool { return inRange[p.Port] })
}

// isSwarm reports whether some pairs are in the DHT of a known program.
func isSwarm(pairs []graph.Chain) bool {
	hasDefaultPort := func(p *graph.Chain) bool { return finding.Service{Proto: p.Proto, Port: p.Port}.Swarm() }
	return swarmOneIn*len(pairsThat(pairs, hasDefaultPort)) >= len(pairs)
}

// mayBePeer reports whether a pair is unsampled UDP to an unusual port.
func mayBePeer(p *graph.Chain) bool {
	service := finding.Service{Proto: p.Proto, Port: p.Port}
	return p.Proto == finding.UDP && service.Unusual() && p.SampledBytes == 0
}

func isLastingPeer(p *graph.Chain) bool { return mayBePeer(p) && p.Pauses() >= leastRounds }

func hasSmallReplies(p *graph.Chain) bool {
	return isAnswered(p.State) && finding.ChainVolume(p.State).AtMost(largestMessage) == finding.AnswerYes
}

func pairsThat(pairs []graph.Chain, holds func(*graph.Chain) bool) (found []graph.Chain) {
	for i := range pairs {
		if holds(&pairs[i]) {
			found = append(found, pairs[i])
		}
	}
	return found
}

// portsOf returns the distinct ports of some pairs.
func portsOf(pairs []graph.Chain) (ports []uint16) {
	for i := range pairs {
		ports = append(ports, pairs[i].Port)
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}
