package serveruse

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// MostClients returns the number of clients beyond which servers are in ordinary use, among so many customers.
func MostClients(customers int) int {
	const smallCampaign, customersPerClient = 200, 5
	return max(smallCampaign, customers/customersPerClient)
}

// MayRelay reports whether a customer may be a proxy: it uploads to a server that is rare or listed. A proxy
// sends its gateway all that it fetches, so an export that shows the one shows the other. A camera and a backup upload
// too. So this is a reason to doubt what the customer's other links show, and never one to suspect the customer.
func MayRelay(w *finding.Window, x graph.Vertex) bool {
	most := MostClients(w.Customers())
	mayBeGateway := func(y graph.Vertex) bool { return w.Peers(y) <= most || w.IsListed(y) }
	for l := range w.Links(x).All() {
		if mayCarryPages(l) && mayBeGateway(l.Peer()) {
			return true
		}
	}
	for l := range w.UnsureLinks(x, mayBeGateway) {
		if mayCarryPages(l) {
			return true
		}
	}
	for l := range w.VisitLinks(x, mayBeGateway) {
		if mayCarryPages(l) {
			return true
		}
	}
	return false
}

func mayCarryPages(l finding.Link) bool {
	if l.IsUncounted() { // less information must not propose more
		return true
	}
	if !l.MayUpload() || graph.IsSMTP(l.Service().Port) {
		return false
	}
	// Every household now and then posts a photo, or makes a call.
	mayBeOrdinary := l.Service().Layer() == graph.Web || l.Service().Proto != finding.TCP
	return !mayBeOrdinary || l.Lasted() >= longVisit
}
