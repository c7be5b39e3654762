package shared

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/rank"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// A source says why a host is a known bot. Each is weighed alone, so that thousands of scanners do not
// hide five hosts from a honeypot.
type source uint8

const (
	listed    source = iota // in a feed
	confirmed               // in a case that a person judged a botnet
	convicted               // by a rule, from its own traffic
	sources
)

// sourceSet has a bit for each source.
type sourceSet uint8

func (s sourceSet) has(x source) bool { return s>>x&1 != 0 }

// seeds are the known bots among the hosts that one node owns. They play the part of BotCloud's
// honeypots.
type seeds struct {
	of map[graph.Vertex]sourceSet
	// via has the server of each host that is convicted for nothing but connecting to it.
	via map[graph.Vertex]flow.Pseudonym
	// scans has the services that each host scans: its targets there are no peers.
	scans map[graph.Vertex][]string
}

func newSeeds(w *finding.Window, subjects []finding.Subject) *seeds {
	s := &seeds{map[graph.Vertex]sourceSet{}, map[graph.Vertex]flow.Pseudonym{}, map[graph.Vertex][]string{}}
	own := func(h flow.Host) (graph.Vertex, bool) {
		x, ok := w.View.Find(h)
		return x, ok && w.Owns(x)
	}
	for _, x := range w.Seeds {
		if w.Owns(x) {
			s.of[x] |= 1 << listed
		}
	}
	for _, h := range w.Verdicts.Bots {
		if x, ok := own(h); ok && judged(w, x) {
			s.of[x] |= 1 << confirmed
		}
	}
	for _, subject := range subjects {
		if x, ok := own(subject.Host); ok {
			s.addFindings(x, subject.Findings, w.Verdicts.Cleared[subject.Pseudonym])
		}
	}
	return s
}

// addFindings notes what the rules found of a host, but for the kinds that a verdict cleared.
func (s *seeds) addFindings(x graph.Vertex, findings []finding.Finding, cleared []string) {
	var targets []flow.Pseudonym
	for _, f := range findings {
		if f.Weight < finding.Convicts || f.Slice == 0 { // no time: only a feed says so
			continue
		}
		if f.Target == (flow.Pseudonym{}) {
			s.scans[x] = append(s.scans[x], f.Key)
		}
		if !slices.Contains(cleared, f.Kind) {
			targets = append(targets, f.Target)
		}
	}
	if len(targets) > 0 {
		s.of[x] |= 1 << convicted
	}
	if len(targets) == 1 {
		s.via[x] = targets[0]
	}
}

// judged reports whether a host that this node owns is a customer, or may be one.
func judged(w *finding.Window, x graph.Vertex) bool {
	return w.Customers() == 0 || w.View.Has(x, graph.Customer)
}

// Parameters of the PageRank from the seeds. It only has to order hosts, so few supersteps do.
const (
	damping    = 0.7
	supersteps = 8
	// nearLinks bounds the links of the customers that one ranking brings into the search.
	nearLinks = 1 << 19
)

// near returns the own customers that PageRank from the seeds reaches best, for their degree. The walk
// ignores the direction of links, or it would end at the first outside peer.
func (s *seeds) near(w *finding.Window, peers *peerSets) (bitset.Set[graph.Vertex], error) {
	var from [2][]graph.Vertex // what people say, and what the rules do
	for x, set := range s.of {
		if set.has(listed) || set.has(confirmed) {
			from[0] = append(from[0], x)
		}
		if set.has(convicted) {
			from[1] = append(from[1], x)
		}
	}
	all, err := round.GatherEach(w.Ring, []int{len(from[0]), len(from[1])})
	if err != nil {
		return nil, fmt.Errorf("seeds: %w", err)
	}
	near := bitset.New[graph.Vertex](w.View.Len())
	var v *graph.View
	for i, own := range from {
		if sum(all, i) < leastSeeds {
			continue
		}
		if v == nil {
			v = w.View.UndirectedWhere(peers.walkable)
		}
		p := rank.Params{Damping: damping, Iterations: supersteps, Tolerance: 1e-5, DanglingW: true, Weights: []rank.Weight{{Seeds: own, Lambda: 1}}}
		ranks, err := rank.Together(v, p, w.Ring)
		if err == nil {
			err = addNearest(near, w, v, ranks[0].Client)
		}
		if err != nil {
			return nil, err
		}
	}
	return near, nil
}

func sum(all [][]int, i int) (n int) {
	for _, told := range all {
		n += told[i]
	}
	return n
}

// The histogram of ranks for each link has perOctave bins for each halving.
const (
	perOctave = 4
	bins      = 40 * perOctave
)

// binOf returns the bin of an owned host, 0 for the highest ranks, and bins if the host is not to be searched.
func binOf(w *finding.Window, x graph.Vertex, rank float64, links int) int {
	if links == 0 || rank <= 0 || !judged(w, x) {
		return bins
	}
	if sendsNothing := !w.Activity.Empty() && len(w.Activity.Links(x)) == 0; sendsNothing {
		return bins
	}
	bin := int(-perOctave * math.Log2(rank/float64(links)))
	return min(max(0, bin), bins)
}

// addNearest adds the customers with the highest rank for each link, until all nodes together have
// about nearLinks links. The nodes agree on the limit by a histogram of these ranks.
func addNearest(near bitset.Set[graph.Vertex], w *finding.Window, v *graph.View, ranks []float64) error {
	bin := make([]uint8, v.Len())
	links := make([]int, bins+1)
	for x := range v.OwnedVertices() {
		degree := int(v.Degree(x))
		bin[x] = uint8(binOf(w, x, ranks[x], degree))
		links[bin[x]] += degree
	}
	all, err := round.GatherEach(w.Ring, links)
	if err != nil {
		return fmt.Errorf("ranks from the seeds: %w", err)
	}
	limit := newLimit(all, nearLinks)
	for x := range v.OwnedVertices() {
		isAbove := int(bin[x]) < limit.bin
		isDrawn := int(bin[x]) == limit.bin && limit.draws(v.Host(x).Pseudonym)
		if isAbove || isDrawn {
			near.Add(x)
		}
	}
	return nil
}

// limit is where in the histogram the search ends. Far from the seeds all ranks are alike, so one
// bin may hold most of the network: only a sample of the last bin is searched.
type limit struct {
	bin   int     // the first one that does not fit as a whole, or bins
	share float64 // of its links that fit, below 1
}

// newLimit returns the limit for so many links, from the histograms of all nodes.
func newLimit(histograms [][]int, room int) limit {
	for bin := range bins {
		links := sum(histograms, bin)
		if links > room {
			return limit{bin: bin, share: float64(room) / float64(links)}
		}
		room -= links
	}
	return limit{bin: bins}
}

// draws reports whether a host of the last bin is in the sample. It depends on the host alone, so it is
// the same in a ring of any size. The pseudonyms of an edge list are serial numbers, hence the hash.
func (l limit) draws(p flow.Pseudonym) bool {
	const golden = 0x9e3779b97f4a7c15 // Fibonacci hashing
	hash := binary.BigEndian.Uint64(p[8:]) * golden
	return float64(hash) < l.share*(1<<64)
}

// leastSeeds is the least number of known bots that say something of a group: one may run a benign
// program, too.
const leastSeeds = 2

// enrichment returns −ln of a bound for the probability that so many of all seeds fall into a share of
// all hosts by chance (Chernoff, with the relative entropy).
func enrichment(found, seeds int, share float64) float64 {
	part := float64(found) / float64(max(1, seeds))
	if found < leastSeeds || part <= share {
		return 0
	}
	gain := float64(found) * math.Log(part/share)
	if found < seeds {
		gain += float64(seeds-found) * math.Log((1-part)/(1-share))
	}
	return gain
}
