package template

// Slot is a place in a flow record, or beside it, that a field fills.
type Slot uint8

// The slots. Those from ReverseBytes on are not part of a flow record: the
// decoder needs them to finish one.
const (
	Src4 Slot = iota
	Dst4
	Src6 // 16 bytes, read by two loads
	Dst6
	SrcPort
	DstPort
	Proto
	TCPFlags
	Bytes
	Packets
	InIf
	OutIf
	Direction
	Start // in units of StartClock
	End   // in units of EndClock

	ReverseBytes
	ReversePackets
	ReverseFlags
	Initiator // who called, as biflowDirection says (RFC 5103 §6.3)
	SamplerID
	Interval       // sampling: packets taken in a row, or the interval 1:N itself
	Space          // packets skipped between two intervals
	Size           // packets taken out of Population
	Population     // packets of which Size are taken
	Probability    // that a packet is taken, as a floating-point number
	FlowInterval   // flows taken in a row
	FlowSpace      // flows skipped between two intervals
	FlowPopulation // flows of which FlowInterval are taken
	InitTime       // Unix ms of the exporter's start
	Duration       // ms
	Event          // of a firewall: see NSEL's firewallEvent
	EndReason      // why the record was sent (flowEndReason)
	Timeout        // seconds after which a flow that goes on has a record

	// ICMP and ICMPv6: type<<8 | code, or each in a field of its own.
	ICMPTypeCode4
	ICMPType4
	ICMPCode4
	ICMPTypeCode6
	ICMPType6
	ICMPCode6

	// What a carrier-grade NAT did (RFC 8158).
	NATEvent
	Outside   // IPv4 address that customers share
	PortFirst // of a block of its ports
	PortLast
	PortStep
	PortCount

	Slots // the number of slots
)

// Op loads one field: the 8 bytes at Offset of a record's segment Segment,
// read in network order, shifted right by Shift, are its value. Segment is 0
// and the load is within the record, or up to 7 bytes behind it, for fields
// shorter than 8 bytes.
type Op struct {
	Offset  uint16
	Segment uint16
	Shift   uint8
	Slot    Slot
}

// Clock is the unit and origin of a time field.
type Clock uint8

// The clocks of RFC 5102 and RFC 3954.
const (
	NoClock Clock = iota
	Uptime        // ms since the exporter started, 32 bits
	UnixSeconds
	UnixMillis
	NTP           // 32.32 bits since 1900 (RFC 7011 §6.1.9 and §6.1.10)
	DeltaMicros   // µs before the export time
	ObservationMS // Unix ms of the event, as ASA firewalls send
)

// element says what one information element is good for. Where several
// elements of a template fill one slot, the highest preference wins, and
// among equals the first; for what headers say, see Template.Inner.
type element struct {
	slot      Slot
	pref      uint8
	clock     Clock
	layer2    bool // counts the bytes of frames
	counts    Counting
	swappable bool // see Template.Swappable
	either    bool // 0 where another element has the value: a port of UDP or TCP
	// initiator says that the source is who called.
	initiator bool
}

// Counting says since when a counter counts.
type Counting uint8

// The ways to count.
const (
	Delta Counting = iota // since the record before
	// Total counts since the flow began.
	Total
	// TotalAtEnd does so in the record that ends the flow, and all others count
	// since the one before: firewalls that tell events (NSEL).
	TotalAtEnd
)

// sections are the elements that have the first bytes of a sampled packet, with
// what these begin with (RFC 7133, and 104 of NetFlow v9).
var sections = map[uint16]Section{
	104: FrameSection, 315: FrameSection,
	313: PacketSection, 317: PacketSection,
	316: LabelSection,
}

// The counters of what left the router: OUT_BYTES and OUT_PKTS of NetFlow v9.
const (
	postOctets  = 23
	postPackets = 24
)

// The scope type of NetFlow v9 for an interface (RFC 3954 §6.1), and the element that IPFIX
// has for it.
const (
	scopeInterface   = 2
	ingressInterface = 10
)

// elements are those of the IANA registry that FlowHound reads; NetFlow v9
// has the same numbers for them.
var elements = map[uint16]element{
	8: {slot: Src4, pref: 2}, 12: {slot: Dst4, pref: 2},
	27: {slot: Src6, pref: 2}, 28: {slot: Dst6, pref: 2},
	7: {slot: SrcPort, pref: 2}, 11: {slot: DstPort, pref: 2},
	180: {slot: SrcPort, pref: 1, either: true}, 181: {slot: DstPort, pref: 1, either: true}, // udp…Port
	182: {slot: SrcPort, pref: 1, either: true}, 183: {slot: DstPort, pref: 1, either: true}, // tcp…Port
	4: {slot: Proto, pref: 1}, 6: {slot: TCPFlags, pref: 1},

	32: {slot: ICMPTypeCode4, pref: 1}, 176: {slot: ICMPType4, pref: 1}, 177: {slot: ICMPCode4, pref: 1},
	139: {slot: ICMPTypeCode6, pref: 1}, 178: {slot: ICMPType6, pref: 1}, 179: {slot: ICMPCode6, pref: 1},

	1: {slot: Bytes, pref: 6}, 85: {slot: Bytes, pref: 5, counts: Total}, 231: {slot: Bytes, pref: 4, counts: TotalAtEnd, initiator: true}, 23: {slot: Bytes, pref: 3},
	352: {slot: Bytes, pref: 2, layer2: true}, 353: {slot: Bytes, pref: 1, layer2: true},
	2: {slot: Packets, pref: 4}, 86: {slot: Packets, pref: 3, counts: Total}, 298: {slot: Packets, pref: 2, counts: TotalAtEnd, initiator: true},
	24:  {slot: Packets, pref: 1},
	232: {slot: ReverseBytes, pref: 1}, 299: {slot: ReversePackets, pref: 1},

	10: {slot: InIf, pref: 1}, 14: {slot: OutIf, pref: 1}, 61: {slot: Direction, pref: 1}, 239: {slot: Initiator, pref: 1},

	22: {slot: Start, pref: 2, clock: Uptime}, 21: {slot: End, pref: 2, clock: Uptime},
	150: {slot: Start, pref: 3, clock: UnixSeconds}, 151: {slot: End, pref: 3, clock: UnixSeconds},
	152: {slot: Start, pref: 5, clock: UnixMillis}, 153: {slot: End, pref: 5, clock: UnixMillis},
	154: {slot: Start, pref: 4, clock: NTP}, 155: {slot: End, pref: 4, clock: NTP},
	156: {slot: Start, pref: 4, clock: NTP}, 157: {slot: End, pref: 4, clock: NTP},
	158: {slot: Start, pref: 1, clock: DeltaMicros}, 159: {slot: End, pref: 1, clock: DeltaMicros},
	323: {slot: End, pref: 1, clock: ObservationMS},
	160: {slot: InitTime, pref: 1}, 161: {slot: Duration, pref: 1},
	36:  {slot: Timeout, pref: 1},
	136: {slot: EndReason, pref: 1}, 233: {slot: Event, pref: 2},

	48: {slot: SamplerID, pref: 1}, 302: {slot: SamplerID, pref: 2},
	34: {slot: Interval, pref: 1, swappable: true}, 50: {slot: Interval, pref: 2}, 305: {slot: Interval, pref: 3},
	306: {slot: Space, pref: 1}, 309: {slot: Size, pref: 1}, 310: {slot: Population, pref: 1},
	311: {slot: Probability, pref: 1}, 396: {slot: FlowInterval, pref: 1}, 397: {slot: FlowSpace, pref: 1},

	230: {slot: NATEvent, pref: 1}, 225: {slot: Outside, pref: 1},
	361: {slot: PortFirst, pref: 1}, 362: {slot: PortLast, pref: 1}, 363: {slot: PortStep, pref: 1}, 364: {slot: PortCount, pref: 1},
}

// ipt_NETFLOW writes n of 1:n in two bytes where RFC 7014 §8.2 wants the flows between two
// intervals.
const (
	flowSpacing        = 397
	flowSpacingIptSize = 2
)

// reverseElements are those of enterprise 29305 (RFC 5103): element n there
// is element n of IANA, seen from the other end.
var reverseElements = map[uint16]element{
	1: {slot: ReverseBytes, pref: 3}, 85: {slot: ReverseBytes, pref: 2},
	2: {slot: ReversePackets, pref: 3}, 86: {slot: ReversePackets, pref: 2},
	6: {slot: ReverseFlags, pref: 1},
}

// tenantElements are those of enterprise 6876, VMware: the header inside a
// VXLAN packet, whose own header has the elements of IANA.
var tenantElements = map[uint16]element{
	880: {slot: Proto, pref: 1},
	881: {slot: Src4, pref: 2}, 882: {slot: Dst4, pref: 2},
	883: {slot: Src6, pref: 2}, 884: {slot: Dst6, pref: 2},
	886: {slot: SrcPort, pref: 2}, 887: {slot: DstPort, pref: 2},
}

// ciscoElements are those of enterprise 9, Cisco. NetFlow v9 has no enterprises: there
// the first bit of their number is set.
var ciscoElements = map[uint16]element{
	// Application visibility: a record is a connection, told by client and server.
	12236: {slot: Src4, pref: 1, initiator: true}, 12237: {slot: Dst4, pref: 1},
	12238: {slot: Src6, pref: 1, initiator: true}, 12239: {slot: Dst6, pref: 1},
	12240: {slot: SrcPort, pref: 1}, 12241: {slot: DstPort, pref: 1},
	7237: {slot: Event, pref: 1}, // of ASA firewalls, 40005 in NetFlow v9
}

// translatedElements are what a NAT made of a flow's addresses and ports: those of IANA,
// and older ones of Cisco's firewalls (40001 to 40004 in NetFlow v9).
var (
	translatedElements = map[uint16]element{
		225: {slot: Src4, pref: 1}, 226: {slot: Dst4, pref: 1}, 281: {slot: Src6, pref: 1}, 282: {slot: Dst6, pref: 1},
		227: {slot: SrcPort, pref: 1}, 228: {slot: DstPort, pref: 1},
	}
	translatedByCisco = map[uint16]element{
		7233: {slot: Src4, pref: 1}, 7234: {slot: Dst4, pref: 1}, 7235: {slot: SrcPort, pref: 1}, 7236: {slot: DstPort, pref: 1},
	}
)
