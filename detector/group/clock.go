package group

import "github.com/flowhound/flowhound/internal/flow"

// Clock is what the hosts of a star or fan share: each is in a pair with one host, the centre,
// and all pairs call at the same pace.
type Clock struct {
	Centre      Member
	Least, Most float64 // mean pauses of the pairs, seconds
	Jitter      float64 // standard deviation of the pauses, as a share of their mean
	Share       float64 // of all other pairs that recur, which have such a pace
	Others      int     // peers of the centre that are not in the group
	New         bool    // no such clock was known of the centre
	LoneSeeds   int     // known bots of the group that accuse only themselves
	List        List    `json:",omitzero"` // that the client of a fan walks

	// Company is not set any more.
	//
	// Deprecated: a group's signs say what its members do that is bad.
	Company string
}

// List says how a fan resembles a bot that walks a list of C2 servers or peers.
type List string

// The lists.
const (
	NoList      List = ""
	LongList    List = "long"     // many servers that are dead, or polled at an odd interval
	RequestList List = "requests" // one small request to a few servers, for hours at an odd interval
	SteadyList  List = "steady"   // the same for so many even rounds that no schedule explains it
	PortList    List = "ports"    // one small request to a few servers whose ports differ, some uncommon
	PeerList    List = "peers"    // small messages to the same UDP peers, each on a port of its own
)

// IsSmall reports whether the links are known to carry small messages, however many bytes these add up to.
func (l List) IsSmall() bool {
	return l == RequestList || l == SteadyList || l == PortList || l == PeerList
}

// Period returns the pause between two calls in seconds, halfway between Least and Most.
func (c *Clock) Period() float64 { return (c.Least + c.Most) / 2 }

// Centre returns the member that all others are linked with, nil if there is none.
func (g *Group) Centre() *Member {
	if g.Clock != nil {
		return &g.Clock.Centre
	}
	return g.Target
}

// centre returns the host that tells groups of one gain apart.
func (g *Group) centre() flow.Host {
	if c := g.Centre(); c != nil {
		return c.Host
	}
	return g.Members[0].Host
}
