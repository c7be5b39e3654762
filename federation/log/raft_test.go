package log

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// config returns the configuration of a box that runs in the test's own process.
func (b *boxes) config(i int) Config {
	cfg := testConfig(b.dirs[i])
	cfg.Listen, cfg.Cluster, cfg.Identity = b.listen[i], b.cluster, identityIn(b.t, b.dirs[i])
	return cfg
}

// openAll opens the three boxes in the test's own process. Each waits for the others.
func (b *boxes) openAll() (logs [clusterSize]*Log) {
	b.t.Helper()
	var errs [clusterSize]error
	var opening sync.WaitGroup
	for i := range logs {
		cfg, ctx := b.config(i), limit(b.t)
		opening.Go(func() {
			if logs[i], errs[i] = Open(ctx, cfg, quiet()); errs[i] == nil {
				b.t.Cleanup(logs[i].Close)
			}
		})
	}
	opening.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		b.t.Fatal(err)
	}
	return logs
}

// A damaged Raft snapshot stops a box's copy of the log. That box says so, a reader that the
// cluster has put there goes on, and the box's next start takes a new copy.
func TestDamagedRaftSnapshot(t *testing.T) {
	peer.Slow(t, "waits for the servers of a cluster")
	b := newBoxes(t)
	logs := b.openAll()
	last := uint64(0)
	write := func(l *Log) {
		t.Helper()
		eventually(t, "a write", func() bool {
			seq, err := l.Append(limit(t), last, messagesOf("close "+strings.Repeat("x", int(last)))...)
			last = max(last, seq)
			return err == nil
		})
	}
	has := func(l *Log) bool { here, err := l.here(); return err == nil && here.Msgs == last }
	write(logs[0])
	i := 1 // a follower, so that nothing waits for an election
	if b.leader(logs[0]) == i {
		i = 2
	}
	healthy, ill := logs[0], logs[i]
	eventually(t, "the message on the follower", func() bool { return has(ill) })

	damaged := 0
	err := ill.server.restart(limit(t), func() error { // which does not look for damage
		for _, path := range raftSnapshots(ill.cfg.store()) {
			if !intactSnapshot(path) {
				t.Errorf("%s counts as damaged as the server wrote it", path)
			}
			if !strings.Contains(path, "/_meta_/") {
				change(t, path, func(b []byte) { b[len(b)/2] ^= 1 })
				damaged++
			}
		}
		return nil
	})
	if err != nil || damaged == 0 {
		t.Fatalf("%d snapshots damaged, %v", damaged, err)
	}
	write(healthy)
	var before progress
	eventually(t, "a notice of the frozen copy", func() bool {
		before = ill.checkFrozen(limit(t), before)
		return strings.Contains(ill.Notice(), "does not follow the leader")
	})

	r := &reader{log: healthy, next: last}
	defer r.endFetch()
	eventually(t, "a consumer on the frozen copy", func() bool { // the cluster chooses by chance
		return r.attach(limit(t)) == nil && r.consumer.CachedInfo().Cluster.Leader == b.cluster[i]
	})
	if e, err := r.read(limit(t)); e.Seq != last || err != nil {
		t.Errorf("a reader on a healthy box: got message %d, %v, want %d", e.Seq, err, last)
	}

	ill.Close()
	ill = open(t, ill.cfg)
	eventually(t, "a new copy", func() bool { return has(ill) })
	if notice := ill.Notice(); !strings.Contains(notice, "remove "+damagedStore(b.dirs[i])) {
		t.Errorf("got notice %q, want which directory to remove", notice)
	}
	if err := os.RemoveAll(damagedStore(b.dirs[i])); err != nil {
		t.Fatal(err)
	}
	ill.checkFrozen(context.Background(), ill.checkFrozen(context.Background(), progress{}))
	want(t, "notice afterwards", ill.Notice(), "")
}
