package wire

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// smallPack has "ab" for shard 3 and "c" for shard 255. Its form never changes.
const smallPack = "\x80\x02\x00\x00\x00" + "\x03\x02\x00\x00\x00ab" + "\xff\x01\x00\x00\x00c"

func newestClose(c Close) Entry { return Entry{1, c.Message()} }

// flushOf returns a flush with a batch of so many contacts for each of the first shards.
func flushOf(sizes ...int) (flush []Message) {
	rng := rand.New(rand.NewPCG(1, 2))
	for i, n := range sizes {
		shard := flow.Shard(i)
		flush = append(flush, Message{BatchKey(shard), AppendBatch(nil, shard, contacts(rng, n, shard, 1))})
	}
	return append(flush, Commit{Collector: "a", Flush: 7, Batches: len(sizes)}.Message())
}

func TestPackForm(t *testing.T) {
	batches := []Message{{"contacts.3", []byte("ab")}, {"contacts.255", []byte("c")}}
	want := []Message{{"contacts.3", []byte(smallPack)}}
	if got := pack(batches); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, err := Unpack(want[0]); err != nil || !reflect.DeepEqual(got, batches) {
		t.Errorf("read back: got %q, %v, want %q", got, err, batches)
	}
}

// A flush takes as few messages as the size of a pack allows, and nothing of it is lost.
func TestPackSizes(t *testing.T) {
	f := func(what string, want int, sizes ...int) {
		t.Helper()
		flush := flushOf(sizes...)
		packed := ForReaders(newestClose(Close{Packs: true}), flush)
		control, _ := ReadControl(packed[len(packed)-1])
		if c, _ := control.(Commit); len(packed) != want+1 || c.Batches != want {
			t.Errorf("%s: got %d messages before the commit %+v, want %d", what, len(packed)-1, c, want)
		}
		for _, m := range packed {
			if m.Payload[0] == packVersion && len(m.Payload) > packBytes {
				t.Errorf("%s: got a pack of %d bytes, want at most %d", what, len(m.Payload), packBytes)
			}
		}
		if !reflect.DeepEqual(ForReaders(Entry{}, packed), flush) {
			t.Errorf("%s: unpacked, it is another flush", what)
		}
	}
	f("no contacts", 0)
	f("one batch", 1, 5)
	f("all shards", 1, slices.Repeat([]int{5}, flow.Shards)...)
	f("two fit, three do not", 3, 4000, 4000, 4000, 4000, 4000)
	f("a batch beyond the limit", 3, 5, 5, MaxContacts, 5, 5)
}

// Only a Close that says so lets packs into the log, whatever form the flush has.
func TestForReaders(t *testing.T) {
	plain := flushOf(3, 4, 5)
	packed := ForReaders(newestClose(Close{Packs: true}), plain)
	f := func(what string, newest Entry, want []Message) {
		t.Helper()
		for _, flush := range [][]Message{plain, packed} {
			if got := ForReaders(newest, flush); !reflect.DeepEqual(got, want) {
				t.Errorf("%s, from %d messages: got %d, not the %d that are wanted", what, len(flush), len(got), len(want))
			}
		}
	}
	members := ring()
	f("no Close", Entry{}, plain)
	f("an unreadable Close", Entry{1, Message{CloseKey, []byte(`{"packs":true`)}}, plain)
	f("a detector of 0.5.0", newestClose(Close{Slice: 1}), plain)
	members.Once = false
	f("a ring of 0.2.0", newestClose(members), ForFormerRing(plain))
	members.Once = true
	f("a ring of 0.5.0", newestClose(members), plain)
	members.Packs = true
	f("a ring of today", newestClose(members), packed)
}

func TestDamagedPack(t *testing.T) {
	f := func(payload, want string) {
		t.Helper()
		if got, err := Unpack(Message{"contacts.3", []byte(payload)}); got != nil || err == nil || err.Error() != want {
			t.Errorf("%q: got %q, %v, want the error %q", payload, got, err, want)
		}
	}
	f(smallPack[:4], "pack: truncated")
	f(smallPack[:11], "pack: batch 1 of 2: 1 bytes left, want 2")
	f(smallPack[:12], "pack: batch 2 of 2: truncated")
	f(smallPack+"xy", "pack: 2 bytes behind its 2 batches")
	f("\x80\xff\xff\xff\xff", "pack: batch 1 of 4294967295: truncated")
	f("\x80\x01\x00\x00\x00\x03\xff\xff\xff\xff", "pack: batch 1 of 1: 0 bytes left, want 4294967295")
}

// A reader of batches, as those of earlier releases are, notices that it misses a pack.
func TestPackIsNoBatch(t *testing.T) {
	m := pack(flushOf(3, 4)[:2])[0]
	shard, ok := m.Shard()
	if _, err := ReadBatch(m.Payload, shard, nil); !ok || !errors.Is(err, ErrVersion) {
		t.Errorf("key %q: got %v, want %v", m.Key, err, ErrVersion)
	}
}

// Whatever Unpack accepts is the message itself, or has every byte of the pack.
func FuzzUnpack(f *testing.F) {
	f.Add([]byte(smallPack))
	f.Add([]byte(smallPack[:12]))
	f.Add(flushOf(2)[0].Payload)
	f.Add(pack(flushOf(2, 0, 1)[:3])[0].Payload)
	f.Fuzz(func(t *testing.T, b []byte) {
		m := Message{BatchKey(3), b}
		batches, err := Unpack(m)
		if err != nil {
			if len(batches) != 0 {
				t.Fatalf("%d batches beside the error %v", len(batches), err)
			}
			return
		}
		isItself := reflect.DeepEqual(batches, []Message{m})
		if again := appendPack(nil, batches); !isItself && !bytes.Equal(again, b) {
			t.Fatalf("packed again: got %x, want %x", again, b)
		}
	})
}
