package log

import (
	"context"
	"errors"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/flowhound/flowhound/federation/wire"
)

// A message that is larger than the server takes is divided: its beginning goes into
// parts right before it, under a key of their own that readers pass over, and it says
// in a header how many these are. The embedded server takes every message whole, and
// every server that checkServer lets pass takes a batch of contacts: those of a flush must
// follow each other.
const (
	partKey     = "part"
	partsHeader = "Flowhound-Parts"
	// headerBytes is room for the subject and the headers of a message.
	headerBytes = 1 << 10
)

// payloadLimit returns how many bytes of payload the server takes in one message.
func (l *Log) payloadLimit() int { return max(int(l.conn.MaxPayload())-headerBytes, headerBytes) }

// divide returns messages for the server: each one's parts, if it needs some, and
// itself with what is left. Their subjects are their keys behind a prefix.
func divide(prefix string, messages []wire.Message, limit int) (divided []*nats.Msg) {
	for _, m := range messages {
		parts, rest := 0, m.Payload
		for _, batch := m.Shard(); !batch && len(rest) > limit; rest = rest[limit:] {
			part := nats.NewMsg(prefix + partKey)
			part.Data = rest[:limit]
			divided = append(divided, part)
			parts++
		}
		msg := nats.NewMsg(prefix + m.Key)
		msg.Data = rest
		if parts > 0 {
			msg.Header.Set(partsHeader, strconv.Itoa(parts))
		}
		divided = append(divided, msg)
	}
	return divided
}

// join returns a message of the log with its parts. When the log has dropped some of
// them, the message goes next, and cannot be read any more.
func (l *Log) join(ctx context.Context, seq uint64, m jetstream.Msg) (wire.Entry, error) {
	e := entry(seq, m.Subject(), m.Data())
	n, _ := strconv.ParseUint(m.Headers().Get(partsHeader), 10, 16)
	if n == 0 || n >= seq {
		return e, nil
	}
	parts, err := partsBefore(ctx, l.stream, seq, n)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return e, nil
	}
	if err != nil {
		return wire.Entry{}, err
	}
	e.Payload = append(parts, e.Payload...)
	return e, nil
}

// partsBefore returns what the n messages before one have, together.
func partsBefore(ctx context.Context, stream jetstream.Stream, seq, n uint64) (payload []byte, err error) {
	for at := seq - n; at < seq; at++ {
		part, err := ask(ctx, func(ctx context.Context) (*jetstream.RawStreamMsg, error) { return stream.GetMsg(ctx, at) })
		if err != nil {
			return nil, err
		}
		payload = append(payload, part.Data...)
	}
	return payload, nil
}
