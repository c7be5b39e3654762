package collector

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// memLog is a log in memory, and what a reader makes of it.
type memLog struct {
	*memlog.Log
	takes atomic.Int64 // nanoseconds, for each flush
}

func newMemLog() *memLog { return &memLog{Log: memlog.New()} }

// Append implements publish.Log.
func (l *memLog) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	time.Sleep(time.Duration(l.takes.Load()))
	return l.Log.Append(ctx, last, messages...)
}

// refuses lets every call of the log fail.
func refuses(int) memlog.Fault { return memlog.Refuses }

type logContents struct {
	commits  []wire.Commit
	seeds    []wire.Seeds
	contacts []flow.Contact
}

// read fails the test unless every flush is whole and says what it holds.
func (l *memLog) read(t *testing.T) (r logContents) {
	t.Helper()
	var flush []flow.Contact
	batches := 0
	for _, e := range l.Entries() {
		if s, ok := e.Shard(); ok {
			var err error
			if flush, err = wire.ReadBatch(e.Payload, s, flush); err != nil {
				t.Fatal(err)
			}
			batches++
			continue
		}
		m, err := wire.ReadControl(e.Message)
		if err != nil {
			t.Fatal(err)
		}
		switch c := m.(type) {
		case wire.Seeds:
			r.seeds = append(r.seeds, c)
		case wire.Commit:
			if c.Batches != batches || c.Contacts != 2*uint64(len(flush)) {
				t.Fatalf("flush %d has %d batches with %d contacts, says %d with %d", c.Flush, batches, len(flush), c.Batches, c.Contacts)
			}
			if n := len(r.commits); n > 0 && r.commits[n-1].StartedMS == c.StartedMS && r.commits[n-1].Flush+1 != c.Flush {
				t.Fatalf("flush %d follows flush %d", c.Flush, r.commits[n-1].Flush)
			}
			r.commits, r.contacts = append(r.commits, c), append(r.contacts, flush...)
		}
		flush, batches = nil, 0
	}
	return r
}

// paired returns contacts of the log. It fails unless each is told to its lesser host.
func paired(t *testing.T, contacts []flow.Contact) []flow.Contact {
	t.Helper()
	for _, c := range contacts {
		if c.Local.Compare(c.Remote) >= 0 {
			t.Fatalf("contact %v – %v is told to the greater host", c.Local.Pseudonym, c.Remote.Pseudonym)
		}
	}
	return contacts
}

// topology is what of a contact the graph keeps once per slice.
type topology struct {
	local, remote flow.Host
	slice         flow.Slice
	port          uint16
	proto, bits   uint8
}

func topologyOf(c flow.Contact) topology {
	return topology{c.Local, c.Remote, c.Slice, c.Port, c.Proto, c.Bits}
}
