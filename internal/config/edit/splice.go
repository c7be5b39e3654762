package edit

import (
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// step is the indentation of a new section.
const step = 2

// source is a document's text. Its edits are right for YAML as people write it; [Document.accept]
// refuses the rest.
type source string

func (s source) set(p place, value string) source {
	isEmpty := len(p.node.Content) == 0
	isUnderBlockKey := p.key != nil && !isFlow(p.parent)
	switch {
	case len(p.missing) == 0:
		return s.replace(p, value)
	case p.parent == nil && isNull(p.node):
		return s + source(block(p.missing, value, 0))
	case isEmpty && isUnderBlockKey:
		s = s.splice(s.afterColon(p.key), s.end(p.node), "")
		return s.insert(s.nextLine(s.start(p.key)), block(p.missing, value, p.key.Column-1+step))
	case isEmpty:
		return s.replace(p, nest(p.missing, value))
	case isFlow(p.node):
		entry := nest(p.missing, value)
		return s.insert(s.end(last(p.node)), ", "+entry[1:len(entry)-1])
	}
	return s.insert(s.afterBlock(p.node), block(p.missing, value, p.node.Column-1))
}

func (s source) replace(p place, value string) source {
	isBlock := len(p.node.Content) > 0 && !isFlow(p.node)
	movesToKey := isBlock || isNull(p.node)
	if movesToKey && p.key != nil {
		return s.splice(s.afterColon(p.key), s.end(p.node), " "+value)
	}
	return s.splice(s.start(p.node), s.end(p.node), value)
}

// remove leaves a comment that follows the entry.
func (s source) remove(p place) source {
	from, to := s.start(p.node), s.end(p.node)
	if p.key != nil {
		from = s.start(p.key)
	}
	if !isFlow(p.parent) {
		from = s.back(from, " -")
		if lineEnd := s.skip(to, blankRest); lineEnd > to {
			return s.splice(from, lineEnd, "")
		}
		return s.splice(from, to, "")
	}
	if next := s.skip(to, comma); next > to {
		return s.splice(from, next, "")
	}
	return s.splice(s.back(from, " ,"), to, "")
}

// nest returns a value inside its sections, in flow style.
func nest(path []string, value string) string {
	switch {
	case len(path) == 0:
		return value
	case isIndex(path[0]):
		return "[" + nest(path[1:], value) + "]"
	}
	return "{" + path[0] + ": " + nest(path[1:], value) + "}"
}

// block is [nest] with a line for each section.
func block(path []string, value string, indent int) string {
	margin := strings.Repeat(" ", indent)
	switch {
	case isIndex(path[0]):
		return margin + "- " + nest(path[1:], value) + "\n"
	case len(path) == 1:
		return margin + path[0] + ": " + value + "\n"
	}
	return margin + path[0] + ":\n" + block(path[1:], value, indent+step)
}

func isIndex(name string) bool {
	_, err := strconv.Atoi(name)
	return err == nil
}

func last(n *yaml.Node) *yaml.Node { return n.Content[len(n.Content)-1] }

var (
	quoted    = regexp.MustCompile(`(?s)^("([^"\\]|\\.)*"|'([^']|'')*')`)
	closing   = regexp.MustCompile(`^[\[{]?([\s,]|#.*\n)*[\]}]`)
	colon     = regexp.MustCompile(`^[ \t]*:`)
	comma     = regexp.MustCompile(`^\s*, ?`)
	blankRest = regexp.MustCompile(`^[ \t]*\n`)
	restLine  = regexp.MustCompile(`^.*\n`)
)

// start returns the offset of a node. The parser counts lines and characters from 1.
func (s source) start(n *yaml.Node) int {
	line := 0
	for range n.Line - 1 {
		line = s.nextLine(line)
	}
	column := 1
	for offset := range s[line:] {
		if column == n.Column {
			return line + offset
		}
		column++
	}
	return len(s)
}

// end returns the offset after a node, or after the first line of a scalar with several.
func (s source) end(n *yaml.Node) int {
	start := s.start(n)
	switch {
	case len(n.Content) > 0 && isFlow(n):
		return s.skip(s.end(last(n)), closing)
	case len(n.Content) > 0:
		return s.end(last(n))
	case isFlow(n):
		return s.skip(start, closing)
	case n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle) != 0:
		return s.skip(start, quoted)
	}
	return min(start+len(n.Value), s.nextLine(start)-1)
}

// afterBlock returns the start of the line after a block's last entry, and after the comments that are
// indented as a part of the block.
func (s source) afterBlock(n *yaml.Node) int {
	inside := regexp.MustCompile(`^(\n*` + strings.Repeat(" ", n.Column-1) + `[ #].*\n)*`)
	return s.skip(s.nextLine(s.end(n)), inside)
}

func (s source) afterColon(key *yaml.Node) int { return s.skip(s.end(key), colon) }

func (s source) nextLine(at int) int { return s.skip(at, restLine) }

// skip returns the offset after what a pattern matches at an offset.
func (s source) skip(at int, pattern *regexp.Regexp) int {
	return at + len(pattern.FindString(string(s[at:])))
}

// back returns the offset before the given characters that end at an offset.
func (s source) back(at int, characters string) int {
	return len(strings.TrimRight(string(s[:at]), characters))
}

func (s source) insert(at int, text string) source { return s.splice(at, at, text) }

func (s source) splice(from, to int, text string) source { return s[:from] + source(text) + s[to:] }
