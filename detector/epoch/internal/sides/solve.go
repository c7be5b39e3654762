package sides

import (
	"fmt"
	"math"

	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/huge"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// mostSweeps ends a ranking that does not converge. A damping of 0.99 needs about 600.
const mostSweeps = 1 << 12

// solver is one node's part of a ranking. Each sweep takes two rounds:
//
//	owners → all nodes   the ranks of the inner hosts; each node ranks its outer hosts from these
//	all nodes → owners   what the outer hosts give back
type solver struct {
	ring    *round.Ring
	table   *Table
	owned   [][]place // by node
	seeds   bitset.Set[place]
	links   *links
	systems []system // by weight; without seeds there is one
}

// system is the state of the equations for one weight.
type system struct {
	table  *Table
	weight int
	cells  []cell // those of all systems, from its first one on
	stride int    // the number of weights
	totals
}

func (y *system) cell(at place) *cell { return &y.cells[int(at)*y.stride] }

// cell is what a sweep reads and adds up of an inner host, by rank. It takes half a cache line.
type cell struct{ shares, sums [2]int64 }

// totals are sums over the hosts of one node, or of all, in units and by rank.
type totals struct{ ranks, changes [2]int64 }

// solve sets the ranks of the table.
func (s *solver) solve(tolerance float64) error {
	t := s.table
	stride := 1 + min(1, t.Seeds)
	cells := huge.Make[cell](stride * t.len()) // by place and weight, so that the systems share a cache line
	for weight := range stride {
		s.systems = append(s.systems, system{table: t, weight: weight, cells: cells[weight:], stride: stride})
	}
	for {
		for i := range s.systems {
			s.update(&s.systems[i])
		}
		if err := s.exchangeRanks(); err != nil {
			return fmt.Errorf("ranks of sweep %d: %w", t.Sweeps, err)
		}
		s.noteTotals()
		hasConverged := t.Sweeps > 0 && t.Delta < tolerance
		if hasConverged || t.Sweeps == mostSweeps {
			return nil
		}
		t.Sweeps++
		s.sweep()
		if err := s.exchangeSums(); err != nil {
			return fmt.Errorf("sums of sweep %d: %w", t.Sweeps, err)
		}
	}
}

// update makes new ranks of the own inner hosts from their sums.
func (s *solver) update(y *system) {
	t := s.table
	for _, at := range s.owned[s.ring.Self] {
		b := outerWeight[y.weight]
		if y.weight == seeded && s.seeds.Has(at) {
			b = float64(t.Hosts) / float64(t.Seeds)
		}
		r := t.record(at)
		for which, sum := range y.cell(at).sums {
			before := r.rank(y.weight, which)
			r.setRank(y.weight, which, t.rankOf(b, sum))
			now := r.rank(y.weight, which)
			y.ranks[which] += int64(now * unit)
			y.changes[which] += int64(math.Abs(now-before) * unit)
		}
	}
}

// noteTotals sets the table's means and delta from the totals of all nodes.
func (s *solver) noteTotals() {
	t := s.table
	perHost := func(total int64) float64 { return float64(total) / unit / float64(t.Hosts) }
	t.Delta = 0
	for _, y := range s.systems {
		for which := range y.ranks {
			t.Means[y.weight][which] = t.boundedMean(y.weight, perHost(y.ranks[which]))
			t.Delta = max(t.Delta, perHost(y.changes[which]))
		}
	}
}

// sweep sets the sums to what this node's links carry to the inner hosts.
func (s *solver) sweep() {
	const lookAhead = 32 // ends; rows are so short that their cache misses would not overlap
	for i := range s.systems {
		s.systems[i].reset()
	}
	outer, passed, fetched := &s.links.outer, 0, 0
	for _, row := range outer.all {
		passed += len(row)
		for until := min(passed+lookAhead, len(outer.ends)); fetched < until; fetched++ {
			prefetch.Value(s.systems[uniform].cell(outer.ends[fetched].place()))
		}
		for i := range s.systems {
			s.systems[i].passOn(row, 1)
		}
	}
	for i := range s.systems {
		s.systems[i].sweepRest(s.links)
	}
}

// reset begins a sweep.
func (y *system) reset() {
	y.totals = totals{}
	for at := range place(y.table.len()) {
		*y.cell(at) = cell{shares: y.table.record(at).shares(y.weight)}
	}
}

// sweepRest adds what the links of leaves and those between inner hosts carry.
func (y *system) sweepRest(l *links) {
	for e, hosts := range l.leaves {
		if hosts > 0 {
			y.passOn([]end{end(e)}, int64(hosts))
		}
	}
	for i, row := range l.inner.all {
		serverSum, clientSum, _, _ := y.pull(row)
		c := y.cell(l.receivers[i])
		c.sums[server] += serverSum
		c.sums[client] += clientSum
	}
}

// pull returns the sums of the shares that come over a row, and its numbers of outbound and inbound links.
func (y *system) pull(row []end) (serverSum, clientSum, out, in int64) {
	for _, e := range row {
		c := y.cell(e.place())
		to, from := e.masks()
		serverSum += c.shares[server] & from
		clientSum += c.shares[client] & to
		out -= to
		in -= from
	}
	return serverSum, clientSum, out, in
}

// passOn ranks some outer hosts that have the same row, and adds their shares to the sums of their peers.
func (y *system) passOn(row []end, hosts int64) {
	serverSum, clientSum, out, in := y.pull(row)
	serverRank := y.table.rankOf(outerWeight[y.weight], serverSum)
	clientRank := y.table.rankOf(outerWeight[y.weight], clientSum)
	y.ranks[server] += hosts * int64(serverRank*unit)
	y.ranks[client] += hosts * int64(clientRank*unit)
	serverShare := hosts * shareOf(serverRank, out)
	clientShare := hosts * shareOf(clientRank, in)
	for _, e := range row {
		c := y.cell(e.place())
		to, from := e.masks()
		c.sums[server] += serverShare & to
		c.sums[client] += clientShare & from
	}
}
