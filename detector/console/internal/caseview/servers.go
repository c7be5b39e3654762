package caseview

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// What a server is to its case.
const (
	waiting   = "waiting"   // a confirmed case asks for a decision on it
	confirmed = "confirmed" // by the verdict, or as a successor
	proposed  = "proposed"
	central   = "central" // the server of a case whose verdict is about the members
	victim    = "victim"
	replaced  = "replaced"  // it is confirmed, and another one has taken over
	elsewhere = "elsewhere" // another case confirms it
	leftOut   = "left_out"
	former    = "former"
)

var standingOrder = []string{waiting, confirmed, proposed, central, victim, replaced, elsewhere, leftOut, former}

// Pool is a row of the table of servers: one server, or several of which the case says the same. The CaseServer is
// the main port of the first, with the most clients that any has, and with the times of all.
type Pool struct {
	api.CaseServer
	Some
	Standing    string `json:"standing"`
	MorePorts   int    `json:"more_ports,omitempty"`
	PortsDiffer bool   `json:"ports_differ,omitempty"` // from server to server
	InUse       bool   `json:"in_use"`
	// Notified counts the customers with an open ticket that are known to have used it. Cleaned counts those of its
	// Clients that have cleaned up since, if the case remembers exactly these.
	Notified int `json:"notified"`
	Cleaned  int `json:"cleaned"`

	hosts []string // all pseudonyms
}

func newPool(s api.CaseServer, standing string) Pool {
	p := Pool{CaseServer: s, Standing: standing, hosts: []string{s.Pseudonym}}
	p.add(s.Pseudonym)
	return p
}

func compareStandings(a, b Pool) int {
	return cmp.Compare(slices.Index(standingOrder, a.Standing), slices.Index(standingOrder, b.Standing))
}

// serversOf returns a row for each server and victim, ordered by standing.
func serversOf(c *api.CaseDetails) (servers []Pool) {
	var ports []Pool
	for _, s := range c.Servers {
		ports = append(ports, newPool(s, standingOf(c, s)))
	}
	slices.SortStableFunc(ports, compareStandings)
	places := map[string]int{}
	for _, p := range ports {
		if place, isKnown := places[p.Pseudonym]; isKnown {
			servers[place].MorePorts++
			continue
		}
		places[p.Pseudonym] = len(servers)
		servers = append(servers, p)
	}
	for i, m := range slices.Concat(c.Members, c.Former) {
		if _, isKnown := places[m.Pseudonym]; !isKnown && isTarget(c, m) {
			servers = append(servers, targetOf(c, m, i >= len(c.Members)))
		}
	}
	for i := range servers {
		servers[i].InUse = isInUse(c, servers[i].CaseServer)
	}
	for _, heir := range servers {
		if place, hasParent := places[heir.Parent]; hasParent {
			servers[place].handOver(heir)
		}
	}
	slices.SortStableFunc(servers, compareStandings)
	return servers
}

func standingOf(c *api.CaseDetails, s api.CaseServer) string {
	isFollowed := c.IsConfirmed() && c.Life != cases.Gone
	switch {
	case s.ListedBy == c.Number:
		return confirmed
	case s.ListedBy != 0:
		return elsewhere
	case isFollowed && (s.Proposed || s.Undecided):
		return waiting
	case s.Proposed:
		return proposed
	}
	return leftOut
}

// targetOf returns the row of a server or victim that the case has only as a member.
func targetOf(c *api.CaseDetails, m api.CaseMember, hasLeft bool) Pool {
	s := api.CaseServer{Pseudonym: m.Pseudonym, Since: m.Since, FirstUsed: cmp.Or(m.FirstContact, m.Since), LastUsed: m.LastContact}
	if hasLeft || m.WasServer {
		s.LastUsed = cmp.Or(s.LastUsed, m.Until)
		return newPool(s, former)
	}
	s.Clients = m.Partners
	s.Proto, s.Port = m.Proto, m.OwnPort
	if m.Role != "" { // all others are its clients, and it may never answer them
		s.Clients = c.Hosts - 1
		for i := range c.Members {
			s.LastUsed = later(s.LastUsed, c.Members[i].LastContact)
		}
		if len(c.Ports) > 0 {
			s.Proto, s.Port = c.Ports[0].Proto, c.Ports[0].Port
		}
	}
	if c.RoleOf(m) == finding.Victim {
		return newPool(s, victim)
	}
	return newPool(s, central)
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func isInUse(c *api.CaseDetails, s api.CaseServer) bool {
	switch {
	case c.Life == cases.Gone:
		return false
	case s.LastUsed.IsZero(): // it is known only from the verdict on
		return s.Clients > 0
	}
	return isRecent(c, s.LastUsed)
}

// isRecent allows the pause of [api.Cases.Active].
func isRecent(c *api.CaseDetails, contact time.Time) bool {
	pause := max(time.Hour, 2*time.Duration(c.PeriodSeconds)*time.Second)
	return c.Seen.Sub(contact) <= pause
}

// handOver notes that a server has a successor.
func (p *Pool) handOver(heir Pool) {
	haveBotsReturned := p.InUse && !heir.InUse
	if p.Standing != confirmed || haveBotsReturned {
		return
	}
	p.Standing = replaced
	if p.LastUsed.Before(heir.LastUsed) {
		p.InUse = false
	}
}

// likeness is all that a row says of a server, beside its figures.
type likeness struct {
	standing, pool, class, use, leftOut, warning, parent string
	service                                              finding.Service
	morePorts                                            int
	listedBy                                             uint32
	inUse, successor, undecided                          bool
}

func (p *Pool) likeness() likeness {
	if p.Pool != "" {
		return likeness{standing: p.Standing, pool: p.Pool, leftOut: p.LeftOut, warning: p.Warning, listedBy: p.ListedBy}
	}
	return likeness{
		standing: p.Standing, class: p.Class, use: p.Use, leftOut: p.LeftOut, warning: p.Warning, parent: p.Parent,
		service: finding.Service{Proto: p.Proto, Port: p.Port}, morePorts: p.MorePorts, listedBy: p.ListedBy,
		inUse: p.InUse, successor: p.Successor, undecided: p.Undecided,
	}
}

// poolsOf unites servers that are alike. A few that may convict customers keep their rows, so that each owner is seen.
func poolsOf(servers []Pool) []Pool {
	const few = 3
	sizes := map[likeness]int{}
	for i := range servers {
		sizes[servers[i].likeness()]++
	}
	return unite(servers, func(s *Pool) bool { return s.Standing == leftOut || sizes[s.likeness()] > few })
}

// unite gives one row to the servers that are alike and may share one.
func unite(servers []Pool, mayShare func(*Pool) bool) (pools []Pool) {
	places := map[likeness]int{}
	for _, s := range servers {
		key := s.likeness()
		if place, hasRow := places[key]; hasRow && mayShare(&s) {
			pools[place].takeIn(s)
			continue
		}
		places[key] = len(pools)
		pools = append(pools, s)
	}
	return pools
}

func (p *Pool) takeIn(s Pool) {
	p.add(s.Pseudonym)
	p.hosts = append(p.hosts, s.Pseudonym)
	p.PortsDiffer = p.PortsDiffer || s.Proto != p.Proto || s.Port != p.Port
	p.InUse = p.InUse || s.InUse
	p.Clients = max(p.Clients, s.Clients)
	p.KnownBots = max(p.KnownBots, s.KnownBots)
	p.LastUsed = later(p.LastUsed, s.LastUsed)
	p.FirstUsed = cmp.Or(p.FirstUsed, s.FirstUsed)
	if !s.FirstUsed.IsZero() && s.FirstUsed.Before(p.FirstUsed) {
		p.FirstUsed = s.FirstUsed
	}
}

func (p *Pool) countClients(c *api.CaseDetails, customers []Customer) {
	known := clients{}
	known.addRemembered(c, *p)
	for i := range customers {
		switch x := &customers[i]; {
		case !known[x.Pseudonym]:
		case x.View == viewNotified:
			p.Notified++
		case x.isCleaned() && len(known) == p.Clients:
			p.Cleaned++
		}
	}
}

// confirmationOf counts the servers that a case confirms. The confirmation ends with the first listing that runs out
// under its bots, or else with the last one.
func confirmationOf(c *api.CaseDetails, servers []Pool) (n int, end time.Time) {
	for _, s := range servers {
		if s.ListedBy == c.Number {
			n++
			end = later(end, s.ListedUntil)
		}
	}
	return n, cmp.Or(c.Expires, end)
}

// Move is a server that has taken over the bots of another.
type Move struct {
	Server    string    `json:"server"`
	Confirmed time.Time `json:"confirmed"` // the time of its event in the case's history
}

// movesOf returns the latest moves, the newest first.
func movesOf(servers []Pool) []Move {
	const most = 3
	moves := []Move{}
	for _, s := range servers {
		if s.Successor {
			moves = append(moves, Move{s.Pseudonym, s.ListedSince})
		}
	}
	slices.SortStableFunc(moves, func(a, b Move) int { return b.Confirmed.Compare(a.Confirmed) })
	return first(most, moves)
}
