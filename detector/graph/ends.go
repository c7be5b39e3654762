package graph

import "github.com/flowhound/flowhound/internal/flow"

// Bits of pair.ends, two of each kind: the lower one is of lo, the upper one of hi.
const (
	// customerBits say who is a customer, by the contacts of the pair's newest slice. So a change
	// of the operator's prefixes takes effect with the next contact.
	customerBits = 3
	// refusedBits say who sent nothing but TCP resets or ICMP errors. They count in live
	// directions only.
	refusedShift = 2
	refusedBits  = 3 << refusedShift
	// openedBits say who was the caller of a contact with flow.Contact.Opened.
	openedShift = 4
	openedBits  = 3 << openedShift
)

// The other bits of pair.ends, and one of pair.rate.
const (
	ackBit    = 1 << 6 // a TCP ACK was seen, other than that of a refusal
	detailBit = 1 << 7 // the pair has a Detail
	synBit    = 1 << 7 // a TCP SYN was seen
)

// endsOf returns what a contact says of its ends, as pair.ends has it.
func endsOf(l *lookup) uint8 {
	customers, refused := l.contact.Bits/flow.BitCustomer, l.contact.Refusals()
	if l.lo != &l.contact.Local {
		customers, refused = reversed(customers), reversed(refused)
	}
	return customers | refused<<refusedShift
}

// noteEnds enters what a contact says of its ends into a pair that does not have the contact yet.
// The order of contacts does not matter.
func (p *pair) noteEnds(l *lookup, newest flow.Slice) {
	ends := endsOf(l)
	switch s := l.contact.Slice; {
	case s > newest:
		p.ends = p.ends&^customerBits | ends&customerBits
	case s == newest:
		p.ends |= ends & customerBits
	}
	sent, added := l.bits<<refusedShift, l.bits&^p.bits<<refusedShift
	p.ends = (p.ends | added) &^ (sent &^ ends)
	p.noteOpening(l)
}

// noteOpening enters how a contact began, and how it was sampled. It has no branch, for a processor
// could not foresee it.
func (p *pair) noteOpening(l *lookup) {
	c := l.contact
	var opened, flags uint8
	if c.Opened {
		opened = 1
	}
	if c.Proto == tcp {
		flags = 1
	}
	flags *= c.Flags
	p.ends |= opened<<openedShift<<(l.loServes/loServesBit&1) | flags&flow.TCPAck/flow.TCPAck*ackBit
	rate := max(uint32(p.sampling()), min(uint32(c.Rate), uint32(flow.UnknownRate)))
	p.rate = uint8(rate) | p.rate&synBit | flags&flow.TCPSyn/flow.TCPSyn*synBit
}

func (p *pair) sampling() flow.Rate { return flow.Rate(p.rate &^ synBit) }

// answered reports whether the called host took part. A TCP ACK of either host shows that, so that
// one direction is enough.
func (p *pair) answered() bool { return p.bits&answeredBit != 0 || p.ends&ackBit != 0 }

// established reports whether a pair had a TCP connection. Without flags, the collector tells that by the
// sizes of its packets.
func (p *pair) established() bool {
	return p.ends&ackBit != 0 || p.proto == tcp && p.rate&synBit == 0 && p.bits&answeredBit != 0
}

// refused returns the live directions that carried nothing but refusals.
func (p *pair) refused() uint8 { return p.ends & refusedBits >> refusedShift & p.bits }
