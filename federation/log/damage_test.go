package log

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/flowhound/flowhound/internal/peer"
)

// fill appends flushes of 500 kB to an empty log. The server keeps 8 MB in a file.
func fill(t *testing.T, l *Log, flushes int) (messages int) {
	t.Helper()
	last := uint64(0)
	for range flushes {
		last = addLarge(t, l, last)
	}
	return int(last)
}

// addLarge appends a flush behind the one that ends with message last.
func addLarge(t *testing.T, l *Log, last uint64) (seq uint64) {
	t.Helper()
	ms := messagesOf("contacts.1 "+strings.Repeat("x", 500<<10), fmt.Sprint("close ", last))
	eventually(t, "a write", func() bool { // boxes choose a leader
		var err error
		seq, err = l.Append(limit(t), last, ms...)
		return err == nil
	})
	return seq
}

// flip changes one byte in the middle of a file of the log's.
func flip(t *testing.T, store string, file string) {
	t.Helper()
	change(t, filepath.Join(streamDir(store, streamName), "msgs", file), func(b []byte) { b[len(b)/2] ^= 1 })
}

// change changes a file as a disk does, which leaves its time as it is.
func change(t *testing.T, path string, f func([]byte)) {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	f(b)
	if err := errors.Join(os.WriteFile(path, b, 0o600), os.Chtimes(path, time.Time{}, info.ModTime())); err != nil {
		t.Fatal(err)
	}
}

// One byte that the disk changed can cost the rest of a file. The log says how many
// messages that are, whichever file it was, and also after the next start.
func TestFlippedByte(t *testing.T) {
	peer.Slow(t, "restarts a server for each damage")
	for _, file := range []string{"1.blk", "2.blk", "4.blk"} {
		cfg := testConfig(t.TempDir())
		l := open(t, cfg)
		written := fill(t, l, 50)
		if n, err := l.countLost(limit(t)); n != 0 || err != nil || l.Notice() != "" {
			t.Fatalf("%d lost before anything was, %v", n, err)
		}
		l.Close()
		flip(t, cfg.store(), file)
		for range 2 {
			l = open(t, cfg)
			for begin := time.Now(); l.Lost() == 0; time.Sleep(time.Millisecond) {
				if time.Since(begin) > time.Minute {
					t.Fatalf("%s: nothing is said to be lost", file)
				}
			}
			there := 0
			for _, err := range l.Read(limit(t), 1) {
				if there++; err != nil || there == written-int(l.Lost()) {
					break
				}
			}
			if there != written-int(l.Lost()) || !strings.Contains(l.Notice(), fmt.Sprint(l.Lost(), " messages were lost")) {
				t.Errorf("%s: %d of %d messages are there, notice %q", file, there, written, l.Notice())
			}
			l.Close()
		}
	}
}

// A byte of a message amid a file may cost that message only: the server passes over it.
func TestFlippedByteInSmallLog(t *testing.T) {
	cfg := testConfig(t.TempDir())
	l := open(t, cfg)
	var messages []string
	for i := range MaxMessages - 1 {
		messages = append(messages, fmt.Sprintf("contacts.%d %0300d", i%256, i))
	}
	last := add(t, l, 0, append(messages, "close 1")...)
	l.Close()
	flip(t, cfg.store(), "1.blk")
	l = open(t, cfg)
	there := uint64(0)
	for e, err := range l.Read(limit(t), 1) {
		if there++; err != nil || e.Seq == last {
			break
		}
	}
	for begin := time.Now(); l.Lost() != last-there || there == last; time.Sleep(time.Millisecond) {
		if time.Since(begin) > time.Minute {
			t.Fatalf("%d of %d messages came, %d are said to be lost", there, last, l.Lost())
		}
	}
}

// keepWriting appends messages, each with its own sequence as payload, until the returned
// function is called. That returns the last one that was acknowledged.
func keepWriting(t *testing.T, l *Log, last uint64) (stop func() uint64) {
	ctx, end := limit(t), make(chan struct{})
	var writing sync.WaitGroup
	writing.Go(func() {
		pace := time.NewTicker(20 * time.Millisecond)
		defer pace.Stop()
		for ctx.Err() == nil {
			<-pace.C
			seq, err := l.Append(ctx, last, messagesOf(fmt.Sprint("close ", last+1))...)
			if err != nil { // in doubt: the same call finds out
				continue
			}
			last = seq
			select {
			case <-end:
				return
			default:
			}
		}
	})
	stop = sync.OnceValue(func() uint64 { close(end); writing.Wait(); return last })
	t.Cleanup(func() { stop() })
	return stop
}

// wantWhole reads up to a message, and fails at a gap.
func wantWhole(t *testing.T, r *reader, last uint64) {
	t.Helper()
	defer r.endFetch()
	for ctx, seq := limit(t), r.next; seq <= last; seq++ {
		if e, err := r.read(ctx); e.Seq != seq || err != nil {
			t.Fatalf("got message %d, %v, want %d", e.Seq, err, seq)
		}
	}
}

// A box of three whose disk lost something costs no reader a message. It takes its copy anew
// while another box writes, and can lead with it.
func TestClusterMendsDamage(t *testing.T) {
	peer.Slow(t, "waits for the servers of a cluster")
	b := newBoxes(t)
	logs := b.openAll()
	l, cfg := logs[1], logs[1].cfg
	filled := uint64(fill(t, logs[0], 20))
	has := func(l *Log, last uint64) bool {
		here, err := l.here()
		return err == nil && here.Msgs >= last && here.Msgs == here.LastSeq && l.Lost() == 0
	}
	// The leader calls a copy current that still lags, and damage at its end is no loss.
	eventually(t, "a whole copy", func() bool { return has(l, filled) })
	l.Close()
	flip(t, cfg.store(), "1.blk")
	crashed(t, cfg.store()) // with its index the server reads no file that nobody asks for

	l, err := openWith(limit(t), cfg, quiet(), patience{heal: time.Hour}) // it does not mend yet
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	eventually(t, "a loss", func() bool { return l.Lost() > 0 })
	r := &reader{log: logs[0], next: 1}
	eventually(t, "a consumer on the damaged copy", func() bool { // the cluster chooses by chance
		return r.attach(limit(t)) == nil && r.consumer.CachedInfo().Cluster.Leader == b.cluster[1]
	})
	wantWhole(t, r, filled)

	said, stop := new(peer.Said), keepWriting(t, logs[0], filled)
	l.Close()
	if l, err = openWith(limit(t), cfg, Deps{Logger: slog.New(slog.NewTextHandler(said, nil))}, patience{heal: time.Second, again: time.Second}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	eventually(t, "a repair", func() bool { return strings.Contains(said.String(), "copying the contact log again") })
	eventually(t, "a whole copy again", func() bool { return has(l, filled+1) })
	written := stop()
	eventually(t, "all that was acknowledged in every copy", func() bool {
		return has(logs[0], written) && has(l, written) && has(logs[2], written)
	})
	b.complete(l)
	logs[0].Close() // of the others one is left: whichever leads, this copy counts
	eventually(t, "this box leads", func() bool {
		info, err := l.info(limit(t))
		if err != nil || info.Cluster.Leader == b.cluster[1] {
			return err == nil
		}
		// Only the other box is asked, so that this one never steps down.
		if info.Cluster.Leader == b.cluster[2] {
			_ = logs[2].server.current().JetStreamStepdownStream(server.DEFAULT_GLOBAL_ACCOUNT, streamName)
		}
		return false
	})
	got := all(t, l, 1)
	if n := uint64(len(got)); n != written || got[n-1].Seq != written {
		t.Fatalf("got %d messages, want all %d", n, written)
	}
	for _, e := range got[filled:] {
		want(t, "payload", string(e.Payload), fmt.Sprint(e.Seq))
	}
}
