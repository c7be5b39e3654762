// Package template keeps the templates and samplers of one transport session
// and compiles each template to the few loads that a flow record needs. It
// covers NetFlow v9 (RFC 3954) and IPFIX (RFC 7011 §3.4) and bounds all that an
// exporter can make it hold.
//
// A template record passes through these steps: Next finds it in its set,
// Domain.Repeats compares it with what is known, Parse reads and compiles it,
// and Domain.Learn keeps it. Domain.Lookup returns it for the data sets.
package template

import "errors"

// Versions of export messages that carry templates.
const (
	V9    = 9
	IPFIX = 10
)

// Caps on what one template may ask for.
const (
	MaxFields    = 512    // fields of one template, scope fields included
	MaxLength    = 0xffff // bytes of one record
	MinID        = 256    // lower set ids are templates or reserved
	Variable     = 0xffff // a field of this length carries its length itself
	reversePEN   = 29305  // RFC 5103 §6.1: the reverse direction of a biflow
	ciscoPEN     = 9
	vmwarePEN    = 6876
	enterpriseOn = 0x8000
)

var (
	// ErrMalformed occurs when a template record has an impossible id or
	// does not fit into its set.
	ErrMalformed = errors.New("malformed template")
	// ErrEmpty occurs when the records of a template would have no bytes: a
	// decoder that believed it would never reach the end of a set.
	ErrEmpty = errors.New("template without bytes")
	// ErrLimit occurs when a template has more than MaxFields fields or its
	// records more than MaxLength bytes.
	ErrLimit = errors.New("template above the limit")
	// ErrWithdrawal occurs when a template record withdraws a template.
	ErrWithdrawal = errors.New("template withdrawal")
)

// Key names a template within its transport session.
type Key struct {
	Domain  uint32 // observation domain; v9 calls it source id
	ID      uint16
	Version uint8
	sender  uint8 // that reads by this template alone, 0 for all (see Domain)
}

// Field is one field specifier. Length is Variable where each record tells
// it. Enterprise is 0 for the elements that IANA registers.
type Field struct {
	ID, Length uint16
	Enterprise uint32
}

// Template is a compiled template. It does not change after Compile.
type Template struct {
	Key     Key
	Options bool
	Raw     []byte // the record as the exporter sent it

	// Length is the size of a record, or the least size where Runs is not
	// empty; 1 ≤ Length ≤ MaxLength.
	Length int
	// Runs tells the shape of a record with variable-length fields: Runs[k]
	// is the number of fixed bytes before variable field k; Tail counts those
	// after the last.
	Runs []uint16
	Tail int

	Ops []Op
	// Inner has the ops of each address pair behind the first, in the order of
	// the template. Records fill one pair only, by their address family, or
	// that of the outer header of a tunnel first and that of the inner one last
	// (RFC 7011 §8). The last one also has the inner ports and protocol.
	Inner [][]Op
	// TunnelEnd has the op of an IPv6 address that stands alone beside an IPv4 pair.
	TunnelEnd []Op
	// Translated has the ops that read what a NAT made of addresses and ports.
	Translated []Op
	// Ports has the ops of further ports: some exporters have two fields for those of
	// UDP, and two for those of TCP.
	Ports      []Op
	Frame      Frame
	StartClock Clock
	EndClock   Clock
	Counting   Counting
	Layer2     bool // Bytes counts whole frames
	// Swappable says that Interval is the field in which RouterOS writes the lowest byte
	// first: samplingInterval, of four bytes, in each flow record.
	Swappable bool
	// Both says that the reverse counters may be those of the same direction, behind
	// the router: some exporters tell the answer in them, others the flow again.
	Both bool
	// Plain says that nothing from Inner to Both needs a look, but for the clocks: the
	// records of most exporters are so.
	Plain bool
	// FromCaller says that the source called: its counters are an initiator's, or there
	// are those of a biflow.
	FromCaller bool

	slots uint64 // set of the slots that Ops fill
}

// Frame is the place of a sampled packet's first bytes in a record. Length is 0 where
// the template has none, or has addresses, and Variable where each record tells it.
type Frame struct {
	Segment, Offset, Length uint16
	Section                 Section
}

// Section says what the first bytes of a sampled packet begin with.
type Section uint8

// The sections.
const (
	FrameSection  Section = iota // an Ethernet header
	PacketSection                // an IP header
	LabelSection                 // MPLS labels
)

// Has reports whether records of t fill slot s.
func (t *Template) Has(s Slot) bool { return t.slots&(1<<s) != 0 }

// HasRate reports whether records of t may tell a sampling rate.
func (t *Template) HasRate() bool {
	return t.slots&(1<<Interval|1<<Population|1<<Probability) != 0 || t.HasFlowRate()
}

// HasFlowRate reports whether records of t may tell how many flows each record
// stands for.
func (t *Template) HasFlowRate() bool { return t.slots&(1<<FlowSpace|1<<FlowPopulation) != 0 }

// HasReverse reports whether records of t tell of both directions of a flow
// (RFC 5103).
func (t *Template) HasReverse() bool {
	return t.slots&(1<<ReverseBytes|1<<ReversePackets|1<<ReverseFlags) != 0
}

// HasICMPType reports whether records of t have a field for the ICMP or ICMPv6 type.
func (t *Template) HasICMPType() bool {
	return t.slots&(1<<ICMPTypeCode4|1<<ICMPType4|1<<ICMPTypeCode6|1<<ICMPType6) != 0
}

// HasCounters reports whether records of t count packets or bytes. A sampled frame is one packet.
func (t *Template) HasCounters() bool {
	return t.slots&(1<<Bytes|1<<Packets|1<<ReverseBytes|1<<ReversePackets) != 0 || t.Frame.Length != 0
}

// HasAddresses reports whether records of t have a source and a destination
// of one address family, or a frame that has. A NAT's sessions may be from IPv6 to IPv4.
func (t *Template) HasAddresses() bool {
	return t.Has(Src4) && t.Has(Dst4) || t.Has(Src6) && (t.Has(Dst6) || t.Has(Dst4) && t.Has(NATEvent)) || t.Frame.Length != 0
}

// HasPortBlocks reports whether records of t tell which ports of a shared address
// a customer has.
func (t *Template) HasPortBlocks() bool { return t.Has(Outside) && t.Has(PortFirst) }

// OfNAT reports whether records of t tell what a NAT did, and not of a flow. Those
// of single sessions are flow records too.
func (t *Template) OfNAT() bool {
	return t.HasPortBlocks() || t.Has(NATEvent) && !t.HasAddresses()
}

// Size returns roughly how many bytes of memory t holds.
func (t *Template) Size() int {
	size := 256 + cap(t.Raw) + 2*cap(t.Runs) + 8*(cap(t.Ops)+cap(t.TunnelEnd)+cap(t.Translated)+cap(t.Ports))
	for _, ops := range t.Inner {
		size += 24 + 8*cap(ops)
	}
	return size
}
