package visit

import (
	"math"
	"math/bits"

	"github.com/flowhound/flowhound/internal/flow"
)

// One sampled visit shows neither its size nor a clock, so its server decides. It is folded only if the
// server is of no use to the search for C2 servers, and a feed that listed it would convict nobody.

const (
	// siteClients are linked before a server can be a web site. The search tests a campaign of that size in
	// any network, and ignores a server only when most of its clients have no link.
	siteClients = 200
	// contentBytes is the size from which a packet carries content, as the detector has it.
	contentBytes = 600
	// siteLead is the lead of such replies that makes a web site. A C2 server's certificates are at most two
	// packets in five, and reach it for one server in 600.
	siteLead = 16
)

// noteReply weighs the first sampled reply to a client.
func (s *server) noteReply(v *visit) {
	reply := &v.In
	if v.Bits&flow.BitServes != 0 {
		reply = &v.Out
	}
	if isCopy := reply.Packets == 0; !isCopy { // of another router
		s.noteContent(reply.Bytes >= contentBytes*reply.Packets)
	}
}

// isOrdinary reports whether sampled flows show a web site, or a server that a good part of all customers use.
func (s *server) isOrdinary(customers int) bool {
	known := int(s.known())
	isSite := known > siteClients && s.contentLead >= siteLead
	isCrowded := known > mostClients && known >= min(customers/customersPerClient, math.MaxUint16)
	return isSite || isCrowded
}

// hasGrown reports whether the newest client makes the server about a tenth larger than at the last time.
// The search weighs the clients that have a link against all, so the milestones are too far apart for it.
func (s *server) hasGrown() bool {
	const precision = 4 // bits
	return bits.Len16(s.clients)-bits.TrailingZeros16(s.clients) <= precision
}

// needsLink reports whether a sampled contact must pass, and all later ones of its pair.
func needsLink(v *visit, p *pair, before marks, isOrdinary bool) bool {
	isInGraph := before != 0 && !before.has(folded)
	// Only the graph can count the flows that tell a missing return path from chance, or pair the halves
	// that two collectors see.
	hasSeveralFlows := before != 0 || v.Out.Flows+v.In.Flows > 1
	staysOneWay := hasSeveralFlows && !p.marks().has(sent|received)
	return !isOrdinary || isInGraph || staysOneWay || !p.marks().has(answered)
}
