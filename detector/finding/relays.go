package finding

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/relay"
)

// This file applies package relay to the servers of a group. Bots whose owners also use a vendor's relays are
// in one group with its other users, so each test looks at the single clients too.

// leastOwnPeers is the number of servers outside the ranges from which a client runs a second program.
const leastOwnPeers = 10

// DeadPeers counts the hosts that are known not to answer a host, on a port that no widely used program has.
// It reads this node's part of the host's row, and stops at [relay.ManyDead].
func (w *Window) DeadPeers(x graph.Vertex) (dead int) {
	for _, peer := range w.View.Of(x) {
		if !w.mayBeDeadPeer(peer) {
			continue
		}
		l, calls := w.Link(x, peer.Vertex())
		service := Service{l.Proto, l.Port}
		isUnknownProgram := service.Unusual() && !service.Swarm()
		if !calls || !isUnknownProgram {
			continue
		}
		if pair := w.Pair(x, peer.Vertex(), [2]uint32{}, service); pair.Reply() == AnswerNo {
			dead++
		}
		if dead == relay.ManyDead {
			break
		}
	}
	return dead
}

// mayBeDeadPeer tells by a host's row alone, which spares most peers the look-up of their link.
func (w *Window) mayBeDeadPeer(p graph.Peer) bool {
	if p.Layer() != graph.Open || !p.Has(graph.Out) {
		return false
	}
	isUp := p.Has(graph.In) && w.servers != nil && w.Serves(p.Vertex())
	return !isUp
}

// usePortRanges reports whether the outside servers of some pairs share the ports of a few narrow ranges.
func usePortRanges(hosts map[uint32]Host, pairs []Pair) bool {
	var outbound []Pair
	var ports []uint16
	for _, p := range pairs {
		if !hosts[p.Called].Customer { // a sampled reply passes for a call to the customer's port
			outbound = append(outbound, p)
			ports = append(ports, p.Service.Port)
		}
	}
	inRange := relay.InRanges(ports)
	relays := map[uint32]bool{}
	ranged, scattered := 0, map[uint32]int{}
	for _, p := range outbound {
		if inRange[p.Service.Port] {
			ranged++
			relays[p.Called] = true
		} else {
			scattered[p.Caller]++
		}
	}
	if len(relays) <= len(inRange) { // each has a port of its own, as peers do
		return false
	}
	withOwnPeers := 0
	for _, servers := range scattered {
		if servers >= leastOwnPeers {
			withOwnPeers++
		}
	}
	return 4*ranged > 3*len(outbound) && withOwnPeers < leastClients
}

// haveStaleLists reports whether a third of a group's clients have a stale list, or several a very stale one.
// The group's pairs cannot tell, because the search for overlays leaves out the links that get no reply.
func haveStaleLists(hosts map[uint32]Host, calls map[uint32][]uint32) bool {
	stale, veryStale := 0, 0
	for client := range calls {
		h := hosts[client]
		if relay.IsStale(h.DeadPeers, h.Partners) {
			stale++
		}
		if h.DeadPeers >= relay.ManyDead {
			veryStale++
		}
	}
	return 3*stale >= len(calls) || veryStale >= leastClients
}
