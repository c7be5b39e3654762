package log

import (
	"context"
	"errors"
	"slices"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
)

// isConflict reports whether another process was first. Servers that keep a stream
// together have a code of their own for it.
func isConflict(err error) bool {
	return isRefusal(err, server.JSStreamWrongLastSequenceErrF, server.JSStreamWrongLastSequenceConstantErr)
}

// isFull reports whether a server refused a stream because of its size.
func isFull(err error) bool {
	return isRefusal(err, server.JSStorageResourcesExceededErr, server.JSAccountResourcesExceededErr, server.JSInsufficientResourcesErr)
}

// isClash reports whether a server refused a stream because another one is in the way.
func isClash(err error) bool { return isRefusal(err, server.JSStreamSubjectOverlapErr) }

// leaderless reports whether a stream may have no leader: then nobody answers, or a
// server says that it cannot know.
func leaderless(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || isRefusal(err, server.JSClusterNotAvailErr)
}

// isRefusal reports whether a server answered with one of some errors.
func isRefusal(err error, codes ...server.ErrorIdentifier) bool {
	var api *jetstream.APIError
	return errors.As(err, &api) && slices.Contains(codes, server.ErrorIdentifier(api.ErrorCode))
}
