package log

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

func TestAppend(t *testing.T) {
	dir := t.TempDir()
	l := open(t, testConfig(dir))
	if e, err := l.Last(limit(t), "commit.a"); e.Seq != 0 || e.Key != "" || err != nil {
		t.Fatalf("last of nothing: got %+v, %v", e, err)
	}
	conflict := func(last uint64, messages ...string) {
		t.Helper()
		if seq, err := l.Append(limit(t), last, messagesOf(messages...)...); !errors.Is(err, wire.ErrConflict) {
			t.Errorf("append %q after %d: got %d, %v, want a conflict", messages, last, seq, err)
		}
	}
	add(t, l, 0, "contacts.0 x", "contacts.7 y", "commit.a one")
	add(t, l, 0, "commit.b one")
	conflict(0, "contacts.0 z", "commit.a two")
	conflict(2, "contacts.0 z", "commit.a two")
	add(t, l, 3, "contacts.0 z", "commit.a two")
	add(t, l, 0, "close 9")
	l.Close()
	l = open(t, testConfig(dir))
	conflict(3, "commit.a three")
	add(t, l, 6, "commit.a three")

	want(t, "all", lines(t, l, 1), "1 contacts.0 x, 2 contacts.7 y, 3 commit.a one, 4 commit.b one, "+
		"5 contacts.0 z, 6 commit.a two, 7 close 9, 8 commit.a three")
	want(t, "from the middle", lines(t, l, 7), "7 close 9, 8 commit.a three")
	want(t, "some keys", lines(t, l, 2, "contacts.0", "commit.*"), "3 commit.a one, 4 commit.b one, 5 contacts.0 z, 6 commit.a two, 8 commit.a three")
	if e, err := l.Last(limit(t), wire.AnyCommitKey); e.Seq != 8 || e.Key != "commit.a" || string(e.Payload) != "three" || err != nil {
		t.Errorf("last commit: got %+v, %v", e, err)
	}
}

// The answer to an append may be lost: the same call again finds the messages
// instead of storing them twice.
func TestAppendInDoubt(t *testing.T) {
	l := open(t, testConfig(t.TempDir()))
	for range 3 {
		if seq := add(t, l, 0, "contacts.0 x", "commit.a one"); seq != 2 {
			t.Errorf("appended as %d, want 2", seq)
		}
	}
	want(t, "log", lines(t, l, 1), "1 contacts.0 x, 2 commit.a one")
}

// Transactions as large as the bounds allow, and one that is too large.
func TestAppendLarge(t *testing.T) {
	l := open(t, testConfig(t.TempDir()))
	large := func(n, size int) (ms []wire.Message) {
		for i := range n - 1 {
			ms = append(ms, wire.Message{Key: wire.BatchKey(0), Payload: bytes.Repeat([]byte{byte(i)}, size)})
		}
		return append(ms, wire.Message{Key: "commit.a"})
	}
	if seq, err := l.Append(limit(t), 0, large(MaxMessages, 10)...); seq != MaxMessages || err != nil {
		t.Errorf("%d messages: got %d, %v", MaxMessages, seq, err)
	}
	const payload = maxPayload - 1024
	if _, err := l.Append(limit(t), MaxMessages, large(MaxBytes/payload, payload)...); err != nil {
		t.Errorf("%d bytes: %v", MaxBytes, err)
	}
	_, before, _ := l.Bounds(limit(t))
	if _, err := l.Append(limit(t), before, large(MaxMessages+1, 10)...); err == nil {
		t.Error("one message too many: no error")
	}
	if _, err := l.Append(limit(t), before, large(2, maxPayload+1)...); err == nil {
		t.Error("a message too large: no error")
	}
	if _, after, _ := l.Bounds(limit(t)); after != before {
		t.Errorf("refused transactions left something: %d messages, want %d", after, before)
	}
}

// Many collectors flush at once: their flushes follow each other and never mix,
// and each finds its own last commit.
func TestManyWriters(t *testing.T) {
	peer.Slow(t, "runs many writers")
	l := open(t, testConfig(t.TempDir()))
	var writers sync.WaitGroup
	const flushes = 12
	errs := make([]error, 60) // more than the server takes at a time
	for w := range errs {
		writers.Go(func() {
			c := wire.Commit{Collector: fmt.Sprint("pop-", w), StartedMS: int64(w), Batches: 5}
			for last := uint64(0); c.Flush < flushes; {
				c.Flush++
				for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
					seq, err := l.Append(limit(t), last, append(batchesOf(c), c.Message())...)
					if err == nil {
						last = seq
						break
					}
					if errors.Is(err, wire.ErrConflict) || time.Now().After(deadline) {
						errs[w] = err
						return
					}
				}
			}
		})
	}
	writers.Wait()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	got := history(t, l)
	slices.Sort(got)
	if n := len(slices.Compact(got)); n != flushes*len(errs) {
		t.Errorf("%d flushes, want %d", n, flushes*len(errs))
	}
}

func TestAppendWithoutServer(t *testing.T) {
	r := startRing(t)
	l := open(t, r.remote())
	r.l.Close()
	eventually(t, "the connection ends", func() bool { return !l.conn.IsConnected() }) // else the append waits for its timeout
	_, err := l.Append(limit(t), 0, messagesOf("contacts.0 x", "close 1")...)
	if err == nil || errors.Is(err, wire.ErrConflict) || !strings.Contains(err.Error(), "append close") {
		t.Errorf("append: got %v", err)
	}
	if l.Health(limit(t)) == nil {
		t.Error("health without a server: no error")
	}
	r.start()
	for l.Health(limit(t)) != nil {
		if _, err := l.Append(limit(t), 0, messagesOf("contacts.0 x", "close 1")...); err != nil {
			time.Sleep(10 * time.Millisecond)
		}
	}
	want(t, "log", lines(t, l, 1), "1 contacts.0 x, 2 close 1")
}
