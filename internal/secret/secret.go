// Package secret draws the seeds of hashes and samples that nobody outside may guess.
package secret

import (
	"crypto/rand"
	"encoding/binary"
)

// Seed returns a random number. It comes from crypto/rand like the keys, so a test that calls
// [testing/cryptotest.SetGlobalRandom] gets the same samples in each run.
func Seed() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return binary.LittleEndian.Uint64(b[:])
}
