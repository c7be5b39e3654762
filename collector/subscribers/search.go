package subscribers

import (
	"bytes"
	"slices"
	"unicode"
	"unicode/utf8"
)

// NamesWith returns up to limit names that contain a text in any case, sorted. They include those of
// subscribers who are offline. If some have the text as a whole word, only those are returned: k4100
// finds k4100@dsl.example, and not k41002@dsl.example beside it. It reads all names.
func (t *Table) NamesWith(text string, limit int) []string {
	part := appendLower(nil, []byte(text))
	var asPart, asWord []string
	var lower []byte
	t.mu.RLock()
	defer t.mu.RUnlock()
	for i := range t.holders {
		name := t.textAt(t.holders[i].name)
		lower = appendLower(lower[:0], name)
		if len(name) == 0 || !bytes.Contains(lower, part) {
			continue
		}
		if len(asPart) < limit {
			asPart = append(asPart, string(name))
		}
		if hasWord(lower, part) {
			asWord = append(asWord, string(name))
		}
		if len(asWord) == limit {
			break
		}
	}
	names := asPart
	if len(asWord) > 0 {
		names = asWord
	}
	slices.Sort(names)
	return names
}

// appendLower appends a text in lower case. It allocates nothing for ASCII.
func appendLower(b, text []byte) []byte {
	for i, c := range text {
		if c >= utf8.RuneSelf {
			return append(b, bytes.ToLower(text[i:])...)
		}
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		b = append(b, c)
	}
	return b
}

// hasWord reports whether a name contains a word with no letter or digit beside it.
func hasWord(name, word []byte) bool {
	for from := 0; from < len(name); from++ {
		skipped := bytes.Index(name[from:], word)
		if skipped < 0 {
			break
		}
		from += skipped
		before, _ := utf8.DecodeLastRune(name[:from])
		after, _ := utf8.DecodeRune(name[from+len(word):])
		if !isAlphanumeric(before) && !isAlphanumeric(after) {
			return true
		}
	}
	return false
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
