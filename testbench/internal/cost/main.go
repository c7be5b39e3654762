// Command cost counts the instructions and heap allocations of the collector per flow record, of an
// epoch per link, and of the decoder per hostile datagram. It fails if one is more than 2 % above its
// figure in .ci/cost.txt. It times nothing, so other load on the machine does not change the result. It
// does not see the kernel, the contact log's server, the background garbage collector, cache misses or
// lock contention.
//
//	make cost
//	make cost ARGS=-update
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

// figuresFile is relative to the repository's root.
const figuresFile = ".ci/cost.txt"

// updateCommand rewrites figuresFile.
const updateCommand = "make cost ARGS=-update"

func main() {
	update := flag.Bool("update", false, "write the counts to "+figuresFile)
	name := flag.String("workload", "", "only run the workload of this `name`, as the command does under valgrind")
	dir := flag.String("dir", "", "with -workload: the `directory` of the inputs")
	stages := flag.Int("stages", 0, "with -workload: the `number` of stages to run after the set-up")
	flag.Parse()

	var err error
	if *name != "" {
		err = runStages(*name, *dir, *stages)
	} else {
		err = guard(*update)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "cost:", err)
		os.Exit(1)
	}
}

// guard counts all workloads. It compares the counts with the figures, or writes them as the new ones.
func guard(update bool) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	required := update || os.Getenv("FLOWHOUND_REQUIRE_TOOLS") != ""
	if _, err := exec.LookPath("valgrind"); err != nil {
		return skip(required, "valgrind is not installed; make deps installs it")
	}
	if update {
		return rewrite(ctx)
	}
	want, err := readFigures(figuresFile)
	if err != nil {
		return err
	}
	if here := thisPlatform(); here != want.platform {
		const format = "the figures are for %q, and this is %q; if CI has moved to that, run `%s` in a commit of its own"
		return skip(required, fmt.Sprintf(format, want.platform, here, updateCommand))
	}
	got, err := countAll(ctx)
	if err != nil {
		return err
	}
	report, err := compare(got, want.rows)
	fmt.Print(report)
	return err
}

// skip says why nothing is counted. That is an error where the guard is required, as in CI.
func skip(required bool, why string) error {
	if required {
		return errors.New(why)
	}
	fmt.Println("SKIP cost:", why)
	return nil
}

// rewrite replaces the figures by the counts of this tree.
func rewrite(ctx context.Context) error {
	rows, err := countAll(ctx)
	if err != nil {
		return err
	}
	text := figures{platform: thisPlatform(), rows: rows}.String()
	fmt.Print(text)
	return os.WriteFile(figuresFile, []byte(text), 0o644)
}
