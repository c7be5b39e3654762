package main

import (
	"bufio"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
)

// workload is a fixed amount of work: a set-up that is not counted, and stages that are.
type workload struct {
	name string
	// stages are the names of their figures.
	stages []string
	// samples is the number of processes over which the allocations are averaged.
	samples int
	// draw generates the input. It does not run under valgrind.
	draw func(ctx context.Context) (input any, err error)
	// setUp reads the input from a file, and returns the stages. It may write into dir.
	setUp func(input, dir string) ([]stage, error)
}

// stage does its work after the stages before it, and returns its number of flow records, links or datagrams.
type stage func() (units int, err error)

// collectorSamples evens out the random keys and hash seeds of a collector. The allocations of single
// processes differ by up to 1 %.
const collectorSamples = 9

var workloads = []workload{
	{
		name:    "ordinary",
		stages:  []string{"collector-ordinary"},
		samples: collectorSamples,
		draw:    func(context.Context) (any, error) { return drawOrdinary(ordinaryHosts) },
		setUp:   setUpCollector,
	},
	{
		name:    "edge",
		stages:  []string{"collector-edge"},
		samples: collectorSamples,
		draw:    func(context.Context) (any, error) { return drawEdge(edgeSubscribers) },
		setUp:   setUpCollector,
	},
	{
		name:    "epoch",
		stages:  []string{"epoch-with-search", "epoch-between-searches"},
		samples: 1,
		draw:    func(ctx context.Context) (any, error) { return drawWindow(ctx, windowSubscribers) },
		setUp:   setUpEpochs,
	},
	{
		name:    "bombs",
		stages:  []string{"decoder-bombs"},
		samples: 1,
		draw:    drawBombs,
		setUp:   setUpBombs,
	},
}

// inputFile returns the path of the workload's input.
func (w workload) inputFile(dir string) string { return filepath.Join(dir, w.name+".gob") }

// runStages sets a workload up and runs its first n stages. It prints the units and the allocations of
// each on a line.
func runStages(name, dir string, n int) error {
	i := slices.IndexFunc(workloads, func(w workload) bool { return w.name == name })
	if i < 0 {
		return fmt.Errorf("workload %q: unknown", name)
	}
	w := workloads[i]
	if n < 0 || n > len(w.stages) {
		return fmt.Errorf("%d stages: want 0 to %d", n, len(w.stages))
	}
	own, err := os.MkdirTemp(dir, name)
	if err != nil {
		return err
	}
	stages, err := w.setUp(w.inputFile(dir), own)
	if err != nil {
		return err
	}
	for _, run := range stages[:n] {
		before := mallocs()
		units, err := run()
		if err != nil {
			return err
		}
		fmt.Println(units, mallocs()-before)
	}
	return nil
}

// mallocs returns the number of heap allocations since the process started.
func mallocs() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.Mallocs
}

func save(path string, input any) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	err = gob.NewEncoder(f).Encode(input)
	return errors.Join(err, f.Close())
}

func load(path string, input any) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return gob.NewDecoder(bufio.NewReader(f)).Decode(input)
}
