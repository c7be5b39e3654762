package rank

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
)

// border is what this member and another one tell each other of a rank in a superstep.
//
// Most mirrored hosts have one link on a member, so that their sum there is the share of one customer. A
// customer has many such peers. The member tells that sum once, and the other one knows for which hosts
// it stands.
type border struct {
	told  []uint32 // the hosts whose sums are told, by their places among the mirrors
	heard []uint32 // for each host of [graph.Mirrors.Hear], the place of its sum in the other's message
	sums  int      // in that message
}

// findBorders returns those of a rank by member, in one round. A member alone has none.
func findBorders(v *graph.View, ring *round.Ring, entering graph.Peer) ([]border, error) {
	if ring.Alone() {
		return nil, nil
	}
	mirrors := v.Mirrors()
	sources := make([]graph.Vertex, len(mirrors.Hosts))
	for i, x := range mirrors.Hosts {
		sources[i] = sourceOf(v, x, entering)
	}
	borders, out := make([]border, ring.Members), make([][]byte, ring.Members)
	toldAt := make([]uint32, v.Len()+1)
	for member, places := range mirrors.Tell {
		clear(toldAt)
		borders[member].told, out[member] = chooseTold(places, sources, toldAt)
	}
	in, err := ring.Send(out)
	if err != nil {
		return nil, err
	}
	for member, places := range mirrors.Hear {
		if !borders[member].takeHeard(in[member], len(places)) {
			return nil, fmt.Errorf("places of the sums of member %d: %w", member, errMessage)
		}
	}
	return borders, nil
}

// several is the source of a host to which a rank comes from more than one.
const several graph.Vertex = math.MaxUint32

// sourceOf returns the only host from which a rank comes to x on this member, or several. Without any,
// it returns the vertex after the last.
func sourceOf(v *graph.View, x graph.Vertex, entering graph.Peer) graph.Vertex {
	none := graph.Vertex(v.Len())
	source := none
	for _, p := range v.Of(x) {
		if !p.Has(entering) {
			continue
		}
		if source != none {
			return several
		}
		source = p.Vertex()
	}
	return source
}

// chooseTold returns those of some mirrored hosts whose sums are told, and a message with the place of each
// host's sum, in four bytes. toldAt is room for that place by source, counted from 1, and must be zero.
func chooseTold(places []uint32, sources []graph.Vertex, toldAt []uint32) (told []uint32, message []byte) {
	message = make([]byte, 0, 4*len(places))
	for _, i := range places {
		source := sources[i]
		if source != several && toldAt[source] > 0 {
			message = binary.LittleEndian.AppendUint32(message, toldAt[source]-1)
			continue
		}
		message = binary.LittleEndian.AppendUint32(message, uint32(len(told)))
		told = append(told, i)
		if source != several {
			toldAt[source] = uint32(len(told))
		}
	}
	return told, message
}

// takeHeard reads what chooseTold wrote for so many hosts, and reports whether it can be that.
func (b *border) takeHeard(message []byte, hosts int) bool {
	if len(message) != 4*hosts {
		return false
	}
	b.heard = make([]uint32, hosts)
	for i := range b.heard {
		place := binary.LittleEndian.Uint32(message[4*i:])
		if int(place) > b.sums {
			return false
		}
		b.heard[i] = place
		b.sums = max(b.sums, int(place)+1)
	}
	return true
}
