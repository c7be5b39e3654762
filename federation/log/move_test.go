package log

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// The log changes over to three boxes after the last write that is under way, and
// after every message of it is there.
func TestChangeOver(t *testing.T) {
	peer.Slow(t, "waits for the servers of a cluster")
	b := newBoxes(t)
	cfg := testConfig(b.dirs[0])
	open(t, cfg).Close()
	cfg.Listen, cfg.Cluster, cfg.Identity = b.listen[0], b.cluster, identityIn(t, b.dirs[0])
	l := open(t, cfg)
	b.start(1)
	b.start(2)
	var written uint64
	func() {
		l.moving.RLock() // as Append does
		defer l.moving.RUnlock()
		for l.moving.TryRLock() { // until the log waits for this
			l.moving.RUnlock()
			if !l.server.moving() {
				t.Fatal("the log changed over during a write")
			}
			time.Sleep(time.Millisecond)
		}
		messages := make([]wire.Message, MaxMessages) // as much as the boxes need a while for
		for i := range messages {
			messages[i] = wire.Message{Key: wire.BatchKey(0), Payload: make([]byte, MaxBytes/MaxMessages)}
		}
		messages[MaxMessages-1].Key = wire.CloseKey
		// On a busy disk the answer can take longer than answerTimeout: retry, as callers of Append do.
		for ctx := limit(t); written == 0; {
			var err error
			if written, err = l.transact(ctx, subjectPrefix, 0, messages); isConflict(err) {
				written, err = l.ownAppend(ctx, 0, messages[MaxMessages-1])
			}
			if err != nil && ctx.Err() != nil {
				t.Fatal(err)
			}
		}
	}()
	b.writes(1, 1)
	if e, err := l.Last(limit(t), wire.CloseKey); err != nil || e.Seq != written {
		t.Errorf("the newest message is %d, %v; want %d, from before the log changed over", e.Seq, err, written)
	}
}

// Only detectors of the same ring keep the log together.
func TestRoutes(t *testing.T) {
	b := newBoxes(t)
	invite(t, b.dirs[0], b.dirs[1], identity.ID{Role: identity.Collector, Name: collectorName}, time.Hour)
	stranger := t.TempDir()
	if err := identity.Found(stranger, identity.ID{Role: identity.Detector, Name: "box3"}); err != nil {
		t.Fatal(err)
	}
	first := identityIn(t, b.dirs[0])
	ctx, stop := context.WithCancel(limit(t))
	var boxes sync.WaitGroup
	for i, own := range []*identity.Identity{first, identityIn(t, b.dirs[1]), identityIn(t, stranger)} {
		cfg := testConfig(b.dirs[i])
		cfg.Listen, cfg.Cluster, cfg.Identity = b.listen[i], b.cluster, own
		boxes.Go(func() {
			if l, err := Open(ctx, cfg, quiet()); err == nil {
				t.Errorf("box %d has a log with others that may not", i+1)
				l.Close()
				stop()
			}
		})
	}
	refused := func(why identity.Refusal) bool { return first.Refused()[why] > 0 }
	for ctx.Err() == nil && !(refused(identity.RefusedRole) && refused(identity.RefusedStranger)) {
		time.Sleep(time.Millisecond)
	}
	stop()
	boxes.Wait()
}
