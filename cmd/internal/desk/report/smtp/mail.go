package smtp

import (
	"bytes"
	"fmt"
	"strings"
	"time"
	"unicode"

	gomail "github.com/wneessen/go-mail"
)

// Mail is a plain-text mail to one recipient. Line breaks in header values are encoded (RFC 2047),
// so no value can add a header.
type Mail struct {
	From, To  string // each may have a display name
	Subject   string
	ID        string            // the Message-ID, without <>
	InReplyTo string            // the ID of the thread's first mail, or ""; also sent as References
	Date      time.Time         // zero means now
	Headers   map[string]string // further headers, whose names are trusted
	Body      string            // UTF-8
}

// message is an encoded mail with its envelope.
type message struct {
	sender, recipient string // with <>
	data              []byte
}

func (m Mail) encode() (message, error) {
	msg := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	if err := msg.From(m.From); err != nil {
		return message{}, fmt.Errorf("from: %w", err)
	}
	if err := msg.To(m.To); err != nil {
		return message{}, fmt.Errorf("mail: %w", err)
	}
	m.setHeaders(msg)
	msg.SetBodyString(gomail.TypeTextPlain, strings.ToValidUTF8(m.Body, "\uFFFD"))

	var data bytes.Buffer
	if _, err := msg.WriteTo(&data); err != nil {
		return message{}, fmt.Errorf("encode mail: %w", err)
	}
	// Both fail only if the address is not set.
	sender, _ := msg.GetSender(false)
	recipients, _ := msg.GetRecipients()
	return message{sender: sender, recipient: recipients[0], data: data.Bytes()}, nil
}

// setHeaders sets no Auto-Submitted, despite RFC 3834: some ticket systems drop such mails.
func (m Mail) setHeaders(msg *gomail.Msg) {
	msg.Subject(m.Subject)
	msg.SetMessageIDWithValue(m.ID)
	if !m.Date.IsZero() {
		msg.SetDateWithValue(m.Date)
	}
	if m.InReplyTo != "" {
		msg.SetGenHeader(gomail.HeaderInReplyTo, "<"+m.InReplyTo+">")
		msg.SetGenHeader(gomail.HeaderReferences, "<"+m.InReplyTo+">")
	}
	for name, value := range m.Headers {
		msg.SetGenHeader(gomail.Header(name), value)
	}
}

// needsUTF8 reports whether the envelope has an address that is not ASCII (RFC 6531).
func (m message) needsUTF8() bool {
	return strings.ContainsFunc(m.sender+m.recipient, func(r rune) bool { return r > unicode.MaxASCII })
}
