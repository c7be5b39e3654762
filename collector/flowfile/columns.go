package flowfile

import (
	"bytes"
	"encoding/binary"
	"encoding/csv"
	"io"
	"math/bits"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
)

// columns say what the fields of a line are.
type columns struct {
	program   *program
	of        []column // by place, up to the last one that is used
	optional  int      // how many of the last ones a line may lack
	separator byte
	padded    bool // with blanks, to align them
	quoted    unquoter
}

// optionalColumns tell where and when a flow was observed, and how it was translated. A line is a flow without them.
var optionalColumns = []column{received, eventTime, merged, exporter, input, output, metering, natSource, natDestination, natSourcePort, natDestinationPort}

// values are the fields of one line, nil for those that it lacks.
type values [numColumns][]byte

// separators are what programs and spreadsheets put between columns.
const separators = "\t,;| "

// namesIn returns what a line tells as one of names, with the separator that makes most of it.
// Blanks separate only where there is one each time: in aligned text a value may have some too.
func namesIn(line []byte) (best meaning, separator byte) {
	if rest, ok := bytes.CutPrefix(line, []byte("#fields")); ok && len(rest) > 0 {
		line = rest[1:]
	}
	for _, s := range []byte(separators) {
		if bytes.IndexByte(line, s) < 0 || s == ' ' && isAligned(line) {
			continue
		}
		if m := match(strings.Split(string(line), string(s))); m.usable() && !best.usable() || m.usable() == best.usable() && m.known > best.known {
			best, separator = m, s
		}
	}
	return best, separator
}

func isAligned(line []byte) bool { return bytes.Contains(line, []byte("  ")) }

// columnsOf returns the columns that names mean, of which line is one as the file has them.
func columnsOf(m meaning, separator byte, line []byte) columns {
	c := columns{program: m.program, separator: separator, padded: bytes.HasPrefix(line, []byte(" ")) || bytes.Contains(line, []byte{separator, ' '})}
	// What tells Zeek's other logs from a part of conn.log is that they have other columns.
	otherLog, used := m.program == zeek && !m.has[state], 0
	for i, of := range m.of {
		if of != other && slices.Contains(c.of, of) || of == logged && m.has[begin] { // the first of two counts
			of = ignored
		}
		if c.of = append(c.of, of); of > ignored || of == other && otherLog {
			used = i + 1
		}
	}
	c.of = c.of[:used]
	for _, of := range slices.Backward(c.of) {
		unused := of == ignored || of == other && !otherLog
		isOnlyTime := of == received && !m.has[begin] && !m.has[end]
		if isOnlyTime || !unused && !slices.Contains(optionalColumns, of) {
			break
		}
		c.optional++
	}
	return c
}

// nameless returns the columns of a line that fits one of the layouts, and the name of that.
func nameless(line []byte) (c columns, format string) {
	for _, l := range layouts {
		names := strings.Split(l.names, ",")
		for _, s := range []byte(separators) {
			n := bytes.Count(line, []byte{s}) + 1
			if n < len(names) || !l.more && bytes.Count(bytes.TrimRight(line, string(s)), []byte{s})+1 > len(names) {
				continue
			}
			var v values
			if c = columnsOf(match(names), s, line); c.cut(line, &v) && v.fit() {
				return c, l.format
			}
		}
	}
	return columns{}, ""
}

// fit reports whether values are of the kinds that their columns have. A layout is a guess, and
// a wrong one would go unnoticed.
func (v *values) fit() bool {
	var a flow.Addr
	for _, of := range []column{sourcePort, sentPackets, sentBytes} {
		if _, ok := parseCount(v[of]); !ok {
			return false
		}
	}
	for _, of := range []column{begin, end} {
		d := dates{order: DayFirst, excel: true}
		if ms, _, _ := d.parse(v[of]); v[of] != nil && ms < earliest {
			return false
		}
	}
	proto, _ := protocolOf(v[protocol])
	return proto != 0 && parseAddress(v[source], &a) && parseAddress(v[destination], &a) &&
		(digits(v[flags]) == 0 || bytes.HasPrefix(v[flags], []byte("0x")))
}

// cut finds the fields of a line.
func (c *columns) cut(line []byte, v *values) bool {
	whole := c.cutFields(line, v)
	if c.padded {
		for _, of := range c.of {
			if text := bytes.Trim(v[of], " "); text != nil {
				v[of] = text
			}
		}
	}
	return whole
}

func (c *columns) cutFields(line []byte, v *values) bool {
	if bytes.IndexByte(line, '"') >= 0 {
		return c.cutQuoted(line, v)
	}
	// Eight bytes at a time: fields are too short for a search of their own (Warren, Hacker's Delight, §6-1).
	const ones, low = 0x0101010101010101, 0x7f7f7f7f7f7f7f7f
	of, from, at, pattern := c.of, 0, 0, ones*uint64(c.separator)
	for ; at+8 <= len(line); at += 8 {
		x := binary.LittleEndian.Uint64(line[at:]) ^ pattern
		for found := ^((x&low + low) | x | low); found != 0; found &= found - 1 {
			end := at + bits.TrailingZeros64(found)/8
			if v[of[0]], from, of = line[from:end], end+1, of[1:]; len(of) == 0 {
				return true
			}
		}
	}
	for ; at < len(line); at++ {
		if line[at] != c.separator {
			continue
		}
		if v[of[0]], from, of = line[from:at], at+1, of[1:]; len(of) == 0 {
			return true
		}
	}
	v[of[0]] = line[from:]
	return len(of) <= 1+c.optional
}

func (c *columns) cutQuoted(line []byte, v *values) bool {
	fields := c.quoted.fields(line, c.separator)
	for i, of := range c.of {
		if i == len(fields) {
			return len(c.of)-i <= c.optional
		}
		v[of] = []byte(fields[i])
	}
	return len(c.of) > 0
}

// unquoter cuts lines whose fields are in quotes, as RFC 4180 has them.
type unquoter struct {
	csv  *csv.Reader
	line bytes.Reader
}

// fields returns the fields of a line, none if its quotes do not fit.
func (u *unquoter) fields(line []byte, separator byte) []string {
	if u.csv == nil || u.csv.Comma != rune(separator) {
		u.csv = csv.NewReader(&u.line)
		u.csv.Comma, u.csv.LazyQuotes, u.csv.FieldsPerRecord, u.csv.ReuseRecord = rune(separator), true, -1, true
	}
	u.line.Reset(line)
	fields, err := u.csv.Read()
	if err != nil && err != io.EOF || u.line.Len() > 0 {
		u.csv = nil // which may hold a part of the line
		return nil
	}
	return fields
}
