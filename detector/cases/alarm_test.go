package cases

import (
	"fmt"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A person is called to a case by what two rankings in a row say, until somebody judged it or
// it was less sure for a day.
func TestCalls(t *testing.T) {
	c := New(day)
	f := func(words string, want finding.Level, said bool) {
		t.Helper()
		epoch(c, words)
		saved := c.Save()
		if c = New(day); c.Restore(saved) != nil {
			t.Fatalf("a checkpoint that does not load: %s", saved)
		}
		if level, ok := c.Calls(c.Find(1)); level != want || ok != said {
			t.Errorf("slice %d, %q: got %s %v, want %s %v", c.At, words, level, ok, want, said)
		}
	}
	judge := func(is, reason string) {
		t.Helper()
		if err := c.Judge(c.Judged+1, wire.Verdict{Case: 1, Is: is, Reason: reason}); err != nil {
			t.Fatal(err)
		}
	}
	f("abcd", finding.Harmless, true)
	f("abcd", finding.Unclear, true)
	f("Abcd", finding.Unclear, true) // a known bot in one ranking
	f("abcd", finding.Unclear, true)
	f("Abcd", finding.Unclear, true)
	f("Abcd", finding.Likely, true)
	for range day - 1 {
		f("abcd", finding.Likely, true) // its known bot is none any more
	}
	f("abcd", finding.Unclear, true)

	judge(Harmless, "mistake")
	f("abcd", finding.Harmless, true)
	judge(Open, "")
	f("abcd", finding.Unclear, true)
	f("", finding.Harmless, false) // gone, and may come back
	f("abcd", finding.Unclear, true)
	f("", finding.Harmless, false)
	f("abcdefg", finding.Unclear, true)
	judge(Botnet, "")
	f("", finding.Harmless, true) // gone, but somebody judged it
	c.At += day
	f("", finding.Harmless, false)
}

// Who was there when a person confirmed a botnet is not new, and who came back neither.
func TestJoinedConfirmed(t *testing.T) {
	c := New(day)
	f := func(words string, want int) {
		t.Helper()
		epoch(c, words)
		if got := c.JoinedConfirmed(c.Find(1)); got != want {
			t.Errorf("slice %d, %q: got %d new hosts, want %d", c.At, words, got, want)
		}
	}
	f("abcd", 4)
	f("abcd", 4)
	if err := c.Judge(1, wire.Verdict{Case: 1, Is: Botnet}); err != nil {
		t.Fatal(err)
	}
	f("abcd", 0)
	f("abcef", 2)
	f("abcdefg", 3)
	c.At += day - 2
	f("abcdefg", 1)
}

// A botnet that merges into another case calls a person to that one, unless it is a confirmed
// botnet itself.
func TestMergeKeepsAlarm(t *testing.T) {
	f := func(small, smallIs, swarmIs string, want finding.Level) {
		t.Helper()
		c := New(day)
		step := func(swarm string, others ...Group) {
			g := group(swarm)
			g.Bulk = .9 // it looks like file sharing
			var seeds []flow.Host
			if len(others) > 0 && small == "known bot" {
				seeds = append(seeds, host('x'))
			}
			c.Step(c.At+1, append([]Group{g}, others...), seeds)
		}
		other := group("xyz")
		if small == "file sharing" {
			other.Bulk = .9
		}
		step("abcdefgh", other)
		step("abcdefgh", other)
		for i, is := range []string{swarmIs, smallIs} {
			v := wire.Verdict{Case: uint32(i + 1), Is: is, Reason: map[string]string{Harmless: "mistake"}[is]}
			if err := c.Judge(c.Judged+1, v); err != nil && is != Open {
				t.Fatal(err)
			}
		}
		for range 3 {
			step("abcdefghxyz")
			if got, ok := c.Calls(c.Find(1)); got != want || !ok && want != finding.Harmless || c.Find(2).Into != 1 {
				t.Errorf("%s, %s, into a swarm that is %s: got %s %v after %s, want %s", small, smallIs, swarmIs, got, ok, history(c.Find(1)), want)
			}
		}
	}
	f("known bot", Open, Harmless, finding.Likely)
	f("known bot", Open, Open, finding.Likely)
	f("no signs", Open, Harmless, finding.Unclear)
	f("no signs", Botnet, Open, finding.Likely)
	f("no signs", Botnet, Harmless, finding.Likely)
	f("known bot", Open, Botnet, finding.Harmless)
	f("no signs", Harmless, Harmless, finding.Harmless)
	f("file sharing", Open, Harmless, finding.Harmless)
}

// The alert of a case lasts for a day after it went away. As long as that a verdict ends it.
func TestJudgeGone(t *testing.T) {
	f := func(gone int, want string) {
		t.Helper()
		c := New(day)
		epoch(c, "abcd")
		epoch(c, "abcd")
		for range 1 + gone {
			epoch(c, "")
		}
		err := c.Judge(1, wire.Verdict{Case: 1, Is: Harmless, Reason: "mistake"})
		if level, said := c.Calls(c.Find(1)); fmt.Sprint(err) != want || level != finding.Harmless || said != (err == nil) {
			t.Errorf("gone for %d hours: got %v, then %s %v, want %s", gone, err, level, said, want)
		}
	}
	f(0, "<nil>")
	f(day-1, "<nil>")
	f(day, "case 1 is gone")
}

// A shared beacon alone is an open case that calls nobody, until it has another sign.
func TestHintRaisesNoAlarm(t *testing.T) {
	c, g := New(day), group("abcdefgh")
	g.Kind, g.Gain, g.Period, g.Pairs, g.Dead = "star", 100, 300, nil, 7
	g.Facts.Pairs, g.Callers = 7, 7
	f := func(level, alarm finding.Level) {
		t.Helper()
		for range 2 {
			c.Step(c.At+1, []Group{g}, nil)
		}
		x := c.Find(1)
		if got, _ := c.Calls(x); got != alarm || x.Judge().Level != level || !x.Open() {
			t.Errorf("got %s, %s with an alarm of %s, want open, %s and %s", x.State(), x.Judge().Level, got, level, alarm)
		}
	}
	f(finding.Unclear, finding.Harmless)
	g.Scanners = 7
	f(finding.Likely, finding.Likely)
}

// Epochs that repeat one search call nobody. A second search does, and its epochs keep the alarm up.
func TestAlarmNeedsTwoSearches(t *testing.T) {
	c := New(day)
	f := func(searchedAt flow.Slice, want finding.Level) {
		t.Helper()
		g := group("abcd")
		g.SearchedAt = searchedAt
		c.Step(c.At+1, []Group{g}, nil)
		if level, _ := c.Calls(c.Find(1)); level != want {
			t.Errorf("slice %d with the search of %d: got %s, want %s", c.At, searchedAt, level, want)
		}
	}
	for range 6 {
		f(1, finding.Harmless)
	}
	for range 6 {
		f(6, finding.Unclear)
	}
}
