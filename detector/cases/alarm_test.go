package cases

import (
	"testing"

	"github.com/flowhound/flowhound/detector/signs"
	"github.com/flowhound/flowhound/federation/wire"
)

// A person is called to a case by what two rankings in a row say, until somebody judged it or
// it was less sure for a day.
func TestCalls(t *testing.T) {
	c := New(day)
	f := func(words string, want signs.Level, said bool) {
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
	f("abcd", signs.Harmless, true)
	f("abcd", signs.Unclear, true)
	f("Abcd", signs.Unclear, true) // a known bot in one ranking
	f("abcd", signs.Unclear, true)
	f("Abcd", signs.Unclear, true)
	f("Abcd", signs.Likely, true)
	for range day - 1 {
		f("abcd", signs.Likely, true) // its known bot is none any more
	}
	f("abcd", signs.Unclear, true)

	judge(Harmless, "mistake")
	f("abcd", signs.Harmless, true)
	judge(Open, "")
	f("abcd", signs.Unclear, true)
	f("", signs.Harmless, false) // gone, and may come back
	f("abcd", signs.Unclear, true)
	f("", signs.Harmless, false)
	f("abcdefg", signs.Unclear, true)
	judge(Botnet, "")
	f("", signs.Harmless, true) // gone, but somebody judged it
	c.At += day
	f("", signs.Harmless, false)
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
