// Package memlog is a log in memory that keeps federation/log's promises, for
// the tests of those who write and read it. It can fail on purpose.
package memlog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/flowhound/flowhound/federation/wire"
)

// Fault is how an operation fails.
type Fault int

// The faults.
const (
	Works      Fault = iota
	Refuses          // nothing happens, the caller gets an error
	Unanswered       // it happens, the caller gets an error
)

// ErrFault is the error of an operation that fails on purpose.
var ErrFault = errors.New("injected fault")

// Log is a log in memory. Its methods are safe for concurrent use.
type Log struct {
	mu      sync.Mutex // guards all below
	entries []wire.Entry
	dropped uint64            // messages gone at the old end
	newest  map[string]uint64 // the sequence of each key's last message
	saved   map[string]checkpoint
	grown   chan struct{}
	hearers map[chan []byte]bool // of greetings
	calls   int
	fault   func(call int) Fault
}

type checkpoint struct {
	data []byte
	seq  uint64
}

// New returns an empty log.
func New() *Log {
	return &Log{newest: map[string]uint64{}, grown: make(chan struct{}), saved: map[string]checkpoint{}, hearers: map[chan []byte]bool{}}
}

// SetFault lets f decide what happens to the n-th call of Append, Last, Read,
// Save and Load from now on, n = 1, 2, …; nil lets all of them work.
func (l *Log) SetFault(f func(call int) Fault) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls, l.fault = 0, f
}

// Calls returns how many calls there were since SetFault.
func (l *Log) Calls() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.calls
}

// begin counts a call; mu is held.
func (l *Log) begin() Fault {
	l.calls++
	if l.fault == nil {
		return Works
	}
	return l.fault(l.calls)
}

// Append works as that of log.Log.
func (l *Log) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	f := l.begin()
	if f == Refuses {
		return 0, ErrFault
	}
	final := messages[len(messages)-1]
	if have := l.last(final.Key); have.Seq != last {
		if have.Seq > last && bytes.Equal(have.Payload, final.Payload) {
			return have.Seq, nil
		}
		return 0, fmt.Errorf("%s: newest is %d, not %d: %w", final.Key, have.Seq, last, wire.ErrConflict)
	}
	for _, m := range messages {
		m.Payload = bytes.Clone(m.Payload)
		l.add(m)
	}
	close(l.grown)
	l.grown = make(chan struct{})
	if f == Unanswered {
		return 0, ErrFault
	}
	return l.end(), nil
}

func (l *Log) add(m wire.Message) {
	l.entries = append(l.entries, wire.Entry{Seq: l.end() + 1, Message: m})
	l.newest[m.Key] = l.end()
}

func (l *Log) end() uint64 { return l.dropped + uint64(len(l.entries)) }

// Last works as that of log.Log.
func (l *Log) Last(_ context.Context, key string) (wire.Entry, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.begin() != Works {
		return wire.Entry{}, ErrFault
	}
	return l.last(key), nil
}

func (l *Log) last(key string) wire.Entry {
	seq := l.newest[key]
	if strings.HasSuffix(key, "*") {
		for other, last := range l.newest {
			if matches(key, other) {
				seq = max(seq, last)
			}
		}
	}
	if seq <= l.dropped {
		return wire.Entry{}
	}
	return l.entries[seq-l.dropped-1]
}

// matches reports whether a pattern is a key, or all of its words but the last,
// which is *.
func matches(pattern, key string) bool {
	prefix, open := strings.CutSuffix(pattern, "*")
	rest, ok := strings.CutPrefix(key, prefix)
	return ok && (rest == "" || open && !strings.Contains(rest, "."))
}

// Bounds works as that of log.Log.
func (l *Log) Bounds(context.Context) (first, last uint64, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.dropped + 1, l.end(), nil
}

// Read works as that of log.Log, without keys.
func (l *Log) Read(ctx context.Context, from uint64, _ ...string) iter.Seq2[wire.Entry, error] {
	return func(yield func(wire.Entry, error) bool) {
		l.mu.Lock()
		f := l.begin()
		l.mu.Unlock()
		if f != Works {
			yield(wire.Entry{}, ErrFault)
			return
		}
		for next := from; ; {
			l.mu.Lock()
			next = max(next, l.dropped+1)
			grown, e := l.grown, wire.Entry{}
			if next <= l.end() {
				e = l.entries[next-l.dropped-1]
			}
			l.mu.Unlock()
			if e.Seq > 0 {
				e.Payload = bytes.Clone(e.Payload)
				if next++; !yield(e, nil) {
					return
				}
				continue
			}
			select {
			case <-ctx.Done():
				yield(wire.Entry{}, ctx.Err())
				return
			case <-grown:
			}
		}
	}
}

// Save works as that of log.Log.
func (l *Log) Save(_ context.Context, name string, last uint64, data []byte) (uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.begin() != Works {
		return 0, ErrFault
	}
	if l.saved[name].seq != last {
		return 0, fmt.Errorf("checkpoint %s: newest is %d, not %d: %w", name, l.saved[name].seq, last, wire.ErrConflict)
	}
	l.saved[name] = checkpoint{bytes.Clone(data), last + 1}
	return last + 1, nil
}

// Load works as that of log.Log.
func (l *Log) Load(_ context.Context, name string) ([]byte, uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.begin() != Works {
		return nil, 0, ErrFault
	}
	return l.saved[name].data, l.saved[name].seq, nil
}

// Entries returns what the log holds.
func (l *Log) Entries() []wire.Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.entries)
}

// Drop forgets the messages before sequence first, as a full log does.
func (l *Log) Drop(first uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.entries, l.dropped = slices.Clone(l.entries[first-1-l.dropped:]), first-1
}

// Prefix returns a log of its own that ends with message last.
func (l *Log) Prefix(last uint64) *Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := New()
	p.dropped = l.dropped
	for _, e := range l.entries[:last-l.dropped] {
		p.add(e.Message)
	}
	return p
}

// Clone returns a log of its own with all messages and checkpoints, as a crash would leave them now.
func (l *Log) Clone() *Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := New()
	c.entries = slices.Clone(l.entries)
	c.dropped = l.dropped
	c.newest = maps.Clone(l.newest)
	c.saved = maps.Clone(l.saved)
	return c
}
