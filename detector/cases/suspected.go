package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/beacon"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/internal/flow"
)

// A case that alerts convicts nobody before its verdict, but a line that uses its server is not known to be clean.
// Every epoch observes these servers, because a search is rare in a large graph, and needs bots that still attack.

// awaitsVerdict reports whether a case has raised an alert, and nobody has said what it is.
func (x *Case) awaitsVerdict() bool {
	isUnjudged := x.Open() && x.Verdict.Is == Open || x.Verdict.Is == Later
	return isUnjudged && x.Life != Gone && x.Alarm.Raised()
}

// suspectedBy returns the possible C2 servers of a case that awaits its verdict.
func (c *Cases) suspectedBy(x *Case) (servers []finding.Socket) {
	if !x.awaitsVerdict() {
		return nil
	}
	if x.Kind == beacon.Star && !c.isInOtherCase(x, x.anchor()) { // a campaign knows better what the server is
		return []finding.Socket{{Host: x.anchor(), Port: x.Service.Port}}
	}
	for _, e := range x.Proposed() {
		if !x.Track(e.Host).IsShared {
			servers = append(servers, finding.Socket{Host: e.Host, Port: e.Port})
		}
	}
	return servers
}

// isInOtherCase reports whether the newest epoch has a server in another campaign, or in the case of a feed entry.
func (c *Cases) isInOtherCase(x *Case, server flow.Host) bool {
	for i := range c.Known {
		other := &c.Known[i]
		if other == x || other.Seen != c.At {
			continue
		}
		isOfFeed := other.isAboutServers() && other.Centre == server.Pseudonym
		if isOfFeed || len(other.endpointsOf(server)) > 0 {
			return true
		}
	}
	return false
}

// Suspected returns the possible C2 servers of the cases that alert and wait for a verdict, by their newest names.
func (c *Cases) Suspected() map[flow.Pseudonym]bool {
	isSuspected := map[flow.Pseudonym]bool{}
	for i := range c.Known {
		for _, s := range c.suspectedBy(&c.Known[i]) {
			isSuspected[s.Host.Pseudonym] = true
		}
	}
	return isSuspected
}

// keepSuspected lets a campaign and its alert go on while its members use its servers, whatever the search finds.
func (c *Cases) keepSuspected(observed []succession.Server) {
	if len(observed) == 0 {
		return
	}
	uses := map[flow.Host][]succession.Use{}
	for _, s := range c.names.renameObserved(observed) {
		uses[s.Host] = s.Uses
	}
	cleared := c.cleared(nil)
	for name, kind := range c.Exempt() {
		cleared[name.Pseudonym] = append(cleared[name.Pseudonym], kind)
	}
	for i := range c.Known {
		x := &c.Known[i]
		if !x.isCampaign() || x.restsOnCleared(cleared) {
			continue
		}
		if x.Seen != c.At && x.awaitsVerdict() {
			x.reviewUses(uses)
		}
		var own []succession.Use
		for _, s := range c.suspectedBy(x) {
			if !c.isInOtherCase(x, s.Host) { // else the two cases merge
				own = append(own, uses[s.Host]...)
			}
		}
		if len(own) > 0 {
			x.seeUses(c.At, own)
		}
	}
}

// reviewUses ends the proposals that the flows do not support, in a campaign that the search no longer finds. Else a
// scraped site would keep its own case going. Evidence that the search has seen yields only to proven downloads.
func (x *Case) reviewUses(uses map[flow.Host][]succession.Use) {
	servers := slices.Clone(x.Campaign.Servers)
	for i := range servers {
		s := &servers[i]
		observed := succession.Server{Uses: uses[s.Host]}
		use := observed.UseBy(nil)
		neverHadEvidence := s.Use == hostgroup.UseNotJudged && !use.IsEvidence()
		if neverHadEvidence || use == hostgroup.UseDownloads {
			s.Use = use
		}
	}
	x.Campaign = withServers(x.Campaign, servers)
}

// restsOnCleared reports whether the findings that led to a campaign may be among some withdrawn ones.
func (x *Case) restsOnCleared(cleared map[flow.Pseudonym][]string) bool {
	n := 0
	for _, m := range x.Members {
		if len(cleared[m.Host.Pseudonym]) > 0 {
			n++
		}
	}
	return 2*n > x.Campaign.Bots
}

// seeUses notes that a case is still there in a slice, if any use of its servers is a member's.
func (x *Case) seeUses(s flow.Slice, uses []succession.Use) {
	members := slices.Clone(x.Members)
	for _, u := range uses {
		if place, isMember := find(members, u.Client); isMember {
			members[place].Contact = max(members[place].Contact, u.Last)
			x.Seen = s
			x.Alarm.Last = s
		}
	}
	x.Members = members
}
