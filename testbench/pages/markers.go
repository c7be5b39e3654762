package pages

import (
	"fmt"
	"os"
	"strings"
)

// The text of a table stands between its own opening marker and the next closing one.
const (
	openingPrefix = "<!-- figures "
	closing       = "<!-- end -->"
)

func opening(name string) string { return openingPrefix + name + " -->" }

// around returns a page up to the opening marker of a table, and from its closing marker on. Both
// parts include their marker.
func around(page, name string) (before, after string, err error) {
	marker := opening(name)
	if n := strings.Count(page, marker); n != 1 {
		return "", "", fmt.Errorf("%d markers %s, want 1", n, marker)
	}
	before, rest, _ := strings.Cut(page, marker)
	old, after, isClosed := strings.Cut(rest, closing)
	// Without this check, the closing marker of the next table would do, and the prose between would be lost.
	reachesNextTable := strings.Contains(old, openingPrefix)
	if !isClosed || reachesNextTable {
		return "", "", fmt.Errorf("marker %s: no %s follows", marker, closing)
	}
	return before + marker, closing + after, nil
}

// readAround is [around] for a file.
func readAround(path, name string) (before, after string, err error) {
	page, err := os.ReadFile(path)
	if err != nil {
		return "", "", fmt.Errorf("run this in the root of a checkout: %w", err)
	}
	before, after, err = around(string(page), name)
	if err != nil {
		return "", "", fmt.Errorf("%s: %w", path, err)
	}
	return before, after, nil
}

// writeBetween replaces the text between the markers of a table in a file.
func writeBetween(path, name, text string) error {
	before, after, err := readAround(path, name)
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(before+text+after), 0o644)
}
