package email

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/emersion/go-message"
	"github.com/emersion/go-message/charset"

	"github.com/flowhound/flowhound/internal/textfile"
)

// part decodes an entity that has no parts.
func (d *decoder) part(e entity, kind string, parameters map[string]string) Part {
	disposition, more := e.parameters("Content-Disposition")
	p := Part{Type: cmp.Or(kind, "text/plain"), Choice: e.choice, MayBeCut: e.level == 0 || e.isCut}
	if kind == "" && e.inDigest { // RFC 2046 §5.1.5
		p.Type = "message/rfc822"
	}
	p.Name = d.words(cmp.Or(more["filename"], parameters["name"]))

	var err error
	p.Content, err = e.decodedBody()
	p.IsBroken = err != nil || e.isCut
	if IsPacked(p.Content) {
		return p
	}
	isAttached := p.Name != "" || disposition == "attachment"
	isShown := !isAttached && isShownType(p.Type)
	if isShown || strings.HasPrefix(p.Type, "text/") {
		var isDecoded bool
		p.Content, isDecoded = inUTF8(p.Content, parameters["charset"])
		d.IsGarbled = d.IsGarbled || !isDecoded
	}

	switch {
	case isHTML(p.Content), isShown && p.Type == "text/html" && anyTag.Match(p.Content):
		p.IsStruck = strikeOut.Match(p.Content)
		p.Content = textOfHTML(p.Content)
		p.IsText = true
	case strings.EqualFold(parameters["format"], "flowed"):
		p.Content = unflowed(p.Content, strings.EqualFold(parameters["delsp"], "yes"))
	}
	p.IsText = p.IsText || isShown
	isUnreadable := p.IsBroken || bytes.IndexByte(p.Content, 0) >= 0
	d.IsGarbled = d.IsGarbled || p.IsText && isUnreadable
	return p
}

// isShownType reports whether a mail program shows a part of a type as the text of its mail.
func isShownType(kind string) bool {
	switch kind {
	case "text/plain", "text/html", "text/enriched", "text/markdown", "text", "message/delivery-status", "message/disposition-notification":
		return true
	}
	return strings.HasPrefix(kind, "multipart/") // without any parts
}

// IsPacked reports whether a content begins as a zip, gzip, bzip2, xz or zstd file.
func IsPacked(content []byte) bool {
	begins := func(magic string) bool { return bytes.HasPrefix(content, []byte(magic)) }
	return slices.ContainsFunc([]string{"PK\x03\x04", "\x1f\x8b", "BZh", "\xfd7zXZ", "\x28\xb5\x2f\xfd"}, begins)
}

// decodedBody undoes the transfer encoding. With an error, it returns what comes before the fault.
func (e entity) decodedBody() ([]byte, error) {
	encoding, _ := e.parameters("Content-Transfer-Encoding")
	body := e.body
	switch encoding {
	case "base64":
		body = slices.DeleteFunc(slices.Clone(body), isNoBase64) // RFC 2045 §6.8
	case "8-bit", "7-bit", "8bits", "7bits", "plain", "none", "utf-8", "us-ascii": // all are meant as no encoding
		encoding = ""
	}
	var only message.Header // with a type, the library would also convert an archive that claims to be text
	only.Set("Content-Transfer-Encoding", encoding)
	// A line of quoted-printable must fit into the buffer.
	decoded, err := message.New(only, bufio.NewReaderSize(bytes.NewReader(body), len(body)+1))
	if err != nil {
		return body, err
	}
	return io.ReadAll(decoded.Body)
}

func isNoBase64(c byte) bool {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/="
	return strings.IndexByte(alphabet, c) < 0
}

// inUTF8 converts a text from the character set that its sender names, unless its bytes show another one.
func inUTF8(text []byte, name string) (_ []byte, ok bool) {
	name = strings.ToLower(name)
	hasZeros := bytes.IndexByte(text, 0) >= 0
	isCalledWide := strings.Contains(name, "utf-16") || strings.Contains(name, "ucs-2") || name == "unicode"
	switch {
	case hasZeros && (!isCalledWide || name == "utf-16"): // its mark or its zeros tell the order of its bytes
		if wide, _ := io.ReadAll(textfile.Text(bytes.NewReader(text))); !isCalledWide || bytes.IndexByte(wide, 0) < 0 {
			return wide, true
		}
	case isCalledWide && !hasZeros: // each line break would have one
		return text, utf8.Valid(text)
	case name == "", name == "us-ascii", name == "utf-8", bytes.HasPrefix(text, byteOrderMark):
		return bytes.TrimPrefix(text, byteOrderMark), true
	}
	converter, err := charset.Reader(name, bytes.NewReader(text))
	if err != nil {
		// ASCII means the same in all other sets but UTF-7, whose plus sign begins a code.
		return text, !hasZeros && utf8.Valid(text) && !strings.Contains(name, "utf-7")
	}
	converted, err := io.ReadAll(converter)
	isRefused := string(converted) == string(utf8.RuneError) // so it treats sets such as ISO-2022-KR
	return bytes.TrimPrefix(converted, byteOrderMark), err == nil && !isRefused
}

var byteOrderMark = []byte("\ufeff")
