package accuracy

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/testbench/rita"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Clocks are found, and harmless servers are not taken for command servers, also when
// little is drawn.
func TestChains(t *testing.T) {
	if testing.Short() {
		t.Skip("measures the tables about beacons")
	}
	rows := 0
	c, err := MeasureChains(t.Context(), ChainConfig{Callers: 36, Harmless: 2000, Stars: 10, Clean: 500, Bots: 30}, func(done int) { rows = done })
	if err != nil || rows != ChainRows {
		t.Fatalf("%d rows of %d, %v", rows, ChainRows, err)
	}
	if fast, slow := c.Beats[0], c.Beats[1]; fast.Day < .9 || slow.Week < .9 {
		t.Errorf("got %+v and %+v, want 0.9 of both", fast, slow)
	}
	for _, row := range c.Stars {
		if row.Found[2] < .8 || row.Harmless > 1 {
			t.Errorf("%s: got %+v, want 0.8 of the servers with 30 bots", row.What, row)
		}
	}
	for day, row := range c.Clean {
		if row.Fans > 0 || row.Company > 0 || day > 0 && row.New >= row.Stars {
			t.Errorf("day %d without bots: got %+v, want no fan, and stars that are known and not in bad company", day+1, row)
		}
	}
	for i, f := range traffic.Families {
		if mails := f.Name == "pushdo" || f.Name == "rustock"; mails != (c.Company[1].Found[i] > .5) {
			t.Errorf("%s: %.2f are found by their company", f.Name, c.Company[1].Found[i])
		}
	}
	var tables strings.Builder
	if err := c.WriteTable(&tables); err != nil || strings.Count(tables.String(), "\n") != rows+13 {
		t.Errorf("%v, got the tables\n%s", err, tables.String())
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
