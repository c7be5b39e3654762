package files

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/score"
)

// detectedServer is one port of a server in a group of the kind shared-servers.
type detectedServer struct {
	Host      any    `json:"host"`
	Proto     uint8  `json:"proto"`
	Port      uint16 `json:"port"`
	Clients   int    `json:"clients"`
	KnownBots int    `json:"known_bots"`
	Class     string `json:"class"`
	Use       string `json:"use,omitempty"`
	Proposed  bool   `json:"proposed"`
	LeftOut   string `json:"left_out,omitempty"`
	Pool      string `json:"pool,omitempty"`
}

// String returns "203.0.113.9 on TCP 443: 120 clients, 36 known bots (candidate), proposed: uploads".
func (s detectedServer) String() string {
	text := fmt.Sprintf("%v on %s: %s, %s (%s)", s.Host, finding.Service{Proto: s.Proto, Port: s.Port},
		finding.Plural(s.Clients, "client"), finding.Plural(s.KnownBots, "known bot"), s.Class)
	switch {
	case !s.Proposed:
		return text + ", left out, because " + s.LeftOut
	case s.Use == "" || s.Class == group.Sinkhole.String(): // its use is not the reason
		return text + ", proposed"
	}
	return text + ", proposed: " + s.Use
}

// describeCampaign sets the servers of a campaign, and what each member is there.
func (x *detectedGroup) describeCampaign(g *loadedGraph, lists *score.Lists) {
	campaign := x.kept.Campaign
	proposals := cases.FirstProposals(campaign)
	pools := cases.Pools(proposals)
	slices.SortStableFunc(proposals, func(a, b cases.Proposal) int {
		return cmp.Or(cmp.Compare(a.Found.Class, b.Found.Class), b.Found.Bots-a.Found.Bots)
	})
	for _, p := range proposals {
		s := p.Found
		if v, ok := g.view.Find(s.Host); ok {
			x.Servers = append(x.Servers, detectedServer{
				Host: g.name(v), Proto: s.Proto, Port: s.Port, Clients: s.Clients, KnownBots: s.Bots,
				Class: s.Class.String(), Use: s.Use.String(), Proposed: p.IsProposed, LeftOut: p.LeftOut, Pool: pools[s.Host],
			})
		}
	}
	for _, v := range x.hosts {
		h := g.view.Host(v)
		entry := lists.Of(h.Pseudonym)
		switch {
		case campaign.IsServer(h):
			x.Roles = append(x.Roles, api.AsServer)
		case entry.List() == score.Infected:
			x.Roles = append(x.Roles, api.AsKnownBot)
		default:
			x.Roles = append(x.Roles, api.AsQuietClient)
		}
	}
}

// sayServers writes the pools of a campaign, and the first of its other servers.
func (x *detectedGroup) sayServers(b *strings.Builder) {
	var alone []detectedServer
	var pooled []api.CaseServer
	for _, s := range x.Servers {
		if s.Pool == "" {
			alone = append(alone, s)
			continue
		}
		pooled = append(pooled, api.CaseServer{
			Pseudonym: fmt.Sprint(s.Host), Port: s.Port, Clients: s.Clients, KnownBots: s.KnownBots, LeftOut: s.LeftOut, Pool: s.Pool,
		})
	}
	for _, line := range words.Pools(pooled) {
		fmt.Fprintln(b, " ", line)
	}
	shown := alone[:min(len(alone), shownMembers)]
	for _, s := range shown {
		fmt.Fprintln(b, "  server", s)
	}
	if more := len(alone) - len(shown); more > 0 {
		fmt.Fprintf(b, "  %s: see --output json\n", finding.Plural(more, "more server"))
	}
	if !slices.ContainsFunc(x.Servers, func(s detectedServer) bool { return s.Proposed }) {
		fmt.Fprintln(b, "  no server is proposed")
	}
}

// sayCampaign writes the servers of a campaign, and the first of its known bots and quiet clients.
func (x *detectedGroup) sayCampaign(b *strings.Builder) {
	x.sayServers(b)
	names := captions(x.Members, x.Subscribers)
	for _, role := range []string{api.AsKnownBot, api.AsQuietClient} {
		var hosts []string
		for i := range x.Roles {
			if x.Roles[i] == role {
				hosts = append(hosts, names[i])
			}
		}
		if len(hosts) > 0 {
			fmt.Fprintln(b, cli.Wrap("  "+finding.Plural(len(hosts), words.Role(role))+": "+firstOf(hosts), 2, 4))
		}
	}
}
