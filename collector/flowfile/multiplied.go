package flowfile

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
)

// blocks hold the records whose file states no rate, until there are enough of an exporter to tell
// whether its counts are already multiplied. Each block is judged alone, because nfcapd begins to
// multiply only when the router has told its rate.
type blocks struct {
	of   map[netip.Addr][]heldRecord
	held int // records in all blocks
}

const (
	blockSize = 1 << 10
	// mostHeld bounds the memory of a file with very many exporters.
	mostHeld = 64 * blockSize
	// leastEvidence is how many records must share a factor before it is no coincidence.
	leastEvidence = 8
	// leastFactor is above the 7 SYNs of a connection attempt, which all have the same size.
	leastFactor = 8
)

// addLine adds a record of a text file or of nfcapd, and holds it back if it needs the given rate.
func (f *File) addLine(from netip.Addr, r *flow.Record, about facts) error {
	needsRate := r.RateUnknown && !f.program.biflow && f.rule(from).Rate > 0
	if !needsRate {
		return f.add(from, r, about)
	}
	b := &f.blocks
	if b.of == nil {
		b.of = make(map[netip.Addr][]heldRecord)
	}
	b.of[from] = append(b.of[from], heldRecord{Record: *r, facts: about})
	b.held++
	switch {
	case len(b.of[from]) == blockSize:
		return f.releaseBlock(from)
	case b.held == mostHeld:
		return f.releaseBlocks()
	}
	return nil
}

// releaseBlocks releases the blocks of all exporters.
func (f *File) releaseBlocks() error {
	for _, from := range slices.SortedFunc(maps.Keys(f.blocks.of), netip.Addr.Compare) {
		if err := f.releaseBlock(from); err != nil {
			return err
		}
	}
	return nil
}

// releaseBlock gives the held records of an exporter their rate, and adds them.
func (f *File) releaseBlock(from netip.Addr) error {
	records := f.blocks.of[from]
	delete(f.blocks.of, from)
	f.blocks.held -= len(records)
	block := readingOf(records, f.rule(from).Rate)
	for i := range records {
		r := &records[i].Record
		f.apply(block, r)
		if err := f.add(from, r, records[i].facts); err != nil {
			return err
		}
	}
	return nil
}

// apply gives a record the rate of its block.
func (f *File) apply(block reading, r *flow.Record) {
	switch {
	case block.how == sampledCounts:
		r.Packets = flow.Multiply(r.Packets, block.rate)
		r.Bytes = flow.Multiply(r.Bytes, block.rate)
	case !isMultiple(r, block.rate):
		// It may be from an unsampled router. Multiplying it could make a flood of ordinary traffic.
		f.note(unclearCounts, block.rate)
		return
	}
	r.Sampling = block.rate
	r.RateUnknown = false
	f.note(block.how, block.rate)
}

// readingOf tells from the counts of records whether they are already multiplied. If in doubt it
// says so, because counts that are too low accuse nobody.
func readingOf(records []heldRecord, rate uint32) reading {
	var multiples, factor uint64
	for i := range records {
		r := &records[i].Record
		if isMultiple(r, rate) {
			multiples++
		}
		factor = flow.GCD(flow.GCD(r.Packets, factor), r.Bytes)
	}
	all := uint64(len(records))
	enoughMultiples := multiples >= leastEvidence || 2*multiples > all
	// By chance, about one sampled count in rate is a multiple of it.
	beyondChance := enoughMultiples && multiples*uint64(rate) > 3*all
	hasOtherFactor := all >= leastEvidence && factor >= leastFactor && factor%uint64(rate) != 0 && factor <= decode.MaxRate
	switch {
	case hasOtherFactor:
		return reading{otherFactor, uint32(factor)}
	case multiples == all, beyondChance:
		return reading{multipliedCounts, rate}
	}
	return reading{sampledCounts, rate}
}

// isMultiple reports whether both counts of a record are multiples of a rate.
func isMultiple(r *flow.Record, rate uint32) bool {
	return r.Packets%uint64(rate) == 0 && r.Bytes%uint64(rate) == 0
}
