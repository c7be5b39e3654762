package flow

import (
	"encoding/base32"
	"encoding/binary"
	"math"
)

// Pseudonym is the keyed reversible permutation of one [Addr]: pseudonymised,
// not anonymous. Detectors know hosts by nothing else.
type Pseudonym [16]byte

// Generation numbers the keys of one key file; a pseudonym can be revealed
// with the key of its generation only.
type Generation uint8

// Host is a vertex of the host graph: a pseudonym and the shard that a second,
// slowly changing key assigned to it.
type Host struct {
	Pseudonym Pseudonym
	Shard     Shard
}

// Compare orders hosts canonically: by shard, then by pseudonym. Every row and
// every reduction of an epoch follows this order.
func (h Host) Compare(o Host) int {
	if h.Shard != o.Shard {
		return int(h.Shard) - int(o.Shard)
	}
	for i := range h.Pseudonym {
		if h.Pseudonym[i] != o.Pseudonym[i] {
			return int(h.Pseudonym[i]) - int(o.Pseudonym[i])
		}
	}
	return 0
}

// Less reports whether h comes before o in the order of Compare.
func (h *Host) Less(o *Host) bool {
	if h.Shard != o.Shard {
		return h.Shard < o.Shard
	}
	x, y := binary.BigEndian.Uint64(h.Pseudonym[:8]), binary.BigEndian.Uint64(o.Pseudonym[:8])
	if x != y {
		return x < y
	}
	return binary.BigEndian.Uint64(h.Pseudonym[8:]) < binary.BigEndian.Uint64(o.Pseudonym[8:])
}

// Slice numbers a span of time: Unix milliseconds divided by the slice length.
// A contact belongs to the slice of its last flow's end.
type Slice uint32

// SliceOf returns the slice of a time in Unix milliseconds; lengthMS > 0.
// Times before 1970 belong to slice 0.
func SliceOf(unixMS, lengthMS int64) Slice {
	if unixMS < 0 {
		return 0
	}
	return Slice(unixMS / lengthMS)
}

// Bits of [Contact.Bits].
const (
	BitOut            = 1 << iota // local sent to remote: the link local → remote
	BitIn                         // remote sent to local: the link remote → local
	BitAnswered                   // the called side answered, or may have: see [Contact.Uncounted]
	BitStranger                   // only exporters that are not known yet told of it
	BitServes                     // Port is local's; without it, remote's
	BitContinues                  // all of it belongs to TCP connections that earlier contacts told of
	BitCustomer                   // local is one of the operator's customers
	BitRemoteCustomer             // remote is one
)

// Counters are what one direction of a contact carried in one flush window.
type Counters struct {
	Flows   uint32
	Packets uint64
	Bytes   uint64
}

// Contact is what two hosts did in one flush window and one slice. In the log the
// lesser one is Local.
type Contact struct {
	Local, Remote   Host
	Slice           Slice
	FirstMS, LastMS int64 // Unix milliseconds
	Out, In         Counters
	Port            uint16 // that was called in the first flow, see Roles
	Proto           uint8
	Flags           uint8 // TCP flags of all flows, ORed; not the ACK of a refusal
	Bits            uint8

	// The fields below are zero in contacts of releases until fcf0ef1.
	Rate Rate // the sparsest of its records
	// Opened says that the caller took part and is beyond doubt the client, by a SYN, by its exporter
	// or by the ports. Of ICMP it says that the caller sent an echo request.
	Opened  bool
	Listed  bool // a feed lists the host that was called
	Burst   Burst
	Skipped Skipped
	// OutFlow and InFlow are the newest flows that Local and Remote sent. Beside a customer an outside
	// host has none. With Skipped targets it is the newest flow to one of these.
	OutFlow, InFlow LastFlow
	Public          Pseudonym // of the flow that is translated

	// Traits are zero in contacts of releases until 30b91a3.
	Traits Traits
	// Folded is zero in those contacts too.
	Folded Folded
}

// Traits are facts that only a collector can see, because they take addresses or single records. Most
// contacts have none.
type Traits struct {
	// Amplifier is the port of the UDP service whose replies [Contact.Sender] sent, if these are many
	// and far larger than the requests. It is 0 otherwise.
	Amplifier uint16
	// Private says that the called host did not answer, and that its address is not routed on the Internet.
	Private bool
	// LoggedIn says that a connection to a remote login service lasts and carries data.
	LoggedIn bool
	// Sprayed is the number of addresses in one network to which the caller has lately sent datagrams, if they are many
	// and few answer. The contact then goes to the network's first address, and counts the packets to all of them.
	Sprayed uint16
}

// SprayStep is what [Traits.Sprayed] is a multiple of.
const SprayStep = 8

// IsBurst reports whether the traits make a contact a part of a burst, even without a [Burst].
func (t *Traits) IsBurst() bool { return t.Amplifier|t.Sprayed != 0 }

// Own returns one of the contact's flows with its public address, which is of a generation.
func (c *Contact) Own(f LastFlow, g Generation) OwnFlow {
	if f.Translated {
		return OwnFlow{f, c.Public, g}
	}
	return OwnFlow{LastFlow: f}
}

// Burst describes a contact whose [Contact.Sender] may flood the other host, or guess its passwords. It
// is zero in all others.
type Burst struct {
	Syns uint32 // records with a SYN to the port that was called
	// Sockets has one of 32 bits set for each pair of ports (linear counting, Whang et al. 1990).
	Sockets uint32
}

// Skipped counts the further targets on the same service that a contact stands for. The collector
// left them out, because the caller has tried so many.
type Skipped struct {
	Silent, Answered uint32
	// Retried are targets that were counted here or earlier, and have got a contact of their own since.
	Retried uint32
}

// Add returns the sum of two counts. It saturates.
func (s Skipped) Add(t Skipped) Skipped {
	add := func(a, b uint32) uint32 { return uint32(min(uint64(a)+uint64(b), math.MaxUint32)) }
	return Skipped{add(s.Silent, t.Silent), add(s.Answered, t.Answered), add(s.Retried, t.Retried)}
}

// Unseen returns how many silent and answered targets have no contact. Most that are retried were silent.
func (s Skipped) Unseen() (silent, answered uint64) {
	ofSilent := min(s.Retried, s.Silent)
	return uint64(s.Silent - ofSilent), uint64(s.Answered - min(s.Retried-ofSilent, s.Answered))
}

// HasCounts reports whether a contact has a burst or skipped targets. Few have.
func (c *Contact) HasCounts() bool {
	return c.Burst.Syns|c.Burst.Sockets|c.Skipped.Silent|c.Skipped.Answered|c.Skipped.Retried != 0
}

// Sender returns the direction in which a burst goes, as BitOut or BitIn: from the client of a
// TCP connection or of DNS, from an amplifier, else that with more packets.
func (c *Contact) Sender() uint8 {
	inward := c.In.Packets > c.Out.Packets
	if c.Opened && c.Proto == protoTCP || c.IsQuery() {
		inward = c.Bits&BitServes != 0
	}
	if c.Traits.Amplifier != 0 {
		inward = c.In.Bytes > c.Out.Bytes
	}
	if inward {
		return BitIn
	}
	return BitOut
}

// DNSPort is the port of name servers.
const DNSPort = 53

// IsQuery reports whether the caller is a client of DNS over UDP.
func (c *Contact) IsQuery() bool {
	const udp = 17
	return c.Port == DNSPort && c.Proto == udp && c.Opened
}

// Uncounted reports whether only records without counters told of the contact. Nobody knows then
// whether the call was answered or how much was sent. Such a contact has BitAnswered, because
// the lack of that bit is evidence against the caller.
func (c *Contact) Uncounted() bool {
	return c.Bits&BitAnswered != 0 && c.Out.Packets|c.Out.Bytes|c.In.Packets|c.In.Bytes == 0
}

// Flip returns the contact as its other end sees it.
func (c Contact) Flip() Contact {
	c.Local, c.Remote = c.Remote, c.Local
	c.Out, c.In = c.In, c.Out
	c.OutFlow, c.InFlow = c.InFlow, c.OutFlow
	c.Bits = FlipBits(c.Bits)
	return c
}

// FlipBits returns the bits of a contact as the other end sees them.
func FlipBits(bits uint8) uint8 {
	const local, remote = BitOut | BitCustomer, BitIn | BitRemoteCustomer
	return (bits&^(local|remote) | bits&local<<1 | bits&remote>>1) ^ BitServes
}

// pseudonymText is the alphabet of printed pseudonyms: lower-case base32
// without padding, so that a double click selects one and nobody takes it for
// an IP address.
var pseudonymText = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
