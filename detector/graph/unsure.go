package graph

// Unsure is a pair of a customer and an outside host that is no [Outbound] link, although the customer may be the
// client. Either only the server's packets were sampled, or no flow shows who began and the guess may be wrong.
type Unsure struct {
	// Outbound is of the direction that has flows, that of the customer if both have.
	Outbound
	// IsReversed says that the outside host was taken for the client. The port is then the customer's.
	IsReversed bool
}

// Unsure returns those of a customer, the oldest first. The slice belongs to the activity.
func (a *Activity) Unsure(x Vertex) []Unsure {
	if !a.hosts.has(uint32(x)) {
		return nil
	}
	return a.unsure.of(a.hosts.of(uint32(x)))
}

// isConversation reports whether a pair is more than a probe, as far as one direction shows that.
func (p *pair) isConversation() bool {
	return p.established() || p.proto == udp && p.sampling() > 0
}

// mayBeReversed reports whether the host that is taken for the server may be the client. Without a SYN, the lower
// port decides, or who sent a sampled datagram. Clients have no well-known ports.
func (p *pair) mayBeReversed() bool {
	const firstUserPort = 1024
	return p.rate&synBit == 0 && p.port >= firstUserPort && p.isConversation() && LayerOf(p.proto, p.port) == Open
}

// customerDirection returns the direction from the customer of a pair that has one.
func (p *pair) customerDirection() int { return int(p.ends & customerBits >> 1) }

// chooseUnsure chooses the pair at a place of a shard, if it has one customer, and that is the given host.
func (in *gatherer) chooseUnsure(s, place int, p *pair, customer ref) {
	from, _ := p.ordered(p.customerDirection())
	hasOneCustomer := p.ends&customerBits != 0 && p.ends&customerBits != customerBits
	if hasOneCustomer && from == customer {
		in.chosenUnsure[s] = append(in.chosenUnsure[s], uint32(place))
		in.unsure.next[s][customer.shard()]++
	}
}

// gatherUnsure gathers the pairs of a shard that chooseUnsure has chosen.
func (in *gatherer) gatherUnsure(s int, ps *pairs) {
	for _, place := range in.chosenUnsure[s] {
		p := &ps.entries[place]
		dir := p.customerDirection()
		customer, peer := p.ordered(dir)
		u := Unsure{IsReversed: dir != p.calling()}
		if !p.live(dir) {
			dir = 1 - dir
		}
		u.Outbound = p.outbound(dir, in.numbers.of(peer), in.oldest)
		u.Opened = false
		*in.unsure.place(s, customer.shard(), in.hosts.of(uint32(in.numbers.of(customer)))) = u
	}
}
