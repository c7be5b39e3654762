package story

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/cryptotest"
)

// random is a source for crypto/rand that can get a new seed while the appliance reads it.
type random struct {
	mu     sync.Mutex
	seeds  uint64 // that were used
	stream rand.ChaCha8
}

func (r *random) Read(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stream.Read(p)
}

// reseed gives crypto/rand its next seed. Keys and samples that are drawn next then do not depend on how
// much the appliance has drawn.
func (r *random) reseed(t *testing.T) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seeds++
	if r.seeds == 1 { // nothing runs yet
		cryptotest.SetGlobalRandom(t, r.seeds) // which restores the reader after the test
		cryptorand.Reader = r
	}
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], r.seeds)
	r.stream.Seed(seed)
}
