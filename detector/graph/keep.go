package graph

import (
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// Keep returns the view with those links only that keep lets be, and without hosts
// that have none then. It is asked for each peer of each vertex, and returns which of
// the links between the two stay; it must say the same of both ends. The view must not
// be in a ring yet.
func (v *View) Keep(keep func(x Vertex, p Peer) Peer) *View {
	kept := &View{graph: v.graph, owned: v.owned, unlinked: v.unlinked}
	for h := range kept.habits {
		kept.habits[h] = bitset.New[Vertex](v.Len())
	}
	number := make([]Vertex, v.Len())
	rows := Rows{Start: []uint32{0}}
	for s := range flow.Shards {
		for x := v.bounds[s]; x < v.bounds[s+1]; x++ {
			for i, p := range v.Of(x) {
				if dirs := keep(x, p) & p & peerDirs; dirs != 0 {
					rows.Peers = append(rows.Peers, p&^peerDirs|dirs)
					kept.marks = append(kept.marks, v.marksOf(x, i))
					kept.links += int(dirs >> forward & 1)
				}
			}
			number[x] = Vertex(len(kept.keys))
			if end := uint32(len(rows.Peers)); end > rows.Start[len(rows.Start)-1] {
				rows.Start = append(rows.Start, end)
				for h := range kept.habits {
					if v.Has(x, Habit(h)) {
						kept.habits[h].Add(number[x])
					}
				}
				if v.folded != nil {
					kept.folded = append(kept.folded, v.folded[x])
					kept.clients = append(kept.clients, v.clients[x])
				}
				if v.roles != nil {
					kept.roles = append(kept.roles, v.roles[x])
				}
				kept.keys, kept.generations = append(kept.keys, v.Host(x).Pseudonym), append(kept.generations, v.Generation(x))
			}
		}
		kept.bounds[s+1] = Vertex(len(kept.keys))
	}
	for i, p := range rows.Peers {
		rows.Peers[i] = p.At(number[p.Vertex()])
	}
	kept.Rows = rows
	return kept
}
