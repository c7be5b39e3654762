package main

import (
	"errors"
	"fmt"
	"go/version"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"golang.org/x/sys/cpu"
)

// tolerance is the share by which a count may differ from its figure.
const tolerance = 0.02

// allocationSlack is the least difference that counts, in allocations per unit. Timers and the runtime
// allocate a few times in a run, which is more than 2 % of a figure near zero.
const allocationSlack = 0.0002

// row is the cost of one stage of a workload.
type row struct {
	name         string
	units        int     // flow records, links or datagrams
	instructions float64 // per unit
	allocations  float64 // per unit
}

// figures are the content of figuresFile.
type figures struct {
	platform string // see thisPlatform
	rows     []row
}

// thisPlatform names what decides the instructions besides the source, as in "go1.26 linux/amd64 v1 avx2".
// Patch releases of Go share their figures. Valgrind shows the same CPU model on all machines with AVX2.
func thisPlatform() string {
	words := []string{version.Lang(runtime.Version()), runtime.GOOS + "/" + runtime.GOARCH}
	if build, ok := debug.ReadBuildInfo(); ok {
		for _, s := range build.Settings {
			isLevel := s.Key == "GO"+strings.ToUpper(runtime.GOARCH)
			if isLevel {
				words = append(words, s.Value)
			}
		}
	}
	if cpu.X86.HasAVX2 {
		words = append(words, "avx2")
	}
	return strings.Join(words, " ")
}

// String returns the text of figuresFile.
func (f figures) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Written by `%s`. A commit that raises a figure says why.\n", updateCommand)
	fmt.Fprintf(&b, "platform %s\n", f.platform)
	fmt.Fprintf(&b, "%-24s %14s %18s %17s\n", "# stage", "units", "instructions each", "allocations each")
	for _, r := range f.rows {
		fmt.Fprintf(&b, "%-24s %14d %18.1f %17.5f\n", r.name, r.units, r.instructions, r.allocations)
	}
	return b.String()
}

func readFigures(path string) (figures, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return figures{}, err
	}
	f, err := parseFigures(string(text))
	if err != nil {
		return figures{}, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// parseFigures reads what [figures.String] writes.
func parseFigures(text string) (f figures, err error) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if platform, ok := strings.CutPrefix(line, "platform "); ok {
			f.platform = platform
			continue
		}
		var r row
		if _, err := fmt.Sscanln(line, &r.name, &r.units, &r.instructions, &r.allocations); err != nil {
			return figures{}, fmt.Errorf("line %q: %w", line, err)
		}
		f.rows = append(f.rows, r)
	}
	if f.platform == "" {
		return figures{}, errors.New("no line names the platform")
	}
	return f, nil
}

// verdict says how a count relates to its figure.
type verdict string

const (
	same   verdict = "ok"
	higher verdict = "HIGHER"
	lower  verdict = "lower"
)

// judge compares a count with its figure. A difference up to slack never counts.
func judge(count, figure, slack float64) verdict {
	margin := max(tolerance*figure, slack)
	switch {
	case count < figure-margin:
		return lower
	case count <= figure+margin:
		return same
	default: // also what is not a number
		return higher
	}
}

// compare returns a table of the counts beside their figures. The error says that a count is too high, or
// that the figures are those of other stages.
func compare(got, want []row) (report string, err error) {
	sameName := func(a, b row) bool { return a.name == b.name }
	if !slices.EqualFunc(got, want, sameName) {
		return "", fmt.Errorf("%s lists other stages than were counted: run `%s`", figuresFile, updateCommand)
	}
	var b strings.Builder
	seen := map[verdict]bool{}
	line := func(name, what string, count, figure, slack float64) {
		v := judge(count, figure, slack)
		seen[v] = true
		percent := 100 * (count/figure - 1)
		fmt.Fprintf(&b, "%-24s %-12s %10.5g, figure %10.5g %+7.2f %%  %s\n", name, what, count, figure, percent, v)
	}
	for i, g := range got {
		w := want[i]
		line(g.name, "instructions", g.instructions, w.instructions, 0)
		line(g.name, "allocations", g.allocations, w.allocations, allocationSlack)
		if g.units != w.units {
			fmt.Fprintf(&b, "%-24s its input has changed: %d units, and the figures are for %d\n", g.name, g.units, w.units)
		}
	}
	if seen[lower] {
		fmt.Fprintf(&b, "A count is more than %g %% below its figure. Keep the gain: run `%s`.\n", 100*tolerance, updateCommand)
	}
	if seen[higher] {
		const format = "a count is more than %g %% above its figure: remove the cost, or run `%s` and say why in the commit"
		err = fmt.Errorf(format, 100*tolerance, updateCommand)
	}
	return b.String(), err
}
