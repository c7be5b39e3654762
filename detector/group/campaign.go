package group

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// Campaign is what is known of outside servers whose clients include more known bots than chance explains.
// The members of its group are these servers with all their clients, and the other servers that the clients share.
type Campaign struct {
	// Servers has an entry for each port of each server, in canonical order, then by port.
	Servers []Server
	// Source says what the known bots have in common, to be read after "are": "scanning TCP 23".
	Source string
	// Clients are the customers that use any of the [Campaign.Main] servers. Bots of them are known bots of the
	// source, and chance would make that number Expected.
	Clients, Bots int
	Expected      float64
	// AllBots are the known bots of the source in the whole network.
	AllBots int
	// Along counts the known bots that began to use a server within an hour of their first attack.
	Along int
	// Flooding is the largest number of clients that flooded one victim at the same time.
	Flooding int `json:",omitempty"`
	// IsFollowed says that no search has found it: a verdict lists the Servers, and they convict the Clients. The other
	// numbers are then 0.
	IsFollowed bool `json:",omitempty"`
	// IsLead says that chance may explain the known bots.
	IsLead bool `json:",omitempty"`

	// Deprecated: These are always 0. A rival is among the Servers, as a [SharedServer].
	Before, RivalClients, RivalBots int `json:",omitempty"`
}

// Server is one port of an outside server.
type Server struct {
	Host       flow.Host
	Generation flow.Generation
	Proto      uint8
	Port       uint16 // 0 if the flows do not tell
	// Clients are the customers that use it, and Bots the known bots among them.
	Clients, Bots int
	Class         Class `json:",omitempty"` // the same for all ports of a host
	Use           Use   `json:",omitempty"` // likewise
}

// Class says what the clients of a server make of it.
type Class uint8

// The classes. A server that release 0.6.0 has stored is a candidate.
const (
	Candidate    Class = iota // a C2 server, or the cloud of the infected devices' vendor
	Sinkhole                  // a reporter's own server
	BotsOnly                  // hardly any but the known bots use it, or bots use it once: a victim or a loader
	SharedServer              // other customers use it too
	serverClasses
)

// String returns the name of the class in the API.
func (c Class) String() string {
	return [serverClasses]string{"candidate", "sinkhole", "bots-only", "shared"}[min(c, serverClasses-1)]
}

// Has reports whether one of the servers is of a class.
func (c *Campaign) Has(class Class) bool {
	return slices.ContainsFunc(c.Servers, func(s Server) bool { return s.Class == class })
}

// IsMain reports whether the case is about the servers of a class. Those that only bots use are the main ones
// if there are no better ones.
func (c *Campaign) IsMain(class Class) bool {
	if class == BotsOnly {
		return !c.Has(Candidate) && !c.Has(Sinkhole)
	}
	return class == Candidate || class == Sinkhole
}

// Main returns the servers that the case is about.
func (c *Campaign) Main() []Server {
	var isMain [serverClasses]bool
	for class := range serverClasses {
		isMain[class] = c.IsMain(class)
	}
	return slices.DeleteFunc(slices.Clone(c.Servers), func(s Server) bool { return s.Class >= serverClasses || !isMain[s.Class] })
}

// Proposed returns the servers that a verdict lists, unless the person chooses others: the main ones with evidence.
func (c *Campaign) Proposed() []Server {
	return slices.DeleteFunc(c.Main(), func(s Server) bool { return !s.HasEvidence() })
}

// IsServer reports whether a host is one of the servers. The campaign may be nil.
func (c *Campaign) IsServer(h flow.Host) bool {
	_, isServer := c.find(h)
	return isServer
}

// find returns the place of a server's first port.
func (c *Campaign) find(h flow.Host) (place int, isServer bool) {
	if c == nil {
		return 0, false
	}
	return slices.BinarySearchFunc(c.Servers, h, func(s Server, h flow.Host) int { return s.Host.Compare(h) })
}

// HasServer is [Campaign.IsServer] for a host whose shard is not known. It reads all servers.
func (c *Campaign) HasServer(p flow.Pseudonym) bool {
	if c == nil {
		return false
	}
	for i := range c.Servers {
		if c.Servers[i].Host.Pseudonym == p {
			return true
		}
	}
	return false
}

// IsBystander reports whether a host is a server that the case names, and is not about. The campaign may be nil.
func (c *Campaign) IsBystander(h flow.Host) bool {
	place, isServer := c.find(h)
	return isServer && !c.IsMain(c.Servers[place].Class)
}

// numbers returns those of a campaign that are never negative.
func (c *Campaign) numbers() []float64 {
	counts := []int{c.Clients, c.Bots, c.AllBots, c.Along, c.Flooding}
	for _, s := range c.Servers {
		counts = append(counts, s.Clients, s.Bots)
	}
	numbers := []float64{c.Expected}
	for _, n := range counts {
		numbers = append(numbers, float64(n))
	}
	return numbers
}
