package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench/pages"
)

// defaultData is the folder of the test data, as peer.Data finds it from the root of a checkout.
const defaultData = "../shared"

func newFiguresCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "figures [PAGE|TABLE]...",
		Short: "measure the figures of the README and the docs, and write them into these pages",
		Long: `Measures the tables of docs/accuracy.md and docs/performance.md, and their rows in README.md.
Each table is written between its markers as soon as it is measured. Without arguments it measures
all tables but "regional", "million" and "trial", which takes over an hour on two cores. Each of
those three takes up to half an hour more, and is measured only if it is named. Each needs 8 GiB
of memory, and "trial" 12 GiB. Run it in the root of a checkout.

Measure the page "performance" as root, which allows large receive buffers, on an idle machine.
It needs nfcapd. The real captures are in the folder that FLOWHOUND_DATA names, by default in
` + defaultData + `. If an input is missing, its tables stay as they are, and the command fails at the end.

The pages and their tables are:

` + tableNames(pages.Accuracy) + "\n" + tableNames(pages.Performance),
		Example: "  testbench figures\n  testbench figures performance\n  testbench figures hosts networks",
	}
	program := cmd.Flags().String("program", "bin/flowhound", "`path` of flowhound")
	cmd.RunE = func(cmd *cobra.Command, names []string) error {
		tables, err := pages.Select(names)
		if err != nil {
			return err
		}
		self, err := os.Executable()
		if err != nil {
			return fmt.Errorf("figures: %w", err)
		}
		ctx, stop := interruptible(cmd)
		defer stop()
		if len(tables) > 1 {
			return updateApart(ctx, cmd, tables, self, *program)
		}
		setup := pages.Setup{Root: ".", Data: dataFolder(), Program: *program, Receiver: []string{self, "receive"}}
		return updateHere(ctx, cmd, tables[0], setup)
	}
	return cmd
}

func dataFolder() string {
	if named := os.Getenv("FLOWHOUND_DATA"); named != "" {
		return named
	}
	return defaultData
}

// tableNames returns a line of the help with the tables of a page.
func tableNames(page string) string {
	var names []string
	for _, t := range pages.Tables {
		if t.Page == page {
			names = append(names, t.Name)
		}
	}
	return fmt.Sprintf("  %-12s %s", page, strings.Join(names, " "))
}

// updateHere measures and writes a table in this process.
func updateHere(ctx context.Context, cmd *cobra.Command, t pages.Table, s pages.Setup) error {
	cmd.PrintErrf("%s: measuring\n", t.Name)
	begun := time.Now()
	if err := t.Update(ctx, s); err != nil {
		return fmt.Errorf("table %s: %w", t.Name, err)
	}
	cmd.PrintErrf("%s: written after %v\n", t.Name, time.Since(begun).Round(time.Second))
	return nil
}

// updateApart runs this command once for each table, so that the memory and the garbage collector's
// settings of one measurement do not show in the next. It goes on after a table that fails.
func updateApart(ctx context.Context, cmd *cobra.Command, tables []pages.Table, self, program string) error {
	var failed []string
	for _, t := range tables {
		child := exec.CommandContext(ctx, self, "figures", "--program", program, t.Name)
		child.Stderr = cmd.ErrOrStderr()
		child.Cancel = func() error { return child.Process.Signal(syscall.SIGTERM) } // it has processes of its own to stop
		err := child.Run()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			failed = append(failed, fmt.Sprintf("%s (%v)", t.Name, err))
		}
	}
	if len(failed) > 0 {
		return fmt.Errorf("tables that were not updated: %s", strings.Join(failed, ", "))
	}
	return nil
}
