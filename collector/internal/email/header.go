package email

import (
	"bytes"
	"mime"
	"net/mail"
	"regexp"
	"strings"

	"github.com/emersion/go-message/charset"
	"github.com/emersion/go-message/textproto"
)

// header is that of a message or a part.
type header struct{ textproto.Header }

var (
	fieldStart = regexp.MustCompile(`^[!-9;-~]+[ \t]*:`)
	emptyLine  = regexp.MustCompile(`\n\r?\n`)
	// partStart finds a boundary and the first field below it.
	partStart = regexp.MustCompile(`(?im)^--\S.*\nContent-`)
)

// cutHeader splits a message after its first empty line.
func cutHeader(raw []byte) (head, body []byte) {
	end := emptyLine.FindIndex(raw)
	if end == nil {
		return raw, nil
	}
	return raw[:end[0]], raw[end[1]:]
}

// mended returns a header in which each line that is no field continues the one above. Programs and people fold
// long fields without indenting them.
func mended(head []byte) (whole []byte) {
	for line := range bytes.Lines(head) {
		if !fieldStart.Match(line) {
			whole = append(whole, ' ')
		}
		whole = append(whole, line...)
	}
	return append(whole, "\n\n"...)
}

var encodedWord = regexp.MustCompile(`=\?[^?\s]+\?[BbQq]\?`)

// words decodes the value of a field (RFC 2047).
func (d *decoder) words(value string) string {
	words := mime.WordDecoder{CharsetReader: charset.Reader}
	if plain, err := words.DecodeHeader(value); err == nil {
		value = plain
	}
	d.IsGarbled = d.IsGarbled || encodedWord.MatchString(value)
	return value
}

var captionName = regexp.MustCompile(`(?i)^(?:Subject|Comments|Content-Description)$`)

// captions returns the values of the fields that are free text.
func (h header) captions() (all []string) {
	for fields := h.Fields(); fields.Next(); {
		if captionName.MatchString(fields.Key()) {
			all = append(all, fields.Value())
		}
	}
	return all
}

const quotedString = `"(?:[^"\\]|\\.)*"`

var (
	quotedOrComment = regexp.MustCompile(quotedString + `|\((?:[^()]|\([^()]*\))*\)`)
	firstToken      = regexp.MustCompile(`[\w./+-]+`)
	parameter       = regexp.MustCompile(`([\w*-]+)\s*=\s*(` + quotedString + `|[^;]*)`)
	// nameCharset finds that of a parameter (RFC 2231 §4).
	nameCharset = regexp.MustCompile(`(\*="?)[\w-]*'`)
)

// parameters returns the value of a field such as Content-Type in lower case, and its parameters.
func (h header) parameters(name string) (value string, all map[string]string) {
	const longest = 4 << 10
	field := h.Get(name)
	field = field[:min(len(field), longest)]
	field = nameCharset.ReplaceAllString(field, "${1}utf-8'") // package mime drops a name in any other
	value, all, err := mime.ParseMediaType(field)
	if err == nil {
		return value, all
	}
	// It has a comment, lacks quotes or a semicolon, or repeats a parameter.
	field = quotedOrComment.ReplaceAllStringFunc(field, withoutComment)
	all = map[string]string{}
	for _, pair := range parameter.FindAllStringSubmatch(field, -1) {
		key, _, _ := strings.Cut(strings.ToLower(pair[1]), "*")
		if all[key] == "" {
			all[key] = strings.Trim(pair[2], "\" \t")
		}
	}
	return strings.ToLower(firstToken.FindString(field)), all
}

func withoutComment(quotedOrComment string) string {
	if quotedOrComment[0] == '(' {
		return ""
	}
	return quotedOrComment
}

// Has reports whether the message has a field with a value. Request Tracker writes empty ones.
func (m *Message) Has(name string) bool { return m.header.Get(name) != "" }

// Domains returns those of the addresses in a field such as To, in lower case.
func (m *Message) Domains(name string) (all []string) {
	parser := mail.AddressParser{WordDecoder: &mime.WordDecoder{CharsetReader: charset.Reader}}
	addresses, _ := parser.ParseList(m.header.Get(name)) // a malformed field has none
	for _, a := range addresses {
		all = append(all, strings.ToLower(a.Address[strings.LastIndex(a.Address, "@")+1:]))
	}
	return all
}

// The subject of an answer or a forward begins with one of these words, or has it after the tag of a ticket.
var (
	replyMark   = regexp.MustCompile(`(?i)(?:^|[\]:*])\s*(?:re|aw|sv|vs|antw|antwort|odp|res|rif|ynt|ответ|回复|答复)(?:\[\d+\])? ?[:：]`)
	forwardMark = regexp.MustCompile(`(?i)(?:^|[\[\]:*])\s*(?:fwd?|wg|tr|rv|enc|vb|vl|pd|doorst|转发) ?[:：]`)
)

// IsForward reports whether the subject calls the message a forward.
func (m *Message) IsForward() bool { return forwardMark.MatchString(m.Subject) }

// IsReply reports whether the message answers another one.
func (m *Message) IsReply() bool {
	if replyMark.MatchString(m.Subject) {
		return true
	}
	return m.Has("In-Reply-To") && !m.IsForward() // some programs also refer to what they forward
}

var (
	mailerDaemon  = regexp.MustCompile(`(?i)\bmailer-daemon\b`)
	autoReplyMark = regexp.MustCompile(`(?i)^\W*(?:auto\pL*[ -]?(?:reply|response|antwort)|out of (?:the )?office|abwesen|réponse auto|respuesta auto)`)
)

// IsBounce reports whether a mail server returns a mail (RFC 3464), or tells what became of it (RFC 8098).
func (m *Message) IsBounce() bool {
	if m.HasPart("message/delivery-status", "message/global-delivery-status", "message/disposition-notification") {
		return true
	}
	return m.Has("X-Failed-Recipients") || mailerDaemon.MatchString(m.header.Get("From"))
}

// IsAutoReply reports whether a program has answered a mail (RFC 3834). Request Tracker also marks the first mail
// of a ticket as auto-replied.
func (m *Message) IsAutoReply() bool {
	kind, _ := m.header.parameters("Auto-Submitted")
	return kind == "auto-replied" && m.IsReply() || autoReplyMark.MatchString(m.Subject)
}
