package rank

import (
	"flag"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
)

var benchHosts = flag.Int("hosts", 1<<20, "hosts of the benchmarks' graph; BotCloud's operator had 16000000")

// benchLinks returns an operator's links: one of twenty hosts is a customer,
// with a Pareto activity; the others are leaves of one customer, and one of
// ten is a server too, with a Zipf popularity. Nine of ten links are answered.
// There are 3.5 links per host, and numbers are scrambled as pseudonyms are.
func benchLinks(hosts int) (src, dst []uint32) {
	rng := rand.New(rand.NewPCG(1, 1))
	name := make([]uint32, hosts)
	for x := range name {
		name[x] = uint32(x)
	}
	rng.Shuffle(hosts, func(i, j int) { name[i], name[j] = name[j], name[i] })
	customers, servers := hosts/20, hosts/10
	// Popular customers and servers have low numbers before the scrambling.
	customer := func() uint32 { return name[int(float64(customers)*math.Pow(rng.Float64(), 3))] }
	server := func() uint32 {
		return name[customers+int(math.Exp(rng.Float64()*math.Log(float64(servers))))-1]
	}
	link := func(x, y uint32) {
		src, dst = append(src, x), append(dst, y)
		if rng.IntN(10) > 0 {
			src, dst = append(src, y), append(dst, x)
		}
	}
	for x := customers; x < hosts; x++ {
		link(customer(), name[x])
	}
	for len(src) < hosts*57/16 {
		link(name[rng.IntN(customers)], server())
	}
	return src, dst
}

var benchView = sync.OnceValue(func() *graph.View {
	src, dst := benchLinks(*benchHosts)
	return graph.FromLinks(*benchHosts, src, dst)
})

// cpuSeconds returns the processor time of the process so far. It says more
// than the clock on a busy machine.
func cpuSeconds(b *testing.B) float64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return float64(u.Utime.Sec+u.Stime.Sec) + float64(u.Utime.Usec+u.Stime.Usec)/1e6
}

// supersteps ranks a view and returns what comes before the first superstep, and the middle
// of the supersteps' times.
func supersteps(b *testing.B, v *graph.View, p Params) (before, each time.Duration) {
	var took []time.Duration
	begin := time.Now()
	_, err := Together(v, p, &round.Ring{Exchange: func(out [][]byte) ([][]byte, error) {
		took, begin = append(took, time.Since(begin)), time.Now()
		return out, nil
	}})
	if err != nil {
		b.Fatal(err)
	}
	before = took[0]
	slices.Sort(took)
	return before, took[len(took)/2]
}

// BenchmarkWeights ranks by two weights at once, and compares with one.
func BenchmarkWeights(b *testing.B) {
	v := benchView()
	p := Params{Damping: 0.5, Iterations: 10}
	var cpu [2]float64
	var took [2]time.Duration
	for b.Loop() {
		for i, weights := range [][]Weight{{{}}, {{}, {[]graph.Vertex{1, 2, 3}, 1}}} {
			p.Weights = weights
			begin := cpuSeconds(b)
			_, took[i] = supersteps(b, v, p)
			cpu[i] += cpuSeconds(b) - begin
		}
		b.ReportMetric(took[0].Seconds()*1e3, "ms/one")
		b.ReportMetric(took[1].Seconds()*1e3, "ms/two")
		b.ReportMetric(took[1].Seconds()/took[0].Seconds(), "two/one")
	}
	b.ReportMetric(cpu[1]/cpu[0], "cpu-two/one")
}

// BenchmarkSuperstep ranks clients and servers, with and without what comes before
// the first superstep.
func BenchmarkSuperstep(b *testing.B) {
	v := benchView()
	b.ReportAllocs()
	for b.Loop() {
		before, each := supersteps(b, v, Params{Damping: 0.5, Iterations: 10, Tolerance: 1e-5})
		b.ReportMetric(before.Seconds()*1e3, "ms/prepare")
		b.ReportMetric(each.Seconds()*1e3, "ms/superstep")
	}
	b.ReportMetric(float64(v.Links()), "links")
}
