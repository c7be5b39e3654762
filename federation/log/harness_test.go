package log

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestMain(m *testing.M) {
	if role := os.Getenv(childRole); role != "" {
		os.Exit(child(role))
	}
	os.Exit(m.Run())
}

// limit is the context of a test that must not hang.
func limit(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// eventually waits for a condition, for as long as a test that does not hang may take.
func eventually(t testing.TB, what string, f func() bool) {
	t.Helper()
	for ctx := limit(t); !f(); time.Sleep(20 * time.Millisecond) {
		if ctx.Err() != nil {
			t.Fatal("never: " + what)
		}
	}
}

// hosts counts the addresses that ownHost gave out.
var hosts atomic.Uint32

// ownHost returns a loopback address that no other test uses, so that a port on it stays
// free while its server is down.
func ownHost(t testing.TB) string {
	t.Helper()
	pid := os.Getpid()
	host := fmt.Sprintf("127.%d.%d.%d", 1+pid>>8%254, pid%256, 1+hosts.Add(1)%254)
	if _, err := tryPort(host + ":0"); err != nil {
		t.Skip(err) // not every system has more than one loopback address
	}
	return host
}

func quiet() Deps { return Deps{Logger: slog.New(slog.DiscardHandler)} }

// testConfig is DefaultConfig in a directory of the test.
func testConfig(dir string) Config {
	c := DefaultConfig()
	c.Dir = dir
	return c
}

func open(t testing.TB, c Config) *Log {
	t.Helper()
	l, err := Open(limit(t), c, quiet())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	return l
}

func want(t testing.TB, what, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// add appends messages, each "key payload", and fails the test if that does.
func add(t testing.TB, l *Log, last uint64, messages ...string) (seq uint64) {
	t.Helper()
	seq, err := l.Append(limit(t), last, messagesOf(messages...)...)
	if err != nil {
		t.Fatal(err)
	}
	return seq
}

func messagesOf(lines ...string) (ms []wire.Message) {
	for _, line := range lines {
		key, payload, _ := strings.Cut(line, " ")
		ms = append(ms, wire.Message{Key: key, Payload: []byte(payload)})
	}
	return ms
}

// all reads what the log holds from one message on.
func all(t testing.TB, l *Log, from uint64, keys ...string) (es []wire.Entry) {
	t.Helper()
	newest := uint64(0)
	if len(keys) == 0 {
		keys = []string{">"}
	}
	for _, k := range keys {
		e, err := l.Last(limit(t), k)
		if err != nil {
			t.Fatal(err)
		}
		newest = max(newest, e.Seq)
	}
	if newest < from {
		return nil
	}
	for e, err := range l.Read(limit(t), from, keys...) {
		if err != nil {
			t.Fatalf("after %d messages: %v", len(es), err)
		}
		if es = append(es, e); e.Seq >= newest {
			break
		}
	}
	return es
}

// lines shows what the log holds, each message as "seq key payload".
func lines(t testing.TB, l *Log, from uint64, keys ...string) string {
	t.Helper()
	var got []string
	for _, e := range all(t, l, from, keys...) {
		got = append(got, fmt.Sprintf("%d %s %s", e.Seq, e.Key, e.Payload))
	}
	return strings.Join(got, ", ")
}

const collectorName = "pop-1"

// pop is a collector without packets.
type pop struct {
	l      *Log
	last   uint64
	commit wire.Commit
	rng    *rand.Rand
}

// newPop begins with a commit that covers nothing, as a collector does.
func newPop(ctx context.Context, l *Log, name string) (*pop, error) {
	last, err := l.Last(ctx, wire.CommitKey(name))
	if err != nil {
		return nil, err
	}
	p := &pop{l: l, last: last.Seq, commit: wire.Commit{Collector: name, StartedMS: time.Now().UnixNano()}}
	p.rng = rand.New(rand.NewPCG(uint64(p.commit.StartedMS), 1))
	return p, p.flush(ctx, 0)
}

// flush appends a flush of n batches.
func (p *pop) flush(ctx context.Context, n int) (err error) {
	p.next(n)
	return p.append(ctx)
}

func (p *pop) next(n int) {
	p.commit.Flush++
	p.commit.Batches, p.commit.AtMS = n, time.Now().UnixMilli()
}

// append may be called again after an error.
func (p *pop) append(ctx context.Context) error {
	seq, err := p.l.Append(ctx, p.last, append(batchesOf(p.commit), p.commit.Message())...)
	if err == nil {
		p.last = seq
	}
	return err
}

// batchesOf are the batches of a flush: a function of its commit, so that a
// reader can compare.
func batchesOf(c wire.Commit) (ms []wire.Message) {
	rng := rand.New(rand.NewPCG(uint64(c.StartedMS), c.Flush))
	for range c.Batches {
		shard := flow.Shard(rng.Uint32())
		cs := make([]flow.Contact, 1+rng.IntN(60))
		for i := range cs {
			cs[i].Local.Shard, cs[i].Out.Bytes = shard, rng.Uint64()
		}
		ms = append(ms, wire.Message{Key: wire.BatchKey(shard), Payload: wire.AppendBatch(nil, shard, cs)})
	}
	return ms
}

func startPop(t testing.TB, l *Log) *pop {
	t.Helper()
	p, err := newPop(limit(t), l, collectorName)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func (p *pop) flushes(t testing.TB, n int) {
	t.Helper()
	for range n {
		if err := p.flush(limit(t), 1+p.rng.IntN(20)); err != nil {
			t.Fatal(err)
		}
	}
}

// history reads all flushes, each as "started/flush", in their order. It fails
// if one is torn or mixed with another, or if its batches are not what was
// written. The first may have lost its beginning and is then left out.
func history(t testing.TB, l *Log) []string { t.Helper(); return flushesOf(t, l, false) }

// historyAfterKills is history for a log whose server was killed. That can leave the beginning of a
// transaction behind, without its commit.
func historyAfterKills(t testing.TB, l *Log) []string { t.Helper(); return flushesOf(t, l, true) }

func flushesOf(t testing.TB, l *Log, killed bool) (flushes []string) {
	t.Helper()
	var batches []wire.Message
	for _, m := range all(t, l, 1) {
		if _, ok := m.Shard(); ok {
			batches = append(batches, m.Message)
			continue
		}
		v, err := wire.ReadControl(m.Message)
		if err != nil {
			t.Fatal(err)
		}
		c, ok := v.(wire.Commit)
		if !ok {
			continue
		}
		written := batchesOf(c)
		cut := len(written) - len(batches)
		if flushes == nil && cut > 0 {
			batches = nil
			continue
		}
		if cut < 0 && killed {
			t.Logf("before flush %d are %d batches without a commit", c.Flush, -cut)
			batches, cut = batches[-cut:], 0
		}
		if cut != 0 {
			t.Fatalf("flush %d: %d batches, want %d", c.Flush, len(batches), len(written))
		}
		for i, b := range batches {
			if b.Key != written[i].Key || !bytes.Equal(b.Payload, written[i].Payload) {
				t.Fatalf("flush %d: batch %d is not what was written", c.Flush, i)
			}
		}
		flushes, batches = append(flushes, fmt.Sprint(c.StartedMS, "/", c.Flush)), nil
	}
	return flushes
}

// ring is a log that others reach, on a port that stays.
type ring struct {
	t         testing.TB
	authority string // the directory of the one that makes identities
	cfg       Config
	l         *Log
}

func startRing(t testing.TB) *ring {
	r := &ring{t: t, authority: t.TempDir(), cfg: testConfig(t.TempDir())}
	if err := identity.Found(r.authority, identity.ID{Role: identity.Detector, Name: "box1"}); err != nil {
		t.Fatal(err)
	}
	r.cfg.Listen, r.cfg.Identity = "127.0.0.1:0", identityIn(t, r.authority)
	r.start()
	r.cfg.Listen = r.l.Addr()
	return r
}

func identityIn(t testing.TB, dir string) *identity.Identity {
	t.Helper()
	i, err := identity.Open(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return i
}

func (r *ring) start() { r.l = open(r.t, r.cfg) }

// remote is the configuration of a client, which comes as a detector.
func (r *ring) remote() Config {
	c := DefaultConfig()
	c.URL, c.Identity = "nats://"+r.cfg.Listen, r.cfg.Identity
	return c
}

// pop is the configuration of a client that comes as a collector.
func (r *ring) pop() Config {
	r.t.Helper()
	c, dir := r.remote(), r.t.TempDir()
	r.invite(dir, time.Hour)
	c.Identity = identityIn(r.t, dir)
	return c
}

// invite gives the machine with a state directory the certificate of a collector.
func (r *ring) invite(dir string, life time.Duration) {
	r.t.Helper()
	invite(r.t, r.authority, dir, identity.ID{Role: identity.Collector, Name: collectorName}, life)
}

// invite lets the authority in one state directory make the identity in another.
func invite(t testing.TB, authority, dir string, id identity.ID, life time.Duration) {
	t.Helper()
	invitation, err := identity.Invite(authority, id, "", life)
	if err == nil {
		err = identity.Join(dir, invitation)
	}
	if err != nil {
		t.Fatal(err)
	}
}
