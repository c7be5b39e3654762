package probe

import (
	"slices"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// Contacts marks the customers in the contacts of a flush, drops the unsolicited ones, and thins
// the connections of customers who scan. It is not safe for concurrent use.
//
// An unsolicited contact is a probe only if its answer would have been seen. So the filter measures
// how many connections show both directions here. If few do, as with asymmetric routing, these
// contacts go into the log, and the detector drops those that no collector saw an answer to.
type Contacts struct {
	customers *Customers
	hasNAT    bool // of customers, when the flush began
	listed    func(*flow.Addr) bool
	identify  contact.Keep // may be nil
	thinner   thinner
	doubtful  []doubtful // of this flush
	heard     heard
	sprays    sprays
	split     bool // see [Contacts.SetSplit]
	// Contacts across the edge with both directions, and with one direction of a TCP connection
	// that carried data. Older flushes count less.
	twoWay, oneWay float64
	counts         Counts
}

// doubtful is an unsolicited contact that waits for the end of its flush.
type doubtful struct {
	flow.Contact
	local, remote flow.Addr
}

// ends returns the addresses of the customer and of the outside host.
func (d *doubtful) ends() (customer, outside *flow.Addr) {
	if d.Bits&flow.BitCustomer == 0 {
		return &d.remote, &d.local
	}
	return &d.local, &d.remote
}

// large reports whether a contact has so many packets that the customer's replies could pass for a flood.
func (d *doubtful) large() bool {
	const many = 100
	return d.Out.Packets+d.In.Packets >= many
}

// NewContacts returns a filter. The seed keys its hashes.
func NewContacts(seed uint64) *Contacts {
	return &Contacts{thinner: thinner{seed: seed}, heard: heard{seed: seed}, sprays: sprays{seed: seed}}
}

// SetSplit says whether an exporter has inbound flows whose outbound flows may reach another collector. Then
// no unsolicited contact is dropped here, however many connections of other exporters show both directions.
func (f *Contacts) SetSplit(split bool) { f.split = split }

// SetIdentify sets the step that puts subscribers in place of addresses, nil for none. It runs after the
// marks that take an address, and before all that is kept per customer.
func (f *Contacts) SetIdentify(identify contact.Keep) { f.identify = identify }

// Counts returns what it has counted until now.
func (f *Contacts) Counts() Counts { return f.counts }

// Begin begins a flush, and returns its [contact.Steps.Keep]. Connections to listed
// hosts are marked, and never thinned.
func (f *Contacts) Begin(customers *Customers, listed func(*flow.Addr) bool) contact.Keep {
	f.customers, f.listed = customers, listed
	f.hasNAT = customers.hasNAT()
	if !customers.Known() {
		return f.readAddresses
	}
	if !customers.Listed() {
		return func(local, remote *flow.Addr, c *flow.Contact) bool {
			if !f.readAddresses(local, remote, c) {
				return false
			}
			f.mark(local, remote, c)
			return true
		}
	}
	f.thinner.prepare()
	return f.keep
}

// End ends a flush. It appends to dst the contacts that count what was thinned or sprayed, and the unsolicited
// ones that may be no probes.
func (f *Contacts) End(dst []flow.Contact, hosts contact.Hosts) []flow.Contact {
	dst = f.thinner.tallies.report(dst, hosts)
	dst = f.sprays.report(dst, hosts, f.listed)
	for some := range slices.Chunk(f.doubtful, group) {
		dst = f.settle(dst, hosts, some)
	}
	f.heard.endFlush()
	const fade = 0.9
	if 4*len(f.doubtful) < cap(f.doubtful) { // a burst is over
		f.doubtful = nil
	}
	clear(f.doubtful) // addresses
	f.doubtful, f.twoWay, f.oneWay = f.doubtful[:0], fade*f.twoWay, fade*f.oneWay
	return dst
}

// group is the number of doubtful contacts whose cache misses overlap.
const group = 64

// settle appends to dst those of up to group doubtful contacts that may be no probes, and drops the others.
func (f *Contacts) settle(dst []flow.Contact, hosts contact.Hosts, some []doubtful) []flow.Contact {
	var room [group]targetPlace
	places := room[:len(some)]
	for i := range some {
		places[i].slot, places[i].tag = f.thinner.slot(some[i].ends())
	}
	for _, p := range places {
		prefetch.Value(p.slot)
	}
	for i := range some {
		d := &some[i]
		if f.symmetric() && !d.large() && !places[i].isAwaited() {
			f.drop(&d.Contact, Unsolicited)
			continue
		}
		hosts.Name(&d.Local, &d.local)
		hosts.Name(&d.Remote, &d.remote)
		dst = append(dst, d.Contact)
	}
	return dst
}

// symmetric reports whether this collector sees both directions of most connections. Some always
// seem one-way: their records arrive in two flushes.
func (f *Contacts) symmetric() bool {
	const twoWayEach = 3 // for each one-way connection
	return f.twoWay >= twoWayEach*f.oneWay && f.twoWay > 0 && !f.split
}

// readAddresses sets the marks that take a contact's addresses, and then identifies its subscribers. It
// reports whether the contact stays.
func (f *Contacts) readAddresses(local, remote *flow.Addr, c *flow.Contact) bool {
	f.markTraits(local, remote, c)
	f.markListed(local, remote, c)
	return f.identify == nil || f.identify(local, remote, c)
}

// mark sets the bits of a contact's customers, and reports which ends they are.
func (f *Contacts) mark(local, remote *flow.Addr, c *flow.Contact) (isLocal, isRemote bool) {
	own := sidesByBlocks(f.customers.coverageOf(local), f.customers.coverageOf(remote), f.hasNAT)
	if own == unsure {
		own = f.customers.sidesOf(local, remote)
	}
	c.Bits |= [...]uint8{
		firstSide:  flow.BitCustomer,
		secondSide: flow.BitRemoteCustomer,
		bothSides:  flow.BitCustomer | flow.BitRemoteCustomer,
	}[own]
	isLocal, isRemote = own&firstSide != 0, own&secondSide != 0
	if isLocal != isRemote && f.customers.Listed() { // reports are about customers; without prefixes any host may be one
		ofOutside := [...]*flow.LastFlow{firstSide: &c.InFlow, secondSide: &c.OutFlow}[own]
		*ofOutside = flow.LastFlow{}
	}
	return isLocal, isRemote
}

func (f *Contacts) markListed(local, remote *flow.Addr, c *flow.Contact) {
	c.Listed = f.listed([2]*flow.Addr{remote, local}[c.Bits/flow.BitServes&1])
}

func (f *Contacts) keep(local, remote *flow.Addr, c *flow.Contact) bool {
	const both = flow.BitOut | flow.BitIn
	if !f.readAddresses(local, remote, c) {
		return false
	}
	isLocal, isRemote := f.mark(local, remote, c)
	switch {
	case isLocal == isRemote:
	case c.Unsolicited():
		f.doubt(local, remote, c)
		f.heard.note(local, remote, c)
		return false
	case c.Bits&both == both && refusesBare(c, isLocal):
		f.drop(c, Reset)
		return false
	case c.Bits&both == both:
		f.twoWay++
	case c.Proto == tcp && c.Flags&flow.TCPPsh != 0, c.Flags == 0 && c.Bits&flow.BitAnswered != 0 && !c.Uncounted():
		f.oneWay++
	default:
		f.heard.join(local, remote, c, isLocal)
	}
	if c.Proto != tcp && c.Out.Packets+c.In.Packets >= sprayPackets && isLocal != isRemote {
		f.sprays.note(local, remote, c)
	}
	from, to, sent, isCustomer := local, remote, &c.Out, isLocal
	if c.Bits&flow.BitOut == 0 || c.Bits&both == both && c.Bits&flow.BitServes != 0 {
		from, to, sent, isCustomer = remote, local, &c.In, isRemote
	}
	if isCustomer && !f.thinner.keeps(from, to, c, f.attemptOf(c, sent), f.listed) {
		f.drop(c, Thinned)
		return false
	}
	return true
}

// doubt keeps an unsolicited contact until the end of its flush.
func (f *Contacts) doubt(local, remote *flow.Addr, c *flow.Contact) {
	n := len(f.doubtful)
	if n == cap(f.doubtful) { // append would add a quarter, and so copy each contact four times
		f.doubtful = slices.Grow(f.doubtful, max(n, group))
	}
	f.doubtful = f.doubtful[:n+1]
	d := &f.doubtful[n]
	d.Contact = *c
	d.local = *local
	d.remote = *remote
}

// refusesBare reports whether a contact with both directions is a probe of a customer's port and the reply,
// as an exporter without TCP flags shows them.
func refusesBare(c *flow.Contact, customerIsLocal bool) bool {
	localServes := c.Bits&flow.BitServes != 0
	return c.Bare() && c.Rate == 0 && localServes == customerIsLocal
}

// contentBytes is the mean packet size from which a flow carries content, and is no probe.
const contentBytes = 600

// attemptOf says what a contact is that a customer began. For TCP the customer's own flags tell,
// so that one direction is enough.
func (f *Contacts) attemptOf(c *flow.Contact, sent *flow.Counters) attempt {
	flagged := c.Proto == tcp && c.Flags != 0
	bytes := max(c.Out.Bytes, c.In.Bytes) // 0 if they are not counted
	switch {
	case c.Uncounted() && c.Bits&(flow.BitOut|flow.BitIn) != flow.BitOut|flow.BitIn:
		return unknown
	case flagged && c.Flags&flow.TCPAck == 0:
		return unanswered
	case flagged && c.Flags&flow.TCPSyn != 0 && c.Flags&(flow.TCPFin|flow.TCPRst) != 0 && bytes > 0 && bytes <= briefBytes:
		return brief
	case flagged || c.Bits&flow.BitAnswered != 0 || sent.Bytes > contentBytes*sent.Packets:
		return ordinary
	case f.symmetric():
		return unanswered
	}
	return unknown
}

func (f *Contacts) drop(c *flow.Contact, why Reason) {
	f.counts.Dropped[why] += uint64(c.Out.Flows) + uint64(c.In.Flows)
}
