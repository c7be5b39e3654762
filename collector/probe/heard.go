package probe

import (
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/huge"
)

// heard remembers for two to four minutes which outside hosts sent unsolicited packets to which customers.
// Routers export the two directions at different times, so such packets may be the replies to a later
// contact, or its cause. That contact must not look unanswered once they are dropped.
//
// It is a Bloom filter. A false match takes one contact for answered, which accuses nobody.
type heard struct {
	seed  uint64
	words [][2]uint32 // by generation; made at the first use
	young int         // the generation that is being filled
	// pending has the hashes of pairs that are not in words yet: the cache misses of a batch overlap.
	pending []uint64
	// The times of the newest contact of this flush, and of the flush that began the young generation.
	newestMS, beganMS int64
}

const (
	heardBits    = 18 // 2 MB, in which a million pairs match one in twenty others
	generationMS = 120_000
	mostPending  = 256
)

// tellsAlone reports whether a contact shows by itself whether it was answered, as TCP flags do.
func tellsAlone(c *flow.Contact) bool { return c.Flags != 0 && c.Proto == tcp }

// note remembers an unsolicited contact.
func (h *heard) note(local, remote *flow.Addr, c *flow.Contact) {
	if tellsAlone(c) {
		return
	}
	if h.words == nil {
		h.words = huge.Make[[2]uint32](1 << heardBits)
	}
	h.pending = append(h.pending, h.hash(local, remote, c.Proto))
	if len(h.pending) == mostPending {
		h.enter()
	}
	h.newestMS = max(h.newestMS, c.LastMS)
}

// enter enters the pending pairs into the young generation.
func (h *heard) enter() {
	for _, hash := range h.pending {
		word, bits := h.place(hash)
		word[h.young] |= bits
	}
	h.pending = h.pending[:0]
}

// join gives a contact in which only the customer sent the other direction, if that was heard lately.
func (h *heard) join(local, remote *flow.Addr, c *flow.Contact, customerIsLocal bool) {
	customerSent := c.Bits&flow.BitOut != 0 == customerIsLocal
	if tellsAlone(c) || !customerSent || h.words == nil || c.Burst != (flow.Burst{}) {
		return
	}
	h.newestMS = max(h.newestMS, c.LastMS)
	h.enter()
	word, bits := h.place(h.hash(local, remote, c.Proto))
	if word[0]&bits != bits && word[1]&bits != bits {
		return
	}
	c.Bits |= flow.BitOut | flow.BitIn
	if c.Proto != tcp { // without flags, a TCP packet may be a refusal
		c.Bits |= flow.BitAnswered
	}
}

func (h *heard) hash(local, remote *flow.Addr, proto uint8) uint64 {
	return flow.MixTwice(hashHost(local, h.seed)+uint64(proto), hashHost(remote, h.seed))
}

// place returns the word of the pair of hosts with a hash, and its two bits there.
func (h *heard) place(hash uint64) (*[2]uint32, uint32) {
	return &h.words[hash>>(64-heardBits)], 1<<(hash&31) | 1<<(hash>>5&31)
}

// endFlush forgets the old generation when the young one is old enough, or when the clock went back.
func (h *heard) endFlush() {
	h.enter()
	newestMS := h.newestMS
	h.newestMS = 0
	ageMS := newestMS - h.beganMS
	if newestMS == 0 || max(ageMS, -ageMS) < generationMS {
		return
	}
	h.young ^= 1
	h.beganMS = newestMS
	for i := range h.words {
		h.words[i][h.young] = 0
	}
}
