package log

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// fill appends some 25 MB, which the server keeps in several files.
func fill(t *testing.T, l *Log) (messages int) {
	t.Helper()
	last := uint64(0)
	for i := range 50 {
		ms := messagesOf("contacts.1 "+strings.Repeat("x", 500<<10), fmt.Sprint("close ", i))
		seq, err := l.Append(limit(t), last, ms...)
		for begin := time.Now(); err != nil; seq, err = l.Append(limit(t), last, ms...) { // boxes choose a leader
			if time.Since(begin) > time.Minute {
				t.Fatal(err)
			}
			time.Sleep(100 * time.Millisecond)
		}
		last = seq
	}
	return int(last)
}

// flip changes one byte in the middle of a file of the log's.
func flip(t *testing.T, store string, file string) {
	t.Helper()
	path := filepath.Join(store, "jetstream", "$G", "streams", streamName, "msgs", file)
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// One byte that the disk changed costs the rest of a file. The log says how many
// messages that are, whichever file it was, and also after the next start.
func TestFlippedByte(t *testing.T) {
	for _, file := range []string{"1.blk", "2.blk", "4.blk"} {
		cfg := testConfig(t.TempDir())
		l := open(t, cfg)
		written := fill(t, l)
		if n, err := l.countLost(limit(t)); n != 0 || err != nil || l.Notice() != "" {
			t.Fatalf("%d lost before anything was, %v", n, err)
		}
		l.Close()
		flip(t, cfg.store(), file)
		for range 2 {
			l = open(t, cfg)
			for begin := time.Now(); l.Lost() == 0; time.Sleep(time.Millisecond) {
				if time.Since(begin) > 10*time.Second {
					t.Fatalf("%s: nothing is said to be lost", file)
				}
			}
			there := 0
			for _, err := range l.Read(limit(t), 1) {
				if there++; err != nil || there == written-int(l.Lost()) {
					break
				}
			}
			if there != written-int(l.Lost()) || !strings.Contains(l.Notice(), fmt.Sprint(l.Lost(), " messages are lost")) {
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
		if time.Since(begin) > 10*time.Second {
			t.Fatalf("%d of %d messages came, %d are said to be lost", there, last, l.Lost())
		}
	}
}

// A box of three whose disk lost something takes its copy anew, and can lead with it.
func TestClusterMendsDamage(t *testing.T) {
	b := newBoxes(t)
	b.start(0)
	b.start(2)
	cfg := testConfig(b.dirs[1])
	cfg.Listen, cfg.Cluster, cfg.Identity = b.listen[1], b.cluster, identityIn(t, b.dirs[1])
	l := open(t, cfg)
	written := uint64(fill(t, l))
	b.writes(0, 10)
	b.complete(l)
	l.Close()
	flip(t, cfg.store(), "1.blk")
	// As after a crash: with its index the server reads no file that nobody asks for.
	if err := os.Remove(filepath.Join(cfg.store(), "jetstream", "$G", "streams", streamName, "msgs", "index.db")); err != nil {
		t.Fatal(err)
	}

	l, err := openWith(limit(t), cfg, quiet(), patience{heal: time.Second, again: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	eventually := func(what string, f func() bool) {
		t.Helper()
		for begin := time.Now(); !f(); time.Sleep(20 * time.Millisecond) {
			if time.Since(begin) > time.Minute {
				t.Fatalf("never: %s; %d lost", what, l.Lost())
			}
		}
	}
	eventually("a loss", func() bool { return l.Lost() > 0 })
	eventually("a whole copy again", func() bool { // which the server takes for current while it still fills
		here, err := l.here()
		return err == nil && here.Msgs > written && here.Msgs == here.LastSeq && l.Lost() == 0
	})
	b.kill(0) // of the others one is left: whichever leads, this copy counts
	eventually("this box leads", func() bool {
		info, err := l.info(limit(t))
		if err != nil || info.Cluster.Leader == b.cluster[1] {
			return err == nil
		}
		_, _ = l.conn.Request("$JS.API.STREAM.LEADER.STEPDOWN."+streamName, nil, time.Second)
		time.Sleep(2 * time.Second) // or the next one would step down before this box hears of it
		return false
	})
	next := uint64(1)
	for _, e := range all(t, l, 1) {
		if e.Seq != next {
			t.Fatalf("message %d where %d comes next", e.Seq, next)
		}
		next++
	}
}
