package league

import "math/bits"

// A host that has a number of peers of its own could be known by it. So these numbers are told in
// steps of a quarter octave, and rounded up: a host never has fewer peers than links.

// steps is the number of steps: the last one is 2^32−1.
const steps = 125

// step returns the first step that is at least a number of peers.
func step(peers uint32) byte {
	if peers <= 8 {
		return byte(peers)
	}
	// peers−1 has a leading bit and two more that count.
	octave := bits.Len32(peers-1) - 3
	return byte(4*octave + int((peers-1)>>octave) + 1)
}

// peersOf returns the number of peers that a step stands for.
func peersOf(step byte) uint32 {
	if step <= 8 {
		return uint32(step)
	}
	octave := (int(step) - 5) / 4
	return uint32(min(uint64(int(step)-4*octave)<<octave, 1<<32-1))
}

// tally are numbers of hosts by step.
type tally [steps]uint32

func (t *tally) add(peers uint32) { t[step(peers)]++ }

// move counts a host with fewer peers than before, or not at all if it has none left.
func (t *tally) move(before, now uint32) {
	t[step(before)]--
	if now > 0 {
		t.add(now)
	}
}

func (t *tally) join(other *tally) {
	for step, hosts := range other {
		t[step] += hosts
	}
}
