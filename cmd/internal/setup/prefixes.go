package setup

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/internal/config"
)

// askPrefixes returns nil for the answer none, which Enter gives if the question has no fallback.
func (s *session) askPrefixes(q question) []config.Prefix {
	if q.fallback == "" && s.isInteractive() {
		q.fallback = none
	}
	q.check = func(answer string) error {
		_, err := parsePrefixes(answer)
		return err
	}
	prefixes, _ := parsePrefixes(s.ask(q))
	return prefixes
}

func parsePrefixes(answer string) (prefixes []config.Prefix, err error) {
	if answer == none {
		return nil, nil
	}
	for _, word := range words(answer) {
		var p config.Prefix
		if err := p.UnmarshalText([]byte(word)); err != nil {
			return nil, err
		}
		if p.Bits() == 0 {
			return nil, fmt.Errorf("%s is the whole Internet: want your own addresses", word)
		}
		if !slices.Contains(prefixes, p) {
			prefixes = append(prefixes, p)
		}
	}
	if len(prefixes) == 0 {
		return nil, errors.New("want addresses or prefixes, separated by commas")
	}
	return prefixes, nil
}

// words splits a list at commas and spaces.
func words(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

func prefixText(p config.Prefix) string {
	if p.IsSingleIP() {
		return p.Addr().String()
	}
	return p.String()
}

func joinPrefixes(prefixes []config.Prefix) string {
	var texts []string
	for _, p := range prefixes {
		texts = append(texts, prefixText(p))
	}
	return strings.Join(texts, ", ")
}

// setPrefixes changes a list item by item, so that those that stay keep their comments.
func (d *draft) setPrefixes(key string, current, wanted []config.Prefix) {
	next := len(current)
	for _, p := range wanted {
		if !slices.Contains(current, p) {
			d.set(at(key, next), prefixText(p))
			next++
		}
	}
	for i, p := range slices.Backward(current) {
		if !slices.Contains(wanted, p) {
			d.remove(key, i)
		}
	}
}
