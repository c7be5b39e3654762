package campaign

import (
	"cmp"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/internal/chance"
)

// MostServers bounds those of a campaign. The largest known fleet of gateways has 7,400.
const MostServers = 10_000

// tie says how a server belongs with the other servers of a set.
type tie struct {
	// share is that of its clients that use one of the others.
	share float64
	// surprise is −ln of the probability that so many do by chance.
	surprise float64
	// dilutes says that the clients that it alone brings are much less often known bots. So it is with a
	// vendor's cloud, which has the clean devices too.
	dilutes bool
}

// The share of a server's clients that must use another server of a tight set, and of a loose one.
const tight, loose = 0.7, 0.4

// rounding is more than the error of a surprise.
const rounding = 1e-9

// tieOf returns the tie of a server, in the set or not.
func (s *set) tieOf(server int32) tie {
	own := s.own(server)
	others := tally{s.size(), s.bots}
	if s.has[server] {
		others = others.without(own)
	}
	clients := s.clients(server)
	shared := clients - own.clients
	return tie{
		share:    float64(shared) / float64(clients),
		surprise: chance.Bound(shared, clients, s.coverage(others.clients)),
		dilutes:  others.isDenser(own),
	}
}

// coverage returns the probability that a client of any other server is among so many clients of the set.
// Busy customers meet more often than their number explains.
func (s *set) coverage(clients int) float64 {
	byNumber := float64(clients) / float64(s.Customers)
	byLinks := float64(s.otherLinks) / float64(s.Links) * float64(clients) / float64(max(1, s.size()))
	return max(byNumber, byLinks)
}

// isBeyondChance reports whether a tie is one that hardly any of all servers has by chance.
func (s *set) isBeyondChance(t tie) bool { return t.surprise >= s.rareTie }

// fill adds the servers that belong with the set, until there is none. It reports false if they are too many.
func (s *set) fill(leastShare float64, isUsable func(server int32) bool) bool {
	for {
		var joining []int32
		mostForEach := max(0, -math.Log(s.coverage(s.size()))) // of the surprise, for a shared client
		for _, server := range s.touched {
			if isByChance := float64(s.shared[server])*mostForEach+rounding < s.rareTie; isByChance {
				continue
			}
			hasShare := float64(s.shared[server]) >= leastShare*float64(s.clients(server))
			if !hasShare || s.has[server] || !isUsable(server) {
				continue
			}
			if t := s.tieOf(server); s.isBeyondChance(t) && !t.dilutes {
				joining = append(joining, server)
			}
		}
		if len(s.servers)+len(joining) > MostServers {
			return false
		}
		if len(joining) == 0 {
			return true
		}
		slices.Sort(joining)
		for _, server := range joining {
			s.add(server)
		}
	}
}

// peel removes the servers that do not belong with the others, the weakest first. Each removal changes the ties of
// the rest, but in a large set only a little, so there it removes many at a time.
func (s *set) peel(leastShare float64) {
	const largeSet, removedOneIn = 200, 10
	weak := make([]weakServer, 0, len(s.servers))
	for len(s.servers) > 1 {
		weak = s.appendWeak(weak[:0], leastShare)
		if len(weak) == 0 {
			return
		}
		if len(s.servers) <= largeSet {
			s.remove(slices.MinFunc(weak, weakestFirst).server)
			continue
		}
		slices.SortStableFunc(weak, weakestFirst)
		for _, w := range weak[:min(len(weak), len(s.servers)/removedOneIn)] {
			s.remove(w.server)
		}
	}
}

// weakServer is a server of a set, with the surprise of its tie.
type weakServer struct {
	server   int32
	surprise float64
}

func weakestFirst(a, b weakServer) int { return cmp.Compare(a.surprise, b.surprise) }

// appendWeak appends the servers that do not belong with the others.
func (s *set) appendWeak(weak []weakServer, leastShare float64) []weakServer {
	for _, server := range s.servers {
		t := s.tieOf(server)
		isMain := 3*s.clients(server) > 2*s.size() // few of its clients may need a fallback
		hasShare := t.share >= leastShare || isMain
		switch {
		case t.dilutes:
			weak = append(weak, weakServer{server, -1})
		case !hasShare || !s.isBeyondChance(t):
			weak = append(weak, weakServer{server, t.surprise})
		}
	}
	return weak
}

// guess returns the server outside the set that most likely belongs with it. If each bot uses two of forty
// servers, hardly any two servers share enough clients to prove it, while a dozen together do.
func (s *set) guess(isUsable func(server int32) bool, isProposed []bool) (best int32, ok bool) {
	const withKnownBot = 3 // log odds that a server is of the campaign
	coverage := s.coverage(s.size())
	most, mostForEach := 0., -math.Log(coverage)
	for _, server := range s.touched {
		prior := 0.
		if isProposed[server] {
			prior = withKnownBot
		}
		if mayWin := float64(s.shared[server])*mostForEach+prior+rounding >= most; !mayWin {
			continue
		}
		// With no more shared clients among more clients, a server needs a known bot that the best one lacks.
		isLooser := ok && s.shared[server] <= s.shared[best] && s.clients(server) > s.clients(best)
		if isLooser && (isProposed[best] || !isProposed[server]) {
			continue
		}
		// Bots choose evenly from their list, so a far larger server is more likely their vendor's.
		isFarLarger := s.clients(server) > 4*s.clients(s.servers[0])
		if s.has[server] || s.shared[server] == 0 || isFarLarger && !s.isPort(server) || !isUsable(server) {
			continue
		}
		odds := chance.Bound(int(s.shared[server]), s.clients(server), coverage)
		if odds == 0 {
			continue
		}
		odds += prior
		if odds > most || odds == most && server < best {
			best, most, ok = server, odds, true
		}
	}
	return best, ok
}
