package api

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Botnet is a case in the [Overview]: a confirmed one, or one with servers or peers that alerts or convicts.
type Botnet struct {
	Number    uint32 `json:"number"`
	Kind      string `json:"kind"`
	Key       string `json:"key,omitempty"`
	Family    string `json:"family,omitempty"` // by its verdict, or else by a feed
	State     string `json:"state"`            // as that of a [Case]
	Confirmed bool   `json:"confirmed,omitempty"`
	// Tally counts the customers that it convicts. Until a verdict takes effect, its bots that other evidence convicts count too.
	Tally
	// Hidden counts the customers that the verdict botnet would add to them.
	Hidden int `json:"hidden,omitempty"`
	// TakesEffect is when the next analysis is due, if the verdict convicts nobody before it.
	TakesEffect time.Time `json:"takes_effect,omitzero"`
	LastActive  time.Time `json:"last_active"`
	// Expires and Expired are those of the [Case]. Remaining counts the bots of its largest server that may not have stopped.
	Expires   time.Time `json:"expires,omitzero"`
	Expired   bool      `json:"expired,omitempty"`
	Remaining int       `json:"remaining,omitempty"`
	// Server is the main one of its Servers, nil if it has none. Peers counts the outside hosts of such a case.
	Server  *CaseServer `json:"server,omitempty"`
	Servers int         `json:"servers,omitempty"`
	Peers   int         `json:"peers,omitempty"`
}

// botnets returns those of an epoch, and the number of infected customers that are in none of them.
func (c customers) botnets(e *epoch.Epoch, infected []customer) (list []Botnet, others int) {
	convicted := convictedByCase(infected)
	inBotnet := map[flow.Pseudonym]bool{}
	for i := range c.known.All() {
		x := &c.known.All()[i]
		bots := convicted[x.Number]
		isConfirmed := c.known.Confirmed(x) || x.ListsServers()
		if !isConfirmed && !isSuspectedBotnet(x, len(bots)) {
			continue
		}
		b := newBotnet(e, c.known, x)
		awaitsAnalysis := x.ListsServers() && x.Verdict.Since >= e.Slice && len(bots) == 0
		if awaitsAnalysis {
			b.TakesEffect = e.End(e.Slice + 1)
		}
		if !b.Confirmed || awaitsAnalysis {
			known, hidden := c.splitBots(x)
			bots = append(bots, known...)
			b.Hidden = hidden
		}
		isCounted := map[flow.Pseudonym]bool{}
		for _, bot := range bots {
			if !isCounted[bot.Host.Pseudonym] {
				b.add(bot.Standing)
			}
			isCounted[bot.Host.Pseudonym] = true
			inBotnet[bot.Host.Pseudonym] = true
		}
		list = append(list, b)
	}
	slices.SortFunc(list, func(a, b Botnet) int { return cmp.Or(b.Infected-a.Infected, cmp.Compare(a.Number, b.Number)) })
	return list, len(infected) - len(inBotnet)
}

// convictedByCase has a customer once for each finding that convicts it.
func convictedByCase(infected []customer) map[uint32][]customer {
	convicted := map[uint32][]customer{}
	for _, h := range infected {
		for _, p := range h.Parts {
			if p.Convicts() {
				convicted[p.Case] = append(convicted[p.Case], h)
			}
		}
	}
	return convicted
}

func isSuspectedBotnet(x *cases.Case, convicted int) bool {
	sharesOnlyBehaviour := x.Key != "" && all.KindOf(x.Kind).Centre.Role != finding.Server
	if sharesOnlyBehaviour { // the scanners of one port may be of many botnets
		return false
	}
	alerts := x.Open() && x.Alarm.Raised()
	return alerts || convicted > 0 || x.IsUndecided()
}

// splitBots returns the bots of a case that are on the infected list, and the number of customers among the others.
func (c customers) splitBots(x *cases.Case) (infected []customer, hidden int) {
	for _, m := range x.Members {
		if x.ActsAs(m) != finding.Bot {
			continue
		}
		if h := c.of(m.Host.Pseudonym); h.List() == score.Infected {
			infected = append(infected, h)
		} else if m.Customer && !c.isCleanedSince(m.Host.Pseudonym, m.Flow.Evidence()) {
			hidden++
		}
	}
	hidden = max(0, hidden-x.Dismissed)
	if x.Campaign != nil { // the clients of a server that is left out are members too
		hidden = min(hidden, x.Campaign.Clients-x.Campaign.Bots)
	}
	if x.Campaign != nil && len(x.Campaign.Proposed()) == 0 { // its clients may only be visitors
		hidden = 0
	}
	return infected, hidden
}

func newBotnet(e *epoch.Epoch, known *cases.Cases, x *cases.Case) Botnet {
	c := NewCase(e, x)
	b := Botnet{
		Number: c.Number, Kind: c.Kind, Key: c.Key, Family: c.Family, State: c.State, Confirmed: c.IsConfirmed(),
		LastActive: e.End(x.LastActive()), Expires: c.Expires, Expired: c.Expired,
	}
	if b.Family == "" && c.Entry != nil {
		b.Family = c.Entry.Family
	}
	for _, t := range x.Tracks {
		b.Remaining = max(b.Remaining, t.Remaining)
	}
	hasOneServer := all.KindOf(c.Kind).Centre.Role == finding.Server && centre(x) != ""
	switch {
	case c.IsCampaign():
		b.Server, b.Servers = mainServer(caseServers(e, known, x))
	case hasOneServer:
		b.Servers = 1
		b.Server = &CaseServer{Pseudonym: centre(x), Since: c.Since, Clients: c.Hosts - 1}
		if len(x.Ports) > 0 {
			b.Server.Proto = x.Ports[0].Proto
			b.Server.Port = x.Ports[0].Number
		}
	case c.Key == "" && c.OutsideHosts != nil:
		b.Peers = *c.OutsideHosts
	}
	return b
}

// mainServer returns the server to which the bots have moved last, or else the first, and the number of servers.
// Those that are left out count only if all are.
func mainServer(servers []CaseServer) (*CaseServer, int) {
	if len(servers) == 0 {
		return nil, 0
	}
	isLeftOut := func(s CaseServer) bool { return !s.Proposed && s.ListedBy == 0 }
	if kept := slices.DeleteFunc(slices.Clone(servers), isLeftOut); len(kept) > 0 {
		servers = kept
	}
	main := servers[0]
	hosts := map[string]bool{}
	for _, s := range servers {
		hosts[s.Pseudonym] = true
		isLaterMove := s.Successor && s.FirstUsed.After(main.FirstUsed)
		if isLaterMove && !s.LastUsed.Before(main.LastUsed) {
			main = s
		}
	}
	return &main, len(hosts)
}
