package abuse

import (
	"fmt"
	"path"
)

// part is a file, or something that is packed in it.
type part struct {
	title  string // its name, which may tell the type of its rows
	place  string // for messages
	depth  int
	around *remarks // of its mail, and of the other texts in its archive

	message    *message // nil outside of mails
	sender     string   // see [outsideSender]; "" within an attached mail
	isInline   bool     // it is the text of a mail
	prose      []string // the paragraphs around the tables of such a text
	isDisputed bool     // it is in a reply, or is quoted
	mayBeCut   bool     // its mail would not show a cut
}

// text is a part that has been read.
type text struct {
	*document
	isInline, isDisputed bool // see [part]
}

// within returns the nth part of p.
func (p part) within(noun string, n int, name string) part {
	inner := p
	inner.title = path.Base(name)
	inner.place = fmt.Sprintf("%s, %s %d", p.place, noun, n)
	inner.depth++
	inner.mayBeCut = false
	if NamedType(inner.title) == "" {
		inner.title = p.title + " " + inner.title
	}
	return inner
}

// keep adds a document to its message, or else to the file.
func (r *reader) keep(p part, d *document) {
	t := text{document: d, isInline: p.isInline, isDisputed: p.isDisputed}
	if p.message != nil {
		p.message.texts = append(p.message.texts, t)
	} else {
		r.texts = append(r.texts, t)
	}
}
