package log

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nuid"

	"github.com/flowhound/flowhound/federation/wire"
)

// Checkpoints have a stream of their own beside the log, for they outlive its
// messages. JetStream's object store would do the same, but it reads by an ordered
// consumer, and a writer that is killed leaves parts there that nobody removes.
const (
	checkpointStream = streamName + "_CHECKPOINTS"
	checkpointPrefix = "flowhound-checkpoint."
	checkpointPart   = ".part"
	checkpointEnd    = ".end" // says where the parts are
)

// partBytes is within the limit of a server that nobody configured, 1 MiB.
const partBytes = 512 << 10

// Save keeps a checkpoint under a name, in place of the one that Load or Save
// returned the sequence last of, 0 for none. It returns the new one's sequence.
// The error is [wire.ErrConflict] if another process has replaced that one; after
// any other error it is open which of the two is there.
func (l *Log) Save(ctx context.Context, name string, last uint64, data []byte) (seq uint64, err error) {
	l.moving.RLock()
	defer l.moving.RUnlock()
	stream, err := l.checkpoints(ctx)
	if err == nil {
		seq, err = l.save(ctx, stream, name, last, data)
	}
	switch {
	case err == nil:
		return seq, nil
	case isConflict(err):
		err = wire.ErrConflict
	case isOverLimit(err):
		l.widened.Store(false) // the log may be given more room
		err = l.noRoom(stream)
	default:
		err = l.explain(err)
	}
	return 0, fmt.Errorf("log: save checkpoint %s: %w", name, err)
}

// save stores a checkpoint, and removes what it replaces.
func (l *Log) save(ctx context.Context, stream jetstream.Stream, name string, last uint64, data []byte) (uint64, error) {
	// Earlier volumes have a key of their own, by which a writer that fails removes them. If it
	// cannot, they go with the checkpoint that is replaced next.
	key := name + "." + nuid.Next()
	abandon := func() { _ = purge(ctx, stream, jetstream.WithPurgeSubject(checkpointPrefix+key)) }
	var earlier []volume
	for ; len(data) > MaxBytes; data = data[MaxBytes:] {
		v, err := l.saveVolume(ctx, key, data[:MaxBytes])
		if err != nil {
			abandon()
			return 0, err
		}
		earlier = append(earlier, v)
	}
	first, seq, err := l.saveEnd(ctx, name, last, data, earlier)
	isRefused := isConflict(err) || isOverLimit(err) // after other errors it may be stored
	if isRefused && len(earlier) > 0 {
		abandon()
	}
	if err != nil {
		return 0, err
	}
	return seq, purge(ctx, stream, jetstream.WithPurgeSubject(checkpointPrefix+name+".*"), jetstream.WithPurgeSequence(first))
}

// saveEnd stores the last volume of a checkpoint with the end marker. It returns the
// sequences of the checkpoint's first and last message.
func (l *Log) saveEnd(ctx context.Context, name string, last uint64, data []byte, earlier []volume) (first, seq uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	parts := l.parts(name+checkpointPart, data)
	end := wire.Message{Key: name + checkpointEnd, Payload: endMarker(len(parts), earlier)}
	seq, err = l.transact(ctx, checkpointPrefix, last, append(parts, end))
	if err != nil {
		return 0, 0, err
	}
	if len(earlier) > 0 {
		return earlier[0].first, seq, nil
	}
	return seq - uint64(len(parts)), seq, nil
}

// purge removes messages from a stream.
func purge(ctx context.Context, stream jetstream.Stream, which ...jetstream.StreamPurgeOpt) error {
	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	_, err := ask(ctx, func(ctx context.Context) (none struct{}, err error) {
		return none, stream.Purge(ctx, which...)
	})
	return err
}

// Load returns the checkpoint with a name and its sequence, 0 if there is none. One
// that is damaged is an error with its sequence: Save can replace it. After any other
// error the sequence is 0.
func (l *Log) Load(ctx context.Context, name string) (data []byte, seq uint64, err error) {
	l.moving.RLock()
	defer l.moving.RUnlock()
	stream, err := l.checkpoints(ctx)
	if err != nil {
		return nil, 0, fmt.Errorf("log: load checkpoint %s: %w", name, err)
	}
	for before := uint64(0); ; before = seq {
		data, seq, err = load(ctx, stream, checkpointPrefix+name)
		// One that was replaced while it was read has lost parts.
		if !errors.Is(err, jetstream.ErrMsgNotFound) || seq == before {
			break
		}
	}
	if err != nil {
		return nil, seq, fmt.Errorf("log: load checkpoint %s: %w", name, err)
	}
	return data, seq, nil
}

// load reads the newest checkpoint under a subject.
func load(ctx context.Context, stream jetstream.Stream, subject string) (data []byte, seq uint64, err error) {
	question, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	end, err := ask(question, func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
		return stream.GetLastMsgForSubject(ctx, subject+checkpointEnd)
	})
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, err
	}
	volumes, err := readEndMarker(end.Data, end.Sequence)
	if err != nil {
		return nil, end.Sequence, err
	}
	for _, v := range volumes {
		more, err := v.load(ctx, stream)
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			return nil, end.Sequence, err
		}
		if err != nil { // it may be whole
			return nil, 0, err
		}
		data = append(data, more...)
	}
	return data, end.Sequence, nil
}

// checkpoints returns the stream of the checkpoints. Whoever needs it first makes
// it: a collector never does. A mirror has come from the box that had the log
// alone.
func (l *Log) checkpoints(ctx context.Context) (jetstream.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	stream, err := ask(ctx, l.openCheckpoints)
	if err != nil {
		return nil, err
	}
	l.widenOnce(ctx, stream)
	return stream, nil
}

func (l *Log) openCheckpoints(ctx context.Context) (jetstream.Stream, error) {
	stream, err := l.js.Stream(ctx, checkpointStream)
	isMirror := err == nil && stream.CachedInfo().Config.Mirror != nil
	if !isMirror && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return stream, err
	}
	room, err := l.checkpointRoom(ctx)
	if err != nil {
		return nil, err
	}
	if isMirror && hasRoom(stream.CachedInfo().Config.MaxBytes, room) {
		room = stream.CachedInfo().Config.MaxBytes
	}
	contacts, err := l.js.Stream(ctx, streamName)
	if err != nil {
		return nil, err
	}
	// A node that only connects to a cluster is not configured for its replicas.
	replicas := max(l.replicas(), contacts.CachedInfo().Config.Replicas)
	config := jetstream.StreamConfig{
		Name:               checkpointStream,
		Subjects:           []string{checkpointPrefix + ">"},
		Storage:            jetstream.FileStorage,
		Discard:            jetstream.DiscardNew,
		Replicas:           replicas,
		MaxBytes:           room,
		AllowAtomicPublish: true,
	}
	stream, err = l.js.CreateOrUpdateStream(ctx, config)
	if isFull(err) { // a server elsewhere has less to set aside: they take what is left
		config.MaxBytes = unlimited
		stream, err = l.js.CreateOrUpdateStream(ctx, config)
	}
	return stream, err
}
