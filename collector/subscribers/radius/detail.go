package radius

import (
	"bufio"
	"bytes"
	"cmp"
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

// maxLine bounds a line, in bytes.
const maxLine = textfile.BufferSize

var errLongLine = fmt.Errorf("longer than %d bytes", maxLine)

// ErrNoName is in the error for a detail file in which no session has the attribute that names a subscriber.
var ErrNoName = errors.New("no record has the attribute")

// IsDetail reports whether a text that begins with head is a FreeRADIUS detail file of accounting.
// head should hold the first record: 4 KiB or more.
func IsDetail(head []byte) bool { return statusLine.Match(head) }

// ReadDetail reads a detail file of FreeRADIUS 3, and calls add with the updates that a [Server] makes
// of the same requests. name is as [Config.Name], or any attribute as the file spells it; empty means
// [DefaultName]. It is an error if the file has sessions and none has that attribute. Bad records are
// skipped, and reported at the end as [*subscribers.Faults], which name the line and quote no value.
func ReadDetail(r io.Reader, name string, add func(subscribers.Update)) error {
	return ReadArrivals(r, name, func(a Arrival) { add(a.Update) })
}

// Arrival is an update with the time at which FreeRADIUS received it. A detail file is in the order of these times.
type Arrival struct {
	subscribers.Update
	At time.Time
}

// ReadArrivals is [ReadDetail] for a caller that merges several files.
func ReadArrivals(r io.Reader, name string, add func(Arrival)) error {
	if name == "" {
		name = DefaultName
	}
	d := detailReader{add: add, zones: zones{}}
	var err error
	if d.decoder.name, err = parseName(name); err != nil {
		d.decoder.name = number{typ: radius.TypeInvalid} // stands for the attribute that only the file knows
		d.otherName = strings.ToLower(name)
	}

	if err := d.readLines(bufio.NewReaderSize(textfile.Text(r), maxLine)); err != nil {
		return fmt.Errorf("line %d: %w", d.line, err)
	}
	d.finish()
	if d.sessions > 0 && d.named == 0 {
		return fmt.Errorf("%w %q: name the one that identifies a line, as the file spells it", ErrNoName, name)
	}
	return d.faults.Err()
}

// detailReader collects the lines of each record, and decodes them as a packet's attributes.
type detailReader struct {
	decoder   decoder
	otherName string // in lower case
	zones     zones
	add       func(Arrival)

	line            int
	entry           entry
	sessions, named int
	faults          subscribers.Faults
}

// entry is one record of the file: a heading, indented attributes, and an empty line.
type entry struct {
	line       int    // the first
	heading    string // the arrival in local time, unless the operator has changed it
	attributes radius.Attributes
	arrival    time.Time
	source     netip.Addr
	event      localTime
	err        error // of the first bad line
}

func (d *detailReader) readLines(r *bufio.Reader) error {
	for {
		d.line++
		line, err := r.ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			d.spoil(errLongLine)
			line = nil
		}
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = r.ReadSlice('\n')
		}
		d.read(line)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// read takes one line.
func (d *detailReader) read(line []byte) {
	content := string(bytes.TrimSpace(line))
	if content == "" {
		return
	}
	heading, isHeading := content, line[0] != '\t' && line[0] != ' '
	if !isHeading {
		heading, isHeading = headingAtEnd(content)
	}
	if isHeading {
		d.finish()
		d.entry = entry{line: d.line, heading: heading}
		return
	}

	name, value, ok := strings.Cut(content, "=")
	name = strings.TrimRight(name, " \t+:")
	if !ok || !attributeName.MatchString(name) {
		d.spoil(errors.New("want ATTRIBUTE = VALUE"))
		return
	}
	d.entry.line = cmp.Or(d.entry.line, d.line)
	if err := d.take(strings.ToLower(name), strings.TrimSpace(value)); err != nil {
		d.spoil(fmt.Errorf("%s: %w", name, err))
	}
}

// headingAtEnd finds the heading that FreeRADIUS has appended to a line that was cut off, as on a full
// disk. Read as one, the two records would give the first name the second address.
func headingAtEnd(line string) (heading string, ok bool) {
	if len(line) < len(time.ANSIC) {
		return "", false
	}
	heading = line[len(line)-len(time.ANSIC):]
	if heading[strings.IndexByte(time.ANSIC, ':')] != ':' {
		return "", false
	}
	_, err := time.Parse(time.ANSIC, heading)
	return heading, err == nil
}

// spoil notes that the current line makes its entry unusable.
func (d *detailReader) spoil(err error) {
	d.entry.line = cmp.Or(d.entry.line, d.line)
	if d.entry.err == nil {
		d.entry.err = fmt.Errorf("line %d: %w", d.line, err)
	}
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
		if e.event, err = parseLocalTime(value); err != nil { // a record needs none
			d.faults.Add(fmt.Errorf("line %d: Event-Timestamp is ignored: %w", d.line, err))
		}
		return nil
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

// finish passes on the entry that has been read, or notes its fault.
func (d *detailReader) finish() {
	if d.entry.line == 0 {
		return
	}
	if err := d.decodeEntry(); err != nil {
		d.faults.Add(err)
	}
}

func (d *detailReader) decodeEntry() error {
	e := &d.entry
	if e.err != nil {
		return e.err
	}
	if e.arrival.IsZero() {
		return fmt.Errorf("line %d: the record has no Timestamp: it is cut off", e.line)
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
		d.add(Arrival{u, e.arrival})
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
