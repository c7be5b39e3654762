package collector

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

func TestContactsReachTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{workers: 2})
		r.sources[0].feed(r.v5("127.0.0.1",
			record{src: "10.0.0.1", dst: "10.0.0.2", sport: 40000, dport: 443, start: -3 * time.Second, end: -time.Second, packets: 5, bytes: 500, flags: 0x1b},
			record{src: "10.0.0.1", dst: "10.0.0.2", sport: 40001, dport: 443, start: -9 * time.Second, end: -8 * time.Second, packets: 7, bytes: 70, flags: 2}))
		r.sources[1].feed(r.v5("127.0.0.2",
			record{src: "10.0.0.2", dst: "10.0.0.1", sport: 443, dport: 40000, start: -2 * time.Second, end: -time.Second, packets: 3, bytes: 300, flags: 0x1a}))
		nowMS := r.nowMS()
		time.Sleep(r.cfg.Flush + time.Millisecond)
		synctest.Wait()
		got := r.log.read(t)
		a, b := r.host("10.0.0.1"), r.host("10.0.0.2")
		want := map[flow.Contact]bool{
			{Local: a, Remote: b, Slice: flow.SliceOf(nowMS-1000, 300_000), FirstMS: nowMS - 9000, LastMS: nowMS - 1000,
				Out: flow.Counters{Flows: 2, Packets: 12, Bytes: 570}, Port: 443, Proto: 6, Flags: 0x1b, Bits: flow.BitOut | flow.BitStranger, Opened: true,
				OutFlow: flow.LastFlow{Second: uint32(nowMS/1000 - 1), SrcPort: 40000, DstPort: 443, Proto: 6}}: true,
			{Local: a, Remote: b, Slice: flow.SliceOf(nowMS-1000, 300_000), FirstMS: nowMS - 2000, LastMS: nowMS - 1000,
				In: flow.Counters{Flows: 1, Packets: 3, Bytes: 300}, Port: 443, Proto: 6, Flags: 0x1a, Bits: flow.BitIn | flow.BitAnswered | flow.BitStranger,
				InFlow: flow.LastFlow{Second: uint32(nowMS/1000 - 1), SrcPort: 443, DstPort: 40000, Proto: 6}}: true,
		}
		pairs := paired(t, got.contacts)
		if len(pairs) != 2 {
			t.Fatalf("%d pairs, want 2", len(pairs))
		}
		for _, c := range pairs {
			if !want[c] && !want[c.Flip()] {
				t.Errorf("unexpected contact %+v", c)
			}
		}
		if n := len(got.commits); n != 2 {
			t.Errorf("%d commits, want the first and one flush", n)
		}
		if c := got.commits[len(got.commits)-1]; c.Records != 3 || c.Contacts != 4 || c.Late != 0 {
			t.Errorf("commit of %d records, %d contacts, %d late, want 3, 4, 0", c.Records, c.Contacts, c.Late)
		}
		r.stop()
		r.conserved()
	})
}

func TestStopWritesEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		r.sources[0].feed(r.v5("127.0.0.1", record{src: "10.0.0.1", dst: "10.0.0.2"}))
		r.sources[0].last <- []udp.Packet{r.v5("127.0.0.1", record{src: "10.0.0.3", dst: "10.0.0.2"})}
		r.stop()
		if pairs := paired(t, r.log.read(t).contacts); len(pairs) != 2 {
			t.Errorf("%d pairs after Stop, want 2", len(pairs))
		}
		r.conserved()
		if err := r.Stop(context.Background()); err != nil {
			t.Errorf("second Stop: %v", err)
		}
	})
}

// While a stopping collector writes its last big flush, it goes on receiving.
func TestStopReceivesWhileItWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		one := r.v5("192.0.2.1", record{src: "10.0.0.1", dst: "10.0.0.2"})
		r.sources[0].feed(one)
		writing, more := make(chan struct{}), make(chan struct{})
		r.log.SetFault(func(call int) memlog.Fault {
			if call == 1 {
				close(writing)
				<-more
			}
			return memlog.Works
		})
		go func() {
			<-writing
			r.sources[0].feed(one, one)
			close(more)
		}()
		r.stop()
		if got := r.read().publish.Records; got != 3 {
			t.Errorf("%v records in the log, want the one before and the two while Stop wrote it", got)
		}
		r.conserved()
	})
}

func TestStopSaysWhatIsNotWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		r.sources[0].feed(r.v5("127.0.0.1", record{src: "10.0.0.1", dst: "10.0.0.2"}))
		r.log.SetFault(refuses)
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		if err := r.Stop(ctx); err == nil {
			t.Error("the log refuses everything, Stop returned no error")
		}
	})
}

// feedMany feeds n records of distinct pairs.
func (r *rig) feedMany(rng *rand.Rand, n int) {
	for n > 0 {
		var batch []record
		for range min(n, 30) {
			batch = append(batch, record{src: addr(rng), dst: addr(rng), sport: 1000, dport: 2000})
		}
		n -= len(batch)
		r.sources[rng.IntN(len(r.sources))].feed(r.v5("127.0.0.1", batch...))
	}
}

func addr(rng *rand.Rand) string {
	return flowAddr(10, byte(rng.Uint32()), byte(rng.Uint32()), byte(rng.Uint32()))
}

// Whatever single operation fails, with or without effect, every contact is
// in the log once.
func TestTransientErrorsLoseNothing(t *testing.T) {
	scenario := func(t *testing.T, f func(call int) memlog.Fault) (calls int) {
		synctest.Test(t, func(t *testing.T) {
			r := startRig(t, setup{})
			r.log.SetFault(f)
			rng := rand.New(rand.NewPCG(1, 2))
			for range 3 {
				r.feedMany(rng, 20)
				time.Sleep(r.cfg.Flush + time.Second)
			}
			r.stop()
			if got := flows(paired(t, r.log.read(t).contacts)); got != 60 {
				t.Fatalf("%d flows in the log, want 60", got)
			}
			r.conserved()
			calls = r.log.Calls()
		})
		return calls
	}
	calls := scenario(t, nil)
	for k := 1; k <= calls; k++ {
		for _, f := range []memlog.Fault{memlog.Refuses, memlog.Unanswered} {
			scenario(t, func(call int) memlog.Fault {
				if call == k {
					return f
				}
				return memlog.Works
			})
		}
	}
}

// Killed before or after any operation, both halves of each contact are in or
// out together, everything committed before stays, and the next incarnation
// goes on.
func TestCrashAtEachPoint(t *testing.T) {
	scenario := func(t *testing.T, k int, f memlog.Fault) (calls int) {
		synctest.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(uint64(k), uint64(f)))
			keys := filepath.Join(t.TempDir(), "keys")
			r := startRig(t, setup{keys: keys})
			r.log.SetFault(func(call int) memlog.Fault {
				switch {
				case k == 0 || call < k:
					return memlog.Works
				case call == k:
					return f
				}
				return memlog.Refuses
			})
			for range 2 {
				r.feedMany(rng, 20)
				time.Sleep(r.cfg.Flush + time.Second)
			}
			calls = r.log.Calls()
			committed := r.read().publish.Records
			r.kill()
			r.log.SetFault(nil)
			before := flows(paired(t, r.log.read(t).contacts))
			if before%20 != 0 || before < committed {
				t.Fatalf("call %d, fault %d: %d flows in the log, %v were committed", k, f, before, committed)
			}

			again := startRig(t, setup{keys: keys, log: r.log})
			again.feedMany(rng, 10)
			again.stop()
			if after := flows(paired(t, r.log.read(t).contacts)); after != before+10 {
				t.Fatalf("call %d, fault %d: %d flows after the restart, want %d", k, f, after, before+10)
			}
		})
		return calls
	}
	for k := range scenario(t, 0, memlog.Works) {
		scenario(t, k+1, memlog.Refuses)
		scenario(t, k+1, memlog.Unanswered)
	}
}

func TestSecondCollectorTakesOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys := filepath.Join(t.TempDir(), "keys")
		first := startRig(t, setup{keys: keys})
		time.Sleep(time.Second)
		second := startRig(t, setup{keys: keys, log: first.log})
		first.sources[0].feed(first.v5("127.0.0.1", record{src: "10.0.0.1", dst: "10.0.0.2"}))
		time.Sleep(first.cfg.Flush + time.Second)
		select {
		case err := <-first.Failed():
			if !errors.Is(err, publish.ErrReplaced) {
				t.Errorf("the first died of %v, want ErrReplaced", err)
			}
		default:
			t.Error("the first collector still runs")
		}
		if err := first.Stop(context.Background()); err == nil {
			t.Error("Stop of the first: no error")
		}
		second.stop()
		got := second.log.read(t)
		if n := len(got.contacts); n != 0 {
			t.Errorf("%d contacts of the replaced collector count", n)
		}
	})
}

func TestSlicesEndWithoutTraffic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		time.Sleep(time.Hour)
		r.stop()
		commits := r.log.read(t).commits
		if n := len(commits); n < 13 || n > 14 {
			t.Errorf("%d commits in an hour without traffic, want one per slice of 5 min and the first", n)
		}
		for _, c := range commits[1:] {
			if want := flow.SliceOf(c.AtMS-30_000, 300_000) - 1; c.Ended != want {
				t.Errorf("commit at %d: ended %d, want %d", c.AtMS, c.Ended, want)
			}
		}
	})
}

func TestLateRecordsMoveOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys := filepath.Join(t.TempDir(), "keys")
		r := startRig(t, setup{keys: keys})
		time.Sleep(11 * time.Minute)
		ended := r.Status().Ended
		r.sources[0].feed(r.v5("127.0.0.1",
			record{src: "10.0.0.1", dst: "10.0.0.2", start: -5 * time.Minute, end: -5 * time.Minute}, // late
			record{src: "10.0.0.1", dst: "10.0.0.3"}))
		lastMS := r.nowMS() - 300_000 // in the slice that ended last
		r.stop()
		again := startRig(t, setup{keys: keys, log: r.log})
		if got := again.Status().Ended; got != ended {
			t.Errorf("ended slice %d after the restart, want %d", got, ended)
		}
		again.sources[0].feed(again.v5("127.0.0.1",
			record{src: "10.0.0.1", dst: "10.0.0.4", start: -20 * time.Minute, end: -20 * time.Minute}))
		again.stop()
		if n := r.metric("records_late_total") + again.metric("records_late_total"); n != 2 {
			t.Errorf("%v late records, want 2", n)
		}
		late := 0
		for _, c := range paired(t, r.log.read(t).contacts) {
			if c.Slice <= ended {
				t.Errorf("contact in slice %d, %d had ended", c.Slice, ended)
			}
			if c.Slice == ended+1 && c.LastMS == lastMS {
				late++
			}
		}
		if late != 1 {
			t.Errorf("%d contacts of slice %d keep the time of the late record, want 1", late, ended+1)
		}
		commits := r.log.read(t).commits
		if n := commits[len(commits)-1].Late; n != 1 {
			t.Errorf("last commit: %d late, want 1", n)
		}
	})
}

// The slice that is over follows the clock wherever it steps, which the log and
// the notice tell, and no flow is lost.
func TestClockSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		for _, step := range []struct {
			to     time.Duration
			notice string
		}{
			{0, ""}, {-3 * time.Hour, "the system clock jumped back by 3h"}, {2 * time.Hour, "the system clock jumped forward by 5h"},
			{-10 * 365 * 24 * time.Hour, "the system clock jumped back by 87602h"}, {0, "the system clock jumped forward by 87600h"},
		} {
			r.clock.Store(int64(step.to))
			r.sources[0].feed(r.v5("127.0.0.1", record{src: "10.0.0.1", dst: "10.0.0.2"}))
			time.Sleep(6 * time.Minute)
			if got, want := r.Status().Ended, flow.SliceOf(r.nowMS()-30_000, 300_000)-1; got != want {
				t.Errorf("clock off by %v: ended slice %d, want %d", step.to, got, want)
			}
			if got := r.Notice(); !strings.HasPrefix(got, step.notice) || (got == "") != (step.notice == "") {
				t.Errorf("clock off by %v: notice %q, want %q", step.to, got, step.notice)
			}
		}
		r.stop()
		if n := flows(paired(t, r.log.read(t).contacts)); n != 5 {
			t.Errorf("%d flows in the log, want 5", n)
		}
		if n := strings.Count(r.logs.String(), "system clock stepped"); n != 4 {
			t.Errorf("the log tells %d steps, want 4", n)
		}
		r.conserved()
	})
}

// While the log is away the receivers go on, whole flushes are dropped beyond
// the bound, and what is kept arrives.
func TestLogAwayDropsWholeFlushes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) { c.Queue = 100 }})
		rng := rand.New(rand.NewPCG(3, 4))
		r.log.SetFault(refuses)
		time.Sleep(time.Second) // not at the moment of a flush
		for range 12 {
			r.feedMany(rng, 40)
			time.Sleep(r.cfg.Flush)
		}
		if r.Status().LogFailing == 0 || r.metric("queue_contacts") > 2*(100+40) {
			t.Errorf("status %+v: want a failing log; 100 contacts in flushes, 100 in tables, and what came meanwhile", r.Status())
		}
		r.log.SetFault(nil)
		time.Sleep(time.Minute)
		r.stop()
		stats := r.read().publish
		dropped := stats.DroppedRecords
		got := flows(paired(t, r.log.read(t).contacts))
		if dropped == 0 || got+dropped != 480 || got < 80 {
			t.Errorf("%d flows arrived, %v were dropped, want 480 in all and two flushes at least", got, dropped)
		}
		if dropped%40 != 0 {
			t.Errorf("%v records in %v flushes dropped, want all 40 of each time", dropped, stats.DroppedFlushes)
		}
		r.conserved()
	})
}

// However long the log stands still, each slice is ended by a commit of its own, after its
// contacts: detectors take a commit that ends several for a step of the collector's clock.
func TestStalledLogEndsEachSlice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		time.Sleep(r.cfg.Slice)
		r.log.SetFault(refuses)
		rng := rand.New(rand.NewPCG(3, 4))
		for range 20 {
			r.feedMany(rng, 10)
			time.Sleep(time.Minute)
		}
		r.log.SetFault(nil)
		time.Sleep(time.Minute)
		r.stop()
		log, records := r.log.read(t), uint64(0)
		for i := 2; i < len(log.commits); i++ { // the first one only takes the name over
			before, c := log.commits[i-1], log.commits[i]
			if records += c.Records; c.Ended-before.Ended > 1 {
				t.Errorf("flush %d ends slice %d, the one before %d", c.Flush, c.Ended, before.Ended)
			}
			if c.Ended > log.commits[1].Ended+2 && records < 200 {
				t.Errorf("slice %d is ended after %d records of 200", c.Ended, records)
			}
		}
		if n := flows(paired(t, log.contacts)); n != 200 || r.metric("merged_flushes_total") == 0 {
			t.Errorf("%d flows in the log, want 200, merged", n)
		}
		r.conserved()
	})
}

// While the log is slower than the routers, tables keep what hosts do and merge it:
// everything is counted in the log, in far fewer contacts, and nothing is dropped. Only
// when more hosts talk than the tables may keep, whole flushes go.
func TestSlowLogMerges(t *testing.T) {
	f := func(what string, hosts int, drops bool) {
		synctest.Test(t, func(t *testing.T) {
			r := startRig(t, setup{config: func(c *Config) { c.Contacts, c.Queue = 256, 2000 }})
			r.log.takes.Store(int64(70 * time.Second))
			const minutes, each = 20, 500
			rng := rand.New(rand.NewPCG(7, 8))
			for range 6 * minutes {
				var batch []record
				for range each {
					batch = append(batch, record{src: flowAddr(10, 0, 0, 1), dst: flowAddr(10, 1, byte(rng.IntN(hosts)>>8), byte(rng.IntN(256)))})
				}
				for part := range slices.Chunk(batch, 25) {
					r.sources[0].feed(r.v5("192.0.2.1", part...))
				}
				time.Sleep(r.cfg.Flush)
			}
			r.log.takes.Store(0)
			time.Sleep(3 * time.Minute)
			r.stop()
			stats, contacts := r.read().publish, paired(t, r.log.read(t).contacts)
			if got := flows(contacts); got+stats.DroppedRecords != 6*minutes*each || (stats.DroppedRecords > 0) != drops {
				t.Errorf("%s: %d flows in the log and %d dropped, of %d", what, got, stats.DroppedRecords, 6*minutes*each)
			}
			if !drops && len(contacts) > 6*minutes*each/2 {
				t.Errorf("%s: %d contacts of %d flows: they did not merge", what, len(contacts), 6*minutes*each)
			}
			if r.metric("merged_flushes_total") == 0 {
				t.Errorf("%s: no flush was merged", what)
			}
			r.conserved()
		})
	}
	f("hosts that the tables can keep", 1500, false)
	f("too many hosts", 1<<16, true)
}

// A clean stop writes all that waits, more than collector.queue if need be.
func TestStopWritesAllThatWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) { c.Queue = 100 }})
		rng := rand.New(rand.NewPCG(9, 9))
		r.log.takes.Store(int64(time.Minute))
		for _, n := range []int{10, 100, 90} { // on its way, waiting, in the table
			r.feedMany(rng, n)
			time.Sleep(r.cfg.Flush + time.Second)
		}
		if n := r.read().publish.QueuedContacts; n != 100 {
			t.Errorf("%d contacts wait in a flush, want 100", n)
		}
		r.stop()
		if n := flows(paired(t, r.log.read(t).contacts)); n != 200 {
			t.Errorf("%d flows in the log, want 200", n)
		}
		r.conserved()
	})
}

// A table that fills up before the interval is flushed early; nothing is lost
// and nothing waits for the interval.
func TestFullTableFlushesEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{workers: 2})
		rng := rand.New(rand.NewPCG(5, 6))
		for range 20 { // a flusher that gets no turn meanwhile would let the tables grow
			r.feedMany(rng, 1000)
			synctest.Wait()
		}
		if n := r.Status().Flush; n < 3 {
			t.Errorf("%v early flushes of tables of 1024 after 20000 contacts", n)
		}
		r.stop()
		if n := flows(paired(t, r.log.read(t).contacts)); n != 20_000 {
			t.Errorf("%d flows in the log, want 20000", n)
		}
		r.conserved()
	})
}

// IPv6 flow records over IPFIX, from an IPv6 exporter: the temporary addresses
// of one /64 are one host.
func TestIPv6ReachesTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		nowMS := r.nowMS()
		var records []flow.Record
		for _, src := range []string{"2001:db8:1:1::a", "2001:db8:1:1::b", "2001:db8:1:1:ffff::c"} {
			records = append(records, flow.Record{Src: addrOf(src), Dst: addrOf("2001:db8:2:2::1"),
				Packets: 1, Bytes: 100, StartMS: nowMS, EndMS: nowMS, SrcPort: 5000, DstPort: 443, Proto: 6, Sampling: 1})
		}
		for _, data := range encode(t, exporter.Config{Protocol: exporter.IPFIX, BootMS: nowMS - 1e6}, records, nowMS) {
			r.sources[0].feed(udp.Packet{From: netip.MustParseAddrPort("[2001:db8:ffff::1]:9999"), Data: data})
		}
		r.stop()
		pairs := paired(t, r.log.read(t).contacts)
		if len(pairs) != 1 || flows(pairs) != 3 {
			t.Fatalf("contacts %+v, want one of 3 flows", pairs)
		}
		a, b := r.host("2001:db8:1:1::"), r.host("2001:db8:2:2::")
		if c := pairs[0]; !(c.Local == a && c.Remote == b || c.Local == b && c.Remote == a) {
			t.Errorf("contact %v – %v, want %v – %v", c.Local, c.Remote, a, b)
		}
		r.conserved()
	})
}
