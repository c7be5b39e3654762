package detector

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/internal/flow"
)

// The dates of the log's slices are off for some epochs, or from then on.
func TestRosterExpiresByADateThatHolds(t *testing.T) {
	const first, slice, day = flow.Slice(6_000_000), 5 * time.Minute, 24 * time.Hour
	f := func(name string, off time.Duration, wrong, epochs flow.Slice, wantKept bool) {
		t.Run(name, func(t *testing.T) {
			end := func(s flow.Slice) time.Time {
				right := time.Unix(0, 0).Add(time.Duration(s) * slice)
				if s >= first && s < first+wrong {
					return right.Add(off)
				}
				return right
			}
			before := roster.At(end(first - 288))
			h := loadedHistory(t, memlog.New())
			h.Cases.Roster = roster.Roster{
				At:      before,
				Records: roster.Records{{Since: before, Until: before}},
				Trend:   []roster.Point{{Time: before, Infected: 1}},
				Board:   roster.Board{{Found: roster.Span{First: before, Last: before}}},
			}
			for s := first; s < first+epochs; s++ {
				e := epochOf(s, 0)
				e.End, e.EndOf = end, end
				if err := h.advance(t.Context(), e, decisions{}); err != nil {
					t.Fatal(err)
				}
			}
			r := h.Cases.Roster
			hasRecord := len(r.Records) == 1 && r.Records[0].Until == before
			hasMark := len(r.Board) == 1 && r.Board[0].Found.Last == before
			hasPoint := r.Trend[0].Time == before
			if hasRecord != wantKept || hasMark != wantKept || hasPoint != wantKept {
				t.Errorf("got %+v, want all kept: %t", r, wantKept)
			}
		})
	}
	f("ahead for an hour", 40*day, 12, 14, true)
	f("behind for an hour", -40*day, 12, 14, true)
	f("6 hours after a downtime", 40*day, 288, 73, false)
}
