package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// steadyRuntime turns off what the Go runtime does by the clock or by the number of cores. Collections
// that the code asks for still run, and are counted. ERMS and FSRM select REP MOVSB for large copies,
// which valgrind counts as one instruction a byte.
var steadyRuntime = []string{
	"GOGC=off",
	"GOMEMLIMIT=off",
	"GOMAXPROCS=1",
	"GODEBUG=asyncpreemptoff=1,cpu.erms=off,cpu.fsrm=off",
}

// countAll returns a row for each stage of each workload.
func countAll(ctx context.Context) ([]row, error) {
	dir, err := os.MkdirTemp("", "flowhound-cost-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	rows, err := concurrently(len(workloads), func(i int) ([]row, error) { return workloads[i].count(ctx, dir) })
	return slices.Concat(rows...), err
}

// count returns a row for each stage. Cachegrind counts whole processes, so the instructions of a stage
// are the difference between a process that ends after it and one that ends before it.
func (w workload) count(ctx context.Context, dir string) ([]row, error) {
	input, err := w.draw(ctx)
	if err != nil {
		return nil, fmt.Errorf("draw the input of %s: %w", w.name, err)
	}
	if err := save(w.inputFile(dir), input); err != nil {
		return nil, err
	}
	totals, err := concurrently(len(w.stages)+1, func(n int) (int64, error) { return w.instructions(ctx, dir, n) })
	if err != nil {
		return nil, err
	}
	rows, err := w.allocations(ctx, dir)
	if err != nil {
		return nil, err
	}
	for i := range rows {
		rows[i].instructions = float64(totals[i+1]-totals[i]) / float64(rows[i].units)
	}
	return rows, nil
}

// instructions counts a process that runs the set-up and the first n stages.
func (w workload) instructions(ctx context.Context, dir string, n int) (int64, error) {
	profile := filepath.Join(dir, fmt.Sprintf("%s.%d.out", w.name, n))
	// Valgrind runs one thread at a time. Without fair scheduling, one that spins can starve the others.
	valgrind := []string{"valgrind", "--tool=cachegrind", "--cache-sim=no", "--fair-sched=yes", "--cachegrind-out-file=" + profile}
	if _, err := w.process(ctx, valgrind, dir, n); err != nil {
		return 0, err
	}
	return readInstructions(profile)
}

// allocations returns a row without instructions for each stage. It needs no valgrind.
func (w workload) allocations(ctx context.Context, dir string) ([]row, error) {
	rows := make([]row, len(w.stages))
	for range w.samples {
		output, err := w.process(ctx, nil, dir, len(w.stages))
		if err != nil {
			return nil, err
		}
		lines := bytes.NewReader(output)
		for i, name := range w.stages {
			r := &rows[i]
			r.name = name
			var allocations float64
			if _, err := fmt.Fscanln(lines, &r.units, &allocations); err != nil {
				return nil, fmt.Errorf("%s printed %q: %w", w.name, output, err)
			}
			if r.units == 0 {
				return nil, fmt.Errorf("%s: no units", name)
			}
			r.allocations += allocations / float64(r.units*w.samples)
		}
	}
	return rows, nil
}

// process calls [runStages] in a process of its own, under a wrapper unless that is nil, and returns
// what it prints.
func (w workload) process(ctx context.Context, wrapper []string, dir string, n int) ([]byte, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	args := slices.Concat(wrapper, []string{self, "-workload", w.name, "-dir", dir, "-stages", strconv.Itoa(n)})
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Env = append(os.Environ(), steadyRuntime...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("workload %s: %w\n%s", w.name, err, &stderr)
	}
	return output, nil
}

// readInstructions returns the total of a file that cachegrind wrote.
func readInstructions(path string) (instructions int64, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	_, summary, _ := strings.Cut(string(text), "\nsummary:")
	if _, err := fmt.Sscan(summary, &instructions); err != nil {
		return 0, fmt.Errorf("summary of %s: %w", path, err)
	}
	return instructions, nil
}

// concurrently returns f(0) … f(n-1), and all their errors.
func concurrently[T any](n int, f func(int) (T, error)) ([]T, error) {
	results := make([]T, n)
	errs := make([]error, n)
	var wait sync.WaitGroup
	for i := range n {
		wait.Go(func() { results[i], errs[i] = f(i) })
	}
	wait.Wait()
	return results, errors.Join(errs...)
}
