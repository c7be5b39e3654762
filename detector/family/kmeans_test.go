package family

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// blobs returns n points around 30 centres of different weight.
func blobs(n int) []Point {
	rng := rand.New(rand.NewPCG(5, 6))
	centres := make([]Point, 30)
	for c := range centres {
		for f := range centres[c] {
			centres[c][f] = 4 * rng.NormFloat64()
		}
	}
	points := make([]Point, n)
	for i := range points {
		c := centres[int(30*rng.Float64()*rng.Float64())]
		for f := range c {
			points[i][f] = c[f] + rng.NormFloat64()
		}
	}
	return points
}

func potential(points, centres []Point) float64 { return newAssignment(points, 1).add(centres, 0) }

// The centres of k-means|| are as good as those of k-means++, which looks at all points
// for each centre (Bahmani 2012, table 1).
func TestPotential(t *testing.T) {
	if testing.Short() {
		t.Skip("a median of 20 runs")
	}
	points, weights := blobs(3000), slices.Repeat([]float64{1}, 3000)
	for i := range 8 { // far from all others: who draws points evenly misses them
		for f := range points[i] {
			points[i][f] *= 10
		}
	}
	var got, want []float64
	for seed := range uint64(20) {
		got = append(got, potential(points, Cluster(points, 40, seed, 2)))
		centres := plusPlus(points, weights, 40, rand.New(rand.NewPCG(seed, 1)))
		a := newAssignment(points, 1)
		for range moves {
			a.add(centres, 0)
			a.centre(centres)
		}
		want = append(want, potential(points, centres))
	}
	slices.Sort(got)
	slices.Sort(want)
	ratio := (got[9] + got[10]) / (want[9] + want[10])
	t.Logf("median of 20 seeds: %.3f times the potential of k-means++", ratio)
	if ratio > 1.05 {
		t.Errorf("got %.3f times the potential of k-means++, want at most 1.05", ratio)
	}
}

// The centres are the same bits, whoever does the work.
func TestWorkers(t *testing.T) {
	points := blobs(3*perPart + 17)
	want := Cluster(points, 20, 1, 1)
	for _, workers := range []int{2, 3, 8} {
		if got := Cluster(points, 20, 1, workers); !slices.Equal(got, want) {
			t.Errorf("%d workers: got other centres than one", workers)
		}
	}
}

// Fewer points than centres have a centre each, and none have none.
func TestFewPoints(t *testing.T) {
	points := []Point{{1}, {2}, {2}, {3}}
	if got := Cluster(points, 10, 1, 1); len(got) > 3 || potential(points, got) > 1 {
		t.Errorf("got %v", got)
	}
	if got := Cluster(nil, 10, 1, 1); got != nil {
		t.Errorf("no points: got %v", got)
	}
}
