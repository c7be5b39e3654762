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
}

// refused returns the live directions that carried nothing but refusals.
func (p *pair) refused() uint8 { return p.ends & refusedBits >> refusedShift & p.bits }
