package api

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// CaseServer is one port of a server in a case of the kind shared-servers.
type CaseServer struct {
	Pseudonym string    `json:"pseudonym"`
	Proto     uint8     `json:"proto"`
	Port      uint16    `json:"port"`
	Since     time.Time `json:"since"` // when the case got it
	// Clients are the customers that use it, and KnownBots those of them that led to it, or that the verdict convicts.
	// Both are 0 if its bots have left, and it is only here because the verdict still lists it.
	Clients   int `json:"clients"`
	KnownBots int `json:"known_bots"`
	// Class says what its clients make of it: candidate, sinkhole, bots-only or shared. It is "" if no search has it.
	Class string `json:"class,omitempty"`
	// Use says how they use it: returns, stays and uploads are evidence; once, downloads and unknown are none. It is ""
	// if nothing has judged that.
	Use string `json:"use,omitempty"`
	// Pool names the servers with which it is shown and chosen, see [cases.Pools]. It is "" if it stands alone.
	Pool string `json:"pool,omitempty"`
	// Proposed says that the verdict botnet lists it, unless the person chooses otherwise. LeftOut says why not, to be
	// read after "because". Warning says why a listing does not convict all its clients.
	Proposed bool   `json:"proposed,omitempty"`
	LeftOut  string `json:"left_out,omitempty"`
	Warning  string `json:"warning,omitempty"`
	// Successor says that it has inherited its listing. Undecided says that the bots have left for it, and the flows
	// cannot tell whether it is their C2 server.
	Successor bool `json:"successor,omitempty"`
	Undecided bool `json:"undecided,omitempty"`
	// Parent is the pseudonym of the server that a successor took over from, and with which it is withdrawn.
	Parent string `json:"parent,omitempty"`
	// FirstUsed and LastUsed are known from the verdict on.
	FirstUsed time.Time `json:"first_used,omitzero"`
	LastUsed  time.Time `json:"last_used,omitzero"`
	// ListedBy is the case whose verdict makes it a C2 server, from ListedSince to ListedUntil; 0 if none does.
	ListedBy    uint32    `json:"listed_by,omitempty"`
	ListedSince time.Time `json:"listed_since,omitzero"`
	ListedUntil time.Time `json:"listed_until,omitzero"`
}

// clientsByServer returns the clients that a campaign remembers of each server, all by pseudonym: those of its kept
// links, and the bots that its verdict has followed there, also if they have left.
func clientsByServer(x *cases.Case) map[string][]string {
	if x.Campaign == nil {
		return nil
	}
	name := func(m cases.Member) string { return m.Host.Pseudonym.Text(m.Generation) }
	clients := map[string][]string{}
	for _, pair := range x.Pairs {
		client, server := x.Members[pair[0]], x.Members[pair[1]]
		if x.Campaign.IsServer(client.Host) {
			client, server = server, client
		}
		clients[name(server)] = append(clients[name(server)], name(client))
	}
	for _, t := range x.Tracks {
		server := t.Host.Pseudonym.Text(t.Generation)
		for _, bot := range t.Bots {
			clients[server] = append(clients[server], name(bot))
		}
	}
	for server, names := range clients {
		slices.Sort(names)
		clients[server] = slices.Compact(names)
	}
	return clients
}

// newCaseServer returns an endpoint of a campaign as people read it.
func newCaseServer(e *epoch.Epoch, known *cases.Cases, x *cases.Case, p cases.Proposal) CaseServer {
	t := x.Track(p.Host)
	s := CaseServer{
		Pseudonym: p.Host.Pseudonym.Text(p.Generation), Proto: p.Proto, Port: p.Port, Since: e.End(p.Joined),
		Use: p.Use.String(), Proposed: p.IsProposed, LeftOut: p.LeftOut, Warning: p.Warning,
		Successor: t.Standing == succession.Successor, Undecided: t.Standing.NeedsDecision(),
	}
	if found, isFound := x.Found(p.Endpoint); isFound {
		s.Clients, s.KnownBots, s.Class = found.Clients, found.Bots, found.Class.String()
	} else if !p.IsListed() || t.IsAlive(e.Slice) {
		s.Clients, s.KnownBots = t.Clients, t.KnownBots
	}
	if parent := x.Track(t.Parent); s.Successor && parent.Host != (flow.Host{}) {
		s.Parent = parent.Host.Pseudonym.Text(parent.Generation)
	}
	if t.Used > 0 {
		s.FirstUsed = e.End(t.Began)
		s.LastUsed = e.End(t.Used)
	}
	by, listed := x, p.Endpoint
	if !p.IsListed() {
		by, listed = known.Listing(p.Endpoint)
	}
	if by != nil {
		s.ListedBy = by.Number
		s.ListedSince = e.End(listed.Listed)
		s.ListedUntil = e.End(listed.Until)
	}
	return s
}

// caseServers returns the servers of a campaign: the proposed ones first, and then those with the most known bots.
func caseServers(e *epoch.Epoch, known *cases.Cases, x *cases.Case) (servers []CaseServer) {
	proposals := x.Proposals()
	pools := cases.Pools(proposals)
	for _, p := range proposals {
		s := newCaseServer(e, known, x, p)
		if hasMove := s.Successor || s.Undecided; !hasMove { // each move is decided by itself
			s.Pool = pools[p.Host]
		}
		if isOnlyRemembered := s.Clients == 0 && s.Class == "" && !p.IsListed() && p.Expired == 0; !isOnlyRemembered {
			servers = append(servers, s)
		}
	}
	slices.SortStableFunc(servers, func(a, b CaseServer) int {
		switch {
		case a.Proposed && !b.Proposed:
			return -1
		case b.Proposed && !a.Proposed:
			return 1
		}
		return cmp.Or(cmp.Compare(b.KnownBots, a.KnownBots), cmp.Compare(b.Clients, a.Clients))
	})
	return servers
}

// describeInCampaign says what a host is in a campaign, given the parts of its bot score. A client is
// convicted there only by its connection to a server that the verdict lists.
func (c *CaseMember) describeInCampaign(known *cases.Cases, x *cases.Case, m cases.Member, parts []score.Part) {
	c.ActsAs = x.ActsAs(m)
	if c.WasServer {
		c.ActsAs = finding.Server
	}
	for i := range parts {
		switch p := &parts[i]; {
		case !p.Convicts():
		case p.Case != x.Number:
			c.KnownBot = true
		default:
			c.takeFinding(p)
			c.Server = newestName(known, p.Server)
		}
	}
}

// newestName returns a printed pseudonym by the newest key, "" for "".
func newestName(known *cases.Cases, text string) string {
	p, generation, err := flow.ParsePseudonym(text)
	if err != nil {
		return ""
	}
	m := known.Name(cases.Member{Host: flow.Host{Pseudonym: p}, Generation: generation})
	return m.Host.Pseudonym.Text(m.Generation)
}

// IsCampaign reports whether a case is of servers that known bots lead to, with their clients.
func (c *Case) IsCampaign() bool { return c.Kind == shared.Servers }

// What a host is in a campaign.
const (
	AsServer      = "server"
	AsKnownBot    = "known bot"
	AsQuietClient = "quiet client"
)

// InCampaign returns what a member of a campaign is there.
func (c CaseMember) InCampaign() string {
	switch {
	case c.ActsAs == finding.Server:
		return AsServer
	case c.KnownBot:
		return AsKnownBot
	}
	return AsQuietClient
}
