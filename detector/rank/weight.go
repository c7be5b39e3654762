package rank

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
)

// Weight is a W of equations 2 and 3: the share of every rank that each host gets
// without a link. The zero value is uniform, and so is one without seeds.
type Weight struct {
	Seeds  []graph.Vertex // known bots; vertices of the view, in any order
	Lambda float64        // what of W the seeds get, evenly, 0..1; all hosts get the rest
}

// weights returns one W at least.
func (p Params) weights() []Weight {
	if len(p.Weights) == 0 {
		return make([]Weight, 1)
	}
	return p.Weights
}

// weight is a W among the members.
type weight struct {
	lambda float64
	seed   []uint64 // a bit for each own host, by place; nil if none is a seed
	seeds  int      // of all members
}

// newWeight returns a W with the own seeds.
func newWeight(v *graph.View, own []graph.Vertex, given Weight) weight {
	w := weight{lambda: given.Lambda}
	seeds := slices.Clone(given.Seeds)
	slices.Sort(seeds)
	for _, x := range slices.Compact(seeds) {
		place, is := int(x), true
		if own != nil {
			place, is = slices.BinarySearch(own, x)
		}
		if !is {
			continue
		}
		if w.seed == nil {
			w.seed = make([]uint64, v.Len()/64+1)
		}
		w.seed[place/64] |= 1 << (place % 64)
		w.seeds++
	}
	return w
}

// parts returns W of other hosts and of seeds, given the hosts of all members.
func (w *weight) parts(hosts int) (parts [2]float64) {
	n := float64(hosts)
	if w.seeds == 0 {
		return [2]float64{1 / n, 1 / n}
	}
	rest := (1 - w.lambda) / n
	return [2]float64{rest, rest + w.lambda/float64(w.seeds)}
}

// update is how a superstep makes new ranks by one weight: base + scale·sum of a
// row.
type update struct {
	scale float64       // the same for both ranks; 0 if there are no shares yet
	base  [2][2]float64 // by rank (server, client), for other hosts and for seeds
}

// update returns base = (1-d)·W + d·(the part of what hosts have that no link carries), and
// scale = d.
func (w *weight) update(params *Params, hosts int, t *totals) *update {
	u := &update{scale: params.Damping}
	parts := w.parts(hosts)
	for which := range u.base {
		dangling := float64(t.Dangling[which]) / finest
		for seed, w := range parts {
			dangles := 1 / float64(hosts)
			if params.DanglingW {
				dangles = w
			}
			u.base[which][seed] = float64((1-params.Damping)*w) + float64(params.Damping*dangling*dangles)
		}
	}
	return u
}

// firstUpdate makes every rank the average.
func firstUpdate(hosts int) *update {
	each := [2]float64{1 / float64(hosts), 1 / float64(hosts)}
	return &update{base: [2][2]float64{each, each}}
}
