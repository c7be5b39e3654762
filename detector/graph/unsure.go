package graph

import "github.com/flowhound/flowhound/internal/flow"

// Unsure is a pair of a customer and an outside host that is no [Outbound] link, although the customer may be the
// client. Either only the server's packets were sampled, or no flow shows who began and the guess may be wrong.
// Or the customer is known to listen, and sends the data, as a proxy does that its gateway calls.
type Unsure struct {
	// Outbound is of the direction that has flows, that of the customer if both have. Its balance is the customer's.
	Outbound
	// IsReversed says that the outside host was taken for the client. The port is then the customer's.
	IsReversed bool
	// PeerPort is the port to which the customer of a reversed pair sent last, 0 if no such flow is known.
	PeerPort uint16
}

// Unsure returns those of a customer, the oldest first. The slice belongs to the activity.
func (a *Activity) Unsure(x Vertex) []Unsure { return valueOf(a, a.unsure, x) }

// isConversation reports whether a pair is more than a probe, as far as one direction shows that.
func (p *pair) isConversation() bool {
	return p.established() || p.proto == udp && p.sampling() > 0
}

// firstUserPort is the first one that is not well known.
const firstUserPort = 1024

// mayBeReversed reports whether the host that is taken for the server may be the client. Without a SYN, the lower
// port decides, or who sent a sampled datagram. Clients have no well-known ports.
func (p *pair) mayBeReversed() bool {
	return p.rate&synBit == 0 && p.port >= firstUserPort && p.isConversation() && LayerOf(p.proto, p.port) == Open
}

// isUnsureOf reports whether a pair that is no link of the host at one end is [Unsure].
func (p *pair) isUnsureOf(end int) bool {
	if isOnlyCustomer := isOutside(p.ends, 1-end); !isOnlyCustomer {
		return false
	}
	if p.calling() == end {
		return p.isConversation()
	}
	return p.mayBeReversed()
}

// mayServeGateway reports whether an outside host fetches data from a high port of the pair's host, a customer.
func (f *foundPair) mayServeGateway() bool {
	p := f.pair()
	isCalled := isOutside(p.ends, 1-f.dir) && p.calling() != f.dir
	if !isCalled || p.port < firstUserPort || !p.established() {
		return false
	}
	return f.pairs.balance(f.local, f.dir).Percent >= clearPercent
}

// unsure returns the pair as its host sees it, which is a customer.
func (f *foundPair) unsure(oldest flow.Slice) Unsure {
	p, dir := f.pair(), f.dir
	u := Unsure{IsReversed: dir != p.calling()}
	if !p.live(dir) {
		dir = 1 - dir
	}
	u.Outbound = p.outbound(dir, f.peer.Vertex(), oldest)
	u.Balance = f.pairs.balance(f.local, f.dir)
	u.Opened = false
	return u
}
