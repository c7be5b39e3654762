package story

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// call is the command of a step: a verb, words, and filters for what it prints. Its getters take the
// options from the words, and keep their errors for [call.rest].
type call struct {
	verb    string
	words   []string
	input   string
	filters []func([]string) []string
	err     error
}

// word matches one word of a command. Single quotes keep spaces and | in it.
var word = regexp.MustCompile(`(?:[^\s']|'[^']*')+`)

func parseCall(command string, input []string) (*call, error) {
	if strings.Count(command, "'")%2 != 0 {
		return nil, errors.New("a quote is not closed")
	}
	parts := [][]string{nil}
	for _, w := range word.FindAllString(command, -1) {
		if w == "|" {
			parts = append(parts, nil)
			continue
		}
		last := &parts[len(parts)-1]
		*last = append(*last, strings.ReplaceAll(w, "'", ""))
	}
	if len(parts[0]) == 0 {
		return nil, errors.New("want a step before |")
	}
	c := &call{verb: parts[0][0], words: parts[0][1:]}
	for _, line := range input {
		c.input += line + "\n"
	}
	for _, words := range parts[1:] {
		f, err := parseFilter(words)
		if err != nil {
			return nil, err
		}
		c.filters = append(c.filters, f)
	}
	return c, nil
}

func parseFilter(words []string) (func([]string) []string, error) {
	switch strings.Join(words, " ") {
	case "count":
		return func(lines []string) []string { return []string{strconv.Itoa(len(lines))} }, nil
	case "sort":
		return func(lines []string) []string { return slices.Sorted(slices.Values(lines)) }, nil
	case "hide":
		return func([]string) []string { return nil }, nil
	}
	if len(words) != 2 || words[0] != "grep" && words[0] != "match" {
		return nil, fmt.Errorf("filter %q: want grep PATTERN, match PATTERN, sort, count or hide", words)
	}
	pattern, err := regexp.Compile(words[1])
	if err != nil {
		return nil, err
	}
	if words[0] == "match" {
		return func(lines []string) []string { return matches(pattern, lines) }, nil
	}
	return func(lines []string) []string {
		return slices.DeleteFunc(lines, func(line string) bool { return !pattern.MatchString(line) })
	}, nil
}

// matches returns the matches of a pattern in the text of some lines, however that is wrapped.
func matches(pattern *regexp.Regexp, lines []string) (found []string) {
	text := strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
	for _, match := range pattern.FindAllString(text, -1) {
		found = append(found, strings.TrimSpace(match))
	}
	return found
}

// filter returns the lines of a text that the filters leave, without empty ones.
func (c *call) filter(text string) (lines []string) {
	for line := range strings.Lines(text) {
		lines = append(lines, strings.TrimRight(line, " \t\r\n"))
	}
	isEmpty := func(line string) bool { return line == "" }
	lines = slices.DeleteFunc(lines, isEmpty)
	for _, f := range c.filters {
		lines = slices.DeleteFunc(f(lines), isEmpty)
	}
	return lines
}

// flag takes a word, and reports whether it was there.
func (c *call) flag(name string) bool {
	i := slices.Index(c.words, name)
	if i >= 0 {
		c.words = slices.Delete(c.words, i, i+1)
	}
	return i >= 0
}

// text takes the option name=value.
func (c *call) text(name, otherwise string) string {
	for i, w := range c.words {
		if value, isIt := strings.CutPrefix(w, name+"="); isIt {
			c.words = slices.Delete(c.words, i, i+1)
			return value
		}
	}
	return otherwise
}

// option takes an option that read understands.
func option[T any](c *call, name string, otherwise T, read func(string) (T, error)) T {
	text := c.text(name, "")
	if text == "" {
		return otherwise
	}
	value, err := read(text)
	if err != nil {
		c.err = errors.Join(c.err, fmt.Errorf("%s: %w", name, err))
	}
	return value
}

// rest returns the words that are no options. It wants as many as it is given names for.
func (c *call) rest(names ...string) ([]string, error) {
	if c.err != nil {
		return nil, c.err
	}
	if len(c.words) != len(names) {
		want := strings.Join(append([]string{c.verb}, names...), " ")
		return nil, fmt.Errorf("got %q, want %s and the options in docs/stories.md", c.words, want)
	}
	return c.words, nil
}

const day = 24 * time.Hour

// parseDuration reads a time above 0, such as 90s, 10m or 2d6h.
func parseDuration(text string) (d time.Duration, err error) {
	days, rest, hasDays := strings.Cut(text, "d")
	if !hasDays {
		days, rest = "0", text
	}
	n, err := strconv.ParseUint(days, 10, 16)
	if err == nil && rest != "" {
		d, err = time.ParseDuration(rest)
	}
	d += time.Duration(n) * day
	if err != nil || d <= 0 {
		return 0, fmt.Errorf("%q: want a time such as 90s, 10m or 2d6h", text)
	}
	return d, nil
}

// parseMinutes is parseDuration for whole minutes.
func parseMinutes(text string) (time.Duration, error) {
	d, err := parseDuration(text)
	if err == nil && d%time.Minute != 0 {
		return 0, fmt.Errorf("%q: want whole minutes", text)
	}
	return d, err
}

// parseRate reads a rate such as 600/m or 3000/d, and returns it per second.
func parseRate(text string) (float64, error) {
	count, unit, _ := strings.Cut(text, "/")
	n, errCount := strconv.ParseUint(count, 10, 32)
	per, errUnit := parseDuration("1" + unit)
	if errCount != nil || errUnit != nil {
		return 0, fmt.Errorf("%q: want a rate such as 3/s, 600/m or 3000/d", text)
	}
	return float64(n) / per.Seconds(), nil
}

// parseCount reads a number from 1 to 65535.
func parseCount(text string) (uint16, error) {
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil || n == 0 {
		return 0, fmt.Errorf("%q: want 1 to 65535", text)
	}
	return uint16(n), nil
}
