package ingest

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// told is a sink that keeps who talked to whom.
type told struct {
	recorded
	contacts []string
}

func (r *told) Apply(_ flow.Generation, cs []flow.Contact) {
	for _, c := range cs {
		r.contacts = append(r.contacts, string([]byte{'a' + byte(c.Local.Shard), 'a' + byte(c.Remote.Shard)}))
	}
}

// Contacts that wait for their slice do so for each owned shard, whoever gives and gets
// shards meanwhile: also those that release ec259b1 saved, once for each owned host.
func TestWaitingByShards(t *testing.T) {
	contact := func(local, remote flow.Shard) flow.Contact {
		return flow.Contact{Local: flow.Host{Shard: local}, Remote: flow.Host{Shard: remote}, Slice: 6, Bits: flow.BitOut}
	}
	all := []flow.Contact{contact(0, 1), contact(0, 2), contact(1, 2), contact(1, 3), contact(2, 3)}
	cfg := Config{Ahead: 10, Slack: 10}
	// waiting returns a machine of some shards at the end of slice 5. A former one holds what
	// it was told for each of its hosts.
	waiting := func(former bool, shards ...flow.Shard) *Machine {
		t.Helper()
		m, w := New(flow.SomeShards(shards...), cfg, new(told)), new(writer)
		var flush []wire.Message
		for _, c := range all {
			flush = append(flush, wire.Message{Key: wire.BatchKey(c.Local.Shard), Payload: wire.AppendBatch(nil, c.Local.Shard, []flow.Contact{c})})
		}
		flush = append(flush, wire.Commit{Collector: "a", Ended: 5, Batches: len(all)}.Message())
		if former {
			flush = wire.ForFormerRing(flush)
		}
		for _, message := range append(flush, wire.Close{Slice: 5}.Message()) {
			w.add(message)
		}
		for _, e := range w.log {
			if err := m.Step(e); err != nil {
				t.Fatal(err)
			}
		}
		if former {
			m.Held = nil
			for _, message := range flush[:len(flush)-1] {
				if s, _ := message.Shard(); m.owned[s] {
					m.Held = append(m.Held, Batch{Shard: s, Payload: message.Payload, Limit: 10})
				}
			}
		}
		return m
	}
	restored := func(saved []byte, shards ...flow.Shard) *Machine {
		t.Helper()
		m := New(flow.SomeShards(shards...), cfg, new(told))
		if err := m.Restore(saved); err != nil {
			t.Fatal(err)
		}
		return m
	}
	part := func(former bool, m *Machine, s flow.Shard) *Machine {
		t.Helper()
		saved := m.SaveShard(s)
		if former {
			whole := m.Held
			m.Held = slices.DeleteFunc(slices.Clone(whole), func(b Batch) bool { return b.Shard != s })
			saved, m.Held = m.Save(), whole
		}
		return restored(saved, s)
	}
	f := func(what string, m *Machine, want ...string) {
		t.Helper()
		if err := m.Step(wire.Entry{Seq: m.At + 1, Message: wire.Close{Slice: 6}.Message()}); err != nil {
			t.Fatal(err)
		}
		got := m.out.(*told).contacts
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", what, got, want)
		}
	}
	for _, former := range []bool{false, true} {
		saved := waiting(former, 1, 2).Save()
		f("as it was", restored(saved, 1, 2), "ba", "bc", "bd", "ca", "cd")

		m := restored(saved, 1, 2)
		m.Narrow(flow.SomeShards(2))
		f("one given away", m, "ca", "cb", "cd")

		m = restored(saved, 1, 2)
		m.Narrow(flow.SomeShards(2))
		m.Join(part(former, waiting(former, 0, 3), 3))
		f("another got", m, "ca", "cb", "cd", "db")

		m = New(flow.ShardSet{}, cfg, new(told))
		from := waiting(former, 0, 1, 2, 3)
		for _, s := range []flow.Shard{3, 0, 1} {
			p := part(former, from, s)
			m.Place = p.Place
			m.Join(p)
		}
		all := []string{"ab", "ac", "bc", "bd", "dc"}
		f("taken over, saved and restored", restored(m.Save(), 0, 1, 3), all...)
		f("all taken over", m, all...)
	}
}
