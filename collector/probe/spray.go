package probe

import (
	"math/bits"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/internal/flow"
)

// Carpet bombing spreads a flood over the addresses of a network, and pseudonyms hide that these are neighbours. So
// the collector sums the datagrams of a customer by network. While they reach many of its addresses, each flush gets
// a contact with the sum, to the network's first address: see [flow.Traits.Sprayed].

const (
	sprayBits = 15      // 3 MB
	sprayMS   = 120_000 // addresses are counted for so long, and then anew

	sprayAddresses = 32 // of a network's 256
	sprayPackets   = 8  // of a contact; a query or a probe has fewer
	answeredOneIn  = 4  // of the contacts: the victim's network has some live hosts
	manyPorts      = 8  // bits

	// mostLead is the number of other contacts after which a spray that has stopped loses its place.
	mostLead = 1024
)

// sprays has the sums in a table of fixed size. A spray outlasts the other traffic in its place by the majority vote
// of Boyer and Moore, 1991.
type sprays struct {
	seed    uint64
	table   []spray        // made at the first use
	reports []sprayReport  // of this flush
	places  map[uint64]int // in reports, by the hash of a spray
}

// spray is what one customer sent to one network with one protocol.
type spray struct {
	hash               uint64
	lead               uint16
	port               uint16 // of the first contact
	ports              uint32 // one of the bits for each port
	beganMS            int64
	addresses          [4]uint64 // a bit for each
	contacts, answered uint32
	unreported         traffic
}

// traffic is a sum of contacts.
type traffic struct {
	firstMS, lastMS int64
	packets, bytes  uint64
}

func (t *traffic) add(o traffic) {
	if t.packets == 0 {
		*t = o
		return
	}
	t.firstMS = min(t.firstMS, o.firstMS)
	t.lastMS = max(t.lastMS, o.lastMS)
	t.packets += o.packets
	t.bytes += o.bytes
}

// sprayReport becomes the contact of a spray, with the customer as Local.
type sprayReport struct {
	flow.Contact
	traffic
	from, network flow.Addr
}

// note adds a contact without TCP between a customer and an outside host.
func (ss *sprays) note(local, remote *flow.Addr, c *flow.Contact) {
	if c.Bits&flow.BitCustomer != 0 {
		ss.add(local, remote, c)
		return
	}
	flipped := c.Flip()
	ss.add(remote, local, &flipped)
}

// add is note for a contact whose Local is the customer.
func (ss *sprays) add(from, to *flow.Addr, c *flow.Contact) {
	if !maySpray(c) {
		return
	}
	network, address := networkOf(to)
	hash := flow.MixTwice(hashHost(from, ss.seed)+uint64(c.Proto), hashHost(&network, ss.seed))
	s := ss.claim(hash, c)
	if s == nil {
		return
	}
	s.add(address, c)
	isWanted := answeredOneIn*s.answered > s.contacts
	if s.reach() >= sprayAddresses && !isWanted {
		ss.reportOf(hash, from, &network).take(s, c)
	}
}

// maySpray reports whether Local sent datagrams to the Internet that are not the replies of a reflector.
func maySpray(c *flow.Contact) bool {
	switch {
	case c.Out.Packets == 0, c.Traits.Private:
		return false
	case c.Proto == udp:
		return !flow.IsReflectorPort(c.OutFlow.SrcPort)
	}
	return c.Proto != 0 && c.Proto != icmp && c.Proto != icmp6
}

// networkOf returns the first address of a host's /24, or of its /48 in IPv6, and one of 256 numbers for the host.
func networkOf(a *flow.Addr) (network flow.Addr, number uint8) {
	if a.Is4() {
		copy(network[:], a[:15])
		return network, a[15]
	}
	copy(network[:], a[:6])
	return network, a[6] ^ a[7]
}

// claim returns the spray with a hash at the time of a contact, or nil if a busier one keeps the place.
func (ss *sprays) claim(hash uint64, c *flow.Contact) *spray {
	if ss.table == nil {
		ss.table = make([]spray, 1<<sprayBits)
		ss.places = map[uint64]int{}
	}
	s := &ss.table[hash>>(64-sprayBits)]
	ageMS := c.LastMS - s.beganMS
	isOver := max(ageMS, -ageMS) >= sprayMS
	switch {
	case s.hash == hash && !isOver:
	case isOver, s.lead == 0:
		*s = spray{hash: hash, port: c.Port, beganMS: c.LastMS}
	default:
		s.lead--
		return nil
	}
	return s
}

func (s *spray) add(address uint8, c *flow.Contact) {
	if bit := uint64(1) << (address % 64); s.addresses[address/64]&bit == 0 {
		s.lead = min(s.lead+uint16(s.reach()), mostLead) // a stream to one address gains nothing
		s.addresses[address/64] |= bit
	}
	s.ports |= 1 << (uint32(c.Port) * 0x9e3779b1 >> 27)
	s.contacts++
	if isAnswered := c.Bits&^c.Refusals()&flow.BitIn != 0; isAnswered {
		s.answered++
	}
	s.unreported.add(traffic{c.FirstMS, c.LastMS, c.Out.Packets, c.Out.Bytes})
}

// reach returns the number of its addresses.
func (s *spray) reach() (n int) {
	for _, word := range s.addresses {
		n += bits.OnesCount64(word)
	}
	return n
}

// reportOf returns this flush's report of the spray with a hash. It is valid until the next call.
func (ss *sprays) reportOf(hash uint64, from, network *flow.Addr) *sprayReport {
	place, ok := ss.places[hash]
	if !ok {
		place = len(ss.reports)
		ss.places[hash] = place
		ss.reports = append(ss.reports, sprayReport{from: *from, network: *network})
	}
	return &ss.reports[place]
}

// take moves the unreported traffic of a spray into its report. c is the spray's latest contact.
func (r *sprayReport) take(s *spray, c *flow.Contact) {
	r.add(s.unreported)
	s.unreported = traffic{}
	r.Traits.Sprayed = max(r.Traits.Sprayed, uint16(s.reach()/flow.SprayStep*flow.SprayStep))
	r.Proto = c.Proto
	r.Port = s.port
	if bits.OnesCount32(s.ports) >= manyPorts {
		r.Port = 0
	}
	r.Slice = max(r.Slice, c.Slice)
	r.Rate = max(r.Rate, c.Rate)
	r.Bits = flow.BitOut | flow.BitContinues | flow.BitCustomer | c.Bits&flow.BitStranger
	newest := r.Own(r.OutFlow, 0).Newer(c.Own(c.OutFlow, 0))
	r.OutFlow, r.Public = newest.LastFlow, newest.Public
}

// report appends the contacts of this flush's sprays. None goes to a listed host, whose client the customer would
// seem to be.
func (ss *sprays) report(dst []flow.Contact, hosts contact.Hosts, listed func(*flow.Addr) bool) []flow.Contact {
	for i := range ss.reports {
		r := &ss.reports[i]
		if listed(&r.network) {
			continue
		}
		r.FirstMS, r.LastMS = r.firstMS, r.lastMS
		r.Out = flow.Counters{Packets: r.packets, Bytes: r.bytes}
		hosts.Name(&r.Local, &r.from)
		hosts.Name(&r.Remote, &r.network)
		dst = append(dst, r.Contact)
	}
	clear(ss.reports) // addresses
	clear(ss.places)
	ss.reports = ss.reports[:0]
	return dst
}
