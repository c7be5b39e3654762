package lint

import (
	"bytes"
	"go/format"
)

// Format checks that every Go file is what gofmt makes of it.
func Format(t *Tree) []string {
	var bad []string
	for _, p := range t.Packages {
		for _, f := range p.Files {
			want, err := format.Source(f.Source)
			if err != nil || !bytes.Equal(want, f.Source) {
				bad = append(bad, f.Path+": not gofmt-ed")
			}
		}
	}
	return bad
}
