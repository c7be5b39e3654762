package graph

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/flowhound/flowhound/detector/round"
)

// Mirrors are the hosts of a view that other nodes have too. Two nodes list the hosts of which one tells
// the other in the same order, so that a message needs no names.
type Mirrors struct {
	Hosts []Vertex // ascending
	// Tell has by member the hosts that it has, and of which this node may hold links. Hear has those
	// of which that member may hold some. Both have places in Hosts, ascending.
	Tell, Hear [][]uint32
}

// Mirrors returns those of a view, which are none unless it is [View.InRing]. They belong to the view.
func (v *View) Mirrors() Mirrors {
	if v.ring == nil {
		return Mirrors{}
	}
	return v.ring.mirrors
}

// Sums are some numbers that the nodes add up for a host. They saturate.
type Sums [3]uint32

// Sum adds up what the nodes know of their mirrored hosts, in one round. It asks part for this node's
// numbers of each, and then gives their sums to total. The part of a node that neither owns a host nor
// holds one of its links must be zero. In a view that is in no ring, Sum does nothing.
func (v *View) Sum(ring *round.Ring, part func(Vertex) Sums, total func(Vertex, Sums)) error {
	if v.ring == nil {
		return nil
	}
	m := &v.ring.mirrors
	sums := make([]Sums, len(m.Hosts))
	for i, x := range m.Hosts {
		sums[i] = part(x)
	}
	out := make([][]byte, len(m.Tell))
	for member, places := range m.Tell {
		out[member] = appendSums(make([]byte, 0, len(Sums{})*len(places)), sums, places)
	}
	in, err := ring.Send(out)
	if err != nil {
		return err
	}
	for member, places := range m.Hear {
		if err := addSums(sums, places, in[member]); err != nil {
			return fmt.Errorf("sums of member %d: %w", member, err)
		}
	}
	for i, x := range m.Hosts {
		total(x, sums[i])
	}
	return nil
}

func appendSums(b []byte, sums []Sums, places []uint32) []byte {
	for _, i := range places {
		for _, n := range sums[i] {
			b = binary.AppendUvarint(b, uint64(n))
		}
	}
	return b
}

var errMessage = errors.New("a message that is cut short, or longer than it should be")

// addSums adds what appendSums wrote.
func addSums(sums []Sums, places []uint32, b []byte) error {
	for _, i := range places {
		for k := range sums[i] {
			n, size := binary.Uvarint(b)
			if size <= 0 || n > math.MaxUint32 {
				return errMessage
			}
			sums[i][k] = satAdd32(sums[i][k], uint32(n))
			b = b[size:]
		}
	}
	if len(b) > 0 {
		return errMessage
	}
	return nil
}
