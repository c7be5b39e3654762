package files

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"regexp"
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

// The beginnings of the two outputs of flowhound customers.
var (
	yamlProposal = regexp.MustCompile(`(?m)^collector:`)
	jsonProposal = regexp.MustCompile(`^\s*\{`)
)

// parsePrefixes returns the prefixes of a list or of the output of flowhound customers. There must be at least one.
func parsePrefixes(text string) ([]netip.Prefix, error) {
	parse := parseList
	switch {
	case jsonProposal.MatchString(text):
		parse = parseJSONProposal
	case yamlProposal.MatchString(text):
		parse = parseYAMLProposal
	}
	prefixes, err := parse(text)
	if err != nil {
		return nil, cmp.Or(textfile.WhyNotText([]byte(text)), err)
	}
	if len(prefixes) == 0 {
		return nil, errors.New("no prefix in the list")
	}
	return prefixes, nil
}

func parseYAMLProposal(text string) ([]netip.Prefix, error) {
	var proposal struct {
		Collector struct {
			Customers []config.Prefix `yaml:"customers"`
		} `yaml:"collector"`
	}
	if err := config.Parse("YAML", []byte(text), &proposal); err != nil {
		return nil, fmt.Errorf("want only collector.customers, as flowhound customers prints it (a whole configuration needs --config): %w", err)
	}
	return plainPrefixes(proposal.Collector.Customers), nil
}

func parseJSONProposal(text string) ([]netip.Prefix, error) {
	var proposal struct {
		Prefixes []struct {
			Prefix string `json:"prefix"`
		} `json:"prefixes"`
	}
	if err := json.Unmarshal([]byte(text), &proposal); err != nil {
		return nil, fmt.Errorf("want JSON as flowhound customers prints it: %w", err)
	}
	prefixes := make([]config.Prefix, len(proposal.Prefixes))
	for i, proposed := range proposal.Prefixes {
		if err := prefixes[i].UnmarshalText([]byte(proposed.Prefix)); err != nil {
			return nil, err
		}
	}
	return plainPrefixes(prefixes), nil
}

func parseList(list string) ([]netip.Prefix, error) {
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
