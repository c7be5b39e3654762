package ring

import (
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"io"
	"iter"
	"maps"
	"os"
	"path/filepath"

	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/edge"
)

// recording is what a collector wrote, kept on disk for rings of all sizes. The slices that fill the
// window are in a contact log, each with its Close except the last one. A detector that starts with
// such a log analyses only the newest slice. The transactions after them are in a file.
type recording struct {
	logDir     string
	steadyFile string
	filled     flow.Slice        // the last slice in the log
	newest     map[string]uint64 // the log's last message under each key that ends a transaction

	records     uint64
	steadyBytes uint64 // of the payloads in the file
}

// appender appends transactions as the only writer of their keys.
type appender struct {
	log    *log.Log
	newest map[string]uint64
}

// append returns the sequence of the transaction's last message.
func (a *appender) append(ctx context.Context, messages ...wire.Message) (uint64, error) {
	key := messages[len(messages)-1].Key
	seq, err := a.log.Append(ctx, a.newest[key], messages...)
	if err != nil {
		return 0, err
	}
	a.newest[key] = seq
	return seq, nil
}

// endedBy returns the newest slice that is over by a transaction's commit, 0 if it has none.
func endedBy(transaction []wire.Message) flow.Slice {
	control, _ := wire.ReadControl(transaction[len(transaction)-1]) // the collector's own
	commit, _ := control.(wire.Commit)
	return commit.Ended
}

// openUnsynced opens the log in a directory for this process alone.
func openUnsynced(ctx context.Context, dir string) (*log.Log, error) {
	cfg := log.DefaultConfig()
	cfg.Dir = dir
	cfg.SyncAlways = false
	return log.Open(ctx, cfg, quietly())
}

// record plays a scenario into a directory.
func (c CapacityConfig) record(ctx context.Context, s *edge.Scenario, dir string) (_ *recording, err error) {
	rec := &recording{
		logDir:     filepath.Join(dir, "filled"),
		steadyFile: filepath.Join(dir, "steady"),
		filled:     edge.FirstSlice + c.filling() - 1,
		newest:     map[string]uint64{},
	}
	if err := os.Mkdir(rec.logDir, 0o700); err != nil {
		return nil, err
	}
	l, err := openUnsynced(ctx, rec.logDir)
	if err != nil {
		return nil, err
	}
	defer l.Close()
	file, err := os.Create(rec.steadyFile)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	rec.records, err = s.Play(ctx, &recorder{
		recording: rec,
		filling:   appender{l, rec.newest},
		steady:    gob.NewEncoder(file),
		ended:     edge.FirstSlice - 1,
		fail:      fail,
		progress:  testbench.NewProgress(c.Progress, "generating traffic", uint64(c.length()), "slices"),
	}, rec.filled)
	return rec, cmp.Or(context.Cause(ctx), err)
}

// recorder is the collector's log while a recording is made.
type recorder struct {
	*recording
	filling  appender
	steady   *gob.Encoder
	ended    flow.Slice
	fail     func(error) // stops the collector, which would retry for ever
	progress *testbench.Progress
}

// Last implements the collector's log.
func (*recorder) Last(_ context.Context, key string) (wire.Entry, error) {
	return edge.Newest(key), nil
}

// Append implements the collector's log.
func (r *recorder) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	if err := r.keep(ctx, messages); err != nil {
		r.fail(err)
		return 0, err
	}
	return last + 1, nil
}

// keep stores a transaction, and closes the slice that it ends while the window is being filled.
func (r *recorder) keep(ctx context.Context, transaction []wire.Message) error {
	if err := r.store(ctx, transaction); err != nil {
		return err
	}
	ended := endedBy(transaction)
	if ended <= r.ended {
		return nil
	}
	r.ended = ended
	r.progress.At(uint64(ended - edge.FirstSlice + 1))
	if ended >= r.filled {
		return nil
	}
	_, err := r.filling.append(ctx, wire.Close{Slice: ended, Packs: true}.Message())
	return err
}

func (r *recorder) store(ctx context.Context, transaction []wire.Message) error {
	if r.ended < r.filled {
		_, err := r.filling.append(ctx, transaction...)
		return err
	}
	for _, m := range transaction {
		r.steadyBytes += uint64(len(m.Payload))
	}
	return r.steady.Encode(transaction)
}

// install copies the log into a directory, and closes its last slice for some members. A detector
// that is alone is no member.
func (rec *recording) install(ctx context.Context, dir string, members []wire.Member) error {
	if err := os.CopyFS(dir, os.DirFS(rec.logDir)); err != nil {
		return err
	}
	l, err := openUnsynced(ctx, dir)
	if err != nil {
		return err
	}
	defer l.Close()
	closing := wire.Close{Slice: rec.filled, Members: members, Packs: true}
	if len(members) > 0 {
		closing.Once = true
		for shard := range flow.Shards {
			owner := shard * len(members) / flow.Shards
			closing.Owners = append(closing.Owners, byte(owner))
		}
	}
	_, err = l.Append(ctx, rec.newest[wire.CloseKey], closing.Message())
	return err
}

// steadyTransactions yields the transactions that follow those in the log.
func (rec *recording) steadyTransactions() iter.Seq2[[]wire.Message, error] {
	return func(yield func([]wire.Message, error) bool) {
		file, err := os.Open(rec.steadyFile)
		if err != nil {
			yield(nil, err)
			return
		}
		defer func() { _ = file.Close() }()
		decoder := gob.NewDecoder(file)
		for {
			var transaction []wire.Message
			err := decoder.Decode(&transaction)
			if errors.Is(err, io.EOF) {
				return
			}
			if !yield(transaction, err) || err != nil {
				return
			}
		}
	}
}

// appenderTo returns the collector's appender to an installed log.
func (rec *recording) appenderTo(l *log.Log) appender {
	return appender{l, maps.Clone(rec.newest)}
}
