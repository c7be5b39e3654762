package graph

import (
	"encoding/binary"

	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// FindPseudonyms returns the vertices of those pseudonyms that the view has, in any order. For many
// pseudonyms it is much faster than [View.FindPseudonym], which searches every shard.
func (v *View) FindPseudonyms(pseudonyms []flow.Pseudonym) (found []Vertex) {
	const hostsPerLookup = 10_000 // a pass over so many takes as long as to search all shards once
	if len(pseudonyms) > v.Len()/hostsPerLookup {
		return v.scanFor(pseudonyms)
	}
	for _, p := range pseudonyms {
		if x, ok := v.FindPseudonym(p); ok {
			found = append(found, x)
		}
	}
	return found
}

// scanFor finds pseudonyms in one pass over the hosts.
func (v *View) scanFor(pseudonyms []flow.Pseudonym) (found []Vertex) {
	wanted := make(map[flow.Pseudonym]bool, len(pseudonyms))
	maybe := bitset.New[Vertex](filterBits) // spares most hosts the map
	for i := range pseudonyms {
		wanted[pseudonyms[i]] = true
		maybe.Add(filterBit(&pseudonyms[i]))
	}
	for x := range Vertex(v.Len()) {
		p := v.pseudonym(x)
		if maybe.Has(filterBit(&p)) && wanted[p] {
			found = append(found, x)
		}
	}
	return found
}

// filterBits is the size of a filter that fits the processor's cache.
const filterBits = 1 << 20

// filterBit returns the place of a pseudonym in a filter.
func filterBit(p *flow.Pseudonym) Vertex { return Vertex(binary.BigEndian.Uint32(p[12:]) % filterBits) }

// pseudonym returns that of [View.Host].
func (v *View) pseudonym(x Vertex) (p flow.Pseudonym) {
	if v.keys != nil {
		return v.keys[x]
	}
	binary.BigEndian.PutUint32(p[12:], uint32(x))
	return p
}
