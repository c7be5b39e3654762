package nffile

import (
	"slices"

	"github.com/flowhound/flowhound/collector/decode"
)

// samplers has the sampling rates that a file has stated so far, in ascending order, by nfcapd's number for
// the exporter. Maps have a fast path for keys of 32 bits, and none for 16.
type samplers map[uint32][]uint32

// Sizes of the samplers' records.
const (
	samplerSize    = 20
	oldSamplerSize = 12
)

// mostRates bounds the work for a flow. No router has that many different ones.
const mostRates = 64

// decode adds a sampler that selects some packets and then skips some (RFC 5477 §8.2).
func (s samplers) decode(body []byte) error {
	if len(body) < samplerSize {
		return unreadable("sampler record of %d bytes", len(body))
	}
	selected := uint64(le.Uint32(body[12:]))
	skipped := uint64(le.Uint32(body[16:]))
	if selected > 0 {
		s.add(le.Uint16(body), (selected+skipped)/selected)
	}
	return nil
}

// decodeOld adds a sampler of nfdump 1.7.0, which has the rate itself.
func (s samplers) decodeOld(body []byte) error {
	if len(body) < oldSamplerSize {
		return unreadable("sampler record of %d bytes", len(body))
	}
	s.add(le.Uint16(body[10:]), uint64(le.Uint32(body[4:])))
	return nil
}

func (s samplers) add(exporter uint16, rate uint64) {
	rates := s[uint32(exporter)]
	isPossible := rate >= 1 && rate <= decode.MaxRate
	at, isKnown := slices.BinarySearch(rates, uint32(rate))
	if isPossible && !isKnown && len(rates) < mostRates {
		s[uint32(exporter)] = slices.Insert(rates, at, uint32(rate))
	}
}

// rateOf returns the rate by which nfcapd has multiplied the counts of a flow, 0 if that is unknown. Not
// all flows name their sampler, so among several rates it is the highest that divides the counts.
func (s samplers) rateOf(exporter uint16, f *Flow) uint32 {
	rates := s[uint32(exporter)]
	if len(rates) == 1 {
		return rates[0]
	}
	for _, rate := range slices.Backward(rates) {
		if f.hasFactor(uint64(rate)) {
			return rate
		}
	}
	return 0
}

// hasFactor reports whether all counts of a flow are multiples of n.
func (f *Flow) hasFactor(n uint64) bool {
	return f.Packets[0]%n == 0 && f.Bytes[0]%n == 0 && f.Packets[1]%n == 0 && f.Bytes[1]%n == 0
}
