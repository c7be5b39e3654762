package quality

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// sample is a uniform sample of the host pairs that carried TCP data, with one record of each. A pair has
// one vote however much it sends, so no single flood changes what is learnt. Within a period the sample
// does not depend on the order of the records (min-hash, Broder 1997).
type sample [128]vote

// periodMS is the time after which a vote gives way to any new one.
const periodMS = 5 * 60_000

// vote is what one record says of its exporter.
type vote struct {
	priority uint64 // 0 for no vote
	period   int64

	flags   Flags  // what its flags show, if anything
	begins  bool   // it has a SYN
	packets uint64 // 0 if the record cannot be sampled at an unstated rate
	bytes   uint64
}

func (s *sample) add(r *flow.Record, nowMS int64) {
	le := binary.LittleEndian
	pair := flow.MixTwice(flow.MixTwice(le.Uint64(r.Src[:]), le.Uint64(r.Src[8:])), flow.MixTwice(le.Uint64(r.Dst[:]), le.Uint64(r.Dst[8:])))
	record := flow.MixTwice(uint64(r.EndMS), r.Bytes<<16^uint64(r.SrcPort^r.DstPort))
	priority := pair<<32 | record>>32 | 1
	period := nowMS / periodMS

	v := &s[pair>>32%uint64(len(s))]
	if v.period == period && v.priority >= priority {
		return
	}
	*v = vote{priority: priority, period: period, flags: flagsOf(r), begins: r.TCPFlags&flow.TCPSyn != 0}
	isBiflow := r.Direction == flow.FromCaller || r.Direction == flow.ToCaller || r.LooseEnd // its meter sees every packet
	if r.Sampling <= 1 && !isBiflow {
		v.packets = r.Packets
		v.bytes = r.Bytes
	}
}

// flagsOf returns what a record with data shows about its flags. Only the first record of a connection
// shows anything: it has a SYN, and whether it has the flags of the later packets too.
func flagsOf(r *flow.Record) Flags {
	switch {
	case r.Version == flow.VersionSFlow: // each record is one packet
		return AllFlags
	case r.TCPFlags&flow.TCPSyn == 0 || r.Single():
		return UnknownFlags
	case r.TCPFlags&(flow.TCPPsh|flow.TCPFin) != 0:
		return AllFlags
	case r.TCPFlags&flow.TCPAck == 0:
		return FirstFlags
	}
	return UnknownFlags
}

// tally is the sum of some votes.
type tally struct {
	all                  int
	allFlags, firstFlags int
	unrated              []vote // without a stated sampling rate
}

func (s *sample) tally() (t tally) {
	for _, v := range s {
		if v.priority == 0 {
			continue
		}
		t.all++
		switch v.flags {
		case AllFlags:
			t.allFlags++
		case FirstFlags:
			t.firstFlags++
		}
		if v.packets > 0 {
			t.unrated = append(t.unrated, v)
		}
	}
	return t
}

func (t tally) plus(o tally) tally {
	return tally{t.all + o.all, t.allFlags + o.allFlags, t.firstFlags + o.firstFlags, append(t.unrated, o.unrated...)}
}

// leastForSampling is the number of votes from which sampling can be told.
const leastForSampling = 24

// lacksRates reports whether enough votes state no sampling rate to tell whether they are sampled.
func (t tally) lacksRates() bool {
	return len(t.unrated) >= leastForSampling && 2*len(t.unrated) >= t.all
}

// multiplied returns the rate by which the counters are multiplied, 0 if they are not. Counters that differ
// from flow to flow have no other reason for a common factor.
func (t tally) multiplied() uint32 {
	var factor uint64
	sizes := map[uint64]bool{}
	for _, v := range t.unrated {
		factor = flow.GCD(flow.GCD(factor, v.packets), v.bytes)
		sizes[v.bytes] = true
	}
	differ := 4*len(sizes) >= len(t.unrated)
	hasSingle := slices.ContainsFunc(t.unrated, func(v vote) bool { return v.packets == factor })
	if factor == 1 || factor > math.MaxUint32 || !differ || !hasSingle {
		return 0
	}
	return uint32(factor)
}

// looksSampled reports whether the records look like samples. An unsampled connection with data has a SYN and
// at least three packets in each direction. Most sampled ones have neither.
func (t tally) looksSampled() bool {
	const largestPacket = 1600 // with link headers
	var begun, short, oversize int
	for _, v := range t.unrated {
		if v.begins {
			begun++
		}
		if v.packets < 3 {
			short++
		}
		if v.bytes/v.packets > largestPacket {
			oversize++
		}
	}
	fewBegin := 4*begun < len(t.unrated)
	manyShort := 3*short > len(t.unrated)
	countsPackets := 10*oversize < len(t.unrated)
	return fewBegin && manyShort && countsPackets
}
