package accuracy

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/roc"
	"github.com/flowhound/flowhound/internal/parallel"
	"github.com/flowhound/flowhound/testbench/rita"
)

// BeatRow says how many callers on a clock are found by their beat alone, if as many
// harmless pairs as [FalsePairs] are taken for one.
type BeatRow struct {
	What  string  `json:"callers"`
	Day   float64 `json:"found_after_a_day"`
	Week  float64 `json:"found_after_a_week"`
	RITA  float64 `json:"found_by_rita"` // by its formula, after a day
	Least float64 `json:"target,omitempty"`
}

// FalsePairs is the share of harmless pairs that may score as high as one that is found.
const FalsePairs = 2e-4

// MeasureBeats judges so many callers of each row among so many harmless ones. It calls
// done after each row.
func MeasureBeats(ctx context.Context, callers, harmless int, done func()) (rows []BeatRow, err error) {
	others := judgeAll(harmless, 1, func(_ int, r *rand.Rand) Caller { return decoy(r) })
	for _, c := range beats() {
		own := judgeAll(callers, 2, func(i int, _ *rand.Rand) Caller { return c.of[i%len(c.of)] })
		row, truth := BeatRow{What: c.what, Least: c.least}, make([]bool, callers+harmless)
		for i := range callers {
			truth[i] = true
		}
		for column, share := range []*float64{&row.Day, &row.Week, &row.RITA} {
			var scores []float64
			for _, m := range slices.Concat(own, others) {
				scores = append(scores, m[column])
			}
			*share = roc.New(scores, truth).TPRAt(FalsePairs)
		}
		if rows = append(rows, row); ctx.Err() != nil {
			return nil, ctx.Err()
		}
		done()
	}
	return rows, nil
}

// clocks are the callers of a row, of which as many are drawn each.
type clocks struct {
	what  string
	least float64
	of    []Caller
}

// beats are the rows of the table. Those of the first have all of the jitters and losses.
func beats() (rows []clocks) {
	for _, of := range []struct {
		what    string
		least   float64
		periods []float64
	}{
		{"every 1 to 10 minutes", .98, []float64{60, 300, 600}},
		{"every 15 to 60 minutes", .8, []float64{900, 1800, 3600}},
		{"every 4 hours", 0, []float64{14_400}},
	} {
		row := clocks{what: of.what, least: of.least}
		for _, period := range of.periods {
			for _, jitter := range []float64{0, .1, .3, .5} {
				for _, lost := range []float64{0, .1, .2} {
					row.of = append(row.of, Caller{Period: period, Jitter: jitter, Lost: lost, Sampling: 1, Hours: 24})
				}
			}
		}
		rows = append(rows, row)
	}
	office := clocks{what: "every 5 or 30 minutes, 10 hours a day"}
	for _, period := range []float64{300, 1800} {
		office.of = append(office.of, Caller{Period: period, Jitter: .1, Sampling: 1, Hours: 10})
	}
	rows = append(rows, office)
	for _, sampling := range []int{10, 100, 1000} {
		rows = append(rows, clocks{what: fmt.Sprintf("every 5 minutes, sampled 1:%d", sampling), of: []Caller{{Period: 300, Jitter: .1, Sampling: sampling, Hours: 24}}})
	}
	return append(rows, clocks{what: "harmless clocks", of: harmlessClocks})
}

// harmlessClocks are programs that call their servers on a clock. The figures are assumed.
var harmlessClocks = []Caller{
	{Period: 1024, Jitter: .02, Sampling: 1, Hours: 24},             // time
	{Period: 300, Jitter: .02, Sampling: 1, Hours: 10, Sizes: .5},   // mail
	{Period: 14_400, Jitter: .25, Sampling: 1, Hours: 12, Sizes: 1}, // updates
	{Period: 60, Jitter: .01, Sampling: 1, Hours: 24},               // monitoring
	{Period: 900, Jitter: .1, Sampling: 1, Hours: 24, Sizes: .2},    // the cloud of a device
}

// decoy returns a harmless caller without a clock of its own: it calls at random, its
// user visits at random and calls some times, or a page asks on a clock while it is open.
func decoy(r *rand.Rand) Caller {
	c := Caller{Period: 60 * math.Pow(240, r.Float64()), Jitter: 1, Sampling: 1, Hours: 4 + r.IntN(21), Sizes: float64(r.IntN(2))}
	switch r.IntN(10) {
	case 0:
		c.Period, c.Jitter, c.Hours, c.Idle = 30+300*r.Float64(), .3*r.Float64(), 1, 7+r.IntN(16)
	case 1, 2, 3, 4:
		c.Together = 2 + r.IntN(20)
		c.Period *= float64(c.Together)
	}
	return c
}

// marks are what one caller gets, by the columns of a [BeatRow].
type marks [3]float64

// judge draws a week of a caller and scores it.
func (c Caller) judge(r *rand.Rand) (m marks) {
	calls, first := c.Contacts(7, r), 0
	var s chain.State
	var day []rita.Call
	for i := range calls {
		if calls[i].FirstMS < 1000*(firstDay+daySeconds) {
			first = i + 1
			day = append(day, rita.Call{At: calls[i].FirstMS / 1000, Bytes: calls[i].Out.Bytes})
		}
		if call, ok := chain.CallOf(&calls[i]); ok {
			s.Add(call)
		}
		if first == i+1 {
			m[0] = s.Beat(c.on(s)).Score
		}
	}
	m[1], m[2] = s.Beat(c.on(s)).Score, rita.Score(day, firstDay, firstDay+daySeconds)
	return m
}

// on returns the hours in which the caller does anything: idle ones are those in which
// it does not call this server.
func (c Caller) on(s chain.State) chain.Hours {
	on, more := s.Hours(), c.Idle
	for hour := 0; hour < 24 && more > 0; hour++ {
		if on>>hour&1 == 0 {
			on |= 1 << hour
			more--
		}
	}
	return on
}

// judgeAll judges n callers.
func judgeAll(n int, seed uint64, of func(i int, r *rand.Rand) Caller) []marks {
	all := make([]marks, n)
	parallel.For(n, runtime.GOMAXPROCS(0), func(_, i int) {
		r := rand.New(rand.NewPCG(seed, uint64(i)))
		all[i] = of(i, r).judge(r)
	})
	return all
}
