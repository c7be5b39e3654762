package feed

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// commentMarks begin the lines that people put around JSON: comments, and fences of Markdown.
const commentMarks = "#/`"

// isJSON reports whether a list that begins so is JSON, and no IPv6 address in brackets.
func isJSON(begin []byte) bool {
	for begin = bytes.TrimSpace(begin); len(begin) > 0 && strings.IndexByte(commentMarks, begin[0]) >= 0; begin = bytes.TrimSpace(begin) {
		_, begin, _ = bytes.Cut(begin, []byte("\n"))
	}
	return len(begin) > 0 && (begin[0] == '{' || begin[0] == '[' && (len(begin) == 1 || bytes.IndexByte([]byte(" \r\n\t\"{[]"), begin[1]) >= 0))
}

// Bounds of JSON, which is read as a stream.
const (
	deepest   = 100      // values within others
	maxItems  = 32       // of an array, that its object keeps as fields: tags and labels
	maxFields = 16 << 20 // bytes of the fields of all open objects
)

var errLargeObject = fmt.Errorf("a JSON object larger than the limit of %d MiB", maxFields>>20)

// walker reads JSON values. An object is a record, with the members of the objects in it
// as fields such as source.ip. The items of an array are records of their own.
type walker struct {
	*parser
	tokens
	open  record // the fields of all open objects
	held  int    // their bytes
	depth int
	muted int    // open values whose content is no entry
	about record // what is told of the key that is being read, see [walker.keyed]
}

// json reads one JSON value or several.
func (p *parser) json(r io.Reader) error {
	w := &walker{parser: p, tokens: tokens{in: bufio.NewReader(r), at: 1}}
	for {
		c, err := w.peek()
		for err == nil && strings.IndexByte(commentMarks, c) >= 0 {
			if _, err = w.in.ReadSlice('\n'); err == nil {
				w.at++
				c, err = w.peek()
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = w.value("", true)
			w.drop(0)
		}
		if p.line = w.at; errors.Is(err, io.EOF) {
			return io.ErrUnexpectedEOF
		} else if err != nil {
			return err
		}
	}
}

// value reads a member of an object, or what stands alone: an item of an array, or a value
// at the top.
func (w *walker) value(name string, alone bool) error {
	c, err := w.peek()
	if err != nil {
		return err
	}
	if c != '{' && c != '[' {
		return w.plain(name, alone)
	}
	if w.depth++; w.depth > deepest {
		return errors.New("JSON with too many nested values")
	}
	defer func() { w.depth-- }()
	if c == '{' {
		return cmp.Or(w.object(name, alone), w.full())
	}
	items, row := 0, alone && w.depth > 1 // an array in an array has columns
	return w.each(']', func() error {
		from := len(w.open)
		if row {
			name = columnName(items)
		}
		err := w.value(name, true)
		if items++; items > maxItems {
			w.drop(from)
		}
		return err
	})
}

// plain reads a string, a number or a flag.
func (w *walker) plain(name string, alone bool) error {
	w.line = w.at
	text, err := w.scalar()
	switch {
	case err != nil && err != tooLong:
		return err
	case w.muted > 0:
		if _, why := value(text); w.about != nil && len(w.about) < maxPorts && why >= noAddress {
			w.about = append(w.about, field{name: name, key: keyOf(name), value: text})
		}
		return nil
	case err == tooLong && name != "data": // which is an attachment of MISP
		w.sure.skip(w.line, tooLong)
	}
	f := field{name: name, key: keyOf(name), value: strings.TrimSpace(text)}
	if alone && !w.unknownRecord(record{f}) && w.depth == 1 {
		w.guessed.skip(w.line, record{{key: "value", value: text}}.lack())
	}
	f.item = alone
	w.open = append(w.open, f)
	if w.held += f.size(); w.held > maxFields {
		return errLargeObject
	}
	return w.full()
}

func (f *field) size() int { return 64 + 2*len(f.name) + len(f.value) }

// drop forgets the fields from one on.
func (w *walker) drop(from int) {
	for i := from; i < len(w.open); i++ {
		w.held -= w.open[i].size()
	}
	w.open = w.open[:from]
}

// object reads an object. If it is no record by itself, its fields go to the object around it.
func (w *walker) object(name string, alone bool) error {
	line, from, before := w.at, len(w.open), w.sure.mark()
	guessed, fields := w.guessed.mark(), w.fields
	if err := w.each('}', w.member); err != nil || w.muted > 0 {
		return err
	}
	r := w.open[from:]
	w.line = line
	switch stix := isSTIX(r); {
	case isXARF3Event(name, r) && !alone:
		return w.prefix(from, name)
	case stix || schemaOf(r) != nil:
		if !stix { // what is in a known record tells more of it
			w.sure.undo(&before)
		}
		w.guessed.undo(&guessed)
		if w.fields = fields; stix {
			w.stixObject(r)
		} else {
			w.knownRecord(r)
		}
	case w.sure.taken.count > before.taken.count && r.is("deleted"): // an object of MISP, with its attributes
		w.revoke(w.sure.entries[before.entries:])
		w.sure.undo(&before)
		w.sure.skip(line, revoked)
	case name == "Tag":
		return w.prefix(from, name)
	case alone || strings.ContainsAny(name, "0123456789"): // such a name is an id
		w.inherit(r, before.entries)
		usual := func(f field) bool { return !f.item && f.key == w.fields.first.key }
		isRow := w.fields.keys != nil && slices.ContainsFunc(r, usual)
		if !w.unknownRecord(r) && isRow {
			w.guessed.skip(line, r.lack())
		}
	default:
		w.inherit(r, before.entries)
		return w.prefix(from, name)
	}
	w.drop(from)
	return nil
}

// prefix makes the fields from one on those of the object around them.
func (w *walker) prefix(from int, name string) error {
	for i := from; i < len(w.open); i++ {
		f := &w.open[i]
		w.held -= f.size()
		f.name, f.key = name+"."+f.name, keyOf(name)+f.key
		if w.held += f.size(); w.held > maxFields {
			return errLargeObject
		}
	}
	return nil
}

// inherit gives the family in the tags of a MISP event to its entries that have none.
func (w *walker) inherit(event record, from int) {
	if from == len(w.sure.entries) {
		return
	}
	family := galaxyFamily(event.all("tagname"))
	for i := from; i < len(w.sure.entries) && family != ""; i++ {
		if e := w.sure.entries[i : i+1]; e[0].Family == "" {
			describe(e, 0, family, e[0].Role)
		}
	}
}

// member reads a name and its value.
func (w *walker) member() error {
	w.line = w.at
	name, err := w.name()
	if err != nil {
		return err
	}
	next, _ := w.peek()
	mute := false
	switch name {
	case "ShadowAttribute", "RelatedAttribute", "RelatedEvent", "Sighting", "Galaxy": // MISP's proposals and context
		mute = true
	case "deleted": // the decisions that CrowdSec's stream takes back
		mute = next == '['
	default:
		if w.muted == 0 && strings.ContainsAny(name, "0123456789") {
			if _, why := value(name); why != noAddress && why != hostName {
				return cmp.Or(w.keyed(name), w.full())
			}
		}
	}
	if mute {
		w.muted++
		defer func() { w.muted-- }()
	}
	return cmp.Or(w.value(name, false), w.full())
}

// keyed reads the value of a key that is an address. The value tells more of that address, such as
// its port, and has no entries itself.
func (w *walker) keyed(address string) error {
	line := w.line
	outer := w.about
	w.about = record{{name: "the keys", key: "thekeys", value: address}}
	w.muted++
	err := w.value(address, false)
	w.muted--
	w.line = line
	w.unknownRecord(w.about)
	w.about = outer
	return err
}
