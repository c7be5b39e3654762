package radius

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"time"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/textfile"
)

var (
	statusLine    = regexp.MustCompile(`(?mi)^[ \t]+Acct-Status-Type[ \t]*=`)
	attributeName = regexp.MustCompile(`^[A-Za-z0-9][\w./:-]*$`)
)

// IsDetail reports whether a text that begins with head is a FreeRADIUS detail file of accounting.
// head should hold the first record: 4 KiB or more.
func IsDetail(head []byte) bool { return statusLine.Match(head) }

// ReadDetail reads a detail file of FreeRADIUS 3, and calls add with the updates that a [Server] makes
// of the same requests. name is as [Config.Name], or any attribute as the file spells it; empty means
// [DefaultName]. It is an error if the file has sessions and none has that attribute. Other errors
// name the line.
func ReadDetail(r io.Reader, name string, add func(subscribers.Update)) error {
	if name == "" {
		name = DefaultName
	}
	d := detailReader{add: add, zones: zones{}}
	var err error
	if d.decoder.name, err = parseName(name); err != nil {
		d.decoder.name = number{typ: radius.TypeInvalid} // stands for the attribute that only the file knows
		d.otherName = strings.ToLower(name)
	}

	lines := bufio.NewScanner(textfile.Text(r))
	for lines.Scan() {
		d.line++
		if err := d.read(lines.Bytes()); err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("line %d: %w", d.line+1, textfile.LineError(err))
	}
	if err := d.finish(); err != nil {
		return err
	}
	if d.sessions > 0 && d.named == 0 {
		return fmt.Errorf("no record has the attribute %q: name the one that identifies a line, as the file spells it", name)
	}
	return nil
}

// detailReader collects the lines of each record, and decodes them as a packet's attributes.
type detailReader struct {
	decoder   decoder
	otherName string // in lower case
	zones     zones
	add       func(subscribers.Update)

	line            int
	entry           entry
	sessions, named int
}

// entry is one record of the file: a heading, indented attributes, and an empty line.
type entry struct {
	line       int    // the first
	heading    string // the arrival in local time, unless the operator has changed it
	attributes radius.Attributes
	arrival    time.Time
	source     netip.Addr
	event      localTime
}

// read takes one line.
func (d *detailReader) read(line []byte) error {
	content := string(bytes.TrimSpace(line))
	if content == "" {
		return nil
	}
	if isHeading := line[0] != '\t' && line[0] != ' '; isHeading {
		err := d.finish()
		d.entry = entry{line: d.line, heading: content}
		return err
	}

	name, value, ok := strings.Cut(content, "=")
	name = strings.TrimRight(name, " \t+:")
	if !ok || !attributeName.MatchString(name) {
		return fmt.Errorf("line %d: want ATTRIBUTE = VALUE", d.line)
	}
	if d.entry.line == 0 {
		d.entry.line = d.line
	}
	value = strings.TrimSpace(value)
	if err := d.take(strings.ToLower(name), value); err != nil {
		return fmt.Errorf("line %d: %s: %.80q: %w", d.line, name, value, err)
	}
	return nil
}

// take adds an attribute to the entry, if it is one that matters.
func (d *detailReader) take(name, value string) (err error) {
	e := &d.entry
	switch name {
	case "timestamp", "donestamp": // the second marks what FreeRADIUS's own reader has sent
		if !e.arrival.IsZero() {
			return errors.New("the record has one already, want a heading between records")
		}
		e.arrival, err = parseTimestamp(value)
		return err
	case "event-timestamp":
		e.event, err = parseLocalTime(value)
		return err
	case "packet-src-ip-address", "packet-src-ipv6-address", "client-ip-address":
		e.source, _ = netip.ParseAddr(value) // may be a host name
		e.source = e.source.WithZone("")
		return nil
	}

	f, ok := fieldOf(name)
	if name == d.otherName {
		octets, err := parseOctets(value)
		if err != nil {
			return err
		}
		e.attributes = append(e.attributes, d.decoder.name.attribute(octets))
	}
	if !ok {
		return nil
	}
	octets, err := f.parse(value)
	if err != nil {
		return err
	}
	if f.tlv != 0 {
		octets = append([]byte{f.tlv, byte(2 + len(octets))}, octets...)
	}
	e.attributes = append(e.attributes, f.number.attribute(octets))
	return nil
}

// finish decodes the entry that has been read.
func (d *detailReader) finish() error {
	e := &d.entry
	if e.line == 0 {
		return nil
	}
	if e.arrival.IsZero() {
		return fmt.Errorf("line %d: the record has no Timestamp: it is cut off, or this is no detail file", e.line)
	}
	r, err := d.decoder.decode(e.attributes, e.source, e.arrival)
	if err != nil {
		return fmt.Errorf("line %d: the record has %w", e.line, err)
	}
	for _, u := range r.updates {
		if !e.event.clock.IsZero() {
			u.Reported = d.zones.resolve(e, u.Time)
		}
		if u.Kind != subscribers.Restart {
			d.sessions++
		}
		if u.Name != "" {
			d.named++
		}
		d.add(u)
	}
	return nil
}

// parseTimestamp reads seconds since 1970. Fewer than ten digits are a line that is cut off.
func parseTimestamp(value string) (time.Time, error) {
	seconds, err := strconv.ParseUint(value, 10, 32)
	if err != nil || seconds < 1e9 {
		return time.Time{}, errors.New("want seconds since 1970, in ten digits")
	}
	return time.Unix(int64(seconds), 0), nil
}
