package detector

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/exchange"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// aliveAfter lets the bubble's time pass, and checks what Alive says then; "" is for nil.
func aliveAfter(t *testing.T, d *Detector, pause time.Duration, want string) {
	t.Helper()
	time.Sleep(pause)
	synctest.Wait()
	if err := d.Alive(); (err == nil) != (want == "") || !strings.HasSuffix(fmt.Sprint(err), want) {
		t.Errorf("after another %v: got %v, want %q", pause, err, want)
	}
}

// A detector that hangs in the cases says so, and is alive again when it goes on.
func TestStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		aliveAfter(t, r.Detector, 2*briefStep, "") // nothing to do is no hang
		r.log.hold()
		r.next()
		aliveAfter(t, r.Detector, briefStep-time.Minute, "")
		aliveAfter(t, r.Detector, 2*time.Minute, "while updating the cases")
		r.log.letGo()
		aliveAfter(t, r.Detector, 0, "")
	})
}

// slowLog takes a minute for each message, and its Append hangs until free is closed.
type slowLog struct {
	*memLog
	free chan struct{}
}

func (l slowLog) Read(ctx context.Context, from uint64, keys ...string) iter.Seq2[wire.Entry, error] {
	return func(yield func(wire.Entry, error) bool) {
		for e, err := range l.memLog.Read(ctx, from, keys...) {
			if time.Sleep(time.Minute); !yield(e, err) {
				return
			}
		}
	}
}

func (l slowLog) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	<-l.free
	return l.memLog.Append(ctx, last, messages...)
}

// A replay is no hang, however long it takes. A hang of the goroutine that reads the log is one.
func TestLongReplayIsAlive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := slowLog{newMemLog(), make(chan struct{})}
		defer close(l.free)
		c := newFakeCollector(l.memLog, "pop-a")
		for range 90 {
			c.end(firstSlice)
		}
		d, err := tryBoot(t, l, t.TempDir(), testConfig(), time.Now)
		if err != nil {
			t.Fatal(err)
		}
		for range 8 {
			if aliveAfter(t, d, 10*time.Minute, ""); d.Ready() == nil {
				t.Fatal("ready during the replay")
			}
		}
		aliveAfter(t, d, 10*time.Minute+2*briefStep, "while reading the log") // it wants to close the slice
	})
}

// An epoch is no hang while it gets from round to round, however long it takes and the next Close
// waits for it. One pass over the graph that never ends is one.
func TestLongEpochIsAlive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &Detector{ranking: ranking{done: make(chan struct{})}}
		defer close(d.ranking.done)
		go d.watchdog.run(t.Context())
		go d.awaitRanking()
		for range 3 {
			d.watchdog.ranking.begin("ranking", longStep)
			aliveAfter(t, d, longStep-time.Minute, "")
		}
		aliveAfter(t, d, 2*time.Minute, "while ranking")
	})
}

// A member that never sends its part of a round holds nobody up for good.
func TestSilentMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &members{self: wire.Member{Name: "a"}, exchange: exchange.New(exchange.Config{})}
		defer m.exchange.Stop()
		c := wire.Close{Members: []wire.Member{m.self, {Name: "b", Address: "no address"}}, Owners: make([]byte, flow.Shards)}
		w, end := m.meet(t.Context(), epoch.Window{View: graph.FromLinks(2, nil, nil)}, c, new(worker))
		_, err := epoch.Compute(w, epoch.DefaultConfig(), time.Now)
		end(err)
		if !errors.Is(err, errSilent) {
			t.Errorf("got %v, want %v", err, errSilent)
		}
	})
}
