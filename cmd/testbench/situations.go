package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/lists"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// measureSituations judges the named situations under the named exports, or under all if none is named.
func measureSituations(ctx context.Context, situations, under []string, seed uint64, progress io.Writer) (figures, error) {
	if len(situations) == 0 {
		return nil, errors.New("--situations: want names, or all")
	}
	if slices.Equal(situations, []string{"all"}) {
		situations = nil
	}
	kinds, err := chooseRows(subscriber.Situations, situations, func(k subscriber.Kind) string { return k.Name })
	if err != nil {
		return nil, fmt.Errorf("--situations %w", err)
	}
	exports, err := chooseRows(degrade.Table, under, degrade.Export.String)
	if err != nil {
		return nil, fmt.Errorf("--under %w", err)
	}
	bar := testbench.NewProgress(progress, "measuring", uint64(len(exports)), "exports")
	return lists.MeasureSituations(ctx, lists.Small(kinds, seed), exports, func(done int) { bar.At(uint64(done)) })
}

// chooseRows returns the rows of a table that have one of the names, or all rows if there are no names.
func chooseRows[T any](table []T, names []string, nameOf func(T) string) (chosen []T, err error) {
	var known []string
	for _, row := range table {
		known = append(known, nameOf(row))
		if len(names) == 0 || slices.Contains(names, nameOf(row)) {
			chosen = append(chosen, row)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("%q: want one of these:\n  %s", name, strings.Join(known, "\n  "))
		}
	}
	return chosen, nil
}
