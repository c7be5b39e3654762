package state

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// host returns a host of a shard, whose pseudonym is a number's.
func host(i uint32, shard flow.Shard) flow.Host {
	var p flow.Pseudonym
	binary.LittleEndian.PutUint32(p[3:], i*2654435761)
	binary.LittleEndian.PutUint32(p[9:], i)
	return flow.Host{Pseudonym: p, Shard: shard}
}

// flushOf returns a collector's flush of some contacts, without its commit's name.
func flushOf(contacts []flow.Contact, c wire.Commit) (flush []wire.Message) {
	var shards [flow.Shards][]flow.Contact
	for _, c := range contacts {
		if c.Remote.Less(&c.Local) {
			c = c.Flip()
		}
		shards[c.Local.Shard] = append(shards[c.Local.Shard], c)
	}
	for s, contacts := range shards {
		if len(contacts) > 0 {
			slices.SortFunc(contacts, func(a, b flow.Contact) int { return a.Local.Compare(b.Local) })
			flush = append(flush, wire.Message{Key: wire.BatchKey(flow.Shard(s)), Payload: wire.AppendBatch(nil, flow.Shard(s), contacts)})
		}
	}
	c.Batches = len(flush)
	return append(flush, c.Message())
}

const benchFlush = 50_000 // contacts

// benchFlushes are flushes of contacts among a million hosts, some of them popular; nine
// of ten are answered.
func benchFlushes(n int) (flushes [][]wire.Message) {
	const hosts = 1 << 20
	rng := rand.New(rand.NewPCG(1, 1))
	named := func(i uint32) flow.Host { return host(i, flow.Shard(i*2654435761>>24)) }
	for range n {
		contacts := make([]flow.Contact, benchFlush)
		for i := range contacts {
			c := &contacts[i]
			*c = flow.Contact{Local: named(rng.Uint32N(hosts)), Remote: named(uint32(math.Pow(rng.Float64(), 3) * hosts)), Slice: 100,
				FirstMS: 100_000, LastMS: 100_500, Bits: flow.BitOut, Out: flow.Counters{Flows: 1, Packets: 2, Bytes: 99}, Port: 443, Proto: 6}
			if rng.IntN(10) > 0 {
				c.Bits |= flow.BitIn | flow.BitAnswered
				c.In = c.Out
			}
		}
		flushes = append(flushes, flushOf(contacts, wire.Commit{Collector: "a", Ended: 99}))
	}
	return flushes
}

// BenchmarkLog takes contacts from the log into the graph: those of links that are new,
// then the same again. By turns it does so as today, where the log has each contact once,
// and as release ec259b1 did, which had and applied it for each of its hosts.
func BenchmarkLog(b *testing.B) {
	flushes := benchFlushes(40)
	former := make([][]wire.Message, len(flushes))
	for i, flush := range flushes {
		former[i] = wire.ForFormerRing(flush)
	}
	var spent [2][2]float64
	for b.Loop() {
		for form, take := range []func(*ingest.Machine, *State){
			func(m *ingest.Machine, _ *State) {
				for _, message := range slices.Concat(flushes...) {
					if err := m.Step(wire.Entry{Seq: m.At + 1, Message: message}); err != nil {
						b.Fatal(err)
					}
				}
			},
			func(_ *ingest.Machine, s *State) {
				var contacts []flow.Contact
				for _, message := range slices.Concat(former...) {
					if shard, ok := message.Shard(); ok {
						contacts, _ = wire.ReadBatch(message.Payload, shard, contacts[:0])
						s.Apply(0, contacts)
					}
				}
			},
		} {
			s := New(Config{Window: 100}, nil, nil)
			s.Graph = graph.New(graph.DefaultConfig())
			m := ingest.New(flow.AllShards(), ingest.Config{Ahead: 100, Slack: 60}, s)
			m.Closed, m.Open = 99, 100
			for known := range 2 {
				for range 2 * known { // known pairs recur, so that their calls are kept
					take(m, s)
					s.Graph.Expire(0)
				}
				runtime.GC()
				begin := cpuSeconds(b)
				take(m, s)
				spent[form][known] += cpuSeconds(b) - begin
				s.Graph.Expire(0)
			}
		}
	}
	for form, name := range []string{"today", "former"} {
		size := 0
		for _, message := range slices.Concat([][][]wire.Message{flushes, former}[form]...) {
			size += len(message.Payload)
		}
		b.ReportMetric(float64(size)/float64(len(flushes)*benchFlush), name+"-bytes/contact")
		for known, links := range []string{"new", "known"} {
			rate := float64(b.N*len(flushes)*benchFlush) / spent[form][known] / 1e6
			b.ReportMetric(rate, name+"-"+links+"-Mcontacts/cpu-s")
		}
	}
}

// cpuSeconds returns the processor time of the process so far.
func cpuSeconds(b *testing.B) float64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
}
