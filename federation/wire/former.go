package wire

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// Release ec259b1 wrote each contact into the batches of both its hosts' shards, and
// its detectors read those of their own shards only. One that has all shards finds
// every contact in what is written today. Those that share the graph would lose the
// links whose lesser host is another's, and so must be told as before.

// FormerRing reports whether detectors of release ec259b1 share the graph, by the
// newest Close of the log, which may be none.
func FormerRing(newest Entry) bool {
	control, _ := ReadControl(newest.Message)
	c, _ := control.(Close)
	return len(c.Members) > 0 && !c.Once
}

// formerBatch is the number of contacts in a batch for a former ring.
const formerBatch = 8192

// ForFormerRing returns the messages of a flush with each contact in the batches of
// both its ends. What it cannot read stays as it is.
func ForFormerRing(flush []Message) []Message {
	control, _ := ReadControl(flush[len(flush)-1])
	commit, ok := control.(Commit)
	if !ok {
		return flush
	}
	var both []Message
	var shards [flow.Shards][]flow.Contact
	var contacts []flow.Contact
	for _, m := range unpackAll(flush[:len(flush)-1]) {
		s, _ := m.Shard()
		var err error
		if contacts, err = ReadBatch(m.Payload, s, contacts[:0]); err != nil {
			both = append(both, m)
		}
		for i := range contacts {
			if c := &contacts[i]; !c.Remote.Less(&c.Local) { // or this is the second of the two already
				shards[c.Local.Shard] = append(shards[c.Local.Shard], *c)
				shards[c.Remote.Shard] = append(shards[c.Remote.Shard], c.Flip())
			}
		}
	}
	for s, contacts := range shards {
		for batch := range slices.Chunk(contacts, formerBatch) {
			both = append(both, Message{BatchKey(flow.Shard(s)), AppendBatch(nil, flow.Shard(s), batch)})
		}
	}
	commit.Batches = len(both)
	return append(both, commit.Message())
}
