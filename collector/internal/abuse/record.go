package abuse

import (
	"slices"
	"strings"
	"unicode"
)

// Field is a cell of a row, or a member of a JSON object.
type Field struct {
	Key   string // see [KeyOf]
	Value string
	zone  string // that the name of a time states
}

// Record is a row of a table, or a JSON object with the objects in it.
type Record []Field

// KeyOf returns the letters and digits of a name in lower case, so that src_ip, "Src IP" and src.ip are one.
func KeyOf(name string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return -1
	}, name)
}

// fieldNamed returns a field without a value. The name of a time may end in its zone: "Time (CET)", time_utc.
func fieldNamed(name string) Field {
	if key, zone, ok := cutZone(name); ok {
		return Field{Key: key, zone: zone}
	}
	return Field{Key: KeyOf(name)}
}

// has reports whether the record has one of the fields, even an empty one.
func (r Record) has(keys ...string) bool {
	for i := range r {
		if slices.Contains(keys, r[i].Key) {
			return true
		}
	}
	return false
}

// hasOnly reports whether the record has no named field but some.
func (r Record) hasOnly(keys []string) bool {
	return !slices.ContainsFunc(r, func(f Field) bool { return f.Key != "" && !slices.Contains(keys, f.Key) })
}

// index returns the place of the first field with a key, -1 if there is none.
func (r Record) index(key string) int {
	return slices.IndexFunc(r, func(f Field) bool { return f.Key == key })
}

// first returns the first of the fields that has a value, or the zero Field.
func (r Record) first(keys ...string) Field {
	for _, key := range keys {
		for i := range r {
			if r[i].Value != "" && r[i].Key == key {
				return r[i]
			}
		}
	}
	return Field{}
}

// get returns the value of the first of the fields that has one.
func (r Record) get(keys ...string) string { return r.first(keys...).Value }

// isStated reports whether a cell has a value, and no placeholder.
func isStated(text string) bool {
	switch strings.ToLower(text) {
	case "", "0", "0.0", "-", "?", "n/a", "na", "nan", "none", "null", `\n`, "unknown":
		return false
	}
	return true
}

// IsSet reports whether a flag is set, in the words of JSON, databases and spreadsheets.
func IsSet(flag string) bool {
	switch strings.ToLower(flag) {
	case "1", "1.0", "true", "t", "yes", "y", "wahr", "vrai":
		return true
	}
	return false
}
