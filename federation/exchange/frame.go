package exchange

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"google.golang.org/grpc/mem"
)

// Message is what one member tells another in a round of an epoch.
type Message struct {
	Round   int
	Payload []byte
}

// A stream is a sequence of bytes, cut into frames of at most maxFrame. A
// message in it is a header, little-endian, and the payload:
//
//	round 4 bytes, size of the payload 4
const (
	headerBytes = 4 + 4
	maxFrame    = 1 << 20
	maxPayload  = 1 << 30 // the values of 134 million hosts
)

// header returns what stands before the payload of m.
func (m *Message) header() []byte {
	b := binary.LittleEndian.AppendUint32(make([]byte, 0, headerBytes), uint32(m.Round))
	return binary.LittleEndian.AppendUint32(b, uint32(len(m.Payload)))
}

// readMessage reads the next message. The error is io.EOF between two messages
// and io.ErrUnexpectedEOF within one. largest is the size of the largest payload that the stream has had.
func readMessage(r io.Reader, largest int) (Message, error) {
	var h [headerBytes]byte
	if _, err := io.ReadFull(r, h[:]); err != nil {
		return Message{}, err
	}
	m := Message{Round: int(binary.LittleEndian.Uint32(h[:]))}
	size := int(binary.LittleEndian.Uint32(h[4:]))
	if size > maxPayload {
		return Message{}, fmt.Errorf("%w: %d bytes in round %d, want at most %d", errLarge, size, m.Round, maxPayload)
	}
	for n := 0; n < size; n = len(m.Payload) {
		// Memory grows with what has come: a size that lies costs a frame, or the largest payload.
		more := min(size-n, max(n, largest, maxFrame))
		m.Payload = slices.Grow(m.Payload, more)[:n+more]
		if _, err := io.ReadFull(r, m.Payload[n:]); err != nil {
			if err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return Message{}, err
		}
	}
	return m, nil
}

// stream is either end of a gRPC stream.
type stream interface {
	SendMsg(m any) error
	RecvMsg(m any) error
}

// send sends b in frames. b must not change afterwards: gRPC writes it later.
func send(s stream, b []byte) error {
	for frame := range slices.Chunk(b, maxFrame) {
		if err := s.SendMsg(frame); err != nil {
			return err
		}
	}
	return nil
}

// reader reads the bytes of a stream's frames.
type reader struct {
	stream stream
	frame  mem.Reader
}

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	for r.frame.Remaining() == 0 {
		if err := r.stream.RecvMsg(&r.frame); err != nil {
			return 0, err
		}
	}
	return r.frame.Read(p)
}

// codec passes frames as they are: it sends a []byte, and a *mem.Reader reads
// what has come.
type codec struct{}

// Name implements encoding.CodecV2.
func (codec) Name() string { return "raw" }

// Marshal implements encoding.CodecV2.
func (codec) Marshal(v any) (mem.BufferSlice, error) {
	return mem.BufferSlice{mem.SliceBuffer(v.([]byte))}, nil
}

// Unmarshal implements encoding.CodecV2.
func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	v.(*mem.Reader).Reset(data)
	return nil
}
