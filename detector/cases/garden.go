package cases

import (
	"bytes"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Stay spans the times that a customer has spent in the walled garden. Its layout is a stored format.
type Stay struct {
	Host wire.Name
	// From is the slice in which it was first walled. To is that in which it was last released, 0 while it is walled.
	From, To flow.Slice
}

func compareStay(s Stay, p flow.Pseudonym) int { return bytes.Compare(s.Host.Pseudonym[:], p[:]) }

// StayOf returns the stay of a host by any of its names, and whether it has one.
func (c *Cases) StayOf(p flow.Pseudonym) (s Stay, ok bool) {
	p = c.names.newest(wire.Name{Pseudonym: p}).Pseudonym
	i, found := slices.BinarySearchFunc(c.Stays, p, compareStay)
	if !found {
		return Stay{}, false
	}
	return c.Stays[i], true
}
