package api

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"iter"

	"github.com/flowhound/flowhound/internal/flow"
)

// lineKey orders the lines of one shard canonically, byte by byte: the pseudonym of the host, then for a
// link the shard and the pseudonym of the peer. The text of a line has no shards.
type lineKey [keySize]byte

const (
	pseudonymSize = len(flow.Pseudonym{})
	keySize       = 2*pseudonymSize + 1
)

func newLineKey(host flow.Pseudonym, peer flow.Host) (k lineKey) {
	copy(k[:], host[:])
	k[pseudonymSize] = byte(peer.Shard)
	copy(k[pseudonymSize+1:], peer.Pseudonym[:])
	return k
}

// line is a line of a stream.
type line struct {
	key  lineKey
	text []byte // with its newline; valid until the next line is yielded
}

// keyedLines are lines as a member sends them: each is its key, then its text.
type keyedLines []byte

// writeKeyed writes lines as [keyedLines].
func writeKeyed(w io.Writer, lines iter.Seq[line]) error {
	b := bufio.NewWriterSize(w, 64<<10)
	var keyed []byte
	for l := range lines {
		keyed = append(keyed[:0], l.key[:]...)
		keyed = append(keyed, l.text...)
		if _, err := b.Write(keyed); err != nil {
			return err
		}
	}
	return b.Flush()
}

// firstKey returns the key of the first line.
func (k keyedLines) firstKey() []byte { return k[:keySize] }

// cut returns the text of the first line, and the lines after it. The text is empty if it has no end.
func (k keyedLines) cut() (text []byte, rest keyedLines) {
	end := keySize + bytes.IndexByte(k[keySize:], '\n') + 1
	return k[keySize:end], k[end:]
}

// check reports lines that are cut short, no JSON, or out of order.
func (k keyedLines) check() error {
	var previous []byte
	for len(k) > 0 {
		if len(k) < keySize {
			return errors.New("a key is cut short")
		}
		if bytes.Compare(previous, k.firstKey()) >= 0 {
			return errors.New("lines are out of order")
		}
		text, rest := k.cut()
		if !json.Valid(text) {
			return errors.New("a line is cut short, or no JSON")
		}
		previous = k.firstKey()
		k = rest
	}
	return nil
}

// writeMerged writes the texts of this member's lines and of the checked lines of others, by ascending key.
// It consumes theirs.
func writeMerged(w io.Writer, own iter.Seq[line], theirs []keyedLines) error {
	for l := range own {
		if err := writeBefore(w, theirs, l.key[:]); err != nil {
			return err
		}
		if _, err := w.Write(l.text); err != nil {
			return err
		}
	}
	afterAll := bytes.Repeat([]byte{0xff}, keySize+1)
	return writeBefore(w, theirs, afterAll)
}

// writeBefore writes and consumes the lines that come before a key.
func writeBefore(w io.Writer, theirs []keyedLines, key []byte) error {
	for {
		next := -1
		least := key
		for i, lines := range theirs {
			if len(lines) > 0 && bytes.Compare(lines.firstKey(), least) < 0 {
				next = i
				least = lines.firstKey()
			}
		}
		if next < 0 {
			return nil
		}
		text, rest := theirs[next].cut()
		theirs[next] = rest
		if _, err := w.Write(text); err != nil {
			return err
		}
	}
}
