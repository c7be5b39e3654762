package exchange

import (
	"bytes"
	"encoding/binary"
	"io"
	"runtime"
	"testing"
)

// What is read from any bytes is what they say: written again, the messages are
// the same bytes, and a stream ends well only between two messages.
func FuzzReadMessage(f *testing.F) {
	m := Message{Round: 2, Payload: []byte("ranks")}
	good := append(m.header(), m.Payload...)
	f.Add(good)
	f.Add(append(good, good...))
	f.Add(good[:len(good)-1])
	f.Add(good[:3])
	f.Add([]byte{4: 255, 5: 255, 6: 255, 7: 255})
	f.Fuzz(func(t *testing.T, b []byte) {
		var again []byte
		r := bytes.NewReader(b)
		for {
			m, err := readMessage(r, 0)
			if err != nil {
				if whole := len(again) == len(b); whole != (err == io.EOF) {
					t.Fatalf("%x: got error %v after %d bytes of %d", b, err, len(again), len(b))
				}
				break
			}
			again = append(append(again, m.header()...), m.Payload...)
		}
		if !bytes.HasPrefix(b, again) {
			t.Fatalf("%x was read as %x", b, again)
		}
	})
}

// A size that lies costs a few frames of memory.
func TestLyingSize(t *testing.T) {
	b := binary.LittleEndian.AppendUint32(make([]byte, headerBytes-4), maxPayload)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := readMessage(bytes.NewReader(b), 0)
	runtime.ReadMemStats(&after)
	if got := after.TotalAlloc - before.TotalAlloc; err != io.ErrUnexpectedEOF || got > 4*maxFrame {
		t.Errorf("got error %v after %d bytes of memory, want %v after at most %d", err, got, io.ErrUnexpectedEOF, 4*maxFrame)
	}
}
