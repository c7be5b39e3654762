package serveruse

import (
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// MostClients returns the number of clients beyond which servers are in ordinary use, among so many customers.
func MostClients(customers int) int {
	const smallCampaign, customersPerClient = 200, 5
	return max(smallCampaign, customers/customersPerClient)
}

// MayRelay reports whether a customer may be a proxy: it uploads, or has a tunnel, to a rare or listed server.
// A proxy sends its gateway all that it fetches, so an export that shows the one shows the other. A camera and a
// backup upload too. So this is a reason to doubt what the customer's other links show, and never to suspect it.
func MayRelay(w *finding.Window, x graph.Vertex) bool {
	most := MostClients(w.Customers())
	mayBeGateway := func(y graph.Vertex) bool { return w.Peers(y) <= most || w.IsListed(y) }
	for l := range w.Links(x).All() {
		if MayCarryRelay(l) && mayBeGateway(l.Peer()) {
			return true
		}
	}
	for l := range w.UnsureLinks(x, mayBeGateway) {
		if MayCarryRelay(l) {
			return true
		}
	}
	for l := range w.VisitLinks(x, mayBeGateway) {
		if MayCarryRelay(l) {
			return true
		}
	}
	return false
}

// MayCarryRelay reports whether a link looks like that of a proxy to its gateway.
func MayCarryRelay(l finding.Link) bool {
	if l.IsUncounted() { // less information must not propose more
		return true
	}
	if graph.IsSMTP(l.Service().Port) {
		return false
	}
	if !l.MayUpload() {
		const leastSamples = 16 // among fewer of a web site's, a SYN is often missing by chance
		mayBeVisits := l.Rate() > 0 && l.Flows() < leastSamples && isPublic(l.Service())
		return !mayBeVisits && isTunnel(l)
	}
	// Every household now and then posts a photo, or makes a call.
	mayBeOrdinary := l.Service().Layer() == graph.Web || l.Service().Proto != finding.TCP
	return !mayBeOrdinary || durationOf(l) >= longVisit
}

// isTunnel reports whether a link keeps carrying data, and is no download. The logins and API calls that a proxy relays
// are as large as their replies, so they make no upload.
func isTunnel(l finding.Link) bool {
	const leastFlows = 5
	const leastFlow, leastSample = 2500, 300 // bytes on average: more than keepalives and polls have
	if l.Flows() < leastFlows {
		return false
	}
	least := max(leastFlow, leastSample*l.Rate().N())
	hasData := l.Volume().Per(uint64(l.Flows())).AtLeast(least) == finding.AnswerYes
	if !hasData || l.LeansToUpload() == finding.AnswerNo || l.MayAcknowledge() {
		return false
	}
	pace := Trace{Facts: paceOf(l)}
	if !isPublic(l.Service()) {
		// A proxy that dials its gateway does so more often than an app synchronises.
		dialsOften := l.Rate() > 0 || time.Duration(l.Connections())*steadyPause >= durationOf(l)
		return pace.has(lasting) && (pace.has(held) || dialsOften)
	}
	// A proxy is as busy at the sites that it calls, but with a new connection each time.
	const activeTimeout = 50 * time.Second // the usual minute, with a margin
	hasManyConnections := l.Handshake() != finding.AnswerNo && time.Duration(l.Connections())*activeTimeout > durationOf(l)
	return pace.has(lasting|held) && !hasManyConnections
}
