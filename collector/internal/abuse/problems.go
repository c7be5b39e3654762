package abuse

import (
	"errors"
	"fmt"
	"strings"
)

// Why a document is not understood.
var (
	// ErrEmpty occurs for a file without any text.
	ErrEmpty = errors.New("an empty file")

	errNoText     = errors.New("not text, such as a picture or a PDF")
	errNoReport   = errors.New("an unknown format: no table or JSON object with a field such as ip or src_ip")
	errNoColumns  = errors.New("addresses without column names, so it is not known what they did, or when; for your own list, add a feed with this file as its path")
	errNoClaim    = errors.New("no row says that its host is infected or attacked somebody: want a field such as malware, or a type such as bot")
	errVictims    = errors.New("its name or a comment speaks of victims or open services, and its rows do not say that their hosts are bots: add a column malware or type")
	errUnreadTime = errors.New("a possible time in a field whose name is not known: name it timestamp")
	errLooseTimes = errors.New("lines without column names, such as a log, with a time that cannot be used")
)

// problem returns why none of the rows can be used, nil if they can.
func (d *document) problem() error {
	switch {
	case d.err != nil:
		return d.err
	case !d.hasStructure && d.isLog:
		return errLooseTimes
	case !d.hasStructure && d.looseLines > 0:
		return errNoColumns
	case !d.hasStructure:
		return errNoReport
	case d.lacksHosts():
		return errWhichHost
	case len(d.rows) > 0 && !d.isUnderstood:
		return errNoClaim
	case d.mayBeAboutVictims():
		return errVictims
	case d.isAboutBots && !d.IsVouched && d.remarks.takeBack():
		return errRetracted
	case d.hasUnreadTime:
		return errUnreadTime
	}
	return nil
}

// fault is why a row is invalid. The zero value is no fault.
type fault uint8

const (
	noHost fault = iota + 1
	unreadablePort
	unreadableTime
	wrongWidth
	openQuote
	cutRow
	longLine
	notJSON
	mayBeNoBot
	unknownType // see [document.unknownTypes]

	faults
)

var faultTexts = [faults]string{
	noHost:         "not a single address of the reported host",
	unreadablePort: "a port that cannot be read",
	unreadableTime: "a time that cannot be read, or whose date or zone is ambiguous: want YYYY-MM-DD hh:mm:ss",
	wrongWidth:     "more or fewer cells than the header has",
	openQuote:      "a quote that is not closed in its line",
	cutRow:         "a last line without a line break, which may be cut",
	longLine:       "a line longer than the limit of 64 KiB",
	notJSON:        "not valid JSON",
	mayBeNoBot:     "no claim, and words or ports that fit an open service, a server or a clean host: if it is a bot, add a column malware or type",
}

// lineCount counts the lines that have a fault.
type lineCount struct{ count, first int }

func (d *document) fault(why fault) {
	if d.faults[why].count == 0 {
		d.faults[why].first = d.line
	}
	d.faults[why].count++
}

// rowFaults returns an error for each fault of the rows.
func (d *document) rowFaults() (all []error) {
	for why, lines := range d.faults {
		if lines.count > 0 && fault(why) != unknownType {
			all = append(all, fmt.Errorf("invalid row: %s (%d in all, first in line %d)", faultTexts[why], lines.count, lines.first))
		}
	}
	return all
}

// locate says in which part of the file an error is. The name of the part may have an address.
func (d *document) locate(err error) error {
	if d.place == "" {
		return err
	}
	return fmt.Errorf("%s: %w", strings.TrimPrefix(d.place, ", "), err)
}
