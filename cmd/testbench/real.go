package main

import (
	"context"

	"github.com/flowhound/flowhound/testbench/lists"
)

// measureHosts measures the table about real hosts.
func measureHosts(ctx context.Context, c lists.RealConfig, views []string) (f figures, err error) {
	if c.Views, err = parseViews(views); err != nil {
		return nil, err
	}
	return lists.MeasureReal(ctx, c)
}
