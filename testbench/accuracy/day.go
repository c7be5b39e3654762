package accuracy

import (
	"cmp"
	"context"
	"slices"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// day returns the flow records of a day of subscribers.
func day(ctx context.Context, s traffic.Subscribers) replay.Source {
	return func(add func([]flow.Record) error) error {
		one := make([]flow.Record, 1)
		for one[0] = range s.Records(firstDay * 1000) {
			if err := cmp.Or(add(one), ctx.Err()); err != nil {
				return err
			}
		}
		return nil
	}
}

// window returns a day of subscribers as the detector sees it.
func window(ctx context.Context, s traffic.Subscribers) (epoch.Window, error) {
	r, err := replay.Run(replay.Config{}, day(ctx, s))
	return r.Window, err
}

// judge lets the detector judge a window. Usual says which servers were called on a clock
// before; without it every star counts.
func judge(w epoch.Window, usual func(server flow.Host) bool) *truth.Report {
	w.Usual = usual
	said, err := truth.Analyse(w, truth.Replayed)
	if err != nil {
		panic("BUG: only others can fail: " + err.Error())
	}
	return said
}

// always says that a clock around a server is nothing new.
func always(flow.Host) bool { return true }

// onClocks returns the stars and fans of an epoch.
func onClocks(said *truth.Report) []truth.Case {
	return slices.DeleteFunc(slices.Clone(said.Cases), func(c truth.Case) bool { return !c.Beacon })
}
