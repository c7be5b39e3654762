package shared

import (
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
	"github.com/flowhound/flowhound/internal/flow"
)

// These are the messages of the walk from the known bots.

// request names the hosts and the ports whose clients the leader wants to see.
type request struct {
	Hosts []flow.Host       // ascending
	Ports []finding.Service // likewise
}

func (r *request) isEmpty() bool { return len(r.Hosts) == 0 && len(r.Ports) == 0 }

func (r *request) hasHost(h flow.Host) bool {
	_, found := slices.BinarySearchFunc(r.Hosts, h, flow.Host.Compare)
	return found
}

func (r *request) hasPort(s finding.Service) bool {
	_, found := slices.BinarySearchFunc(r.Ports, s, finding.Service.Compare)
	return found
}

// with returns a request for what either asks for. The other one may be in any order.
func (r request) with(more request) request {
	r.Hosts = slices.Concat(r.Hosts, more.Hosts)
	slices.SortFunc(r.Hosts, flow.Host.Compare)
	r.Hosts = slices.Compact(r.Hosts)
	r.Ports = slices.Concat(r.Ports, more.Ports)
	slices.SortFunc(r.Ports, finding.Service.Compare)
	r.Ports = slices.Compact(r.Ports)
	return r
}

// sight is what a node tells the leader: its known bots and the clients that were asked for, with their links.
type sight struct {
	Users   []user
	Servers []server
}

// user is a customer in a [sight].
type user struct {
	group.Member
	Origins []origin
	Links   []userLink
	Flood   raid // zero if it has no such finding
	// MayRelay is [serveruse.MayRelay].
	MayRelay bool

	hosts []user // those of which the leader has made it, if they are several
}

// traceOf returns that of one of its links, with what is known of the user.
func (u *user) traceOf(l userLink) serveruse.Trace {
	if len(u.Origins) > 0 {
		l.Trace.Facts |= serveruse.ByKnownBot
	}
	if u.MayRelay {
		l.Trace.Facts |= serveruse.ByRelay
	}
	return l.Trace
}

// raid is a flood of one victim in one slice.
type raid struct {
	Victim flow.Pseudonym
	Slice  flow.Slice
}

type userLink struct {
	Server int32 // its index
	// Service is [anyWeb] for any web port, unless the host was asked for.
	Service      finding.Service
	Trace        serveruse.Trace
	OwnPort      uint16 // the user's, if it may be the server
	IsWithAttack bool   // see [node.beganWithAttack]

	MayFollowNotice bool // see [node.mayFollowNotice]
}

// server is a host that users have links to.
type server struct {
	group.Member
	// Peers are those on all nodes. Folded of them are web clients without a link.
	Peers, Folded int
	// HasCase says that it is in a confirmed case of another kind. A new case would replace that one, and lose its
	// verdict.
	HasCase bool
	// Confirmed says that the verdict on a campaign lists it.
	Confirmed bool
	Witness   finding.Witness
}

// usage counts the links of all customers of a node, as [node.usesOf] has them.
type usage struct {
	Links   int
	Servers campaign.Sizes
	OnPort  map[finding.Service]int // customers, for the ports that are [isTelling]
}

func (s sight) check() error {
	for _, server := range s.Servers {
		if !counts(server.Peers, server.Folded) {
			return errBounds
		}
	}
	for _, u := range s.Users {
		for _, l := range u.Links {
			if l.Server < 0 || int(l.Server) >= len(s.Servers) {
				return errBounds
			}
		}
		for _, o := range u.Origins {
			if len(o.Text) > mostText || !utf8.ValidString(o.Text) {
				return errBounds
			}
		}
	}
	return nil
}

// mostText bounds the bytes of an origin's text.
const mostText = 256

func (u usage) check() error {
	if !counts(u.Links) || !counts(u.Servers[:]...) || !counts(slices.Collect(maps.Values(u.OnPort))...) {
		return errBounds
	}
	return nil
}
