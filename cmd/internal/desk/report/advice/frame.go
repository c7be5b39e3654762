package advice

import (
	"slices"
	"strings"
)

const paragraphBreak = "\n\n"

// frame is the message of a file, in three parts. Only the body is never empty.
type frame struct {
	opening string // says that a device is infected
	body    string // the paragraphs from the first placeholder to the last, which are about one device
	closing string
}

// frameOf splits a valid message.
func frameOf(message string) frame {
	f := frame{body: message}
	first := strings.Index(f.body, "{")
	if i := strings.LastIndex(f.body[:first], paragraphBreak); i >= 0 {
		f.opening = f.body[:i]
		f.body = f.body[i+len(paragraphBreak):]
	}
	last := strings.LastIndex(f.body, "}")
	rest, closing, _ := strings.Cut(f.body[last:], paragraphBreak)
	f.body = f.body[:last] + rest
	f.closing = closing
	return f
}

// joinParagraphs leaves out the empty ones.
func joinParagraphs(paragraphs ...string) string {
	paragraphs = slices.DeleteFunc(paragraphs, func(p string) bool { return p == "" })
	return strings.Join(paragraphs, paragraphBreak)
}
