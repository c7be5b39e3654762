package abuse

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// Of a mail, only the attachments are read. Its headers have the addresses of relays, and its text those of victims.

var (
	firstHeader = regexp.MustCompile(`^(?:From \S|[A-Za-z][\w-]*:)`)
	// mailHeader finds a field that only mails have.
	mailHeader = regexp.MustCompile(`(?im)^(?:(?:Received|Return-Path|Message-ID|MIME-Version|Delivered-To|Content-Type):|From:.*(?:\n[ \t].*)?@)`)
	emptyLine  = regexp.MustCompile(`\n\r?\n`)
	// mboxSeparator begins each message of an mbox.
	mboxSeparator = regexp.MustCompile(`(?m)^From \S+ +[A-Z][a-z]{2} .*\n`)
)

var errMail = errors.New("an e-mail whose structure is damaged")

// isMail reports whether a text begins with the header of a mail (RFC 5322).
func isMail(begin []byte) bool {
	begin = bytes.TrimLeft(begin, "\r\n")
	if !firstHeader.Match(begin) {
		return false
	}
	if end := emptyLine.FindIndex(begin); end != nil {
		begin = begin[:end[0]]
	}
	return mailHeader.Match(begin)
}

// openMails reads a message, or those of an mbox.
func (u *unpacker) openMails(p part, in io.Reader) error {
	u.isMail = true
	text, err := u.readNested(in)
	if err != nil {
		return err
	}
	if isText := bytes.IndexByte(text, 0) < 0; isText { // its lines may end in both ways
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	}
	messages := []string{strings.TrimLeft(string(text), "\r\n")}
	if strings.HasPrefix(messages[0], "From ") {
		_, rest, _ := strings.Cut(messages[0], "\n")
		messages = mboxSeparator.Split(rest, -1)
	}
	attachments := 0
	for _, text := range messages {
		message, err := mail.ReadMessage(strings.NewReader(text))
		if err != nil {
			return errMail
		}
		inner := p
		inner.around = &remarks{outer: p.around}
		inner.around.note(message.Header.Get("Subject"), true)
		if err := u.openEntity(inner, textproto.MIMEHeader(message.Header), message.Body, &attachments); err != nil {
			return err
		}
	}
	return nil
}

// openEntity reads the body of a mail, or one of its parts (RFC 2046), and counts the attachments.
func (u *unpacker) openEntity(p part, header textproto.MIMEHeader, body io.Reader, attachments *int) error {
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	disposition, more, _ := mime.ParseMediaType(header.Get("Content-Disposition"))
	name := decodedName(cmp.Or(more["filename"], parameters["name"]))
	body = decoded(body, header.Get("Content-Transfer-Encoding"))
	isText := mediaType == "" || mediaType == "text/plain" || mediaType == "text/html"
	switch {
	case strings.HasPrefix(mediaType, "multipart/"):
		return u.openMultipart(p, multipart.NewReader(body, parameters["boundary"]), attachments)
	case isText && name == "" && disposition != "attachment":
		p.around.noteProse(body)
		return nil
	case strings.HasPrefix(mediaType, "image/"):
		return nil
	}
	*attachments++
	return u.open(part{place: p.place, depth: p.depth, around: p.around}.within("attachment", *attachments, name), body)
}

func (u *unpacker) openMultipart(p part, parts *multipart.Reader, attachments *int) error {
	const mostLevels = 3 * maxLayers
	u.levels++
	defer func() { u.levels-- }()
	if u.levels > mostLevels {
		return errMail
	}
	for {
		inner, err := parts.NextRawPart()
		if err != nil { // some senders leave out the last boundary, and a cut attachment fails by itself
			return nil
		}
		if err := u.openEntity(p, inner.Header, inner, attachments); err != nil {
			return err
		}
	}
}

// noteProse notes the paragraphs of a mail's text, whose lines may be wrapped anywhere.
func (r *remarks) noteProse(body io.Reader) {
	text, _ := io.ReadAll(io.LimitReader(body, maxRemarks)) // what can be decoded will do
	for _, paragraph := range emptyLine.Split(string(text), -1) {
		r.note(paragraph, true)
	}
}

func decoded(body io.Reader, encoding string) io.Reader {
	switch strings.ToLower(strings.TrimSpace(encoding)) {
	case "base64":
		return base64.NewDecoder(base64.StdEncoding, transform.NewReader(body, runes.Remove(runes.In(unicode.White_Space))))
	case "quoted-printable":
		return quotedprintable.NewReader(body)
	}
	return body
}

// decodedName undoes RFC 2047, which many programs use for the names of files.
func decodedName(name string) string {
	if plain, err := new(mime.WordDecoder).DecodeHeader(name); err == nil {
		return plain
	}
	return name
}
