package quality

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// Reading says how the records of one exporter are read. The zero value is the cautious reading, for an
// exporter of which nothing is known.
type Reading struct {
	Flags Flags
	// IgnoreFlags says that the operator distrusts whatever flags the records have.
	IgnoreFlags bool
	ICMPTypes   ICMPTypes
	// SeesInbound says that the exporter reports what customers receive, or that no customer is known.
	SeesInbound bool
	// Unstated says that records without a sampling rate are sampled. If the exporter or a converter has
	// multiplied their counters, Multiplied is the rate; else it is 0, and the rate is unknown.
	Unstated   bool
	Multiplied uint32
	// Uplinks are the input interfaces on which no customer's packet arrives.
	Uplinks []uint32
}

// Apply corrects records in place.
func (g *Reading) Apply(records []flow.Record) {
	if g.Unstated {
		each(records, g.stateRate)
	}
	if g.ICMPTypes == NoTypes {
		each(records, clearType)
	}
	if g.IgnoreFlags {
		each(records, func(r *flow.Record) { r.TCPFlags = 0 })
	}
	if g.Flags == AllFlags {
		readAllFlags(records)
		return
	}
	readFirstFlags(records, g.Flags)
	if !g.SeesInbound {
		each(records, assumeReset)
	}
}

// DropSpoofed drops the records that claim a customer's source address, although they came from the
// Internet. It moves the other records to the front, and returns them.
func (g *Reading) DropSpoofed(records []flow.Record, isCustomer func(*flow.Addr) bool) []flow.Record {
	if len(g.Uplinks) == 0 {
		return records
	}
	kept := 0
	for i := range records {
		if slices.Contains(g.Uplinks, records[i].InIf) && isCustomer(&records[i].Src) {
			continue
		}
		if kept != i {
			records[kept] = records[i]
		}
		kept++
	}
	return records[:kept]
}

func each(records []flow.Record, correct func(*flow.Record)) {
	for i := range records {
		correct(&records[i])
	}
}

// stateRate gives a record the sampling rate that its exporter leaves out.
func (g *Reading) stateRate(r *flow.Record) {
	switch {
	case r.Sampling > 1:
	case g.Multiplied > 0:
		r.Sampling = g.Multiplied
	default:
		n := flow.UnknownRate.N()
		r.Sampling = uint32(n)
		r.RateAssumed = true
		r.Packets = min(r.Packets, math.MaxUint64/n) * n
		r.Bytes = min(r.Bytes, math.MaxUint64/n) * n
	}
}

// clearType empties the ports of an ICMP record, in which some exporters put the identifier of a ping.
func clearType(r *flow.Record) {
	if r.Proto == icmp || r.Proto == icmp6 {
		r.SrcPort = 0
		r.DstPort = 0
	}
}
