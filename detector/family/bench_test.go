package family

import (
	"runtime"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// BenchmarkBotScanner measures each stage of the paper on a day of subscribers. With
// -cpu 1,2 it shows what a second core gains.
func BenchmarkBotScanner(b *testing.B) {
	records := slices.Collect(traffic.Subscribers{Hosts: 3000, Bots: 40, Seed: 1}.Records(0))
	chains := build(records)
	all, hosts := chains.habits(2), chains.Hosts(2)
	points := make([]Point, len(hosts))
	for i := range hosts {
		points[i] = hosts[i].Point
	}
	points = scaled(points)
	workers := runtime.GOMAXPROCS(0)
	stage := func(name string, f func()) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				f()
			}
		})
	}
	stage("SparkG", func() { build(records).habits(workers) })
	stage("SparkNG", func() { eachHost(all, hosts, workers, (*habits).inGraph) })
	stage("SparkAC", func() { eachHost(all, hosts, workers, (*habits).inChains) })
	stage("kmeans", func() { Cluster(points, 50, 1, workers) })
}

func build(records []flow.Record) *Chains {
	c := NewChains()
	for some := range slices.Chunk(records, 1<<14) {
		c.AddAll(some, runtime.GOMAXPROCS(0))
	}
	return c
}
