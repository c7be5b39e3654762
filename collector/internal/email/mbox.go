package email

import (
	"bytes"
	"iter"
	"regexp"
	"strconv"
	"strings"
)

var (
	// separator begins each message of an mbox (RFC 4155), and no sentence. Thunderbird may leave out its date.
	separator  = regexp.MustCompile(`^From (?:-? ?|\S* +[A-Z][a-z]{2},? +(?:[A-Z][a-z]{2} +\d\d?|\d\d? [A-Z][a-z]{2} \d+) +\d\d?:\d\d.*)\r?\n`)
	firstField = regexp.MustCompile(`^(?:From \S|[A-Za-z][\w-]*:)`)
	// mailField finds a field that only mails have.
	mailField = regexp.MustCompile(`(?im)^(?:(?:Received|Return-Path|Message-ID|MIME-Version|Delivered-To|Content-Type):|From:.*(?:\n[ \t].*)?@)`)
)

// IsMail reports whether a text begins as a message or an mbox does.
func IsMail(begin []byte) bool {
	begin = bytes.TrimLeft(begin, "\r\n")
	if separator.Match(begin) {
		return true
	}
	if !firstField.Match(begin) {
		return false
	}
	head, _ := cutHeader(begin)
	return mailField.Match(head)
}

// Split returns the messages of an mbox, or a single message as it is.
func Split(file []byte) iter.Seq[[]byte] {
	if isText := bytes.IndexByte(file, 0) < 0; isText { // its lines may end in both ways
		file = bytes.ReplaceAll(file, []byte("\r\n"), []byte("\n"))
	}
	file = bytes.TrimLeft(file, "\r\n")
	return func(yield func([]byte) bool) {
		if !bytes.HasPrefix(file, []byte("From ")) {
			yield(file)
			return
		}
		_, mails, _ := bytes.Cut(file, []byte("\n"))
		begin, end := 0, 0
		for line := range bytes.Lines(mails) {
			if bytes.HasPrefix(line, []byte("From ")) && separator.Match(line) {
				if !yield(mails[begin:end]) {
					return
				}
				begin = end + len(line)
			}
			end += len(line)
		}
		yield(mails[begin:])
	}
}

// Thunderbird's flags for a message that is deleted, but still in its mbox.
const (
	mozillaExpunged    = 0x0008   // in X-Mozilla-Status
	mozillaIMAPDeleted = 0x200000 // in X-Mozilla-Status2
)

// discardLabel finds the keywords of IMAP and Thunderbird, and the labels of Gmail, for mail that nobody wants.
var discardLabel = regexp.MustCompile(`(?i)(?:^|[ ,])\$?(?:junk|spam|trash|drafts?|sent)(?:$|[ ,])`)

// IsDiscarded reports whether a mail program has marked the message as deleted, as junk, or as its user's own.
func (m *Message) IsDiscarded() bool {
	h := m.header
	switch {
	case strings.ContainsAny(h.Get("X-Status"), "DT") && len(h.Get("X-Status")) <= len("ADFT"): // T is a draft
		return true
	case h.flags("X-Mozilla-Status")&mozillaExpunged != 0, h.flags("X-Mozilla-Status2")&mozillaIMAPDeleted != 0:
		return true
	}
	return discardLabel.MatchString(h.Get("X-Keywords") + " " + h.Get("X-Mozilla-Keys") + " " + h.Get("X-Gmail-Labels"))
}

// flags returns a field that is a hexadecimal number, 0 for any other.
func (h header) flags(name string) uint64 {
	n, err := strconv.ParseUint(h.Get(name), 16, 32)
	if err != nil {
		return 0
	}
	return n
}

// IsSpam reports whether a filter has flagged the message, so that delivery rules would file it as junk.
func (m *Message) IsSpam() bool { return strings.EqualFold(m.header.Get("X-Spam-Flag"), "yes") }
