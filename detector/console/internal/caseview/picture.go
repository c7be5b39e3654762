package caseview

import (
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/api"
)

const (
	maxNodes = 4
	maxDots  = 30 // of all groups, before each is rounded up
	minDots  = 3
)

// Picture is the customers of a case in groups, and the servers that they are known to have used.
type Picture struct {
	Groups []Group `json:"groups"`
	Nodes  []Pool  `json:"nodes"`
	// CleanedAfterMove counts the cleaned customers that would else be in the group of those that moved.
	CleanedAfterMove int `json:"cleaned_after_move"`
}

// The names of the groups.
const (
	groupNew     = "new"    // only at a successor
	groupMoved   = "moved"  // at a replaced server and a successor
	groupBehind  = "behind" // only at a replaced server
	groupKnown   = "known"  // other evidence convicts them
	groupOther   = "other"
	groupCleaned = "cleaned"
)

var groupOrder = []string{groupNew, groupMoved, groupBehind, groupKnown, groupOther, groupCleaned}

// Group is customers with the same course. The counts are of all, and Dots is an even sample.
type Group struct {
	Name     string `json:"name"`
	Count    int    `json:"count"`
	Review   int    `json:"review"`
	Walled   int    `json:"walled"`
	Verified int    `json:"verified"`
	Dots     []Dot  `json:"dots"`
}

// Dot is a customer.
type Dot struct {
	KnownBot bool  `json:"known_bot"`
	Quiet    bool  `json:"quiet"` // it has had no contact lately
	Nodes    []int `json:"nodes"` // places in [Picture.Nodes]
}

// clients is a set of pseudonyms.
type clients map[string]bool

// pictureOf returns nil if there is nothing to link.
func pictureOf(get Getter, c *api.CaseDetails, pools []Pool, customers []Customer) *Picture {
	if len(pools) == 0 || len(customers) == 0 {
		return nil
	}
	p := &Picture{Nodes: nodesOf(pools)}
	var links []clients // by node
	for _, node := range p.Nodes {
		links = append(links, linksOf(get, c, node))
	}
	before, now := clientsOfMove(c, pools)
	members := map[string][]*Customer{}
	for i := range customers {
		name := groupOf(&customers[i], before, now)
		members[name] = append(members[name], &customers[i])
	}
	for _, x := range members[groupCleaned] {
		if before[x.Pseudonym] && now[x.Pseudonym] {
			p.CleanedAfterMove++
		}
	}
	for _, name := range groupOrder {
		all := members[name]
		if len(all) == 0 {
			continue
		}
		share := (maxDots*len(all) + len(customers) - 1) / len(customers)
		drawn := sample(all, max(minDots, share))
		_ = addTickets(get, drawn) // without them fewer links are known
		g := newGroup(name, all)
		for i := range drawn {
			g.Dots = append(g.Dots, p.dotOf(c, &drawn[i], links))
		}
		p.Groups = append(p.Groups, g)
	}
	return p
}

// nodesOf prefers one row of each standing to many of the first.
func nodesOf(pools []Pool) []Pool {
	var leading, others []Pool
	for i, p := range pools {
		if i == 0 || p.Standing != pools[i-1].Standing {
			leading = append(leading, p)
		} else {
			others = append(others, p)
		}
	}
	nodes := first(maxNodes, append(leading, others...))
	slices.SortStableFunc(nodes, compareStandings)
	return nodes
}

// clientsOfMove returns those that the case remembers of the replaced servers, and of their last successors.
func clientsOfMove(c *api.CaseDetails, pools []Pool) (before, now clients) {
	before, now = clients{}, clients{}
	for _, p := range pools {
		switch {
		case p.Standing == replaced:
			before.addRemembered(c, p)
		case p.Successor:
			now.addRemembered(c, p)
		}
	}
	return before, now
}

func (known clients) addRemembered(c *api.CaseDetails, p Pool) {
	for _, server := range p.hosts {
		for _, client := range c.Clients[server] {
			known[client] = true
		}
	}
}

// linksOf returns the known clients of a node.
func linksOf(get Getter, c *api.CaseDetails, node Pool) clients {
	known := clients{}
	known.addRemembered(c, node)
	switch node.Standing {
	case confirmed, replaced: // the verdict follows all their bots
	case central, victim:
		for i := range c.Members {
			known[c.Members[i].Pseudonym] = true
		}
	default: // the case keeps few of their links, or none
		for _, server := range node.Named {
			known.addPeers(get, server)
		}
	}
	return known
}

// addPeers adds the hosts that the window links with a server.
func (known clients) addPeers(get Getter, server string) {
	var host api.Host
	_ = get("/api/v1/hosts/"+server+"?peers=10000", &host) // one that has left the window gets no lines
	for _, peer := range host.Peers {
		known[peer.Pseudonym] = true
	}
}

func groupOf(x *Customer, before, now clients) string {
	hasBotnetMoved := len(before) > 0
	switch {
	case x.isCleaned():
		return groupCleaned
	case before[x.Pseudonym] && now[x.Pseudonym]:
		return groupMoved
	case before[x.Pseudonym]:
		return groupBehind
	case hasBotnetMoved && now[x.Pseudonym]:
		return groupNew
	case x.KnownBot:
		return groupKnown
	}
	return groupOther
}

func newGroup(name string, members []*Customer) Group {
	g := Group{Name: name, Count: len(members)}
	for _, x := range members {
		switch x.View {
		case viewReview:
			g.Review++
		case viewVerified:
			g.Verified++
		}
		if x.indexed.Walled {
			g.Walled++
		}
	}
	return g
}

// sample returns copies of at most n members.
func sample(members []*Customer, n int) []Customer {
	some := make([]Customer, min(n, len(members)))
	for i := range some {
		some[i] = *members[i*len(members)/len(some)]
	}
	return some
}

// dotOf also links a customer with the servers in its ticket, which outlasts what the case remembers.
func (p *Picture) dotOf(c *api.CaseDetails, x *Customer, links []clients) Dot {
	dot := Dot{KnownBot: x.KnownBot, Quiet: !isRecent(c, x.LastContact), Nodes: []int{}}
	isInTicket := func(server string) bool { return x.Ticket != nil && slices.Contains(x.Ticket.servers, server) }
	for i, node := range p.Nodes {
		if links[i][x.Pseudonym] || slices.ContainsFunc(node.hosts, isInTicket) {
			dot.Nodes = append(dot.Nodes, i)
		}
	}
	return dot
}

// Graph is what is drawn of [api.CaseLinks].
type Graph struct {
	Hosts []struct {
		Pseudonym string `json:"pseudonym"`
		Role      string `json:"role,omitempty"`
		Customer  bool   `json:"customer,omitempty"`
		Seed      bool   `json:"seed,omitempty"`
	} `json:"hosts"`
	Links [][2]uint32 `json:"links"`
}

func readGraph(get Getter, number uint32) (*Graph, error) {
	g := new(Graph)
	return g, get(fmt.Sprintf("/api/v1/cases/%d/links", number), g)
}
