package cli

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// A wrapped line has all of its words, in lines that fit, and is left alone where it has
// no place to break.
func TestWrap(t *testing.T) {
	for _, line := range []string{
		"", "short", strings.Repeat("word ", 40) + "end", "   1  " + strings.Repeat("ämter … ", 30) + "end",
		strings.Repeat("x", 200), "   1  " + strings.Repeat("x", 100) + " end",
	} {
		got := Wrap(line, 6, 6)
		if strings.Join(strings.Fields(got), " ") != strings.Join(strings.Fields(line), " ") {
			t.Errorf("%q: got other words: %q", line, got)
		}
		for part := range strings.Lines(got) {
			if utf8.RuneCountInString(strings.TrimRight(part, "\n")) > 100 && !strings.Contains(part, "xxx") {
				t.Errorf("%q: the line %q is too wide", line, part)
			}
		}
	}
	if line := strings.Repeat("word ", 40); Wrap(line, 120, 6) != line {
		t.Error("broken before the column from which it may be")
	}
	if got, want := Wrap("   1  open   "+strings.Repeat("word ", 20)+"end", 13, 6), "\n      word "; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}
