package c2

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
)

// Any household reaches enough web sites to have fetched a camera's snapshots from them. So one line proves nothing,
// and the uploaders of a server are compared with each other, and with the other customers.

const (
	// busyPercentile of the customers reach no more sites than a busy household.
	busyPercentile = 90
	// farFactor times the sites of a busy household are more than the users of any product reach.
	farFactor = 3
	// leastCorrelation between uploads and sites is more than the size of a household explains.
	leastCorrelation = 0.5
	// oneWayCorrelation has a margin, for one direction shows other sites than both, and must not convict more.
	oneWayCorrelation = 0.7
	// leastSigmas keep a correlation among few uploaders from being chance.
	leastSigmas = 4
)

// sitesOf returns how many web servers an owned customer reached. Those who scan or visit it serve nobody.
func sitesOf(w *finding.Window, x graph.Vertex) int {
	sites := int(w.Activity.Counts(x).Folded)
	for _, p := range w.View.Of(x) {
		if p.Layer() == graph.Web && w.Serves(p.Vertex()) && !w.IsListed(p.Vertex()) {
			sites++
		}
	}
	return sites
}

// uploader is a client that may relay.
type uploader struct {
	Volume finding.Volume
	Sites  int
}

// reach says how many web sites customers reach. The nodes of a ring exchange it.
type reach struct {
	Uploaders map[socket][]uploader
	// Others counts the other customers that use the web, by their number of sites.
	Others map[int]int
}

// surveyReach returns the reach of the customers of all nodes, with the uploaders of some sockets. It takes one round.
func surveyReach(w *finding.Window, sockets map[socket]bool) (reach, error) {
	all, err := round.Gather(w.Ring, ownReach(w, sockets))
	sum := reach{map[socket][]uploader{}, map[int]int{}}
	for _, told := range all {
		for s, uploaders := range told.Uploaders {
			sum.Uploaders[s] = append(sum.Uploaders[s], uploaders...)
		}
		for sites, customers := range told.Others {
			sum.Others[sites] += customers
		}
	}
	return sum, err
}

func ownReach(w *finding.Window, sockets map[socket]bool) reach {
	own := reach{map[socket][]uploader{}, map[int]int{}}
	for x := range graph.Vertex(w.View.Len()) {
		if !w.Owns(x) || !mayBeCustomer(w, x) {
			continue
		}
		sites := sitesOf(w, x)
		isUploader := false
		for c := range connections(w, x) {
			if s := c.socket(w); c.convicts && sockets[s] && c.mayRelay(w) {
				own.Uploaders[s] = append(own.Uploaders[s], uploader{c.Volume(), sites})
				isUploader = true
			}
		}
		if !isUploader && sites > 0 {
			own.Others[sites]++
		}
	}
	return own
}

// percentile returns one of the other customers' sites. If there are none to compare with, nobody exceeds it.
func (r reach) percentile(percent int) int {
	all := 0
	for _, customers := range r.Others {
		all += customers
	}
	below := 0
	for _, sites := range slices.Sorted(maps.Keys(r.Others)) {
		below += r.Others[sites]
		if 100*below >= percent*all {
			return sites
		}
	}
	return math.MaxInt32 / farFactor
}

func (r reach) median() int { return r.percentile(50) }

// showsProxies reports whether the uploaders of a socket fetch what they upload.
func (r reach) showsProxies(s socket, isOneWay bool) bool {
	uploaders := r.Uploaders[s]
	if mostReach(uploaders, farFactor*r.percentile(busyPercentile)) {
		return true
	}
	least := leastCorrelation
	if isOneWay {
		least = oneWayCorrelation
	}
	// Large households both browse and upload more, but they are no majority.
	return mostReach(uploaders, r.median()+1) && sitesGrowWithVolume(uploaders, least)
}

// mostReach reports whether most uploaders reach so many sites.
func mostReach(uploaders []uploader, sites int) bool {
	n := 0
	for _, u := range uploaders {
		if u.Sites >= sites {
			n++
		}
	}
	return isMost(n, len(uploaders))
}

// sitesGrowWithVolume reports whether those who upload more reach more sites, by Spearman's rank correlation.
// Ties lower it.
func sitesGrowWithVolume(uploaders []uploader, least float64) bool {
	byVolume := ranks(uploaders, func(a, b uploader) int { return a.Volume.Compare(b.Volume) })
	bySites := ranks(uploaders, func(a, b uploader) int { return cmp.Compare(a.Sites, b.Sites) })
	var products int64 // exact, so that the order of the nodes does not matter
	for i := range uploaders {
		products += byVolume[i] * bySites[i]
	}
	n := float64(len(uploaders))
	correlation := 3 * float64(products) / (n * (n - 1) * (n + 1))
	return correlation >= max(least, leastSigmas/math.Sqrt(n-1))
}

// ranks returns for each uploader how many are below it, less how many are above it.
func ranks(uploaders []uploader, compare func(a, b uploader) int) []int64 {
	sorted := slices.SortedFunc(slices.Values(uploaders), compare)
	all := make([]int64, len(uploaders))
	for i, u := range uploaders {
		below, _ := slices.BinarySearchFunc(sorted, u, compare)
		above := len(sorted) - sort.Search(len(sorted), func(j int) bool { return compare(sorted[j], u) > 0 })
		all[i] = int64(below - above)
	}
	return all
}
