package replay

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

const beginMS = 1_765_800_000_000 // a slice begins then

func addr(text string) flow.Addr { return flow.AddrFrom(netip.MustParseAddr(text)) }

// random returns records of a few hosts, with many equal ends.
func random(n int, rng *rand.Rand) []flow.Record {
	host := func() flow.Addr {
		if i := rng.IntN(30); i < 25 {
			return addr(fmt.Sprintf("10.%d.0.%d", i%2, i))
		}
		return addr(fmt.Sprintf("2001:db8:%d::%d", rng.IntN(3), rng.IntN(3)))
	}
	records := make([]flow.Record, n)
	for i := range records {
		end := beginMS + 1000*rng.Int64N(7200)
		records[i] = flow.Record{
			Src: host(), Dst: host(), SrcPort: uint16(rng.IntN(3000)), DstPort: uint16(rng.IntN(3000)),
			Proto: []uint8{1, 6, 17}[rng.IntN(3)], TCPFlags: uint8(rng.IntN(32)), Direction: uint8(rng.IntN(4)), Version: 10,
			StartMS: end - rng.Int64N(40_000) + 1000, EndMS: end, Packets: rng.Uint64() >> rng.IntN(64), Bytes: rng.Uint64() >> rng.IntN(64),
			Sampling: 1 + rng.Uint32N(2)*999,
		}
		for marks, j := reflect.ValueOf(&records[i].Marks).Elem(), 0; j < marks.NumField(); j++ { // also one that is added later
			if marks.Field(j).Kind() == reflect.Bool {
				marks.Field(j).SetBool(rng.IntN(8) == 0)
			}
		}
		records[i].RateAssumed = false // a step after the sort sets it
	}
	return records
}

func replayed(t *testing.T, cfg Config, records []flow.Record) Result {
	t.Helper()
	r, err := Run(cfg, func(add func([]flow.Record) error) error { return add(records) })
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// text returns all that a window has.
func text(r Result) string {
	lines := []string{fmt.Sprint(r.From, r.To, r.Probes, r.Seeds)}
	for x := range graph.Vertex(r.View.Len()) {
		for y := range r.View.Out(x) {
			l, _ := r.View.Link(x, y)
			lines = append(lines, fmt.Sprint(r.View.Host(x), r.View.Host(y), l))
		}
	}
	for _, c := range r.Chains {
		lines = append(lines, fmt.Sprint(c))
	}
	return strings.Join(lines, "\n")
}

func TestAnyOrder(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	records := random(10_000, rng)
	cfg := Config{Customers: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/16")}, Feeds: seeds.Lists{"own": {{Prefix: netip.MustParsePrefix("2001:db8:1::1/128")}}}}
	first := replayed(t, cfg, records)
	if len(first.Chains) < 100 || len(first.Seeds) != 1 || first.Probes.Checked != 10_000 {
		t.Fatalf("%d chains, seeds %v, probes %+v: want 100 or more, one seed, all records checked", len(first.Chains), first.Seeds, first.Probes)
	}
	want := text(first)
	f := func(order string) {
		t.Helper()
		if text(replayed(t, cfg, records)) != want {
			t.Errorf("%s: another window", order)
		}
	}
	slices.SortStableFunc(records, func(a, b flow.Record) int { return cmp.Compare(a.EndMS, b.EndMS) })
	f("by time")
	slices.Reverse(records)
	f("reversed")
	slices.SortFunc(records, func(a, b flow.Record) int { return cmp.Compare(a.Bytes, b.Bytes) })
	f("by bytes")
}

// Runs on disk, merged on several levels, give the records that went in, in the order of one run in memory.
func TestSorter(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	rng := rand.New(rand.NewPCG(3, 4))
	records := random(20_000, rng)
	sorted := func(s *sorter) (all []flow.Record) {
		rng.Shuffle(len(records), func(i, j int) { records[i], records[j] = records[j], records[i] })
		if err := errors.Join(s.add(records), s.each(func(list []flow.Record) error { all = append(all, list...); return nil })); err != nil {
			t.Fatal(err)
		}
		return all
	}
	want, count := sorted(newSorter(runBytes, fanIn)), make(map[flow.Record]int)
	for i := range records {
		count[records[i]]++
		count[want[i]]--
	}
	for r, n := range count {
		if n != 0 {
			t.Fatalf("%+v went in %d times more than it came out", r, n)
		}
	}
	if !slices.IsSortedFunc(want, func(a, b flow.Record) int { return cmp.Compare(a.EndMS, b.EndMS) }) {
		t.Error("not in the order of their ends")
	}
	s := newSorter(4<<10, 4)
	if !slices.Equal(sorted(s), want) || s.runs[0].level < 3 || len(s.runs) > 4*3 {
		t.Errorf("runs %v: want the same records, from a few runs of which the first was merged 3 times", s.runs)
	}
	if names, err := os.ReadDir(dir); len(names) > 0 || errors.Join(err, s.close()) != nil {
		t.Errorf("the temporary directory has %v, error %v", names, err)
	}

	t.Setenv("TMPDIR", filepath.Join(dir, "missing"))
	if err := newSorter(4<<10, 4).add(records); err == nil || !strings.Contains(err.Error(), "TMPDIR") {
		t.Errorf("without a temporary directory: got %v, want an error that names TMPDIR", err)
	}
}

// However many records come, the sorter holds one run of them.
func TestSorterMemory(t *testing.T) {
	const run = 4 << 10
	s := newSorter(run, fanIn)
	if err := errors.Join(s.add(random(3000, rand.New(rand.NewPCG(5, 6)))), s.close()); err != nil {
		t.Fatal(err)
	}
	if held := cap(s.entries) + 16*(cap(s.keys)+cap(s.spare)); held > 3*run || len(s.runs) < 20 {
		t.Errorf("%d bytes after %d runs, want at most %d after 20 or more", held, len(s.runs), 3*run)
	}
}

// An error of the consumer stops the source.
func TestOverlapStops(t *testing.T) {
	full, sent := errors.New("disk full"), 0
	err := overlap(func(add func([]flow.Record) error) (err error) {
		for ; err == nil && sent < 1000; sent++ {
			err = add(make([]flow.Record, 1000))
		}
		return err
	}, func([]flow.Record) error { return full })
	if err != full || sent > 20 {
		t.Errorf("got %v after %d batches, want %v after a few", err, sent, full)
	}
}

// beacon returns connections of one pair at a fixed interval.
func beacon(fromMS int64, every time.Duration, n int) (records []flow.Record) {
	for i := range int64(n) {
		at := fromMS + i*every.Milliseconds()
		records = append(records, flow.Record{
			Src: addr("10.0.0.1"), Dst: addr("192.0.2.1"), SrcPort: uint16(20_000 + i), DstPort: 53, Proto: 17,
			Packets: 1, Bytes: 100, StartMS: at, EndMS: at, Sampling: 1,
		})
	}
	return records
}

func TestTimes(t *testing.T) {
	f := func(name string, cfg Config, records []flow.Record, want time.Duration) {
		t.Helper()
		r, got := replayed(t, cfg, records), time.Duration(0)
		if len(r.Chains) > 0 {
			got = time.Duration(r.Chains[0].Beat(0).Pause) * time.Second
		}
		if got != want || r.View.Links() != 1 {
			t.Errorf("%s: %d links, a beacon every %v, want one link and %v", name, r.View.Links(), got, want)
		}
	}
	f("an hour", Config{}, beacon(beginMS, time.Minute, 60), time.Minute)
	f("five minutes", Config{}, beacon(beginMS, 40*time.Second, 7), 40*time.Second)
	f("five minutes in one slice", Config{Slice: 5 * time.Minute}, beacon(beginMS, 40*time.Second, 7), 0)
	f("a clock that was never set", Config{}, beacon(5000, time.Minute, 60), time.Minute)
	tcp := func(flags uint8, records []flow.Record) []flow.Record {
		for i := range records {
			records[i].Proto, records[i].SrcPort, records[i].TCPFlags = 6, 2000, flags
		}
		return records
	}
	f("keepalives", Config{}, slices.Concat(tcp(flow.TCPSyn, beacon(beginMS, 0, 1)), tcp(flow.TCPAck, beacon(beginMS, time.Minute, 60))), 0)
	f("flags without any SYN", Config{}, tcp(flow.TCPAck, beacon(beginMS, time.Minute, 60)), time.Minute)
	f("no times", Config{}, beacon(0, 0, 60), 0)
	f("years apart", Config{}, slices.Concat(beacon(0, 0, 1), beacon(5000, 0, 1), beacon(beginMS, time.Minute, 60)), time.Minute)
	f("more slices than a graph spans", Config{}, beacon(beginMS, 5*time.Minute, 16_500), 5*time.Minute)
}

// The customers of one /8 are in one shard, whose room for bursts would not last a minute of an ISP's video calls.
func TestBurstsOfManyCustomers(t *testing.T) {
	const customers = 10_000
	var records []flow.Record
	for i := range customers {
		records = append(records, flow.Record{
			Src: addr(fmt.Sprintf("100.64.%d.%d", i/250, 1+i%250)), Dst: addr("203.0.113.1"), SrcPort: 50_000, DstPort: 8801, Proto: 17,
			StartMS: beginMS, EndMS: beginMS + 60_000, Packets: 20_000, Bytes: 20_000_000, Sampling: 1,
		})
	}
	r := replayed(t, Config{Customers: []netip.Prefix{netip.MustParsePrefix("100.64.0.0/10")}}, records)
	got := 0
	for x := range r.View.OwnedVertices() {
		got += len(r.Activity.Sent(x))
	}
	if got != customers {
		t.Errorf("got %d bursts, want %d", got, customers)
	}
}
