package log

import (
	"errors"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// forwarder is a Forwarder under test.
type forwarder struct {
	*Forwarder
	t testing.TB
}

func startForwarder(t testing.TB, local *Log, remote Config) *forwarder {
	t.Helper()
	f, err := NewForwarder(local, collectorName, remote, quiet())
	if err != nil {
		t.Fatal(err)
	}
	f.Start()
	t.Cleanup(func() { f.Stop(limit(t)) })
	return &forwarder{f, t}
}

// caughtUp waits until nothing of the local log is left to forward.
func (f *forwarder) caughtUp() {
	f.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(2 * time.Millisecond) {
		s := f.Status(limit(f.t))
		if s.RemoteUp && s.WaitingMessages == 0 {
			return
		}
		if time.Now().After(deadline) {
			f.t.Fatalf("the spool is not empty: %+v", s)
		}
	}
}

func same(t *testing.T, got, want []string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("the log has flushes\n%q, want\n%q", got, want)
	}
}

// A log that is down when it is asked who reads it is no log of an earlier release: the spool
// reaches it with each contact once.
func TestForwardAfterOutage(t *testing.T) {
	peer.Slow(t, "waits for a server to recover")
	ring, local := startRing(t), open(t, testConfig(t.TempDir()))
	f := startForwarder(t, local, ring.pop())
	// Once this message has arrived the forwarder has found its place. Only a flush makes it ask.
	if _, err := local.Append(limit(t), 0, wire.Rules{Collector: collectorName}.Message()); err != nil {
		t.Fatal(err)
	}
	f.caughtUp()
	ring.l.Close()
	startPop(t, local).flushes(t, 3)
	eventually(t, "the question fails", func() bool { return !f.Status(limit(t)).RemoteUp })
	ring.start()
	f.caughtUp()
	if got, want := all(t, ring.l, 1), all(t, local, 1); !reflect.DeepEqual(got, want) {
		t.Errorf("the log has %d messages, the spool %d: want the same ones", len(got), len(want))
	}
}

// The beginning of a transaction that a killed server left in the spool costs no flush.
func TestForwardAfterTornFlush(t *testing.T) {
	ring, local := startRing(t), open(t, testConfig(t.TempDir()))
	p := startPop(t, local)
	if _, err := local.Append(limit(t), 0, batchesOf(wire.Commit{Batches: 1})...); err != nil {
		t.Fatal(err)
	}
	p.flushes(t, 2)
	f := startForwarder(t, local, ring.pop())
	f.caughtUp()
	if got, lost := history(t, ring.l), f.Status(limit(t)).LostFlushes; len(got) != 3 || lost != 0 {
		t.Errorf("got flushes %q and %d lost ones, want 3 and none", got, lost)
	}
}

// Everything that a collector writes arrives as it is, and nothing else; a
// forwarder that starts again sends nothing twice.
func TestForward(t *testing.T) {
	ring, local := startRing(t), open(t, testConfig(t.TempDir()))
	f := startForwarder(t, local, ring.pop())
	p := startPop(t, local)
	p.flushes(t, 5)
	told := []wire.Message{
		wire.Seeds{Source: collectorName, Hosts: []wire.Seed{{Generation: 1}}}.Message(),
		wire.Rules{Collector: collectorName, FileSharing: true}.Message(),
		wire.Tenures{Collector: collectorName}.Message(),
		wire.ReportChanges{Collector: collectorName}.Message(),
	}
	for _, m := range told {
		if _, err := local.Append(limit(t), 0, m); err != nil {
			t.Fatal(err)
		}
	}
	add(t, local, 0, `close {"slice":5}`) // a detector's, which has no place here
	for range 3 {
		p.flushes(t, 2)
		f.caughtUp()
		f.Stop(limit(t))
		f = startForwarder(t, local, ring.pop())
	}
	startPop(t, local).flushes(t, 2)
	f.caughtUp()
	same(t, history(t, ring.l), history(t, local))
	if e, err := ring.l.Last(limit(t), "close"); e.Seq != 0 || err != nil {
		t.Errorf("a Close was forwarded as %d, %v", e.Seq, err)
	}
	for _, want := range told {
		if m, err := ring.l.Last(limit(t), want.Key); string(m.Payload) != string(want.Payload) || err != nil {
			t.Errorf("%s: got %s, %v", want.Key, m.Payload, err)
		}
	}
	if s := f.Status(limit(t)); s.LagSeconds != 0 || s.LostFlushes != 0 {
		t.Errorf("status: %+v", s)
	}
}

// What is written while the remote log is away waits, and arrives.
func TestForwardRemoteAway(t *testing.T) {
	peer.Slow(t, "waits for a server to recover")
	ring, local := startRing(t), open(t, testConfig(t.TempDir()))
	ring.l.Close()
	f := startForwarder(t, local, ring.pop())
	p := startPop(t, local)
	p.flushes(t, 10)
	eventually(t, "the forwarder fails", func() bool { s := f.Status(limit(t)); return s.Reason != "" && s.LagSeconds > 0 })
	s := f.Status(limit(t))
	if s.RemoteUp || s.Reason == "" || strings.Contains(s.Reason, "127.0.0.1") || s.WaitingMessages < 11 || s.LagSeconds <= 0 {
		t.Errorf("status without a remote log: %+v", s)
	}
	for range 3 {
		ring.start()
		f.caughtUp()
		ring.l.Close()
		p.flushes(t, 10)
	}
	ring.start()
	f.caughtUp()
	same(t, history(t, ring.l), history(t, local))
}

// A collector whose state directory is lost goes on behind its earlier life; one
// that goes back to an older state tells nothing twice and loses nothing.
func TestForwardLostState(t *testing.T) {
	ring, dir, saved := startRing(t), t.TempDir(), t.TempDir()
	first := open(t, testConfig(dir))
	p := startPop(t, first)
	p.flushes(t, 4)
	first.Close()
	if err := os.CopyFS(saved, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	first = open(t, testConfig(dir))
	startPop(t, first).flushes(t, 4)
	f := startForwarder(t, first, ring.pop())
	f.caughtUp()
	f.Stop(limit(t))
	all := history(t, first)

	for _, state := range []string{t.TempDir(), saved} {
		second := open(t, testConfig(state))
		old := history(t, second)
		startPop(t, second).flushes(t, 20) // more than were lost: the places are taken again
		f = startForwarder(t, second, ring.pop())
		f.caughtUp()
		f.Stop(limit(t))
		all = append(all, history(t, second)[len(old):]...)
		same(t, history(t, ring.l), all)
	}
}

// The remote log is lost, or loses its newest messages: the forwarder goes on
// from what is there.
func TestForwardRemoteLoses(t *testing.T) {
	peer.Slow(t, "waits for a server to recover")
	ring, local, saved := startRing(t), open(t, testConfig(t.TempDir())), t.TempDir()
	f := startForwarder(t, local, ring.pop())
	p := startPop(t, local)
	p.flushes(t, 5)
	f.caughtUp()
	ring.l.Close()
	if err := os.CopyFS(saved, os.DirFS(ring.cfg.Dir)); err != nil {
		t.Fatal(err)
	}
	ring.start()
	p.flushes(t, 5)
	f.caughtUp()
	for _, dir := range []string{saved, t.TempDir()} {
		ring.l.Close()
		ring.cfg.Dir = dir
		ring.start()
		p.flushes(t, 3)
		f.caughtUp()
		same(t, history(t, ring.l), history(t, local))
	}
}

// Two machines of one name: the later one takes over, the other stops.
func TestForwardReplaced(t *testing.T) {
	ring, first, second := startRing(t), open(t, testConfig(t.TempDir())), open(t, testConfig(t.TempDir()))
	one := startForwarder(t, first, ring.pop())
	p := startPop(t, first)
	p.flushes(t, 3)
	one.caughtUp()
	two := startForwarder(t, second, ring.pop())
	q := startPop(t, second)
	q.flushes(t, 2)
	two.caughtUp()
	p.flushes(t, 1)
	select {
	case err := <-one.Failed():
		if !errors.Is(err, ErrReplaced) || !strings.Contains(err.Error(), `collector "pop-1": another collector runs under this name`) {
			t.Errorf("got %v, want %v", err, ErrReplaced)
		}
	case <-time.After(time.Minute):
		t.Error("the first goes on")
	}
	q.flushes(t, 2)
	two.caughtUp()
	same(t, history(t, ring.l), slices.Concat(history(t, first)[:4], history(t, second)))
}

// Pseudonyms of another key file do not reach a ring.
func TestForwardOtherKeys(t *testing.T) {
	ring, local := startRing(t), open(t, testConfig(t.TempDir()))
	other := wire.Commit{Collector: "pop-2", Keys: "other"}.Message()
	if _, err := ring.l.Append(limit(t), 0, other); err != nil {
		t.Fatal(err)
	}
	startPop(t, local).flushes(t, 1)
	if err := <-startForwarder(t, local, ring.pop()).Failed(); !errors.Is(err, wire.ErrKeys) {
		t.Errorf("got %v, want %v", err, wire.ErrKeys)
	}
	if _, last, _ := ring.l.Bounds(limit(t)); last != 1 {
		t.Errorf("the ring has %d messages, want 1", last)
	}
}

// The spool drops its oldest flushes before they are forwarded, and begins in
// the middle of one: what arrives are whole flushes, the others are counted.
func TestForwardOverflow(t *testing.T) {
	ring, local := startRing(t), open(t, testConfig(t.TempDir()))
	f := startForwarder(t, local, ring.pop())
	p := startPop(t, local)
	p.flushes(t, 5)
	f.caughtUp()
	before := history(t, local)
	f.Stop(limit(t)) // it would read ahead what is about to go
	p.flushes(t, 60)
	all := history(t, local)
	shrink(t, local, 200)
	kept := history(t, local)
	f = startForwarder(t, local, ring.pop())
	f.caughtUp()
	same(t, history(t, ring.l), slices.Concat(before, kept))
	if s, lost := f.Status(limit(t)), len(all)-len(before)-len(kept); s.LostFlushes != uint64(lost) || lost == 0 {
		t.Errorf("status: %+v, want %d lost flushes", s, lost)
	}
}

// The log of an earlier release takes no tenures, which holds up no flush.
func TestForwardPastRefusedTenures(t *testing.T) {
	peer.Slow(t, "waits for an answer that does not come")
	now := access[identity.Collector]
	defer func() { access[identity.Collector] = now }()
	access[identity.Collector] = func(name string) *server.Permissions {
		rights := now(name)
		rights.Publish.Allow = slices.DeleteFunc(rights.Publish.Allow, func(subject string) bool { return strings.Contains(subject, wire.TenuresKey("")) })
		return rights
	}
	ring, local := startRing(t), open(t, testConfig(t.TempDir()))
	if _, err := local.Append(limit(t), 0, wire.Tenures{Collector: collectorName}.Message()); err != nil {
		t.Fatal(err)
	}
	startPop(t, local).flushes(t, 2)
	startForwarder(t, local, ring.pop()).caughtUp()
	same(t, history(t, ring.l), history(t, local))
}

// Detectors of release ec259b1 that share the graph get each contact for both its ends:
// where a Close shows them, and where their log lets no collector read it.
func TestForwardFormerRing(t *testing.T) {
	peer.Slow(t, "waits for a server to recover")
	f := func(what string, newest wire.Close, allowed bool, batches int) {
		t.Helper()
		ring, local := startRing(t), open(t, testConfig(t.TempDir()))
		if _, err := ring.l.Append(limit(t), 0, newest.Message()); err != nil {
			t.Fatal(err)
		}
		now := access[identity.Collector]
		defer func() { access[identity.Collector] = now }()
		access[identity.Collector] = func(name string) *server.Permissions {
			rights := now(name)
			if !allowed {
				rights.Publish.Deny = []string{"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.CloseKey}
			}
			return rights
		}
		forwarder, p := startForwarder(t, local, ring.pop()), startPop(t, local)
		p.next(1)
		contact := flow.Contact{Local: flow.Host{Shard: 3}, Remote: flow.Host{Shard: 7}, Bits: flow.BitOut}
		_, err := local.Append(limit(t), p.last, wire.Message{Key: wire.BatchKey(3), Payload: wire.AppendBatch(nil, 3, []flow.Contact{contact})}, p.commit.Message())
		if err != nil {
			t.Fatal(err)
		}
		forwarder.caughtUp()
		e, err := ring.l.Last(limit(t), wire.CommitKey(collectorName))
		if c, ok := control(e).(wire.Commit); !ok || c.Batches != batches || c.Flush != p.commit.Flush {
			t.Errorf("%s: the newest commit is %+v, %v, want flush %d with %d batches", what, c, err, p.commit.Flush, batches)
		}
		for _, m := range all(t, ring.l, 1) {
			shard, ok := m.Shard()
			if !ok {
				continue
			}
			want := contact
			if shard == 7 {
				want = contact.Flip()
			}
			if got, err := wire.ReadBatch(m.Payload, shard, nil); err != nil || len(got) != 1 || got[0] != want {
				t.Errorf("%s: shard %d has %+v, %v, want %+v", what, shard, got, err, want)
			}
		}
	}
	members := wire.Close{Members: []wire.Member{{Name: "a"}}, Owners: make([]byte, flow.Shards)}
	f("a ring of ec259b1", members, true, 2)
	f("not allowed to ask", wire.Close{Slice: 1}, false, 2)
	f("a detector alone", wire.Close{Slice: 1}, true, 1)
	members.Once = true
	f("a ring of today", members, true, 1)
}

// A flush gets its form when it is forwarded, whichever it has in the spool, and a
// forwarder that starts again finds it in that form.
func TestForwardPacks(t *testing.T) {
	packs := wire.Entry{Message: wire.Close{Slice: 1, Packs: true}.Message()}
	plain := wire.Entry{Message: wire.Close{Slice: 1}.Message()}
	f := func(what string, spooled, newest wire.Entry, messages int) {
		t.Helper()
		ring, local := startRing(t), open(t, testConfig(t.TempDir()))
		if _, err := ring.l.Append(limit(t), 0, newest.Message); err != nil {
			t.Fatal(err)
		}
		p := startPop(t, local)
		want := []wire.Message{newest.Message, p.commit.Message()}
		for range 2 {
			p.next(20)
			flush := append(batchesOf(p.commit), p.commit.Message())
			var err error
			if p.last, err = local.Append(limit(t), p.last, wire.ForReaders(spooled, flush)...); err != nil {
				t.Fatal(err)
			}
			want = append(want, wire.ForReaders(newest, flush)...)
			forwarder := startForwarder(t, local, ring.pop())
			forwarder.caughtUp()
			forwarder.Stop(limit(t))
		}
		var got []wire.Message
		for _, e := range all(t, ring.l, 1) {
			got = append(got, e.Message)
		}
		if len(got) != 2+2*messages || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %d messages, want a Close, a commit and two flushes of %d", what, len(got), messages)
		}
	}
	f("batches for detectors of today", plain, packs, 2)
	f("packs for detectors of 0.5.0", packs, plain, 21)
}
