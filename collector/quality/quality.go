// Package quality learns what the flow records of an exporter can prove, and corrects them so that they
// claim no more. Later steps and the detector's rules need not know the exporter. After [Reading.Apply],
//
//   - a TCP record with a SYN and without an ACK was not answered,
//   - one with an ACK belongs to a connection,
//   - one without flags says nothing beyond its counters (see [flow.Record.Bare]),
//   - the type of an ICMP record is right, or 0,
//   - a sampled record has a rate above 1,
//   - no record with a customer's source address has entered on an uplink.
//
// A [Profile] learns from some of an exporter's records, and returns the Reading for all of them.
package quality

import "fmt"

// IANA's protocol numbers.
const icmp, tcp, icmp6 = 1, 6, 58

// Flags says which packets of a flow the TCP flags of a record cover.
type Flags string

// The values of Flags. Unknown flags are read like those of the first packet, which proves less.
const (
	UnknownFlags Flags = ""
	AllFlags     Flags = "all"   // ORed over all packets (RFC 7012, tcpControlBits)
	FirstFlags   Flags = "first" // as MikroTik's RouterOS 6 exports them
	NoFlags      Flags = "none"
)

// Validate returns an error unless f is one of the values.
func (f Flags) Validate() error {
	switch f {
	case UnknownFlags, AllFlags, FirstFlags, NoFlags:
		return nil
	}
	return fmt.Errorf("%q, want %s, %s or %s", string(f), AllFlags, FirstFlags, NoFlags)
}

// ICMPTypes says whether the records of ICMP have the message type.
type ICMPTypes string

// The values of ICMPTypes.
const (
	UnknownTypes ICMPTypes = ""
	AllTypes     ICMPTypes = "all"
	NoTypes      ICMPTypes = "none"
)

// Validate returns an error unless t is one of the values.
func (t ICMPTypes) Validate() error {
	switch t {
	case UnknownTypes, AllTypes, NoTypes:
		return nil
	}
	return fmt.Errorf("%q, want %s or %s", string(t), AllTypes, NoTypes)
}
