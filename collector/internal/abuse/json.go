package abuse

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Bounds of JSON.
const (
	maxValue = 64 << 20 // bytes of one value, unless it is an array at the top
	deepest  = 16       // objects within others that may be rows
)

var (
	errSyntax     = errors.New("not valid JSON")
	errLargeValue = fmt.Errorf("a JSON value larger than the limit of %d MiB: write one object on each line", maxValue>>20)
)

// isJSON reports whether a file that begins so is JSON, and no IPv6 address in brackets.
func isJSON(begin []byte) bool {
	begin = bytes.TrimSpace(begin)
	if rest, isArray := bytes.CutPrefix(begin, []byte("[")); isArray {
		rest = bytes.TrimSpace(rest)
		return len(rest) == 0 || bytes.IndexByte([]byte(`"{[]`), rest[0]) >= 0
	}
	return bytes.HasPrefix(begin, []byte("{"))
}

// isComment reports whether a line is one that people put around JSON: a comment, or a fence of Markdown.
func isComment(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || strings.IndexByte("#/`", line[0]) >= 0
}

// commentsBeforeJSON returns the first lines of a text, if they are comments and JSON follows them.
func commentsBeforeJSON(begin []byte) []byte {
	end := 0
	for line := range bytes.Lines(begin) {
		if !isComment(string(line)) {
			break
		}
		end += len(line)
	}
	if !isJSON(begin[end:]) {
		return nil
	}
	return begin[:end]
}

// noteComments notes some lines, and reports whether all are comments.
func (d *document) noteComments(text string) bool {
	for line := range strings.Lines(text) {
		if !isComment(line) {
			return false
		}
		d.remarks.note(line, false)
	}
	return true
}

// isJSONLines reports whether one of the first two lines is a whole object, and the file is no array of them.
func isJSONLines(begin []byte) bool {
	lines := bytes.SplitN(bytes.TrimSpace(begin), []byte("\n"), 3)
	isObject := func(line []byte) bool { return bytes.HasPrefix(line, []byte("{")) && json.Valid(line) }
	return begin[0] != '[' && slices.ContainsFunc(lines[:min(2, len(lines))], isObject)
}

// jsonLines reads one object from each line. A bad line costs only itself.
func (d *document) jsonLines(in io.Reader) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxValue)
	for d.line = 1; lines.Scan(); d.line++ {
		line := bytes.TrimSpace(lines.Bytes())
		var object map[string]any
		switch {
		case len(line) == 0:
		case line[0] != '{' && d.noteComments(string(line)):
		case line[0] != '{':
			d.remarks.note(string(line), false)
			d.fault(notJSON)
		case json.Unmarshal(line, &object) != nil:
			d.fault(notJSON)
		default:
			d.object(object, nil, 0)
		}
		if err := d.full(); err != nil {
			return err
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return errLargeValue
	}
	return lines.Err()
}

// json reads an array of objects, or objects that follow each other. Each counts as a line.
func (d *document) json(in io.Reader, isArray bool) error {
	limited := &io.LimitedReader{R: in, N: maxValue}
	values := json.NewDecoder(limited)
	explain := func(err error) error {
		if limited.N <= 0 {
			return errLargeValue
		}
		if _, isSyntax := errors.AsType[*json.SyntaxError](err); isSyntax || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return errSyntax // the decoder's message quotes the file
		}
		return err
	}
	if isArray {
		_, _ = values.Token() // the bracket
		d.hasStructure = !values.More()
	}
	for d.line = 1; values.More() && (isArray || startsObject(values)); d.line++ {
		limited.N = maxValue
		var value any
		if err := values.Decode(&value); err != nil {
			return explain(err)
		}
		if object, ok := value.(map[string]any); ok {
			d.object(object, nil, 0)
		}
		if err := d.full(); err != nil {
			return err
		}
	}
	if isArray {
		if _, err := values.Token(); err != nil {
			return explain(err)
		}
	}
	rest, err := io.ReadAll(io.LimitReader(io.MultiReader(values.Buffered(), in), maxRemarks))
	if err == nil && !d.noteComments(string(rest)) {
		return errSyntax
	}
	return err
}

// startsObject reports whether the next value is an object. The decoder has looked for one.
func startsObject(values *json.Decoder) bool {
	var next [1]byte
	_, _ = values.Buffered().Read(next[:])
	return next[0] == '{'
}

// object reads an object as a row, or else the objects in it. around has the fields of the objects around it.
func (d *document) object(object map[string]any, around Record, depth int) {
	if isIDEA(object) {
		d.isReport = true
		d.hasStructure = true
		for _, e := range ideaEvents(object) {
			d.add(e, nil)
		}
		return
	}
	own := d.fields.flatten(make(Record, 0, len(object)+len(around)), "", object)
	if format := formatAmongAll(own); format != nil {
		d.record(format, append(own, around...))
		return
	}
	if d.ownObject(object, own, around) || depth == deepest {
		return
	}
	own = nil // without the members of the objects in it
	for _, name := range slices.Sorted(maps.Keys(object)) {
		for _, text := range texts(object[name]) {
			d.remarks.note(name+": "+text, false)
			own = d.fields.add(own, name, text)
		}
	}
	const mostFields = 64 // each row gets a copy
	own = own[:min(len(own), mostFields)]
	outer := append(own, around...)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		d.member(name, object[name], outer, depth)
	}
}

// member reads the objects in a member of an object that is no row.
func (d *document) member(name string, value any, outer Record, depth int) {
	items, isArray := value.([]any)
	if _, isObject := value.(map[string]any); isObject {
		items = []any{value}
	} else if !isArray {
		return
	}
	around := inherited(name, items, slices.Clone(outer))
	for _, item := range items {
		if inner, ok := item.(map[string]any); ok {
			d.object(inner, around, depth+1)
		}
	}
}

// inherited returns the fields that the objects in a member take from those around them.
func inherited(member string, items []any, outer Record) Record {
	if isN6 := member == "address"; isN6 { // the outer object is the event, and these are its hosts
		outer = withoutSharedPort(outer, items)
		return append(outer, Field{Key: "threatname", Value: outer.get("name")})
	}
	// An outer time is that of the export.
	around := slices.DeleteFunc(outer, func(f Field) bool { return slices.Contains(timeNames, f.Key) })
	// The name of a member may say that its hosts are victims. It never says that they are bots: they may be a
	// sinkhole's own.
	namesRows := meaningOf(member, "") == nothing || slices.Contains([]string{"bots", "infected", "infections", "new"}, KeyOf(member))
	switch {
	case namesRows:
		return around
	case hasWord(member, vulnerable) || hasWord(member, otherTopic):
		return append(around, Field{Key: "role", Value: member})
	}
	return append(around, Field{Key: "role", Value: notUnderstood})
}

// fieldNames remembers [fieldNamed], since all objects of a file have the same names.
type fieldNames map[string]Field

// add appends a field.
func (names fieldNames) add(r Record, name, value string) Record {
	const mostNames = 1 << 12
	f, known := names[name]
	if !known {
		f = fieldNamed(name)
		if len(names) < mostNames {
			names[name] = f
		}
	}
	f.Value = strings.TrimSpace(value)
	return append(r, f)
}

// flatten appends the members of an object as fields, and those of the objects in it as fields such as source.ip.
// An array gives a field for each plain item.
func (names fieldNames) flatten(r Record, prefix string, object map[string]any) Record {
	const longestPrefix = 256
	for _, name := range slices.Sorted(maps.Keys(object)) {
		switch value := object[name].(type) {
		case map[string]any:
			if len(prefix)+len(name) < longestPrefix {
				r = names.flatten(r, prefix+name+".", value)
			}
		case []any:
			items := texts(value)
			for _, text := range items[:min(len(items), mostItems)] {
				r = names.add(r, prefix+name, text)
			}
		default:
			r = names.add(r, prefix+name, textOf(value))
		}
	}
	return r
}

// mostItems bounds the fields that an array gives.
const mostItems = 32

// textOf returns a string, a number or a flag as text, and "" for any other value.
func textOf(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case bool:
		return strconv.FormatBool(v)
	}
	return ""
}

// texts returns the plain items of an array, or a plain value as the only one.
func texts(value any) (all []string) {
	items, isArray := value.([]any)
	if !isArray {
		items = []any{value}
	}
	for _, item := range items {
		if text := textOf(item); text != "" {
			all = append(all, text)
		}
	}
	return all
}

// first returns the first of the [texts] of some values, "" if there is none.
func first(values ...any) string {
	for _, value := range values {
		if all := texts(value); len(all) > 0 {
			return all[0]
		}
	}
	return ""
}
