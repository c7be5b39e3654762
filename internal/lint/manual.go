package lint

import (
	"fmt"
	"io/fs"
	"path"
)

// The bounds of docs/manual, in bytes.
const (
	maxManualSize = 200_000
	maxPageSize   = 20_000
)

// ManualSize checks that the manual and each of its pages stay short.
func ManualSize(t *Tree) []string {
	var bad []string
	var total int64
	for _, p := range t.Files {
		if path.Dir(p) != "docs/manual" {
			continue
		}
		info, err := fs.Stat(t.FS, p)
		if err != nil {
			bad = append(bad, err.Error())
			continue
		}
		if info.Size() > maxPageSize {
			bad = append(bad, fmt.Sprintf("%s: %d bytes, want at most %d", p, info.Size(), maxPageSize))
		}
		total += info.Size()
	}
	if total > maxManualSize {
		bad = append(bad, fmt.Sprintf("docs/manual: %d bytes, want at most %d", total, maxManualSize))
	}
	return bad
}
