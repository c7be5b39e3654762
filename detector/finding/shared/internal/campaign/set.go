package campaign

import (
	"slices"

	"github.com/flowhound/flowhound/detector/internal/chance"
)

// set is a set of servers, with counts of their clients that follow each change.
type set struct {
	*Graph
	isBot []bool // by client

	servers []int32
	has     []bool  // by server
	uses    []int32 // by client, its servers in the set
	shared  []int32 // by server, its clients that use the set
	// touched are the servers that have shared a client with the set since it was empty.
	touched   []int32
	isTouched []bool

	members      int // clients that the graph has
	bots, hidden int
	otherLinks   int // from the members to servers outside the set
}

func newSet(g *Graph) *set {
	clients, servers := len(g.of), len(g.with)
	return &set{
		Graph: g, isBot: make([]bool, clients), uses: make([]int32, clients),
		has: make([]bool, servers), shared: make([]int32, servers), isTouched: make([]bool, servers),
	}
}

// size returns the number of clients. A hidden one counts for each of its servers.
func (s *set) size() int { return s.members + s.hidden }

func (s *set) add(server int32) {
	s.servers = append(s.servers, server)
	s.has[server] = true
	s.hidden += s.Graph.servers[server].Hidden
	s.otherLinks -= len(s.with[server])
	for _, c := range s.with[server] {
		s.uses[c]++
		if s.uses[c] == 1 {
			s.count(c, +1)
		}
	}
}

func (s *set) remove(server int32) {
	at := slices.Index(s.servers, server)
	s.servers = slices.Delete(s.servers, at, at+1)
	s.leave(server)
}

// leave takes a server out of the counts. The caller takes it out of the list.
func (s *set) leave(server int32) {
	s.has[server] = false
	s.hidden -= s.Graph.servers[server].Hidden
	s.otherLinks += len(s.with[server])
	for _, c := range s.with[server] {
		s.uses[c]--
		if s.uses[c] == 0 {
			s.count(c, -1)
		}
	}
}

// count counts a client that joins (+1) or leaves (−1).
func (s *set) count(c int32, sign int) {
	s.members += sign
	s.otherLinks += sign * len(s.of[c])
	if s.isBot[c] {
		s.bots += sign
	}
	for _, server := range s.of[c] {
		s.shared[server] += int32(sign)
		if !s.isTouched[server] {
			s.isTouched[server] = true
			s.touched = append(s.touched, server)
		}
	}
}

// become makes the set one of some servers, in their order.
func (s *set) become(servers []int32) {
	staying := slices.Clone(servers)
	slices.Sort(staying)
	for _, server := range s.servers {
		if _, stays := slices.BinarySearch(staying, server); !stays {
			s.leave(server)
		}
	}
	s.servers = slices.DeleteFunc(s.servers, func(server int32) bool { return !s.has[server] })
	for _, server := range servers {
		if !s.has[server] {
			s.add(server)
		}
	}
	copy(s.servers, servers)
}

// reset empties the set.
func (s *set) reset() {
	s.become(nil)
	for _, server := range s.touched {
		s.isTouched[server] = false
	}
	s.touched = s.touched[:0]
}

// clientList returns the clients that the graph has, ascending.
func (s *set) clientList() (clients []int32) {
	for _, server := range s.servers {
		clients = append(clients, s.with[server]...)
	}
	slices.Sort(clients)
	return slices.Compact(clients)
}

// tally counts some clients, and the known bots among them.
type tally struct{ clients, bots int }

func (t tally) without(o tally) tally { return tally{t.clients - o.clients, t.bots - o.bots} }

// isDenser reports whether known bots are far more common among some clients than among others: twice as
// common, and by chance in less than 1 of 100 cases.
func (t tally) isDenser(others tally) bool {
	const beyondChance = 4.6
	if others.clients <= 0 {
		return false
	}
	isTwice := t.bots*others.clients >= 2*others.bots*t.clients
	share := float64(t.clients) / float64(t.clients+others.clients)
	return isTwice && t.bots > 1 && chance.Surprise(t.bots, t.bots+others.bots, share) >= beyondChance
}

// own counts the clients of a server that use no other server of the set.
func (s *set) own(server int32) tally {
	own := tally{clients: s.Graph.servers[server].Hidden}
	self := int32(0)
	if s.has[server] {
		self = 1
	}
	for _, c := range s.with[server] {
		if s.uses[c] != self {
			continue
		}
		own.clients++
		if s.isBot[c] {
			own.bots++
		}
	}
	return own
}
