package traffic

import (
	"iter"
	"math"
)

// The most packets that an event has, in both directions together.
const (
	webPackets   = 26 // of a web connection
	probePackets = 11 // of a probe that leads to a login
)

// events yields once for each event of a step that happens so often in a day, and has at most some
// packets. A sparse tap leaves out the events in which none of so many packets is sampled.
func (t *tap) events(s Span, daily float64, packets uint64) iter.Seq[int] {
	return func(yield func(int) bool) {
		skips := t.sparse && t.sampling > 1
		if skips {
			daily *= t.chanceOfAny(packets)
		}
		for i := range t.count(s, daily) {
			if skips {
				t.firstSampled = t.drawFirstSampled(packets)
			}
			if !yield(i) {
				break
			}
		}
		t.firstSampled = 0
	}
}

// chanceOfAny returns the probability that at least one of some packets is sampled.
func (t *tap) chanceOfAny(packets uint64) float64 {
	return -math.Expm1(float64(packets) * t.logOfMiss())
}

// logOfMiss returns the logarithm of the probability that a packet is not sampled.
func (t *tap) logOfMiss() float64 { return math.Log1p(-1 / float64(t.sampling)) }

// drawFirstSampled returns which of some packets is the first sampled one, from 1, given that one is.
// It inverts the truncated geometric distribution.
func (t *tap) drawFirstSampled(packets uint64) uint64 {
	quantile := t.rng.Float64() * t.chanceOfAny(packets)
	missed := math.Log1p(-quantile) / t.logOfMiss()
	return 1 + uint64(missed)
}

// samples reports whether the router samples one of the next packets.
func (t *tap) samples(packets uint64) bool {
	switch {
	case t.firstSampled == 0:
		return t.rng.Float64() < t.chanceOfAny(packets)
	case t.firstSampled > packets:
		t.firstSampled -= packets
		return false
	}
	t.firstSampled = 0
	return true
}
