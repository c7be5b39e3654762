package wire

import (
	"encoding/binary"
	"math"

	"github.com/flowhound/flowhound/internal/flow"
)

// The section of folded visits has, for each contact that tells of any:
//
//	place:u16 answered:u8 collector:u8 clients servers inSlice twoWay oneWay
//
// The last five are varints, because most are 0.
const foldedHead = 2 + 1 + 1

// numbersOf returns the varints of an entry, in their order.
func numbersOf(f *flow.Folded) [5]*uint16 {
	return [...]*uint16{&f.Clients, &f.Visits.Servers, &f.Visits.InSlice, &f.Visits.TwoWay, &f.Visits.OneWay}
}

// appendFolded appends the entry of the contact at a place of its batch.
func appendFolded(b []byte, place int, f *flow.Folded) []byte {
	var answered byte
	if f.Answered {
		answered = 1
	}
	b = binary.LittleEndian.AppendUint16(b, uint16(place))
	b = append(b, answered, f.Collector)
	for _, n := range numbersOf(f) {
		b = binary.AppendUvarint(b, uint64(*n))
	}
	return b
}

func readFolded(out []flow.Contact, b []byte) error {
	for len(b) > 0 {
		if len(b) < foldedHead || int(binary.LittleEndian.Uint16(b)) >= len(out) {
			return errSection
		}
		f := &out[binary.LittleEndian.Uint16(b)].Folded
		f.Answered = b[2] != 0
		f.Collector = b[3]
		b = b[foldedHead:]
		for _, n := range numbersOf(f) {
			value, size := binary.Uvarint(b)
			if size <= 0 || value > math.MaxUint16 {
				return errSection
			}
			*n = uint16(value)
			b = b[size:]
		}
	}
	return nil
}
