package probe

import (
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

const udp = 17

// markTraits sets the traits of a contact that take its addresses or the ports of both its directions.
func (f *Contacts) markTraits(local, remote *flow.Addr, c *flow.Contact) {
	if c.Proto == udp {
		c.Traits.Amplifier = amplifierOf(c)
	}
	if c.Bits&flow.BitAnswered != 0 || c.Flags&flow.TCPAck != 0 {
		return
	}
	called := remote
	if c.Bits&flow.BitServes != 0 {
		called = local
	}
	mayBeProbe := c.Bits&flow.BitOut != 0 && called == remote || c.Bits&flow.BitIn != 0 && called == local
	c.Traits.Private = mayBeProbe && f.isPrivate(called)
}

// sharedSpace has the addresses behind a carrier-grade NAT (RFC 6598), which VPNs use too.
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// isPrivate reports whether an address belongs to a LAN or a VPN.
func (f *Contacts) isPrivate(a *flow.Addr) bool {
	ip := a.NetIP()
	return ip.IsPrivate() || ip.IsLinkLocalUnicast() || sharedSpace.Contains(ip) && !f.customers.Has(a)
}

// amplifierOf returns [flow.Traits.Amplifier] for a UDP contact. The forged requests come from any port, so
// the contact's own guess of the service may be wrong.
func amplifierOf(c *flow.Contact) uint16 {
	const (
		leastReplies = 100 // in a flush
		leastSize    = 300 // of a reply; ordinary ones are smaller
		leastFactor  = 10
	)
	if c.Out.Packets < leastReplies && c.In.Packets < leastReplies {
		return 0
	}
	replies, requests := &c.Out, &c.In
	reply, request := &c.OutFlow, &c.InFlow
	if c.In.Bytes > c.Out.Bytes {
		replies, requests = requests, replies
		reply, request = request, reply
	}
	isAmplified := replies.Packets >= leastReplies && replies.Bytes/replies.Packets >= leastSize && replies.Bytes/leastFactor >= requests.Bytes
	if !isAmplified {
		return 0
	}
	ports := [...]uint16{reply.SrcPort, request.DstPort, 0} // SSDP may reply from another port
	if senderServes := replies == &c.Out == (c.Bits&flow.BitServes != 0); senderServes {
		ports[2] = c.Port // the newest reply may be a fragment, which has no ports
	}
	for _, port := range ports {
		if flow.AmplifierName(port) != "" {
			return port
		}
	}
	return 0
}
