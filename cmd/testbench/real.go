package main

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/flowhound/flowhound/testbench/field"
)

// measureReal measures the tables of docs/accuracy.md about real traffic.
func measureReal(ctx context.Context, c field.Config, progress io.Writer) (results field.Results, err error) {
	if c.Temp, err = os.MkdirTemp("", "flowhound-real-"); err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(c.Temp) }()
	if c.Program, err = field.Build(ctx, c.Temp); err != nil {
		return nil, err
	}
	err = field.Measure(ctx, c, func(r field.Result) {
		_, _ = fmt.Fprintln(progress, "measured:", r) // it stops nothing if nobody reads it
		results = append(results, r)
	})
	return results, err
}
