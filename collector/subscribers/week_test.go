package subscribers

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// week is the accounting of dual-stack lines that reconnect once a day, one after the other, and get the
// addresses of their neighbour.
type week struct{ lines int }

func (w week) began(line, day int) time.Time {
	return at("0s").Add(time.Duration(day*86400+line*86400/w.lines) * time.Second)
}

func (w week) record(kind Kind, line, day int, when time.Time) Update {
	const spare = 1000 // addresses, so that one is free for some time
	pool := w.lines + spare
	u := lineSession(kind, (day*w.lines+line)%pool, when, true)
	u.Name, u.Session = fmt.Sprintf("line%07d@example.net", line), fmt.Sprintf("%08X%08X", day, line)
	return u.lasting(when.Sub(w.began(line, day)))
}

// file writes the sessions that began on a day into the day files. Accounting would take ten times as long.
func (w week) file(s *Store, nth int) error {
	byDay := map[second][]filed{}
	for line := range w.lines {
		u := w.record(Stop, line, nth, w.began(line, nth+1))
		from, until := secondOf(w.began(line, nth)), secondOf(u.Time)
		h := holder{addr: s.namer.Subscriber(u.Name)}
		for _, prefix := range u.Prefixes {
			p, _ := s.placeOf(prefix)
			l := lease{place: p, from: from, settled: from, sure: until, until: until, flags: ended | stopped}
			text := appendFixed(make([]byte, 0, 144), &l, &h, &nasState{})
			for _, part := range []string{u.Name, u.Session, u.NAS, ""} {
				text = appendText(text, part)
			}
			midnight := until - until%day
			byDay[midnight] = append(byDay[midnight], filed{bucketKey{p.addr, p.bits}, until, text})
		}
	}
	for midnight, records := range byDay {
		if err := s.rewriteDay(dayFileOf(s.path, s.generation, midnight), records, 0); err != nil {
			return err
		}
	}
	return nil
}

// account gives a store the accounting of some lines on a day.
func (w week) account(s *Store, day, first, end int, reconnect bool) error {
	for line := first; line < end; line++ {
		when := w.began(line, day)
		if reconnect {
			s.Apply(w.record(Stop, line, day-1, when))
		}
		s.Apply(w.record(Start, line, day, when))
		if line%10_000 == 0 {
			if err := s.Sync(); err != nil {
				return err
			}
		}
	}
	return s.Sync()
}

// BenchmarkMillionLinesForAWeek gives the heap of a collector and of a reader just before the hourly
// compaction, the collector's largest heap and longest pause during it, the size of the files, and the time of
// a lookup with the files in the page cache.
func BenchmarkMillionLinesForAWeek(b *testing.B) {
	const days = 8
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	w := week{lines: 1_000_000}
	keys, _ := newKeys(b)
	path, now, empty := filepath.Join(b.TempDir(), "subscribers"), at("0s"), heapMB()
	store, err := Open(path, keys, 1, func() time.Time { return now })
	must(err)
	must(w.account(store, days-2, 0, w.lines, false))
	for day := range days - 2 {
		must(w.file(store, day))
	}
	lastHour := w.lines * 23 / 24
	must(w.account(store, days-1, 0, lastHour, true))
	now = w.began(lastHour, days-1)
	must(store.Sync())
	must(store.PastError())
	must(w.account(store, days-1, lastHour, w.lines, true))
	heap := heapMB() - empty

	began := cpuTime(b)
	_, err = ReadTopic(path, keys, Topic{Prefix: prefix("10.1.2.3"), At: now})
	must(err)
	readTopic := cpuTime(b) - began

	began = cpuTime(b)
	table, err := NewReader(path).Read(keys)
	if err != nil {
		b.Fatal(err)
	}
	read, readerHeap := cpuTime(b)-began, heapMB()-empty-heap
	lookUp := func(rng *rand.Rand) time.Duration {
		line, day := rng.IntN(w.lines), rng.IntN(days-1)
		when := w.began(line, day).Add(12 * time.Hour)
		want := w.record(Interim, line, day, when)
		began := cpuTime(b)
		got := table.Holder(want.Prefixes[line%2].Addr(), tcp, 443, when)
		if got.Name != want.Name || got.Certainty != Confirmed {
			b.Fatalf("line %d on day %d: got %+v", line, day, got)
		}
		return cpuTime(b) - began
	}
	var slowest, first, repeated time.Duration
	for rng := rand.New(rand.NewPCG(1, 0)); b.Loop(); {
		took := lookUp(rng)
		first += took
		slowest = max(slowest, took)
	}
	rng := rand.New(rand.NewPCG(1, 0))
	for range b.N {
		repeated += lookUp(rng)
	}
	b.ReportMetric(heap, "heap-MB")
	b.ReportMetric(readerHeap, "reader-heap-MB")
	b.ReportMetric(sizeMB(b, filepath.Dir(path)), "disk-MB")
	b.ReportMetric(read.Seconds(), "read-cpu-s")
	b.ReportMetric(readTopic.Seconds(), "read-topic-cpu-s")
	b.ReportMetric(slowest.Seconds()*1000, "slowest-lookup-cpu-ms")
	b.ReportMetric(first.Seconds()*1000/float64(b.N), "lookup-cpu-ms")
	b.ReportMetric(repeated.Seconds()*1000/float64(b.N), "repeated-lookup-cpu-ms")

	table = nil
	now = now.Add(time.Hour)
	peak, pause := watch(store, func() { must(store.Close()) })
	b.ReportMetric(peak-empty, "peak-heap-MB")
	b.ReportMetric(pause.Seconds(), "pause-s")
}

// watch returns the largest heap while work runs, and the longest wait for the store's lock.
func watch(s *Store, work func()) (peakMB float64, pause time.Duration) {
	var watchers sync.WaitGroup
	var done atomic.Bool
	often := func(measure func()) {
		for !done.Load() {
			measure()
			time.Sleep(20 * time.Millisecond)
		}
	}
	watchers.Go(func() { often(func() { peakMB = max(peakMB, heapMB()) }) })
	watchers.Go(func() {
		often(func() {
			began := time.Now()
			s.Size()
			pause = max(pause, time.Since(began))
		})
	})
	work()
	done.Store(true)
	watchers.Wait()
	return peakMB, pause
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func sizeMB(b *testing.B, dir string) (size float64) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		b.Fatal(err)
	}
	for _, e := range entries {
		info, err := e.Info()
		if err != nil {
			b.Fatal(err)
		}
		size += float64(info.Size()) / 1e6
	}
	return size
}
