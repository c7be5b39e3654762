package abuse

import (
	"bytes"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/cells"
	"github.com/flowhound/flowhound/collector/internal/email"
)

// The text of a mail may have tables between its prose. This file only finds where they begin and end, and
// table.go reads them.

var (
	errLooseRows = errors.New("addresses outside of a table with known column names: look them up, or save them as a table with the columns ip, timestamp and malware")
	errLink      = errors.New("only a link to a report of Shadowserver: download it into the folder, or run flowhound setup shadowserver")
)

// openTexts reads the texts of one mail. Of alternatives, only the one with the most whole rows gives its tables.
func (u *unpacker) openTexts(p part, texts []email.Part) error {
	sieves := make([]*sieve, len(texts))
	best := map[int]*sieve{} // by [email.Part.Choice]
	for i, x := range texts {
		if !u.affords(x.Content) {
			return errUnpacked
		}
		sieves[i] = sift(x.Content)
		if other := best[x.Choice]; other == nil || sieves[i].rows > other.rows {
			best[x.Choice] = sieves[i]
		}
	}
	for i, x := range texts {
		inner := p.within("text", i+1, x.Name)
		inner.isInline = true
		inner.mayBeCut = x.MayBeCut
		inner.prose = append(sieves[i].paragraphs(), strings.ReplaceAll(x.Name, "_", " "))
		for _, paragraph := range inner.prose {
			p.around.note(paragraph, true)
		}
		if isRepeated := x.Choice != 0 && best[x.Choice] != sieves[i]; isRepeated {
			continue
		}
		if err := u.openSifted(inner, sieves[i]); err != nil {
			return err
		}
	}
	return nil
}

func (u *unpacker) openSifted(p part, found *sieve) error {
	switch prose := found.prose.String(); {
	case found.hasLooseRows:
		u.failed(p, errLooseRows)
	case strings.Contains(prose, "://dl.shadowserver.org/"):
		u.failed(p, errLink)
	case strings.Contains(prose, "-----BEGIN PGP MESSAGE-----"):
		u.failed(p, errEncrypted)
	}
	if !found.hasTables {
		return nil
	}
	p.isDisputed = p.isDisputed || found.isQuoted
	return u.open(p, &found.tables)
}

// sieve separates the tables of a text from its prose.
type sieve struct {
	tables bytes.Buffer // with an empty line for each line of prose, so that lines keep their numbers
	prose  strings.Builder

	hasTables    bool
	rows         int  // that are whole
	hasLooseRows bool // they stand outside of the tables
	isQuoted     bool // a table stands below the header of another mail

	searched int // bytes of the prose, for a [quoteHeader]
}

// quoteHeader finds what mail programs write above a mail that they quote without ">".
var quoteHeader = regexp.MustCompile(`(?i)^\W*(?:(?:from|von|de|van|da|od|fra|från|от)\W{0,2}:.*@|(?:sent|gesendet|envoyé|verzonden|enviado) ?:|` +
	`(?:original|forwarded|begin forwarded) message|(?:ursprüngliche|weitergeleitete) nachricht)|\b(?:wrote|schrieb\b.*|a écrit ?|schreef\b.*|escribió):$`)

func hasQuoteHeader(prose string) bool {
	for line := range strings.Lines(prose) {
		if !isQuote(line) && quoteHeader.MatchString(strings.TrimSpace(line)) {
			return true
		}
	}
	return false
}

func sift(text []byte) *sieve {
	s := new(sieve)
	if isMachineText(text) {
		s.tables.Write(text)
		s.hasTables = true
		s.rows = 1
		return s
	}
	for rest := string(text); rest != ""; {
		if length := s.takeTable(rest); length > 0 {
			rest = rest[length:]
			continue
		}
		line := firstLine(rest)
		s.takeProse(line)
		rest = rest[len(line):]
	}
	return s
}

// paragraphs returns the prose, whose lines may be wrapped anywhere, without the marks of quotes.
func (s *sieve) paragraphs() []string {
	var bare strings.Builder
	for line := range strings.Lines(s.prose.String()) {
		bare.WriteString(strings.Trim(line, "> \t\r\n") + "\n")
	}
	return strings.Split(bare.String(), "\n\n")
}

// isMachineText reports whether all of a text is JSON or X-ARF.
func isMachineText(text []byte) bool {
	text = bytes.TrimSpace(text)
	if len(text) > 0 && isJSON(text) {
		return json.Valid(text) || isJSONLines(text)
	}
	return len(text) < peekSize && xarfReports(string(text)) != nil
}

func (s *sieve) takeProse(line string) {
	s.prose.WriteString(line)
	s.tables.WriteByte('\n')
	line = strings.TrimSpace(line)
	if isQuote(line) || len(line) > longestInline {
		return
	}
	s.hasLooseRows = s.hasLooseRows || isLooseRow(line)
}

var wideGap = regexp.MustCompile(`  +`)

// isLooseRow reports whether a line has an address and a time, each in a cell of its own.
func isLooseRow(line string) bool {
	if !hasAddress(line) {
		return false
	}
	separator := cells.Separator(line)
	if separator == 0 { // its columns may be aligned
		line = wideGap.ReplaceAllString(line, "\t")
		separator = '\t'
	}
	row, _ := cells.Split(line, separator)
	isTime := func(c cells.Cell) bool {
		_, form := parseTime(c.Value())
		return form != noTime
	}
	return slices.ContainsFunc(row, isHost) && slices.ContainsFunc(row, isTime)
}

func isHost(c cells.Cell) bool {
	_, ok := hostOf(c.Value())
	return ok
}

// takeTable takes the table at the beginning of a text, and returns its length, 0 if there is none.
func (s *sieve) takeTable(text string) int {
	table := inlineTableOf(text)
	if table.lines == 0 {
		return 0
	}
	s.hasTables = true
	s.rows += table.wholeRows
	s.isQuoted = s.isQuoted || hasQuoteHeader(s.prose.String()[s.searched:])
	s.searched = s.prose.Len()
	s.tables.WriteString(table.title + "\n")
	for line := range strings.Lines(table.body) {
		if isRuler(line) {
			line = "\n"
		}
		s.tables.WriteString(line)
	}
	// The zone of a table may also be that of an attachment.
	s.prose.WriteString("\n" + table.title + "\n" + table.firstRow + "\n\n")
	return len(firstLine(text)) + len(table.body)
}

// firstLine returns it with its line break.
func firstLine(text string) string {
	if end := strings.IndexByte(text, '\n'); end >= 0 {
		return text[:end+1]
	}
	return text
}
