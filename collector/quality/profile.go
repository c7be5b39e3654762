package quality

import "github.com/flowhound/flowhound/internal/flow"

// Profile is what is learnt of one exporter. The zero value knows nothing. It has a bounded size, follows
// a change of the router's configuration within some minutes of traffic, and is not safe for concurrent
// use.
type Profile struct {
	// sent has the connections in which a customer sent data, or anybody if no customer is known, and
	// received has the others. So nothing from the Internet can outvote the customers' own traffic.
	sent, received sample

	flagged    share // TCP records with flags
	typed      share // ICMP records with a type other than 0
	ending     share // TCP records with a FIN, of those with a FIN or with data
	inbound    share // TCP records with data that go to a customer, of those that cross the edge
	interfaces interfaces

	hasCustomers bool // a record had one at either end
}

// Learn takes records as they were decoded. They need not be all that the exporter sends.
func (p *Profile) Learn(records []flow.Record, isCustomer func(*flow.Addr) bool, nowMS int64) {
	for i := range records {
		r := &records[i]
		fromCustomer := isCustomer(&r.Src)
		toCustomer := !fromCustomer && isCustomer(&r.Dst)
		if fromCustomer || toCustomer {
			p.hasCustomers = true
			p.interfaces.add(r, fromCustomer)
		}
		switch {
		case r.Proto == icmp || r.Proto == icmp6:
			p.typed.add(r.ICMPType() != 0)
		case r.Proto != tcp || r.Uncounted:
		default:
			p.learnTCP(r, fromCustomer, toCustomer, nowMS)
		}
	}
}

func (p *Profile) learnTCP(r *flow.Record, fromCustomer, toCustomer bool, nowMS int64) {
	p.flagged.add(r.TCPFlags != 0)
	ends := r.TCPFlags&flow.TCPFin != 0
	if ends || r.CarriesData() {
		p.ending.add(ends)
	}
	if (fromCustomer || toCustomer) && (r.CarriesData() || r.TCPFlags == 0 && !r.Bare()) {
		p.inbound.add(toCustomer)
	}
	if !r.CarriesData() {
		return
	}
	if toCustomer {
		p.received.add(r, nowMS)
	} else {
		p.sent.add(r, nowMS)
	}
}

// Reading returns how to read the exporter's records by what is learnt until now.
func (p *Profile) Reading() Reading {
	connections := p.sent.tally()
	if connections.all < leastForSampling {
		connections = connections.plus(p.received.tally())
	}
	g := Reading{Flags: p.flags(connections), ICMPTypes: p.icmpTypes()}
	g.SeesInbound = !p.hasCustomers || p.inbound.above(0.25)
	// Some routers make a flow for each value of the flags. Their records look like samples, but nearly
	// every connection has one with a FIN.
	seesEnds := p.ending.above(0.3)
	if connections.lacksRates() {
		g.Multiplied = connections.multiplied()
		g.Unstated = g.Multiplied > 0 || connections.looksSampled() && !seesEnds
	}
	return g
}

func (p *Profile) flags(connections tally) Flags {
	const leastBegun, leastTCP, flaggedShare = 3, 10, 0.1
	switch {
	case p.flagged.all >= leastTCP && !p.flagged.above(flaggedShare):
		return NoFlags
	case connections.firstFlags >= leastBegun && connections.firstFlags >= connections.allFlags:
		return FirstFlags
	case connections.allFlags >= leastBegun:
		return AllFlags
	}
	return UnknownFlags
}

// icmpTypes takes only zeros for missing types: an echo reply has type 0, but no network has only those.
func (p *Profile) icmpTypes() ICMPTypes {
	const leastICMP = 20
	switch {
	case p.typed.all < leastICMP:
		return UnknownTypes
	case p.typed.yes == 0:
		return NoTypes
	}
	return AllTypes
}

// Uplinks returns the interfaces that seem to lead to the Internet, in order, and how many records with a
// customer's source address were seen to enter there.
func (p *Profile) Uplinks() (uplinks []uint32, spoofed int) { return p.interfaces.uplinks() }

// share counts how many of the recent records have a property.
type share struct{ yes, all int }

func (s *share) add(yes bool) {
	const recent = 1 << 16
	if s.all == recent {
		s.all /= 2
		s.yes /= 2
	}
	s.all++
	if yes {
		s.yes++
	}
}

func (s share) above(limit float64) bool { return float64(s.yes) > limit*float64(s.all) }
