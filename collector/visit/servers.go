package visit

import (
	"math"
	"slices"
)

// popular is the number of clients from which a server is no longer rare, as the detector has it.
const popular = 20

// milestones are the numbers of clients that the log learns of even if no visit passes. Rules ask for the
// first two.
var milestones = []uint16{popular, 100, 1000}

// server counts the customers that a web server has answered.
type server struct {
	clients, former uint16 // in this period and in the one before; they saturate
	returning       uint16 // clients of this period that came back, or held a connection
	contentLead     int8   // of the first replies with content over the others; it saturates
	state           state
}

// state is what the log knows of a server.
type state uint8

const (
	hasFolded state = 1 << iota // a visit was left out
	awaited                     // it has failed a customer, and looks dead until the log has an answer
)

// noteFailure notes that the server did not answer a new client.
func (s *server) noteFailure() {
	s.state &^= awaited
	if s.clients == 0 {
		s.state |= awaited
	}
}

// known returns its clients in the time of one window.
func (s *server) known() uint16 { return max(s.clients, s.former) }

func (s *server) addClient() {
	if s.clients < math.MaxUint16 {
		s.clients++
	}
}

func (s *server) addReturning() {
	if s.returning < s.clients {
		s.returning++
	}
}

// A server is one of few of all customers up to a share of them. The detector searches none with more than
// mostClients.
const fewClients, customersPerClient, mostClients = 100, 10, 4096

// mayBeC2 reports whether the server is used as a C2 server is: by few of all customers, of whom nearly all
// come back. Most visitors of a web site come once.
func (s *server) mayBeC2(customers int) bool {
	// Half of a site's visitors may come back. Less than 1 in 100 such sites gets this lead.
	const leastLead = 7
	cameOnce := int(s.clients - s.returning)
	mostReturn := int(s.returning)-2*cameOnce >= leastLead
	return mostReturn && s.isRare(customers)
}

func (s *server) isRare(customers int) bool {
	return int(s.known()) <= min(max(fewClients, customers/customersPerClient), mostClients)
}

// mayBeGateway reports whether a server may be that of proxies, which upload to it and load no content.
func (s *server) mayBeGateway(customers int) bool {
	if isUndecided := s.contentLead == 0; isUndecided { // as it stays if replies are not exported
		return s.isRare(customers)
	}
	return s.contentLead < 0 && s.known() <= mostClients
}

// isTerse reports whether few of all customers use the server, and hardly any of them loads content. Such a C2 server
// may have each bot only once, if the botnet changes its servers through the day.
func (s *server) isTerse(customers int) bool {
	const terseLead = 15 // it takes fewer clients than make a server popular
	return s.contentLead <= -terseLead && s.known() <= siteClients && s.isRare(customers)
}

// noteContent weighs the first reply to a client, so that one download counts once.
func (s *server) noteContent(hasContent bool) {
	if hasContent {
		s.contentLead = min(s.contentLead, math.MaxInt8-1) + 1
	} else {
		s.contentLead = max(s.contentLead, math.MinInt8+1) - 1
	}
}

// foldClient notes that the first visit of a new client is left out, and reports whether the log must learn
// the number of clients.
func (s *server) foldClient(v *visit) (isNews bool) {
	isStillPopular := s.clients == 1 && s.former >= popular // the count of the period before expires soon
	isMilestone := slices.Contains(milestones, s.clients)
	if v.isSampled() {
		isMilestone = isMilestone || s.state&hasFolded == 0 || s.hasGrown()
	}
	isNews = s.state&awaited != 0 || isStillPopular || isMilestone
	s.state = hasFolded
	return isNews
}

// tell gives a contact the number of clients, unless the graph has them all.
func (s *server) tell(v *visit, collector uint8) {
	if s.state&hasFolded != 0 && s.known() > 0 {
		v.Folded.Clients = s.known()
		v.Folded.Collector = collector
	}
}

// begin begins a period.
func (s *server) begin() {
	s.former = s.clients
	s.clients = 0
	s.returning = 0
}
