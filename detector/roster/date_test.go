package roster

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/steady"
)

func TestEvidenceOfAWrongDateExpires(t *testing.T) {
	const begin, wrong = Time(1_800_000_000), Time(1_800_000_000 + 40*day)
	ahead := steady.Date{Now: wrong.UTC(), Expiry: begin.UTC(), Latest: wrong.UTC()}
	r := Roster{}.Advance(ahead, time.Hour, []Record{{Last: wrong}}, []News{{Mark: Mark{Found: Span{wrong, wrong}}}})
	f := func(now Time, records, marks int) {
		t.Helper()
		r = r.Advance(steady.Date{Now: now.UTC(), Expiry: now.UTC(), Latest: now.UTC()}, time.Hour, nil, nil)
		if len(r.Records) != records || len(r.Board) != marks {
			t.Errorf("after %d s: got %+v, want %d records and %d marks", now-begin, r, records, marks)
		}
	}
	f(begin+300, 1, 1)
	f(begin+8*day, 0, 1)
	f(begin+31*day, 0, 0)
}
