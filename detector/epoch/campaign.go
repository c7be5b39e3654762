package epoch

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// campaignServers are sets of a campaign's servers, in which each link of each member is looked up.
type campaignServers struct {
	proposed   map[flow.Host]bool
	bystanders map[flow.Host]bool // see [group.Campaign.IsBystander]
}

// serversOf returns those of a campaign, which may be nil.
func serversOf(c *group.Campaign) campaignServers {
	if c == nil {
		return campaignServers{}
	}
	sets := campaignServers{map[flow.Host]bool{}, map[flow.Host]bool{}}
	for _, s := range c.Servers {
		sets.bystanders[s.Host] = true
	}
	for _, s := range c.Main() {
		delete(sets.bystanders, s.Host)
	}
	for _, s := range c.Proposed() {
		sets.proposed[s.Host] = true
	}
	return sets
}

// usesAny reports whether a host is linked with one of some servers.
func (e *computation) usesAny(x graph.Vertex, servers map[flow.Host]bool) bool {
	if len(servers) == 0 {
		return false
	}
	for _, p := range e.View.Of(x) {
		if servers[e.View.Host(p.Vertex())] {
			return true
		}
	}
	return false
}
