package wire

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// A pack is one message with several consecutive batches of a flush, because the
// log's server works per message and per reader, and most batches are small:
//
//	version              1 byte, which no batch has
//	n                    4 bytes
//	n times              the shard (1 byte), the batch's length (4), the batch
//
// Numbers are little-endian. A pack has the key of its first batch. So whatever
// only passes batches on treats it as one, and a detector of release 0.5.0 or
// earlier reports [ErrVersion], where it would skip another key in silence.
const (
	packVersion = 128
	packFixed   = 1 + 4
	packedHead  = 1 + 4

	// packBytes bounds a pack, well within the 1 MiB that every server of a log takes.
	packBytes = 512 << 10
)

// ForReaders returns the messages of a flush in the form that the detectors read, by
// the newest Close of the log, which may be none. The flush may have packs. What it
// cannot read stays as it is.
func ForReaders(newest Entry, flush []Message) []Message {
	return ReadersOf(newest).Convert(flush)
}

// Readers says which form of a flush the detectors of a log read. The zero value is that of a log without a Close.
type Readers struct {
	isFormerRing, readsPacks bool
}

// ReadersOf decodes the newest Close of a log. That has all seeds, so a caller may want to keep the result.
func ReadersOf(newest Entry) Readers {
	return Readers{isFormerRing: FormerRing(newest), readsPacks: readsPacks(newest)}
}

// Convert is [ForReaders] for a Close that is decoded.
func (r Readers) Convert(flush []Message) []Message {
	if r.isFormerRing {
		return ForFormerRing(flush)
	}
	control, _ := ReadControl(flush[len(flush)-1])
	commit, ok := control.(Commit)
	if !ok {
		return flush
	}
	messages := unpackAll(flush[:len(flush)-1])
	if r.readsPacks {
		messages = pack(messages)
	}
	commit.Batches = len(messages)
	return append(messages, commit.Message())
}

func readsPacks(newest Entry) bool {
	control, _ := ReadControl(newest.Message)
	c, _ := control.(Close)
	return c.Packs
}

// pack returns batches in as few messages as packBytes allows, in their order.
func pack(batches []Message) (messages []Message) {
	for len(batches) > 0 {
		n, size := fitting(batches)
		if n < 2 {
			messages = append(messages, batches[0])
			batches = batches[1:]
			continue
		}
		payload := appendPack(make([]byte, 0, size), batches[:n])
		messages = append(messages, Message{batches[0].Key, payload})
		batches = batches[n:]
	}
	return messages
}

// fitting returns how many of the first batches fit into a pack, and its size in bytes.
func fitting(batches []Message) (n, size int) {
	size = packFixed
	for _, m := range batches {
		grown := size + packedHead + len(m.Payload)
		if grown > packBytes {
			break
		}
		size = grown
		n++
	}
	return n, size
}

func appendPack(b []byte, batches []Message) []byte {
	b = append(b, packVersion)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(batches)))
	for _, m := range batches {
		shard, _ := m.Shard()
		b = append(b, byte(shard))
		b = binary.LittleEndian.AppendUint32(b, uint32(len(m.Payload)))
		b = append(b, m.Payload...)
	}
	return b
}

// Unpack returns the batches in a message that has a [Message.Shard]: those of a pack,
// or else the message itself. They share its payload. A damaged pack yields none.
func Unpack(m Message) ([]Message, error) {
	isPack := len(m.Payload) > 0 && m.Payload[0] == packVersion
	if !isPack {
		return []Message{m}, nil
	}
	if len(m.Payload) < packFixed {
		return nil, fmt.Errorf("pack: %w", errShort)
	}
	n := binary.LittleEndian.Uint32(m.Payload[1:])
	rest := m.Payload[packFixed:]
	batches := make([]Message, 0, min(n, flow.Shards))
	for i := range n {
		if len(rest) < packedHead {
			return nil, fmt.Errorf("pack: batch %d of %d: %w", i+1, n, errShort)
		}
		shard := flow.Shard(rest[0])
		size := binary.LittleEndian.Uint32(rest[1:])
		rest = rest[packedHead:]
		if uint64(size) > uint64(len(rest)) {
			return nil, fmt.Errorf("pack: batch %d of %d: %d bytes left, want %d", i+1, n, len(rest), size)
		}
		batches = append(batches, Message{BatchKey(shard), slices.Clip(rest[:size])})
		rest = rest[size:]
	}
	if len(rest) > 0 {
		return nil, fmt.Errorf("pack: %d bytes behind its %d batches", len(rest), n)
	}
	return batches, nil
}

// unpackAll returns the batches of some messages. A damaged pack stays, for the
// detectors to report.
func unpackAll(messages []Message) (all []Message) {
	for _, m := range messages {
		batches, err := Unpack(m)
		if err != nil {
			batches = []Message{m}
		}
		all = append(all, batches...)
	}
	return all
}
