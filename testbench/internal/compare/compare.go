// Package compare runs flowhound detect of two builds on the same flows, and lists each host whose result
// differs. It knows the builds only by their command line and their JSON, so either may be an earlier release.
//
//	                       ┌─► old build ─► results ─┐
//	Network ─► flow file ──┤                         ├─► Report
//	                       └─► new build ─► results ─┘
package compare

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// views are the four main exports.
var views = []subscriber.View{
	{Sampling: 1},
	{Sampling: 1, Outbound: true},
	{Sampling: 1000},
	{Sampling: 1000, Outbound: true},
}

// asCaptured stands in place of an export for a file that the builds read as it is.
const asCaptured = "as captured"

// Builds are the paths of two flowhound binaries.
type Builds struct{ Old, New string }

// Compare returns the differences in all exports of a network, by host.
func (b Builds) Compare(ctx context.Context, n Network) ([]Difference, error) {
	dir, err := os.MkdirTemp("", "flowhound-compare")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	flags, err := n.writeSettings(dir)
	if err != nil {
		return nil, err
	}
	files, err := n.writeExports(dir)
	if err != nil {
		return nil, err
	}
	var all []Difference
	for _, file := range files {
		before, after, err := b.detect(ctx, file.path, flags)
		if err != nil {
			return nil, fmt.Errorf("%s [%s]: %w", n.Name, file.export, err)
		}
		all = append(all, n.differences(file.export, before, after)...)
	}
	slices.SortStableFunc(all, func(a, b Difference) int { return a.Address.Compare(b.Address) })
	return all, nil
}

// detect runs both builds side by side.
func (b Builds) detect(ctx context.Context, file string, flags []string) (before, after results, err error) {
	var oldErr, newErr error
	var running sync.WaitGroup
	running.Go(func() { before, oldErr = detect(ctx, b.Old, file, flags) })
	running.Go(func() { after, newErr = detect(ctx, b.New, file, flags) })
	running.Wait()
	return before, after, cmp.Or(ctx.Err(), oldErr, newErr)
}

// differences returns the customers whose results differ in one export, in no order.
func (n Network) differences(export string, before, after results) (all []Difference) {
	named := maps.Clone(before)
	maps.Copy(named, after)
	for host := range named {
		if !n.IsCustomer(host) { // a server or a peer in a case
			continue
		}
		if before[host].equals(after[host]) {
			continue
		}
		label := n.Truth.Of(host)
		d := Difference{
			Network: n.Name, Export: export,
			Host: cmp.Or(label.Name, host.String()), Address: host, IsBot: label.Class == truth.Bot,
			Old: before[host], New: after[host],
		}
		d.Change = d.judge()
		all = append(all, d)
	}
	return all
}
