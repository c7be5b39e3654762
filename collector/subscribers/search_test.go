package subscribers

import (
	"slices"
	"testing"
)

func TestNamesWith(t *testing.T) {
	table := newTable(t)
	for n, name := range []string{"K41002@dsl.example", "k41003@dsl.example", "k41004@dsl.example", "k4100@dsl.example", "JÜRGEN-77", "x770-77", "y771"} {
		u := lineSession(Start, n, at("0s"), false)
		u.Name = name
		table.Apply(u)
	}
	f := func(text string, want ...string) {
		t.Helper()
		if got := table.NamesWith(text, 2); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	f("k41002", "K41002@dsl.example")
	f("003@DSL", "k41003@dsl.example")
	f("k4100", "k4100@dsl.example")
	f("k410", "K41002@dsl.example", "k41003@dsl.example")
	f("example", "K41002@dsl.example", "k41003@dsl.example")
	f("jürg", "JÜRGEN-77")
	f("77", "JÜRGEN-77", "x770-77")
	f("0000") // only in the ids of sessions
}

// BenchmarkNamesWith searches a million names for a part of one, and for a part of all.
func BenchmarkNamesWith(b *testing.B) {
	table := newTable(b)
	for n := range 1_000_000 {
		table.Apply(lineSession(Start, n, at("0s"), false))
	}
	for _, text := range []string{"line0999999", "xampl"} {
		b.Run(text, func(b *testing.B) {
			for b.Loop() {
				if len(table.NamesWith(text, 6)) == 0 {
					b.Fatal("no name")
				}
			}
		})
	}
}
