package log

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// ownAccount is what helps where another program uses our names on a server.
const ownAccount = "give flowhound its own NATS account, and put that account's user in log.url"

// minPayload is what a server must take in one message: the largest batch of contacts.
const minPayload = 1 << 20

// checkServer refuses servers elsewhere that cannot take a flush, and warns of those that
// may not sync it.
func (l *Log) checkServer() error {
	if l.server == nil && l.conn.MaxPayload() < minPayload {
		return fmt.Errorf("log: the server accepts messages of at most %d bytes: set its max_payload to %d or more", l.conn.MaxPayload(), minPayload)
	}
	// Only the system account may ask a server for its settings.
	if !l.isOurs() && l.cfg.SyncAlways {
		l.logger.Warn("cannot check that the NATS server syncs each write: by default a power cut loses up to 2 minutes of acknowledged messages",
			"remedy", "set sync_interval: always in its jetstream block")
	}
	return nil
}

// isOurs reports whether the server is an embedded one, of this node or of another.
func (l *Log) isOurs() bool {
	return l.server != nil || l.conn.ConnectedServerName() == serverName || l.conn.ConnectedClusterName() == clusterName
}

// reserve makes the log's stream on a server elsewhere, which sets a stream's disk space
// aside at once, and refuses one that its disk has no room for. Then the log gets what
// there is, but for an eighth, which checkpoints may need.
func (l *Log) reserve(ctx context.Context, config jetstream.StreamConfig) (jetstream.Stream, error) {
	stream, err := l.js.CreateOrUpdateStream(ctx, config)
	if !isFull(err) {
		return stream, err
	}
	wanted := config.MaxBytes
	for isFull(err) && config.MaxBytes >= minBytes {
		config.MaxBytes -= config.MaxBytes / 8
		_, err = l.js.CreateOrUpdateStream(ctx, config)
	}
	if isFull(err) {
		return nil, fmt.Errorf("the server has less than %d MiB of disk for the log, see its max_file_store: %w", minBytes>>20, err)
	}
	if err != nil {
		return nil, err
	}
	config.MaxBytes -= config.MaxBytes / 8
	l.logger.Warn("the NATS server has less disk space than log.max_bytes: retention is reduced",
		"max_bytes", wanted, "room", config.MaxBytes, "remedy", "raise the server's max_file_store and then the stream's max_bytes, or lower log.max_bytes")
	return l.js.UpdateStream(ctx, config)
}
