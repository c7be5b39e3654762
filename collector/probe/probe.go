// Package probe keeps the Internet's background scanning out of the log, and marks the
// operator's customers in what stays.
//
// It works in two steps. [Records] drops what one flow record shows to be a probe, before the
// table of contacts. [Contacts] judges what needs both directions, and thins the unanswered
// connections of customers who scan. Neither needs another collector's state, and their decisions
// are in the log, so that all detectors see the same.
package probe

import (
	"encoding/binary"

	"github.com/flowhound/flowhound/internal/flow"
)

// IANA's protocol numbers.
const icmp, tcp, icmp6 = 1, 6, 58

// Reason says why a flow record was dropped.
type Reason uint8

// The reasons.
const (
	SYN         Reason = iota // an outside host's SYN without data
	SYNACK                    // a SYN-ACK without data: the reply to a half-open scan, or backscatter
	Reset                     // a bare TCP reset
	ICMP                      // a ping from outside, its reply, or an ICMP error
	Banner                    // a known scanner's brief connection to an open port
	Unsolicited               // a few packets from outside that the customer did not answer
	Thinned                   // a connection of a customer who scans
	Reasons                   // the number of reasons

	kept = Reasons
)

// String returns the reason as a metric label.
func (r Reason) String() string {
	return [Reasons]string{"syn", "syn_ack", "reset", "icmp", "banner", "unsolicited", "thinned"}[r]
}

// Counts are cumulative numbers of flow records.
type Counts struct {
	Dropped    [Reasons]uint64
	Checked    uint64 // compared with the customers
	NoCustomer uint64 // of those, with no customer at either end; they are kept
}

// Add adds other counts.
func (c *Counts) Add(o Counts) {
	for why, n := range o.Dropped {
		c.Dropped[why] += n
	}
	c.Checked += o.Checked
	c.NoCustomer += o.NoCustomer
}

// briefBytes is what one direction of a banner grab or a failed login carries at most.
const briefBytes = 4096

// hashHost returns a keyed hash of a host. Of an IPv6 address the first 64 bits count.
func hashHost(a *flow.Addr, seed uint64) uint64 {
	if a.Is4() {
		return flow.MixTwice(binary.LittleEndian.Uint64(a[8:]), seed)
	}
	return flow.MixTwice(binary.LittleEndian.Uint64(a[:8]), ^seed)
}
