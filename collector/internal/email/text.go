package email

import (
	"bytes"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/net/html"
)

// unflowed joins the lines that the sender has wrapped (RFC 3676 §4).
func unflowed(text []byte, deletesSpace bool) (joined []byte) {
	isOpen := false // the line above goes on
	quotesAbove := 0
	for line := range bytes.Lines(text) {
		words := bytes.TrimLeft(line, ">")
		quotes := len(line) - len(words)
		if isOpen && quotes != quotesAbove {
			joined = append(joined, '\n')
			isOpen = false
		}
		if !isOpen {
			joined = append(joined, line[:quotes]...)
		}
		words = bytes.TrimPrefix(words, []byte(" "))
		bare := bytes.TrimRight(words, "\r\n")
		isOpen = bytes.HasSuffix(bare, []byte(" ")) && string(bare) != "-- "
		switch {
		case isOpen && deletesSpace:
			words = bare[:len(bare)-1]
		case isOpen:
			words = bare
		}
		joined = append(joined, words...)
		quotesAbove = quotes
	}
	return joined
}

var (
	htmlStart = regexp.MustCompile(`(?i)^\s*<(?:!doctype html|html|head|body|meta|div|p|pre|table)[\s>]`)
	anyTag    = regexp.MustCompile(`(?i)</[a-z]+\d?>|<(?:br|p)\b|&#?\w+;`)
	strikeOut = regexp.MustCompile(`(?i)<(?:s|del|strike)[\s>]|line-through`)
)

// isHTML reports whether a text is HTML, whatever its type.
func isHTML(text []byte) bool { return htmlStart.Match(text[:min(len(text), 512)]) }

// page writes HTML as plain text. A row of a table becomes a line, with tabs between its cells.
type page struct {
	text []byte
	// breaks and hasSpace are what is due before the next word.
	breaks   int
	hasSpace bool

	cells       int  // of the row so far
	isCellEmpty bool // the cell has no word yet, so its paragraph begins no line
	// The numbers of open elements whose text is quoted, keeps its spaces, or is not shown.
	quoted, verbatim, hidden int
}

func textOfHTML(source []byte) []byte {
	var p page
	tokens := html.NewTokenizer(bytes.NewReader(source))
	for {
		switch kind := tokens.Next(); kind {
		case html.ErrorToken:
			return append(p.text, '\n')
		case html.TextToken:
			p.write(string(tokens.Text()))
		case html.StartTagToken, html.SelfClosingTagToken:
			name, _ := tokens.TagName()
			p.tag(string(name), +1)
		case html.EndTagToken:
			name, _ := tokens.TagName()
			p.tag(string(name), -1)
		}
	}
}

// tag takes one that opens (+1) or closes (-1) an element.
func (p *page) tag(name string, step int) {
	switch name {
	case "script", "style":
		p.hidden = max(0, p.hidden+step)
	case "blockquote":
		p.quoted = max(0, p.quoted+step)
		p.breaks = 2
	case "pre":
		p.verbatim = max(0, p.verbatim+step)
		p.breaks = 2
	case "br":
		p.breaks++
	case "div", "li":
		p.breaks = max(p.breaks, 1)
	case "p", "hr", "title", "ul", "ol", "h1", "h2", "h3", "h4", "h5", "h6":
		p.breaks = 2
	case "table":
		p.isCellEmpty = false
		p.breaks = 2
	case "tr":
		p.isCellEmpty = false
		p.breaks = 1
		p.cells = 0
	case "td", "th":
		if step > 0 {
			p.beginCell()
		}
	}
}

func (p *page) beginCell() {
	if p.cells == 0 {
		p.breakLine()
	} else {
		p.text = append(p.text, '\t')
	}
	p.cells++
	p.isCellEmpty = true
}

func (p *page) write(text string) {
	if p.hidden > 0 {
		return
	}
	for _, c := range text {
		switch {
		case c == '\n' && p.verbatim > 0:
			p.breaks++
		case unicode.IsSpace(c) && (p.verbatim == 0 || c != '\t'):
			p.hasSpace = true
		case unicode.Is(unicode.Cf, c): // invisible, such as a soft hyphen
		default:
			p.writeLetter(c)
		}
	}
}

func (p *page) writeLetter(c rune) {
	switch {
	case p.isCellEmpty:
		p.breaks = 0
	case p.breaks > 0:
		p.breakLine()
	case p.hasSpace:
		p.text = append(p.text, ' ')
	}
	p.text = append(p.text, string(c)...)
	p.isCellEmpty = false
	p.hasSpace = false
}

func (p *page) breakLine() {
	p.text = append(p.text, strings.Repeat("\n", min(p.breaks, 2))...)
	p.breaks = 0
	if p.quoted > 0 {
		p.text = append(p.text, "> "...)
	}
}
