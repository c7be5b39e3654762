package xarf

import (
	"crypto/rand"
	"fmt"
	"net/mail"
	"strings"
	"unicode/utf8"
)

// Contact is who reports.
type Contact struct {
	Organisation string `json:"org"`
	Address      string `json:"contact"`
	Domain       string `json:"domain"`
}

// ParseContact reads "Organisation <mail address>".
func ParseContact(text string) (Contact, error) {
	a, err := mail.ParseAddress(text)
	if err != nil || a.Name == "" || utf8.RuneCountInString(a.Name) > maxName {
		return Contact{}, fmt.Errorf(`reporter %q: want "Organisation <abuse@its.domain>", with a name of at most %d characters`, text, maxName)
	}
	return Contact{a.Name, a.Address, a.Address[strings.LastIndex(a.Address, "@")+1:]}, nil
}

// NewID returns a random report id.
func NewID() string {
	var b [16]byte
	rand.Read(b[:]) // never fails
	return ID(b)
}

// ID returns the report id of random bytes or of a hash: a UUID of version 4 (RFC 9562 §5.4).
func ID(b [16]byte) string {
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
