package config

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
)

// Dump writes a configuration struct (or a pointer to one) as a file that
// [Load] reads back to the same values. docs gives each path its comment
// (see [Comments]); a doc tag stands in where it has none.
func Dump(w io.Writer, root any, docs map[string]string) error {
	v := reflect.Indirect(reflect.ValueOf(root))
	d := &dumper{docs: docs}
	d.structure("", "", v, reflect.Zero(v.Type()))
	_, err := io.WriteString(w, d.b.String())
	return err
}

// DumpChanges writes the keys in which root differs from defaults, a struct of the same type,
// without comments. [Load] reads them over defaults back to the values of root.
func DumpChanges(w io.Writer, root, defaults any) error {
	d := &dumper{onlyChanges: true}
	d.structure("", "", reflect.Indirect(reflect.ValueOf(root)), reflect.Indirect(reflect.ValueOf(defaults)))
	_, err := io.WriteString(w, d.b.String())
	return err
}

// dumper writes values. Each comes with its base: what Load leaves there if the file has no key
// for it. That is the default in a section, and zero in an element of a list or map.
type dumper struct {
	b           strings.Builder
	docs        map[string]string
	onlyChanges bool
}

// omits reports whether v is left out of the file.
func (d *dumper) omits(v, base reflect.Value) bool {
	return d.onlyChanges && inline(v) == inline(base)
}

func (d *dumper) structure(indent, path string, v, base reflect.Value) {
	for _, f := range fieldsOf(v.Type()) {
		at := join(path, f.name)
		value, baseValue := v.FieldByIndex(f.index), base.FieldByIndex(f.index)
		if d.omits(value, baseValue) {
			continue
		}
		if !d.onlyChanges {
			d.comment(indent, cmp.Or(d.docs[at], f.field.Tag.Get("doc")))
		}
		d.value(indent, at, f.name+":", value, baseValue)
	}
}

// comment writes the comment of a key, at the top level after an empty line.
func (d *dumper) comment(indent, doc string) {
	if indent == "" && d.b.Len() > 0 {
		d.b.WriteByte('\n')
	}
	for _, line := range wrap(doc, 76-len(indent)) {
		fmt.Fprintf(&d.b, "%s# %s\n", indent, line)
	}
}

// value writes `head value`, over several lines where v is not a scalar.
func (d *dumper) value(indent, path, head string, v, base reflect.Value) {
	if v.Kind() == reflect.Pointer {
		if v.IsNil() {
			fmt.Fprintf(&d.b, "%s%s null\n", indent, head)
			return
		}
		if base.IsNil() {
			base = reflect.New(v.Type().Elem())
		}
		v, base = v.Elem(), base.Elem()
	}
	switch {
	case isScalar(v.Type()) || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && flat(v):
		fmt.Fprintf(&d.b, "%s%s %s\n", indent, head, inline(v))
	case v.Kind() == reflect.Struct && d.omits(v, base):
		fmt.Fprintf(&d.b, "%s%s {}\n", indent, head)
	case v.Kind() == reflect.Struct:
		fmt.Fprintf(&d.b, "%s%s\n", indent, head)
		d.structure(indent+"  ", path, v, base)
	case v.Kind() == reflect.Slice:
		fmt.Fprintf(&d.b, "%s%s\n", indent, head)
		for i := range v.Len() {
			d.item(indent, path, v.Index(i))
		}
	case v.Kind() == reflect.Map:
		fmt.Fprintf(&d.b, "%s%s\n", indent, head)
		zero := reflect.Zero(v.Type().Elem())
		for _, k := range sortedKeys(v) {
			d.value(indent+"  ", join(path, k.String()), inline(k)+":", v.MapIndex(k), zero)
		}
	}
}

// item writes a struct that is an element of the list at path.
func (d *dumper) item(indent, path string, v reflect.Value) {
	keys := &dumper{onlyChanges: d.onlyChanges} // comments once per key, not per element
	keys.structure(indent+"    ", path+"[]", v, reflect.Zero(v.Type()))
	text := strings.TrimPrefix(keys.b.String(), indent+"    ")
	fmt.Fprintf(&d.b, "%s  - %s", indent, cmp.Or(text, "{}\n"))
}

// flat reports whether a list or map holds only scalars, or nothing.
func flat(v reflect.Value) bool { return v.Len() == 0 || isScalar(v.Type().Elem()) }

// Inline returns a value as YAML on one line.
func Inline(value any) string { return inline(reflect.ValueOf(value)) }

// inline returns v as flow-style YAML on one line.
func inline(v reflect.Value) string {
	switch {
	case v.Type() == durationType:
		return shortDuration(time.Duration(v.Int()))
	case isScalar(v.Type()):
		if m, ok := v.Interface().(encoding.TextMarshaler); ok {
			text, err := m.MarshalText()
			if err != nil {
				panic(fmt.Sprintf("BUG: configuration value of type %s: %v", v.Type(), err))
			}
			return quote(string(text))
		}
		if v.Kind() == reflect.String {
			return quote(v.String())
		}
		if v.Kind() == reflect.Float64 || v.Kind() == reflect.Float32 {
			return strconv.FormatFloat(v.Float(), 'g', -1, v.Type().Bits())
		}
		return fmt.Sprint(v.Interface())
	}
	var parts []string
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() {
			return "null"
		}
		return inline(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			parts = append(parts, inline(v.Index(i)))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case reflect.Map:
		for _, k := range sortedKeys(v) {
			parts = append(parts, inline(k)+": "+inline(v.MapIndex(k)))
		}
	case reflect.Struct:
		for _, f := range fieldsOf(v.Type()) {
			parts = append(parts, f.name+": "+inline(v.FieldByIndex(f.index)))
		}
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func sortedKeys(v reflect.Value) []reflect.Value {
	keys := v.MapKeys()
	sort.Slice(keys, func(i, j int) bool { return inline(keys[i]) < inline(keys[j]) })
	return keys
}

// plainText is text that YAML reads back as the same text without quotes,
// inside a flow sequence too.
var plainText = regexp.MustCompile(`^[A-Za-z/][A-Za-z0-9_./-]*$`)

// quote returns s as a YAML scalar.
func quote(s string) string {
	switch strings.ToLower(s) {
	case "true", "false", "null", "yes", "no", "on", "off", "y", "n":
		return strconv.Quote(s)
	}
	if plainText.MatchString(s) {
		return s
	}
	return strconv.Quote(s)
}

// wrap breaks text into lines of at most width characters.
func wrap(text string, width int) []string {
	var lines []string
	line := ""
	for _, word := range strings.Fields(text) {
		if line != "" && len([]rune(line))+1+len([]rune(word)) > width {
			lines = append(lines, line)
			line = ""
		}
		if line != "" {
			line += " "
		}
		line += word
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}

// DumpJSON writes a configuration struct (or a pointer to one) as indented
// JSON with the keys of the file.
func DumpJSON(w io.Writer, root any) error {
	var text bytes.Buffer
	if err := Dump(&text, root, nil); err != nil {
		return err
	}
	var keys any
	if err := yaml.Unmarshal(text.Bytes(), &keys); err != nil {
		return fmt.Errorf("configuration as JSON: %w", err)
	}
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	return out.Encode(keys)
}
