package accuracy

import (
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/testbench/rita"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Beacons are found, also when little is drawn.
func TestBeats(t *testing.T) {
	if testing.Short() {
		t.Skip("measures the table about beacons")
	}
	rows, err := MeasureBeats(t.Context(), 36, 2000, func() {})
	if err != nil {
		t.Fatal(err)
	}
	if fast, slow := rows[0], rows[1]; fast.Day < .9 || slow.Week < .9 {
		t.Errorf("got %+v and %+v, want 0.9 of both", fast, slow)
	}
}

// C2 servers are found by their shared beacon, and harmless servers are not taken for them.
func TestStars(t *testing.T) {
	if testing.Short() {
		t.Skip("judges 2,000 servers for each row")
	}
	rows, err := MeasureStars(t.Context(), 10, 2000, func() {})
	if err != nil || len(rows) != len(stars) {
		t.Fatalf("%d rows of %d, %v", len(rows), len(stars), err)
	}
	for _, row := range rows {
		if row.Found[2] < .8 || row.Harmless > 1 {
			t.Errorf("%s: got %+v, want 0.8 of the servers with 30 bots", row.What, row)
		}
	}
}

// The beacons of harmless subscribers raise no alarm once their servers are known.
func TestClean(t *testing.T) {
	if testing.Short() {
		t.Skip("replays days of 500 subscribers")
	}
	rows, err := MeasureClean(t.Context(), 500)
	if err != nil {
		t.Fatal(err)
	}
	for day, row := range rows {
		if row.Fans > 0 || row.Company > 0 || day > 0 && row.New >= row.Stars {
			t.Errorf("day %d without bots: got %+v, want no fan, and stars that are known and not in bad company", day+1, row)
		}
	}
}

// The beacon to a known server is found if its bots also send spam.
func TestCompany(t *testing.T) {
	if testing.Short() {
		t.Skip("replays days with bots of each family")
	}
	rows, err := MeasureCompany(t.Context(), 50, 30)
	if err != nil {
		t.Fatal(err)
	}
	for i, f := range traffic.Families {
		if mails := f.Name == "pushdo" || f.Name == "rustock"; mails != (rows[1].Found[i] > .5) {
			t.Errorf("%s: %.2f are found by their company", f.Name, rows[1].Found[i])
		}
	}
}

// A clock that nothing disturbs has RITA's full score. What is rare or random has less.
func TestRITA(t *testing.T) {
	f := func(c Caller, least, most float64) {
		t.Helper()
		var calls []rita.Call
		for _, x := range c.Contacts(1, rand.New(rand.NewPCG(1, 0))) {
			calls = append(calls, rita.Call{At: x.FirstMS / 1000, Bytes: x.Out.Bytes})
		}
		if got := rita.Score(calls, firstDay, firstDay+daySeconds); got < least || got > most {
			t.Errorf("%+v: got %.3f, want %.2f to %.2f", c, got, least, most)
		}
	}
	f(Caller{Period: 600, Sampling: 1, Hours: 24}, .99, 1)
	f(Caller{Period: 600, Jitter: 1, Sampling: 1, Hours: 24}, .4, .85)
	f(Caller{Period: 600, Sampling: 1, Hours: 2}, .4, .6)
	f(Caller{Period: 30_000, Sampling: 1, Hours: 24}, 0, 0)
}
