package edit

import (
	"fmt"
	"testing"
)

// An empty value deletes the path. An empty result means that the edit is refused.
var edits = []struct{ name, text, path, value, want string }{
	{"empty file", "", "a.b", "1", "a:\n  b: 1\n"},
	{"only comments", "---\n# ours", "a", "1", "---\n# ours\na: 1\n"},
	{"scalar", "a:   x   # why\n\nb: 2\n", "a", "y", "a:   y   # why\n\nb: 2\n"},
	{"same value", "a: 'x'\n", "a", `"x"`, "a: 'x'\n"},
	{"quoted", `a: {é: "ü\"}", b: 'it''s #'}` + "\n", "a.b", "1", `a: {é: "ü\"}", b: 1}` + "\n"},
	{"four spaces", "a:\n    b: 1 # one\n\n# next\nc: 2\n", "a.d.e", "3", "a:\n    b: 1 # one\n    d:\n      e: 3\n\n# next\nc: 2\n"},
	{"commented section", "a: # off\n  # b: 1\nc: 2\n", "a.b", "3", "a: # off\n  b: 3\n  # b: 1\nc: 2\n"},
	{"examples stay with their key", "a:\n  b: []\n  # - x\n\n# c\n", "a.d", "1", "a:\n  b: []\n  # - x\n  d: 1\n\n# c\n"},
	{"null", "a: ~\nb:\n", "b", "[]", "a: ~\nb: []\n"},
	{"after null", "a:\n  b:\nc: 1\n", "a.d", "2", "a:\n  b:\n  d: 2\nc: 1\n"},
	{"after folded", "a:\n  b: >-\n    long\n    text\nc: 1\n", "a.d", "2", "a:\n  b: >-\n    long\n    text\n  d: 2\nc: 1\n"},
	{"flow", "a: {b: [1, 2,], c: {}}\n", "a.d.e", "3", "a: {b: [1, 2,], c: {}, d: {e: 3}}\n"},
	{"JSON", `{"a": {}}`, "a.b", "1", `{"a": {b: 1}}` + "\n"},
	{"flow on lines", "a: [\n  1, # ]\n]\n", "b", "2", "a: [\n  1, # ]\n]\nb: 2\n"},
	{"first item", "a: [] # none\n", "a.0", "{b: 1}", "a: # none\n  - {b: 1}\n"},
	{"unindented list", "a:\n- 1\nb: 2\n", "a.1", "3", "a:\n- 1\n- 3\nb: 2\n"},
	{"key of an item", "a:\n  - b: 1\n  - b: 2\n", "a.0.c", "[]", "a:\n  - b: 1\n    c: []\n  - b: 2\n"},
	{"block list", "a:\n- 1\n- 2\nb: 2\n", "a", "[3]", "a: [3]\nb: 2\n"},
	{"CRLF", "a: 1\r\n", "b", "2", "a: 1\r\nb: 2\r\n"},
	{"delete item", "a:\n  - 1 # one\n  - 2\n  - 3 # three\n", "a.1", "", "a:\n  - 1 # one\n  - 3 # three\n"},
	{"delete beside comment", "a: 1 # one\nb: 2\n", "a", "", " # one\nb: 2\n"},
	{"delete only key", "a:\n  b:\n    c: 1\nd: 2\n", "a.b", "", "a:\nd: 2\n"},
	{"delete first in flow", "a: [1, 2]\n", "a.0", "", "a: [2]\n"},
	{"delete last in flow", "a: {b: 1, c: 2}\n", "a.c", "", "a: {b: 1}\n"},
	{"delete nothing", "a: 1\n", "b.c", "", "a: 1\n"},
	{"folded scalar", "a: >-\n  long\n  text\n", "a", "x", ""},
}

func apply(d *Document, path, value string) error {
	if value == "" {
		return d.Delete(path)
	}
	return d.Set(path, value)
}

func TestEditsKeepTheRest(t *testing.T) {
	for _, c := range edits {
		t.Run(c.name, func(t *testing.T) {
			d, err := Parse(c.text)
			if err != nil {
				t.Fatal(err)
			}
			err = apply(&d, c.path, c.value)
			if c.want == "" && (err == nil || d.String() != c.text) {
				t.Errorf("got %q, %v, want an error and the old text", d, err)
			}
			if c.want != "" && (err != nil || d.String() != c.want) {
				t.Errorf("got %q, %v, want %q", d, err, c.want)
			}
		})
	}
}

func TestCompare(t *testing.T) {
	before, _ := Parse("a: {b: 1, c: [x, y]}\nd: same # a comment\n")
	after, _ := Parse("d: 'same'\na:\n  b: 2\n  c: [y, {z: [1]}]\ne: []\n")
	const want = "[{a.b 1} {a.c[] x}] [{a.b 2} {a.c[] {z: [1]}} {e []}]"
	if got := fmt.Sprint(Compare(before, after)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzEdit(f *testing.F) {
	for _, c := range edits {
		f.Add(c.text, c.path, c.value)
	}
	f.Fuzz(func(t *testing.T, text, path, value string) {
		d, err := Parse(text)
		if err != nil {
			return
		}
		before := d
		if apply(&d, path, value) != nil && d != before {
			t.Errorf("a failed edit changed %q into %q", before, d)
		}
		if _, err := parse(d.text); err != nil {
			t.Errorf("%q: %v", d, err)
		}
	})
}
