// Package succession follows a confirmed botnet from server to server. [Observe] reads who uses the listed servers
// and the other servers of their bots. [Botnet.Judge] then tells whether one of these has taken over the bots.
//
// Times are in slices. Waiting times follow from the pace at which the bots were seen, so they are minutes in
// unsampled flows and hours in sampled ones.
package succession

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
	"github.com/flowhound/flowhound/internal/flow"
)

// Observed is what one window shows of the botnet of a case.
type Observed struct {
	Case uint32
	// Listed are the servers that its verdict lists, with the uses of the listed ports. Others are those that more
	// of its bots use than chance explains. Both are in canonical order.
	Listed, Others []Server
}

// Server is an outside host with its clients.
type Server struct {
	Host       flow.Host
	Generation flow.Generation
	Uses       []Use // by client, in canonical order
	// Hidden counts the other clients. Their web visits are folded, or no epoch has kept their times.
	Hidden int
}

// Use is the link of one customer to a server.
type Use struct {
	Client      flow.Host
	Generation  flow.Generation
	First, Last flow.Slice
	// Answered is the last slice in which the server answered, if that was before Last and the flows tell.
	Answered    flow.Slice
	Connections uint32 // or sampled flows
	Service     finding.Service
	IsSampled   bool
	Trace       serveruse.Trace // zero at a server that a verdict lists
}

func compareServers(a, b Server) int { return a.Host.Compare(b.Host) }
func compareUses(a, b Use) int       { return a.Client.Compare(b.Client) }

// Merge returns servers in canonical order, each host and each of its clients once. It reorders its argument.
func Merge(servers []Server) (merged []Server) {
	slices.SortStableFunc(servers, compareServers)
	for _, s := range servers {
		if n := len(merged); n == 0 || merged[n-1].Host != s.Host {
			merged = append(merged, Server{Host: s.Host, Generation: s.Generation})
		}
		sum := &merged[len(merged)-1]
		sum.Uses = append(sum.Uses, s.Uses...)
		sum.Hidden += s.Hidden
	}
	for i := range merged {
		merged[i].Uses = mergeUses(merged[i].Uses)
	}
	return merged
}

func mergeUses(uses []Use) (merged []Use) {
	slices.SortFunc(uses, func(a, b Use) int {
		return cmp.Or(compareUses(a, b), cmp.Compare(b.Last, a.Last), a.Service.Compare(b.Service))
	})
	for _, u := range uses {
		if n := len(merged); n == 0 || merged[n-1].Client != u.Client {
			merged = append(merged, u)
			continue
		}
		newest := &merged[len(merged)-1]
		newest.First = min(newest.First, u.First)
		newest.Answered = max(newest.Answered, u.Answered)
		newest.Connections += u.Connections
		newest.IsSampled = newest.IsSampled || u.IsSampled
	}
	return merged
}

// Span returns the first and the last slice in which the server was used, 0 if it has no uses.
func (s *Server) Span() (first, last flow.Slice) {
	for _, u := range s.Uses {
		first = min(cmp.Or(first, u.First), u.First)
		last = max(last, u.Last)
	}
	return first, last
}

// Services returns those that the clients use, the most used first. A use without a port counts for none.
func (s *Server) Services() (services []finding.Service) {
	clients := map[finding.Service]int{}
	for _, u := range s.Uses {
		if u.Service.Port == 0 {
			continue
		}
		if clients[u.Service] == 0 {
			services = append(services, u.Service)
		}
		clients[u.Service]++
	}
	slices.SortFunc(services, func(a, b finding.Service) int { return cmp.Or(cmp.Compare(clients[b], clients[a]), a.Compare(b)) })
	return services
}

// Pace says how often the flows show a client of a server.
type Pace struct {
	// Pause is the mean time from one sighting to the next: from 1 to the window, which it is if the flows do not tell.
	Pause float64
	// Unseen is the number of clients that sampling has missed, for each that was seen.
	Unseen float64 `json:",omitempty"`
}

// mostUnseen bounds [Pace.Unseen], which is infinite if no client was seen twice.
const mostUnseen = 10

// Window is the slices that an epoch has.
type Window struct{ Oldest, Now flow.Slice }

// Length returns their number.
func (w Window) Length() flow.Slice { return w.Now - w.Oldest + 1 }

// Pace returns that of the server's clients.
func (s *Server) Pace(w Window) Pace {
	p := Pace{Pause: float64(w.Length())}
	if len(s.Uses) == 0 {
		return p
	}
	first, last := s.Span()
	span := float64(last - first + 1)
	// The clients that were never seen have no link. This is close to the mean of a Poisson distribution that has
	// lost its zeros.
	seen := s.meanConnections()
	sightings := seen - 1/seen
	if last > first && sightings > 0 {
		pause := span / sightings
		if first <= w.Oldest { // the links have counted their connections from before the window too
			pause = max(pause, s.pauseByAge(last))
		}
		sightings = span / pause
		p.Pause = min(p.Pause, max(1, pause))
	}
	if s.isSampled() {
		p.Unseen = min(mostUnseen, 1/math.Expm1(sightings))
	}
	return p
}

// pauseByAge returns the pause that follows from how long before a slice the clients were seen last. It reads only the
// newest ones, since the others may have left.
func (s *Server) pauseByAge(now flow.Slice) float64 {
	ages := make([]flow.Slice, len(s.Uses))
	for i, u := range s.Uses {
		ages[i] = now - u.Last
	}
	slices.Sort(ages)
	return float64(ages[len(ages)/goodShare]) / -math.Log1p(-1./goodShare)
}

// meanConnections is at least 1. A few busy clients, such as the address of a NAT, do not raise it much.
func (s *Server) meanConnections() float64 {
	const timesMedian = 4
	counts := make([]float64, len(s.Uses))
	for i, u := range s.Uses {
		counts[i] = float64(max(1, u.Connections))
	}
	slices.Sort(counts)
	most, sum := timesMedian*counts[len(counts)/2], 0.
	for _, n := range counts {
		sum += min(n, most)
	}
	return sum / float64(len(counts))
}

func (s *Server) isSampled() bool {
	sampled := 0
	for _, u := range s.Uses {
		if u.IsSampled {
			sampled++
		}
	}
	return 2*sampled > len(s.Uses)
}

// Clients are customers, each with its last use of a server.
type Clients map[flow.Host]Client

// Client is the last use of a server, and the server's [Pace.Pause].
type Client struct {
	Last       flow.Slice
	Pause      float64
	IsRetrying bool // it has tried the server since
	// Treated is the slice from which a cleanup or the walled garden may explain what it does, 0 if neither does.
	Treated flow.Slice
}

// goodShare is the part of a botnet that is more than a few stragglers: one in so many.
const goodShare = 5

// IsSpread reports whether a botnet uses so many servers that none needs to have a good share of its bots.
func (b *Botnet) IsSpread() bool { return len(b.Listed) > goodShare }

// LastWith returns the newest slice since which a good share of some bots have used the server, 0 if they have not.
// The next tenant of an address may have a few former bots among its clients.
func (s *Server) LastWith(bots Clients) flow.Slice {
	var lasts []flow.Slice
	for _, u := range s.Uses {
		if _, isBot := bots[u.Client]; isBot {
			lasts = append(lasts, u.Last)
		}
	}
	needed := max(min(2, len(bots)), len(bots)/goodShare)
	if needed == 0 || len(lasts) < needed {
		return 0
	}
	slices.Sort(lasts)
	return lasts[len(lasts)-needed]
}

// WithoutRetries returns some clients of the server, each with the last use that got an answer.
func (s *Server) WithoutRetries(some Clients) Clients {
	some = maps.Clone(some)
	for _, u := range s.Uses {
		if c, isAmong := some[u.Client]; isAmong && u.Answered > 0 && u.Answered+1 < u.Last { // an answer may come a slice later
			c.Last = u.Answered
			c.IsRetrying = true
			some[u.Client] = c
		}
	}
	return some
}

// Count returns how many of some customers use the server.
func (s *Server) Count(some Clients) (n int) {
	for _, u := range s.Uses {
		if _, isAmong := some[u.Client]; isAmong {
			n++
		}
	}
	return n
}

func (s *Server) clients(w Window) Clients {
	pause := s.Pace(w).Pause
	all := make(Clients, len(s.Uses))
	for _, u := range s.Uses {
		all[u.Client] = Client{Last: u.Last, Pause: pause}
	}
	return all
}

// Absence returns the slices within which nearly every client is seen.
func (p Pace) Absence() flow.Slice { return flow.Slice(math.Ceil(longPauses * p.Pause)) }
