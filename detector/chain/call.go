package chain

import (
	"cmp"
	"math"
	"math/bits"

	"github.com/flowhound/flowhound/internal/flow"
)

// Call is what a [State] takes of a contact. It is the same from both ends.
type Call struct {
	At       uint32 // when it began, Unix seconds
	Size     uint8  // 8·log₂ of [callBytes]; of an unanswered TCP call a hash of its port
	Answered bool
}

const (
	icmp, tcp, icmp6 = 1, 6, 58

	longMS = 30_000
)

// CallOf returns what a contact says about the clock of its pair. It returns false if
// the contact is no call: ICMP, a part of a connection that began before, or the refusal
// of a call that was not seen.
func CallOf(c *flow.Contact) (Call, bool) {
	switch {
	case c.Proto == icmp || c.Proto == icmp6,
		c.Bits&flow.BitContinues != 0, c.LastMS-c.FirstMS >= longMS && c.Flags&flow.TCPSyn == 0,
		c.Proto == tcp && c.Flags&(flow.TCPSyn|flow.TCPAck|flow.TCPRst) == flow.TCPRst:
		return Call{}, false
	}
	call := Call{
		At:   uint32(min(max(c.FirstMS/1000, 0), math.MaxUint32)),
		Size: sizeOf(callBytes(c)),
		// Of a sampled connection often one side's packets are seen. An ACK tells that
		// the other one took part.
		Answered: c.Bits&flow.BitAnswered != 0 || c.Proto == tcp && c.Flags&flow.TCPAck != 0,
	}
	if c.Bare() && c.Bits&flow.BitOut != 0 && c.Bits&flow.BitIn != 0 { // a keepalive as likely as a refusal
		call.Answered = true
	}
	if c.Proto == tcp && !call.Answered { // all SYNs have one size, but those of a port scan differ
		call.Size = uint8(c.Port * 40_503 >> 8)
	}
	return call, true
}

// callBytes returns the bytes of a TCP request, since the replies of different servers differ by their certificates.
// Of other protocols, and where only the reply is seen, it returns all bytes.
func callBytes(c *flow.Contact) uint64 {
	request := c.Out.Bytes
	if c.Bits&flow.BitServes != 0 {
		request = c.In.Bytes
	}
	if c.Proto == tcp && request > 0 {
		return request
	}
	return c.Out.Bytes + c.In.Bytes
}

// ExchangeSize returns the size of a contact in both directions, in the unit of [Call.Size]. It is 0 if the contact
// lacks one, which may come in another contact or never.
func ExchangeSize(c *flow.Contact) uint8 {
	if c.Out.Bytes == 0 || c.In.Bytes == 0 {
		return 0
	}
	return sizeOf(c.Out.Bytes + c.In.Bytes)
}

// sizeOf returns 8·log₂ of a number, with straight lines between the powers of 2: it is
// asked for each contact.
func sizeOf(bytes uint64) uint8 {
	power := bits.Len64(bytes|1) - 1
	return uint8(min(8*power+int(bytes<<3>>power&7), 255))
}

// bytesOf returns the least number that has a size.
func bytesOf(size uint8) uint64 { return (8 + uint64(size&7)) << (size >> 3) >> 3 }

// Compare puts calls in order: by time, and those of one second in a fixed order.
func (c Call) Compare(o Call) int {
	answered := func(c Call) int {
		if c.Answered {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(c.At, o.At), answered(c)-answered(o), cmp.Compare(c.Size, o.Size))
}
