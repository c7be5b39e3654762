package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"
)

// The first characters of the lines of a story. Any other line is a result.
const (
	stepMark    = "$ "
	inputMark   = "<"
	commentMark = "#"
	// escapeMark stands before a result that begins with a mark.
	escapeMark = `\`
)

// script is the text of a story.
type script struct {
	steps []step
	end   []string // comments and empty lines after the last step
	lines int
}

// step is one command with its input and its results.
type step struct {
	line    int      // of the command, from 1
	before  []string // comments and empty lines
	command string
	input   []string
	want    []string
}

// parse reads a story. An error begins with the number of a line.
func parse(text string) (*script, error) {
	s := new(script)
	text = strings.TrimPrefix(text, "\ufeff")
	for line := range strings.Lines(text) {
		s.lines++
		line = strings.TrimRight(line, " \t\r\n")
		if err := s.add(line); err != nil {
			return nil, fmt.Errorf("%d: %w", s.lines, err)
		}
	}
	if len(s.steps) == 0 {
		return nil, fmt.Errorf("%d: no step: want a line that begins with %q", s.lines, stepMark)
	}
	return s, nil
}

func (s *script) add(line string) error {
	if line == "" || strings.HasPrefix(line, commentMark) {
		s.end = append(s.end, line)
		return nil
	}
	if command, isStep := strings.CutPrefix(line, stepMark); isStep {
		s.steps = append(s.steps, step{line: s.lines, before: s.end, command: command})
		s.end = nil
		return nil
	}
	followsStep := len(s.steps) > 0 && len(s.end) == 0
	if !followsStep {
		return fmt.Errorf("%q follows no step: a step begins with %q, and a comment with %q", line, stepMark, commentMark)
	}
	last := &s.steps[len(s.steps)-1]
	if isInput(line) {
		last.input = append(last.input, strings.TrimPrefix(line[len(inputMark):], " "))
	} else {
		last.want = append(last.want, strings.TrimPrefix(line, escapeMark))
	}
	return nil
}

func isInput(line string) bool { return line == inputMark || strings.HasPrefix(line, inputMark+" ") }

// String returns the text that parse reads.
func (s *script) String() string {
	var lines []string
	for _, step := range s.steps {
		lines = append(lines, step.before...)
		lines = append(lines, stepMark+step.command)
		for _, line := range step.input {
			lines = append(lines, strings.TrimSpace(inputMark+" "+line))
		}
		for _, line := range step.want {
			lines = append(lines, escapeResult(line))
		}
	}
	return strings.Join(append(lines, s.end...), "\n") + "\n"
}

func escapeResult(line string) string {
	begins := func(mark string) bool { return strings.HasPrefix(line, mark) }
	if isInput(line) || slices.ContainsFunc([]string{stepMark, commentMark, escapeMark}, begins) {
		return escapeMark + line
	}
	return line
}

// compare returns how the results differ, "" if they do not.
func compare(want, got []string) string {
	if slices.Equal(want, got) {
		return ""
	}
	text := func(lines []string) (b []byte) {
		for _, line := range lines {
			b = fmt.Appendln(b, line)
		}
		return b
	}
	_, difference, _ := strings.Cut(string(diff.Diff("want", text(want), "got", text(got))), "\n")
	return strings.TrimSpace(difference)
}
