package main

import (
	"context"
	"io"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

// figures are what a command measured: JSON for programs, and tables for people.
type figures interface{ WriteTable(w io.Writer) error }

// measures lets a command measure something and print it.
func measures(cmd *cobra.Command, measure func(ctx context.Context) (figures, error)) *cobra.Command {
	output := cli.AddOutputFlag(cmd)
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		ctx, stop := interruptible(cmd)
		defer stop()
		f, err := measure(ctx)
		if err != nil {
			return err
		}
		return printFigures(cmd, *output, f)
	}
	return cmd
}

// printFigures prints figures in a format.
func printFigures(cmd *cobra.Command, format cli.Format, f figures) error {
	if format == cli.JSON {
		return cli.PrintJSON(cmd.OutOrStdout(), f)
	}
	return f.WriteTable(cmd.OutOrStdout())
}

// interruptible returns a context that Ctrl-C ends. The second one ends the process.
func interruptible(cmd *cobra.Command) (ctx context.Context, stop context.CancelFunc) {
	ctx, stop = signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}
