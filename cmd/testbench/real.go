package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/flowhound/flowhound/testbench/field"
	"github.com/flowhound/flowhound/testbench/lists"
)

// measureReal measures the tables about real traffic.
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

func hasTruthFile(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, lists.TruthFile))
	return dir != "" && err == nil
}

// measureHosts measures the table about real hosts.
func measureHosts(ctx context.Context, c lists.RealConfig, views []string) (f figures, err error) {
	if c.Views, err = parseViews(views); err != nil {
		return nil, err
	}
	return lists.MeasureReal(ctx, c)
}
