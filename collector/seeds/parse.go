package seeds

import (
	"bufio"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/textfile"
)

// maxFile bounds a list, unpacked, in bytes. A larger one is refused.
const maxFile = 64 << 20

// parsed is what a list has.
type parsed struct {
	list  []netip.Prefix
	line  int   // that is read
	good  int   // lines with an address
	bad   int   // lines that could not be used
	first error // the first of them
	notes int   // lines that are comments
	other int   // lines about something else, such as the names of columns
}

// parse reads a list as people and threat feeds write them: addresses, networks and
// ranges, or columns of which the first address counts, or JSON. # begins a comment, and
// ; does at the beginning of a line. A file is refused if it has nothing but lines that
// cannot be used, or as many of them as of others: an error page, say. Errors start with
// the line number.
func parse(r io.Reader) (*parsed, error) {
	text, err := textfile.Open(r)
	if err != nil {
		return nil, fmt.Errorf("1: %w", err)
	}
	p := new(parsed)
	if begin, _ := text.Peek(1 << 10); isJSON(begin) {
		err = p.json(textfile.Limit(text, maxFile))
	} else {
		err = p.lines(textfile.Limit(text, maxFile))
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("%d: %w", p.line, err)
	case p.bad > 0 && p.bad >= p.good:
		return nil, p.first
	case p.good == 0 && (p.notes == 0 || p.other > 1): // a list without entries says so in a comment
		return nil, fmt.Errorf("%d: no address in the file", max(p.line, 1))
	}
	return p, nil
}

func (p *parsed) lines(r io.Reader) error {
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		p.line++
		text := strings.TrimSpace(lines.Text())
		if strings.HasPrefix(text, "#") || strings.HasPrefix(text, ";") {
			p.notes++
			continue
		}
		text, _, _ = strings.Cut(text, "#")
		if err := p.text(text); err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		p.line++
		return textfile.LineError(err)
	}
	return nil
}

// text takes what a line has: all of its words if each is an address, else the first
// address, for the others are columns that tell more of it.
func (p *parsed) text(text string) error {
	var found [][]netip.Prefix
	var wrong error // of what is nearly an address
	columns := false
	for words := splitWords(text); len(words) > 0; {
		list, used, err := read(words)
		switch {
		case err == nil:
			found = append(found, list)
		case err != errNoAddress && wrong == nil:
			wrong = err
		case err == errNoAddress:
			columns = true
		}
		if columns && (len(found) > 0 || wrong != nil) {
			break
		}
		words = words[used:]
	}
	switch {
	case len(found) > 0 && (columns || p.other > 0):
		return p.add(found[0])
	case len(found) > 0:
		if wrong != nil {
			p.fault(wrong)
		}
		return p.add(slices.Concat(found...))
	case wrong != nil:
		p.fault(wrong)
	case !columns: // nothing
	case strings.ContainsAny(text, ",;|\t"):
		p.other++
	default:
		p.fault(errNoAddress)
	}
	return nil
}

func (p *parsed) add(found []netip.Prefix) error {
	p.good++
	if p.list = append(p.list, found...); len(p.list) > wire.MaxSeeds {
		return fmt.Errorf("more than %d addresses and networks", wire.MaxSeeds)
	}
	return nil
}

func (p *parsed) fault(err error) {
	if p.bad++; p.bad == 1 {
		p.first = fmt.Errorf("%d: %w", p.line, err)
	}
}
