package files

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"strings"

	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/textfile"
)

// maxPrefixFile bounds a file of prefixes, in bytes. A larger file is something else.
const maxPrefixFile = 64 << 20

// listItems returns the items of a list that has them on lines or between commas. A comment begins with #.
func listItems(list string) []string {
	isLineEnd := func(c rune) bool { return c == '\n' || c == '\r' }
	var items []string
	for _, line := range strings.FieldsFunc(list, isLineEnd) {
		line, _, _ = strings.Cut(line, "#")
		for item := range strings.SplitSeq(line, ",") {
			item = strings.TrimSpace(strings.Trim(item, "\ufeff \t\""))
			if item != "" {
				items = append(items, item)
			}
		}
	}
	return items
}

// setCustomers takes the values of --customers. Each is a list of prefixes, or a file with one.
func (f *graphFlags) setCustomers(values []string) error {
	for _, value := range values {
		if value == "" {
			continue
		}
		prefixes, err := parsePrefixes(value)
		if err != nil && exists(value) {
			prefixes, err = readPrefixes(value)
		}
		if err != nil {
			return fmt.Errorf("--customers: %w", err)
		}
		f.customers = append(f.customers, prefixes...)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// parsePrefixes returns the prefixes of a list, which must have at least one.
func parsePrefixes(list string) ([]netip.Prefix, error) {
	var prefixes []netip.Prefix
	for _, item := range listItems(list) {
		for text := range strings.FieldsSeq(item) {
			var p config.Prefix
			if err := p.UnmarshalText([]byte(text)); err != nil {
				return nil, err
			}
			prefixes = append(prefixes, p.Prefix)
		}
	}
	if len(prefixes) == 0 {
		return nil, errors.New("no prefix in the list")
	}
	return prefixes, nil
}

// readPrefixes returns the prefixes in a file.
func readPrefixes(path string) ([]netip.Prefix, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := textfile.Open(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	list, err := io.ReadAll(textfile.Limit(text, maxPrefixFile))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	prefixes, err := parsePrefixes(string(list))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return prefixes, nil
}
