package visit

import "github.com/flowhound/flowhound/internal/flow"

const tcp = 6 // IANA's protocol number

// visit is a contact on a web port, as its caller sees it.
type visit struct {
	*flow.Contact
	place                  int       // in its group
	caller, called         uint64    // keys
	client                 *customer // the caller, if it was known when the group began
	byCustomer, toCustomer bool
	sent, received         bool
	// isAnswered says that the server took part, as its own records or a TCP ACK show.
	isAnswered bool
	// hasData says that it is answered, and more than the handshake of a scan or the ACKs of a flood.
	hasData bool
}

// mayBeVisit reports whether a contact is on a web port, and shows enough to be judged. Records without
// counters show no sizes.
func mayBeVisit(c *flow.Contact) bool {
	return flow.IsWeb(c.Proto, c.Port) && !c.Uncounted() && !c.Unsolicited()
}

// read fills in a visit from its contact.
func (g *Gate) read(v *visit) {
	c := v.Contact
	caller, called := c.Ends()
	v.caller, v.called = g.hash(caller), g.hash(called)
	bits := c.Bits
	if bits&flow.BitServes != 0 {
		bits = flow.FlipBits(bits)
	}
	v.byCustomer = bits&flow.BitCustomer != 0
	v.toCustomer = bits&flow.BitRemoteCustomer != 0
	v.sent = bits&flow.BitOut != 0
	v.received = bits&flow.BitIn != 0
	hasFlags := c.Proto == tcp && c.Flags != 0
	v.isAnswered = bits&flow.BitAnswered != 0 || hasFlags && c.Flags&flow.TCPAck != 0
	v.hasData = v.isAnswered && (!hasFlags || c.Flags&flow.TCPPsh != 0)
}

func (v *visit) isSampled() bool { return v.Rate != 0 }

func (v *visit) isTwoWay() bool { return v.sent && v.received }

// isSmall reports whether the visit loads no content, as a bot that asks for commands or for peers. A page
// has far more.
func (v *visit) isSmall() bool {
	const mostBytes = 4096 // of a flow
	isSmall := func(c *flow.Counters) bool { return c.Bytes <= mostBytes*uint64(c.Flows) }
	return v.isTwoWay() && isSmall(&v.Out) && isSmall(&v.In)
}

// isUpload reports whether the customer sent content, and clearly more than it got. A sampled packet does not tell.
func (v *visit) isUpload() bool {
	const leastBytes, leastFactor = 14_600, 3 // TCP's initial window may be one request
	own, reply := &v.Out, &v.In
	if v.Bits&flow.BitServes != 0 {
		own, reply = reply, own
	}
	hasContent := own.Bytes > leastBytes && own.Bytes >= contentBytes*own.Packets
	return !v.isSampled() && hasContent && own.Bytes > leastFactor*reply.Bytes
}

// isBurst reports whether the contact may be a part of a flood or of a thinned scan. The victim's side of an
// HTTP flood may be exported first. Folded, it would pass for an earlier visit, which excuses the flood.
func (v *visit) isBurst() bool {
	const manyFlows = 50
	return v.HasCounts() || v.Traits.IsBurst() || max(v.Out.Flows, v.In.Flows) >= manyFlows
}

// isCall reports whether a connection begins in the contact, as the detector's access chains have it.
func (v *visit) isCall() bool {
	const longMS = 30_000
	goesOn := v.LastMS-v.FirstMS >= longMS && v.Flags&flow.TCPSyn == 0
	return v.Bits&flow.BitContinues == 0 && !goesOn
}
