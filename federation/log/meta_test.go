package log

import (
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// The snapshot of the meta group says which streams a cluster has. A box on which it is damaged
// starts with a new copy, says so, and writes.
func TestDamagedMetaSnapshot(t *testing.T) {
	peer.Slow(t, "waits for the servers of a cluster")
	b := newBoxes(t)
	logs := b.openAll()
	last := addLarge(t, logs[0], 0)
	snapshots := func(l *Log) []string {
		return slices.DeleteFunc(raftSnapshots(l.cfg.store()), func(path string) bool { return !strings.Contains(path, "/_meta_/") })
	}
	var ill *Log
	has := func() bool { here, err := ill.here(); return err == nil && here.Msgs == last }
	eventually(t, "a box with the log and a snapshot", func() bool {
		return slices.ContainsFunc(logs[:], func(l *Log) bool {
			_ = l.server.current().JetStreamSnapshotMeta() // only its leader takes one on request
			ill = l
			return has() && len(snapshots(l)) > 0
		})
	})
	ill.Close()
	for _, path := range snapshots(ill) {
		change(t, path, func(b []byte) { b[len(b)/2] ^= 1 })
	}

	ill = open(t, ill.cfg)
	if notice := ill.Notice(); !strings.Contains(notice, "remove "+damagedStore(ill.cfg.Dir)) {
		t.Fatalf("got notice %q, want which directory to remove", notice)
	}
	last = addLarge(t, ill, last)
	eventually(t, "a new copy", has)
}
