package log

import (
	"fmt"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/flowhound/flowhound/internal/peer"
)

// What every copy has lost holds no reader up.
func TestGapInEveryCopy(t *testing.T) {
	peer.Slow(t, "waits for the servers of a cluster")
	b := newBoxes(t)
	logs := b.openAll()
	last := addLarge(t, logs[0], addLarge(t, logs[0], 0))
	for _, l := range logs {
		eventually(t, "a whole copy", func() bool { here, err := l.here(); return err == nil && here.Msgs == last })
	}
	eventually(t, "a gap", func() bool {
		return logs[0].stream.Purge(limit(t), jetstream.WithPurgeSubject(subjectPrefix+"close"), jetstream.WithPurgeKeep(1)) == nil
	})
	for _, l := range logs {
		eventually(t, "the gap in a copy", func() bool { here, err := l.here(); return err == nil && here.Msgs == last-1 })
	}
	var got []uint64
	for e, err := range logs[0].Read(limit(t), 1) {
		if err != nil {
			t.Fatal(err)
		}
		if got = append(got, e.Seq); e.Seq == last {
			break
		}
	}
	want(t, "messages", fmt.Sprint(got), "[1 3 4]")
}
