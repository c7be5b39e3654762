package log

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// box is one of three that keep a log together. It writes flushes as a collector
// of its own, and prints each after it was acknowledged.
func box(dir, listen string, cluster []string) error {
	ctx, cfg := context.Background(), testConfig(dir)
	cfg.Listen, cfg.Cluster = listen, cluster
	cfg.Identity, _ = identity.Open(dir, quiet().Logger)
	messages, err := os.Create(messagesFile(dir))
	if err != nil {
		return err
	}
	defer messages.Close()
	logger := slog.New(slog.NewTextHandler(messages, &slog.HandlerOptions{Level: slog.LevelDebug}))
	l, err := Open(ctx, cfg, Deps{Logger: logger})
	if err != nil {
		return err
	}
	var p *pop
	err = patiently(func() error {
		p, err = newPop(ctx, l, fmt.Sprint("box-", cfg.box()+1))
		return err
	})
	for err == nil {
		fmt.Println(fmt.Sprint(p.commit.StartedMS, "/", p.commit.Flush))
		p.next(1 + p.rng.IntN(10))
		err = patiently(func() error { return p.append(ctx) })
		if !l.server.moving() { // till then without a pause, for the last flush is the one in danger
			time.Sleep(20 * time.Millisecond)
		}
	}
	return err
}

// messagesFile has what a box and its server have logged since its last start.
func messagesFile(dir string) string { return filepath.Join(dir, "messages") }

// patiently calls op again until it succeeds or somebody else wrote.
func patiently(op func() error) error {
	for {
		if err := op(); err == nil || errors.Is(err, wire.ErrConflict) {
			return err
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// boxes are three processes under test.
type boxes struct {
	t               *testing.T
	dirs            [clusterSize]string
	listen, cluster []string
	running         [clusterSize]*process
	acked           [clusterSize][]string
}

// newBoxes returns three, of which the first has invited the others.
func newBoxes(t *testing.T) *boxes {
	b := &boxes{t: t}
	for i := range b.dirs {
		b.dirs[i] = t.TempDir()
		host := ownHost(t)
		for _, to := range []*[]string{&b.listen, &b.cluster} {
			taken, err := net.Listen("tcp", host+":0")
			if err != nil {
				t.Fatal(err)
			}
			defer taken.Close() // not before the next one, which must be another port
			*to = append(*to, taken.Addr().String())
		}
	}
	if err := identity.Found(b.dirs[0], identity.ID{Role: identity.Detector, Name: "box1"}); err != nil {
		t.Fatal(err)
	}
	for i, dir := range b.dirs[1:] {
		invite(t, b.dirs[0], dir, identity.ID{Role: identity.Detector, Name: fmt.Sprint("box", i+2)}, time.Hour)
	}
	return b
}

func (b *boxes) start(i int) {
	b.running[i] = start(b.t, nil, "box", append([]string{b.dirs[i], b.listen[i]}, b.cluster...)...)
}

// writes waits until a box has written some flushes.
func (b *boxes) writes(i, n int) {
	b.t.Helper()
	for range n {
		select {
		case line, ok := <-b.running[i].lines:
			b.note(i, line, ok)
		case <-time.After(2 * time.Minute):
			b.fatalf("box %d does not write", i+1)
		}
	}
}

// runs takes the lines that a box has printed, and fails if it has ended.
func (b *boxes) runs(i int) {
	b.t.Helper()
	for b.running[i] != nil { // a box in the test's own process has no lines
		select {
		case line, ok := <-b.running[i].lines:
			b.note(i, line, ok)
		default:
			return
		}
	}
}

// note takes what was received from the lines of a box that has to be running.
func (b *boxes) note(i int, line string, running bool) {
	b.t.Helper()
	if !running || strings.HasPrefix(line, "error:") {
		b.fatalf("box %d ended: %s", i+1, line)
	}
	b.acked[i] = append(b.acked[i], line)
}

// fatalf ends the test with the last messages of each box.
func (b *boxes) fatalf(format string, args ...any) {
	b.t.Helper()
	b.t.Errorf(format, args...)
	for i, dir := range b.dirs {
		text, _ := os.ReadFile(messagesFile(dir)) // a box that never started has none
		lines := slices.Collect(strings.Lines(string(text)))
		last := strings.Join(lines[max(0, len(lines)-15):], "")
		b.t.Logf("box %d has written %d flushes, and logged:\n%s", i+1, len(b.acked[i]), last)
	}
	b.t.FailNow()
}

func (b *boxes) kill(i int) {
	b.running[i].kill()
	for line := range b.running[i].lines {
		b.acked[i] = append(b.acked[i], line)
	}
}

// goOn waits until the other boxes have written again without one of them.
func (b *boxes) goOn(without int) {
	b.t.Helper()
	began := time.Now()
	for i := range b.running {
		if i != without {
			b.writes(i, len(b.running[i].lines)+20)
		}
	}
	b.t.Logf("without box %d the others went on after %v", without+1, time.Since(began))
}

// settling is the wait between the return of a box and the stop of the next one, as
// docs/manual/nodes.md says. The leader calls a box current while that box still fetches messages,
// and without the leader it can neither finish nor vote.
const settling = 10 * time.Second

// complete waits until every box has the whole log, and still has it after [settling].
func (b *boxes) complete(l *Log) {
	b.t.Helper()
	b.awaitCopies(l)
	time.Sleep(settling)
	b.awaitCopies(l)
}

// awaitCopies waits until the leader says that every box has the whole log.
func (b *boxes) awaitCopies(l *Log) {
	b.t.Helper()
	began := time.Now()
	for ; ; time.Sleep(50 * time.Millisecond) {
		for i := range b.running {
			b.runs(i)
		}
		info, err := l.info(limit(b.t))
		if err == nil && l.copies(limit(b.t), info) == clusterSize {
			b.t.Logf("every box has the log after %v", time.Since(began))
			return
		}
		if time.Since(began) < 2*time.Minute {
			continue
		}
		if err != nil {
			b.fatalf("the log does not say who has it: %v", err)
		}
		cluster, _ := json.Marshal(info.Cluster) // it was decoded from JSON
		b.fatalf("a box of %v does not catch up with message %d: %s", b.cluster, info.State.LastSeq, cluster)
	}
}

// leader returns the box that leads the stream.
func (b *boxes) leader(l *Log) int {
	b.t.Helper()
	info, err := l.stream.Info(limit(b.t))
	if err != nil {
		b.t.Fatal(err)
	}
	return slices.Index(b.cluster, info.Cluster.Leader)
}

// No server starts on a store of the other kind, nor does a box that the first has
// not invited.
func TestStores(t *testing.T) {
	f := func(what string, c Config, prepare func(dir string) error, wantErr string) {
		t.Helper()
		c.Dir = t.TempDir()
		if err := prepare(c.Dir); err != nil {
			t.Fatal(err)
		}
		l, err := Open(limit(t), c, quiet())
		if err == nil {
			l.Close()
		}
		if err == nil || !strings.Contains(err.Error(), wantErr) {
			t.Errorf("%s: got %v, want %q", what, err, wantErr)
		}
	}
	b := newBoxes(t)
	single, second := DefaultConfig(), DefaultConfig()
	second.Listen, second.Cluster = b.listen[1], b.cluster
	f("a cluster's store", single, func(dir string) error { return os.Mkdir(clusterStore(dir), 0o700) }, "list them in log.cluster")
	f("a second box with a log", second, func(dir string) error { return os.Mkdir(singleStore(dir), 0o700) }, "move it away")
	f("a second box that nobody invited", second, func(string) error { return nil }, "has to invite this node")
}

// A box that had a log alone shares it with two others, and any of them may die:
// everything that was acknowledged is there once and in its order, for new readers
// and for one that reads all the time. A collector elsewhere does not notice.
func TestGrow(t *testing.T) {
	if testing.Short() {
		t.Skip("kills the servers of a cluster, which are processes of their own")
	}
	rng := rand.New(rand.NewPCG(peer.Seed(t), 0))
	b := newBoxes(t)
	alone := open(t, testConfig(b.dirs[0]))
	startPop(t, alone).flushes(t, 100)
	checkpoint, err := alone.Save(limit(t), "cases", 0, []byte("all cases"))
	if err != nil {
		t.Fatal(err)
	}
	before := all(t, alone, 1)
	alone.Close()

	b.start(0)
	b.writes(0, 10) // alone, as before
	for i := 1; i < clusterSize; i++ {
		b.start(i)
	}
	began := time.Now()
	time.Sleep(time.Duration(rng.IntN(4000)) * time.Millisecond)
	b.kill(0) // while the log moves, or just after
	t.Logf("killed after %v", time.Since(began))
	b.start(0)
	b.writes(1, 10)
	t.Logf("the log was on three boxes after %v", time.Since(began))

	remote := DefaultConfig()
	remote.URL, remote.Identity = "nats://"+strings.Join(b.listen, ",nats://"), identityIn(t, b.dirs[0])
	l := open(t, remote)
	if data, seq, err := l.Load(limit(t), "cases"); string(data) != "all cases" || seq != checkpoint || err != nil {
		t.Errorf("checkpoint: got %q, %d, %v", data, seq, err)
	}
	if _, err := l.Save(limit(t), "cases", 0, []byte("other cases")); !errors.Is(err, wire.ErrConflict) {
		t.Errorf("a checkpoint by who does not know the last one: got %v, want a conflict", err)
	}
	checkpoints, err := l.checkpoints(limit(t))
	if err != nil {
		t.Fatal(err)
	}
	want(t, "replicas of the checkpoints", fmt.Sprint(checkpoints.CachedInfo().Config.Replicas), "3")
	seen := make(chan wire.Entry, 1<<16)
	go func() {
		for e, err := range l.Read(limit(t), 1) {
			if err != nil {
				return
			}
			seen <- e
		}
	}()
	for range 10 { // one time in three it is made there by chance
		consumer, err := l.leadersConsumer(limit(t), consumerOf(nil))
		if err != nil {
			t.Fatal(err)
		}
		want(t, "the consumer's server", consumer.CachedInfo().Cluster.Leader, b.cluster[b.leader(l)])
	}
	popDir := t.TempDir()
	invite(t, b.dirs[0], popDir, identity.ID{Role: identity.Collector, Name: collectorName}, time.Hour)
	collector := start(t, nil, "spool", popDir, remote.URL)
	acked := []string{collector.line(t)}

	b.kill(0)
	b.goOn(0)
	collector.kill()
	for line := range collector.lines {
		acked = append(acked, line)
	}
	b.start(0)
	b.complete(l)
	if info, err := l.info(limit(t)); err != nil || lostOf(server.StreamState{FirstSeq: info.State.FirstSeq, LastSeq: info.State.LastSeq, Msgs: info.State.Msgs}) != 0 {
		t.Errorf("the log has gaps: %+v, %v", info, err)
	}
	dies := b.leader(l)
	b.kill(dies)
	b.goOn(dies)
	if err := os.RemoveAll(clusterStore(b.dirs[dies])); err != nil { // a new disk
		t.Fatal(err)
	}
	b.start(dies)
	b.complete(l)
	dies = (dies + 1) % clusterSize
	b.kill(dies)
	b.goOn(dies)

	remote.Identity = identityIn(t, popDir)
	spool := open(t, testConfig(popDir))
	startForwarder(t, spool, remote).caughtUp()

	newest, got := all(t, l, 1), []wire.Entry(nil)
	for range newest {
		got = append(got, <-seen)
	}
	if !reflect.DeepEqual(got, newest) {
		t.Errorf("who reads all the time saw other messages than the %d that are there", len(newest))
	}
	if !reflect.DeepEqual(newest[:len(before)], before) {
		t.Error("the messages of the first box are not what they were")
	}
	flushes := history(t, l)
	for _, acked := range append(b.acked[:], acked) {
		checkAcked(t, acked, flushes)
	}
	old := ager{log: l}
	old.log.cfg.MaxAge = time.Hour
	for _, after := range []time.Duration{0, time.Hour} {
		if err := old.look(limit(t), time.Now().Add(after)); err != nil {
			t.Error(err)
		}
	}
	if first, last, err := l.Bounds(limit(t)); first < newest[len(newest)-1].Seq || err != nil {
		t.Errorf("old messages stay: the log has %d to %d, %v", first, last, err)
	}
	slices.Sort(flushes)
	if n := len(flushes); len(slices.Compact(flushes)) != n {
		t.Error("flushes are there twice")
	}
	t.Logf("%d flushes, %d messages", len(flushes), len(newest))

	b.kill((dies + 1) % clusterSize)
	for began := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		info, err := l.info(limit(t))
		if err == nil && info.Cluster.Leader == "" { // that takes some ten seconds
			want(t, "copies with one box alive", fmt.Sprint(l.copies(limit(t), info)), "1")
			break
		}
		if time.Since(began) > time.Minute {
			t.Fatalf("one box is left: got %+v, %v, want one copy", info, err)
		}
	}
}
