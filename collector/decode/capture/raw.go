package capture

import (
	"bytes"
	"encoding/binary"
	"os"

	"github.com/flowhound/flowhound/internal/textfile"
)

// Messages returns the messages of a raw file, none of a capture file. It holds all of them in
// memory, which [Decode] does not.
func Messages(file string) (all [][]byte, err error) {
	err = eachMessage(file, func(m []byte) error {
		all = append(all, bytes.Clone(m))
		return nil
	})
	return all, err
}

// eachMessage calls use with each message of a raw file, and with none of a capture file.
func eachMessage(file string, use func([]byte) error) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	unpacked, err := textfile.Open(f)
	if err != nil {
		return err
	}
	s := newSource(unpacked, file)
	if begin, _ := s.peek(beginning); IsTrace(begin) {
		return nil
	}
	return s.messages(use)
}

// twoMessages is room for the longest export message and the header of the next, in bytes.
const twoMessages = 1<<16 + 16

// messages calls f with each message of a raw file.
func (s *source) messages(f func([]byte) error) error {
	for {
		// A look at the whole buffer moves all of it, so a shorter one comes first.
		rest, err := s.peek(twoMessages)
		if err == nil && messageLength(rest) == len(rest) {
			rest, err = s.peek(bufferSize)
		}
		if len(rest) == 0 {
			return s.end(err)
		}
		m, err := s.next(messageLength(rest))
		if err != nil {
			return s.end(err)
		}
		if err := f(m); err != nil {
			return err
		}
	}
}

// messageLength returns how long the first of the raw messages in b is.
// IPFIX tells its length; v5 tells its records, which is believed if another
// message, or the end, follows. Messages of v9 and sFlow tell nothing: one
// takes the whole rest.
func messageLength(b []byte) int {
	if len(b) < 4 {
		return len(b)
	}
	n := 0
	switch binary.BigEndian.Uint16(b) {
	case 5:
		n = 24 + 48*int(binary.BigEndian.Uint16(b[2:]))
	case 10:
		n = int(binary.BigEndian.Uint16(b[2:]))
		if n < 16 {
			return len(b)
		}
	}
	if n == 0 || n >= len(b) || !beginsMessage(b[n:]) {
		return len(b)
	}
	return n
}

// beginsMessage reports whether b looks like the header of a message of a
// known version, so that a wrong length does not cut a message in two.
func beginsMessage(b []byte) bool {
	if len(b) < 16 {
		return false
	}
	switch binary.BigEndian.Uint16(b) {
	case 5, 9, 10:
		return true
	}
	return false
}
