package flow

import "math/bits"

// Fold returns the XOR of both halves of a 128-bit product: the folded multiply of wyhash.
func Fold(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo
}

// Mix hashes two words. Its values must not change: the nodes of a ring exchange them.
func Mix(a, b uint64) uint64 { return Fold(a^0x9e3779b97f4a7c15, b^0xe7037ed1a0b428db) }

// MixTwice hashes two words with a second multiplication, which spreads similar inputs better.
func MixTwice(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a^0x9e3779b97f4a7c15, b^0xe7037ed1a0b428db)
	return Fold(hi^0xa0761d6478bd642f, lo^0x8ebc6af09c88c6e3)
}
