package api

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// CaseServer is one port of a server in a case of the kind shared-servers.
type CaseServer struct {
	Pseudonym string    `json:"pseudonym"`
	Proto     uint8     `json:"proto"`
	Port      uint16    `json:"port"`
	Since     time.Time `json:"since"` // when the case got it
	// Clients are the customers that use it, and KnownBots those of them that led to it. Both are 0 if it has
	// left the case, and is only here because the verdict still lists it.
	Clients   int `json:"clients"`
	KnownBots int `json:"known_bots"`
	// Class says what its clients make of it: candidate, sinkhole, bots-only or shared. Proposed says that the
	// verdict botnet lists it. Both are zero if it has left the case.
	Class    string `json:"class,omitempty"`
	Proposed bool   `json:"proposed,omitempty"`
	// ListedBy is the case whose verdict makes it a C2 server, from ListedSince to ListedUntil; 0 if none does.
	ListedBy    uint32    `json:"listed_by,omitempty"`
	ListedSince time.Time `json:"listed_since,omitzero"`
	ListedUntil time.Time `json:"listed_until,omitzero"`
}

// caseServers returns the servers of a campaign: the proposed ones first, and then those with the most known bots.
func caseServers(e *epoch.Epoch, known *cases.Cases, x *cases.Case) (servers []CaseServer) {
	proposed := x.Proposed()
	for _, own := range x.Endpoints {
		found, isFound := x.Found(own)
		s := CaseServer{
			Pseudonym: own.Host.Pseudonym.Text(own.Generation), Proto: own.Proto, Port: own.Port, Since: e.End(own.Joined),
			Clients: found.Clients, KnownBots: found.Bots, Proposed: slices.Contains(proposed, own),
		}
		if isFound {
			s.Class = found.Class.String()
		}
		by, listed := x, own
		if !own.IsListed() {
			by, listed = known.ListedBy(own.Host.Pseudonym, own.Port)
		}
		if by != nil {
			s.ListedBy = by.Number
			s.ListedSince = e.End(listed.Listed)
			s.ListedUntil = e.End(listed.Until)
		}
		servers = append(servers, s)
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
