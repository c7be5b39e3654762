// Package email decodes mails as specified in RFC 5322 and RFC 2045 to 2049, and as programs really write them.
// It searches nothing: it gives a mail's texts in UTF-8, and its attachments as the files that were attached.
//
//	mbox.go     which messages a file has, and which of them their owner has thrown away
//	email.go    the parts of a message
//	header.go   what a header says, also a malformed one
//	body.go     transfer encodings and character sets
//	text.go     HTML and flowed text, as their reader sees them
package email

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/emersion/go-message/textproto"
)

// The limits of one message.
const (
	maxParts  = 10_000
	maxLevels = 18
	maxHeader = 256 << 10 // bytes; a message with a longer one is damaged
	maxCopied = 256 << 20 // bytes of its parts, which count once for each level
)

// ErrLimit occurs for a message that would take too much work.
var ErrLimit = errors.New("too many parts, or parts within too many others")

// Message is a decoded mail. A mail that is attached to it is one of its parts.
type Message struct {
	header header

	Subject string
	// Captions are the words outside of its parts: the subject, descriptions, and what stands around a multipart.
	Captions []string
	Parts    []Part // in the order of the mail, without the multiparts around them
	// IsDamaged says that its structure is broken, so that parts may be missing.
	IsDamaged bool
	// IsGarbled says that some of its words cannot be decoded.
	IsGarbled bool
}

// Part is a text or an attachment.
type Part struct {
	Name    string // of its file, "" for none
	Type    string // the media type that the sender claims, in lower case
	Content []byte
	// IsText says that the part is written for people. Its content is plain text, in which quotes begin with ">".
	IsText bool
	// IsStruck says that its HTML strikes some text out, which the plain text does not show.
	IsStruck bool
	// Choice is the same for the parts of a multipart/alternative, which all say the same. It is 0 for other parts.
	Choice int
	// IsBroken says that the content cannot be decoded to its end.
	IsBroken bool
	// MayBeCut says that nothing but the end of the message ends the part.
	MayBeCut bool
}

// HasPart reports whether a part claims one of some media types.
func (m *Message) HasPart(types ...string) bool {
	return slices.ContainsFunc(m.Parts, func(p Part) bool { return slices.Contains(types, p.Type) })
}

// entity is a message or a part, whose body is not decoded yet.
type entity struct {
	header
	body     []byte
	level    int
	choice   int
	isCut    bool // it lacks the boundary after it
	inDigest bool
}

// decoder decodes one message.
type decoder struct {
	Message
	entities int
	copied   int
}

// Decode decodes a message as far as it can. The error is [ErrLimit].
func Decode(raw []byte) (*Message, error) {
	head, body := cutHeader(raw)
	if len(head) > maxHeader {
		return &Message{IsDamaged: true}, nil
	}
	fields, err := textproto.ReadHeader(bufio.NewReader(bytes.NewReader(mended(head))))
	if err != nil || fields.Len() == 0 {
		return &Message{IsDamaged: true}, nil
	}
	d := new(decoder)
	d.header = header{fields}
	d.Subject = d.words(fields.Get("Subject"))
	if err := d.entity(entity{header: d.header, body: body}); err != nil {
		return nil, err
	}
	return &d.Message, nil
}

func (d *decoder) entity(e entity) error {
	d.entities++
	d.copied += len(e.body)
	if d.entities > maxParts || e.level > maxLevels || d.copied > maxCopied {
		return ErrLimit
	}
	for _, caption := range e.captions() {
		d.Captions = append(d.Captions, d.words(caption))
	}
	kind, parameters := e.parameters("Content-Type")
	boundary := parameters["boundary"]
	if hasParts := boundary != "" && bytes.Contains(e.body, []byte("--"+boundary)); hasParts {
		return d.multipart(e, kind, boundary)
	}
	if lacksBoundary := strings.HasPrefix(kind, "multipart/") && partStart.Match(e.body); lacksBoundary {
		d.IsDamaged = true
		return nil
	}
	d.Parts = append(d.Parts, d.part(e, kind, parameters))
	return nil
}

// multipart decodes the parts of an entity (RFC 2046 §5.1).
func (d *decoder) multipart(e entity, kind, boundary string) error {
	inner := entity{level: e.level + 1, choice: e.choice, inDigest: kind == "multipart/digest"}
	if kind == "multipart/alternative" && e.choice == 0 {
		inner.choice = d.entities
	}
	preamble, _, _ := bytes.Cut(e.body, []byte("--"+boundary))
	_, epilogue, _ := bytes.Cut(e.body, []byte("\n--"+boundary+"--"))
	d.Captions = append(d.Captions, string(preamble), string(epilogue))
	body := &io.LimitedReader{R: bytes.NewReader(e.body)}
	parts := textproto.NewMultipartReader(body, boundary)
	for {
		body.N = maxHeader
		next, err := parts.NextPart()
		if body.N <= 0 {
			d.IsDamaged = true
			return nil
		}
		if err != nil {
			isEnd := errors.Is(err, io.EOF) || strings.HasSuffix(err.Error(), ": EOF") // it may lack the last boundary
			d.IsDamaged = d.IsDamaged || !isEnd
			return nil
		}
		body.N = maxCopied
		inner.header = header{next.Header}
		inner.body, err = io.ReadAll(next)
		inner.isCut = err != nil
		if err := d.entity(inner); err != nil {
			return err
		}
	}
}
