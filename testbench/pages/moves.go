package pages

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
)

// movesNetworks is the number of seeds of TestMoves.
const movesNetworks = 10

// movesRun is the figures of one network.
type movesRun struct {
	hasFirstVerdict     bool // a case proposed the C2 server after a day
	botDays, withTicket int
	innocents           int
	furtherDecisions    int
}

// measureMoves tells the stories of TestMoves. Each takes a process, since a story uses one core.
func measureMoves(ctx context.Context, s Setup) (result, error) {
	dir, err := os.MkdirTemp("", "flowhound-moves-")
	if err != nil {
		return result{}, err
	}
	defer os.RemoveAll(dir)
	program := filepath.Join(dir, "moves.test")
	build := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-o", program, "./cmd/flowhound")
	build.Dir = s.Root
	if said, err := build.CombinedOutput(); err != nil {
		return result{}, fmt.Errorf("build TestMoves: %w\n%s", err, said)
	}
	table := grid{{"flows", "networks with a first verdict", "bot-days with an open ticket", "innocents notified",
		"further decisions in a network: mean", "highest"}}
	for _, view := range []struct{ test, name string }{{"full", "unsampled"}, {"sampled", "1:1000"}} {
		runs, err := tellAllMoves(ctx, program, view.test)
		if err != nil {
			return result{}, err
		}
		table.add(movesRow(view.name, runs)...)
	}
	return result{blocks: []string{table.String()}}, nil
}

// tellAllMoves tells the networks of one subtest, as many at a time as there are cores.
func tellAllMoves(ctx context.Context, program, subtest string) ([]movesRun, error) {
	runs := make([]movesRun, movesNetworks)
	errs := make([]error, movesNetworks)
	cores := make(chan struct{}, runtime.GOMAXPROCS(0))
	var running sync.WaitGroup
	for seed := range runs {
		cores <- struct{}{}
		running.Go(func() {
			defer func() { <-cores }()
			runs[seed], errs[seed] = tellMoves(ctx, program, fmt.Sprintf("^TestMoves$/^%s$/^%d$", subtest, seed))
		})
	}
	running.Wait()
	return runs, errors.Join(errs...)
}

func tellMoves(ctx context.Context, program, pattern string) (movesRun, error) {
	test := exec.CommandContext(ctx, program, "-test.run="+pattern, "-test.timeout=30m")
	test.Env = append(os.Environ(), "FLOWHOUND_MOVES=1")
	said, err := test.CombinedOutput()
	if err != nil {
		return movesRun{}, fmt.Errorf("%s: %w\n%s", pattern, err, said)
	}
	run, err := parseMovesRun(string(said))
	if err != nil {
		return movesRun{}, fmt.Errorf("%s: %w\n%s", pattern, err, said)
	}
	return run, nil
}

// parseMovesRun reads the results of the steps confirm and truth in what a run has printed.
func parseMovesRun(digest string) (run movesRun, err error) {
	const truth = `%d of %d
bot-days with an open ticket: %d of %d (%d %%)
innocents notified: %d
tickets closed while infected: %d of %d
the operator's decisions: %d`
	_, results, _ := strings.Cut(digest, "\nbots notified: ")
	var unused, decisions int
	_, err = fmt.Sscanf(results, truth,
		&unused, &unused, &run.withTicket, &run.botDays, &unused, &run.innocents, &unused, &unused, &decisions)
	if err != nil {
		return movesRun{}, fmt.Errorf("results of the step truth: %w", err)
	}
	run.hasFirstVerdict = !strings.Contains(digest, "\nno case proposes ")
	run.furtherDecisions = decisions
	if run.hasFirstVerdict {
		run.furtherDecisions--
	}
	return run, nil
}

func sumOfMoves(runs []movesRun) (total movesRun) {
	for _, run := range runs {
		total.botDays += run.botDays
		total.withTicket += run.withTicket
		total.innocents += run.innocents
		total.furtherDecisions += run.furtherDecisions
	}
	return total
}

func (r movesRun) share() float64 { return float64(r.withTicket) / float64(r.botDays) }

func movesRow(name string, runs []movesRun) []string {
	total := sumOfMoves(runs)
	var firstVerdicts, mostDecisions int
	for _, run := range runs {
		if run.hasFirstVerdict {
			firstVerdicts++
		}
		mostDecisions = max(mostDecisions, run.furtherDecisions)
	}
	meanDecisions := float64(total.furtherDecisions) / float64(len(runs))
	return []string{
		name,
		outOf(firstVerdicts, len(runs)),
		fmt.Sprintf("%s (%s)", outOf(total.withTicket, total.botDays), percent(total.share())),
		number(total.innocents),
		fmt.Sprintf("%.1f", meanDecisions),
		number(mostDecisions),
	}
}
