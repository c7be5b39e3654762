package flow

import (
	"math"
	"math/bits"
)

// Rate is a sampling rate 1:N in 7 bits, with N rounded up to 4 significant bits. 0 is 1:1, and a
// greater Rate is sparser.
type Rate uint8

const (
	// MaxRate stands for 1:245,760 and all beyond.
	MaxRate Rate = 126
	// UnknownRate is the greatest Rate. It stands for flows that are sampled at a rate that nobody has
	// stated. Their counters are multiplied by a common rate, so that a transfer still looks like one. A
	// rule that accuses by volume must count their samples instead.
	UnknownRate Rate = 127

	assumedN = 1024
)

// RateOf returns the rate 1:n.
func RateOf(n uint32) Rate {
	below := max(n, 1) - 1
	shift := max(bits.Len32(below), 4) - 4
	return Rate(min(uint32(shift)<<3+below>>shift, uint32(MaxRate)))
}

// N returns how many packets a sampled one stands for.
func (r Rate) N() uint64 {
	if r < 16 {
		return uint64(r) + 1
	}
	if r == UnknownRate {
		return assumedN
	}
	return (uint64(r&7) + 9) << (r>>3 - 1)
}

// AtLeast returns how many packets a sampled one stands for at least.
func (r Rate) AtLeast() uint64 {
	if r == UnknownRate {
		return 1
	}
	return r.N()
}

// Rate returns the sampling rate of a record.
func (r *Record) Rate() Rate {
	if r.RateAssumed {
		return UnknownRate
	}
	return RateOf(r.Sampling)
}

// Multiply returns a counter times a sampling rate, or the greatest uint64 if that overflows.
func Multiply(n uint64, rate uint32) uint64 {
	high, low := bits.Mul64(n, uint64(rate))
	if high != 0 {
		return math.MaxUint64
	}
	return low
}

// GCD returns the greatest common divisor, which reveals a rate that counters were multiplied by.
func GCD(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
