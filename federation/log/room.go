package log

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
)

// minCheckpointRoom is the disk space that checkpoints may take beside a small log, in
// bytes. Those of a ring's shards take some 70 for each pair of hosts.
const minCheckpointRoom = 16 << 30

// unlimited is JetStream's MaxBytes of a stream that only its server bounds.
const unlimited = -1

// checkpointRoom returns the disk space that all checkpoints together may take: as much
// as the log. It asks the stream, as only the node that stores the log is configured for it.
func (l *Log) checkpointRoom(ctx context.Context) (int64, error) {
	stream, err := l.js.Stream(ctx, streamName)
	if err != nil {
		return 0, err
	}
	room := stream.CachedInfo().Config.MaxBytes
	if room == unlimited {
		return unlimited, nil
	}
	return max(room, minCheckpointRoom), nil
}

// hasRoom reports whether a stream's limit is at least room.
func hasRoom(limit, room int64) bool {
	if limit == unlimited {
		return true
	}
	return room != unlimited && limit >= room
}

// widen raises the limit of the checkpoints' stream to checkpointRoom. It never lowers it:
// JetStream would drop the oldest checkpoints.
func (l *Log) widen(ctx context.Context, stream jetstream.Stream) error {
	room, err := l.checkpointRoom(ctx)
	if err != nil {
		return err
	}
	config := stream.CachedInfo().Config
	if hasRoom(config.MaxBytes, room) {
		return nil
	}
	config.MaxBytes = room
	_, err = l.js.UpdateStream(ctx, config)
	return err
}

// widenOnce calls widen, unless that was done since the start and since the stream was last
// full. After a failure the stream still works, within its old limit.
func (l *Log) widenOnce(ctx context.Context, stream jetstream.Stream) {
	if l.widened.Swap(true) {
		return
	}
	_, err := ask(ctx, func(ctx context.Context) (none struct{}, err error) {
		return none, l.widen(ctx, stream)
	})
	if err != nil {
		l.logger.Warn("cannot raise the size limit of the checkpoints",
			"max_bytes", stream.CachedInfo().Config.MaxBytes, "err", scrub(err.Error()))
	}
}

// isOverLimit reports whether a stream refused messages because of its MaxBytes.
func isOverLimit(err error) bool {
	var refusal *jetstream.APIError
	return errors.As(err, &refusal) && strings.Contains(refusal.Description, server.ErrMaxBytes.Error())
}

// noRoom returns the error of a checkpoint that does not fit into the stream.
func (l *Log) noRoom(stream jetstream.Stream) error {
	limit := stream.CachedInfo().Config.MaxBytes >> 20
	remedy := "raise log.max_bytes above that on the node that stores the log"
	if !l.isOurs() {
		remedy = "raise max_bytes of the stream " + checkpointStream + " on the NATS server"
	}
	return fmt.Errorf("the checkpoints have reached their limit of %d MiB: %s", limit, remedy)
}
