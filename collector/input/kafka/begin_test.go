package kafka

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/flowhound/flowhound/internal/peer"
)

// byDefault are the settings of an operator who names the brokers and nothing else.
func (b *broker) byDefault() Config {
	cfg := DefaultConfig()
	cfg.Brokers = b.ListenAddrs()
	return cfg
}

// startNew starts the first member of a group and waits until the group has begun.
func (b *broker) startNew() *reader {
	b.t.Helper()
	r := start(b.t, b.byDefault())
	if _, err := b.WaitGroupStable(b.t.Context(), "flowhound", 1); err != nil {
		b.t.Fatal(err)
	}
	return r
}

// refresh has the consumer ask for the topic's partitions now. Its group can be stable
// before it has noted its client.
func (r *reader) refresh() {
	r.t.Helper()
	var client *kgo.Client
	r.eventually("a client", func() bool {
		r.Consumer.mu.Lock()
		defer r.Consumer.mu.Unlock()
		client = r.client
		return client != nil
	})
	client.ForceMetadataRefresh()
}

// addPartitions makes the topic have n partitions.
func (b *broker) addPartitions(n int) {
	b.t.Helper()
	if _, err := kadm.NewClient(b.client).UpdatePartitions(context.Background(), n, topic); err != nil {
		b.t.Fatal(err)
	}
	b.client.ForceMetadataRefresh()
}

// What arrives while the collector is away comes afterwards, in partitions that were
// quiet until then and in new ones too.
func TestDefaultLosesNothingOverRestart(t *testing.T) {
	t.Parallel()
	b := newBroker(t).connect()
	b.send(30) // from before the group
	r := b.startNew()
	b.sendTo(10, 0)
	r.all(31, 40)
	r.Commit(r.position())
	r.end()

	b.sendTo(150, 1, 2)
	b.addPartitions(4)

	b.sendTo(50, 3)
	r = start(t, b.byDefault())
	r.all(41, 240)
	if n, _ := r.count(1, 40); n != 0 {
		t.Errorf("%d messages from before the group, or committed ones", n)
	}
}

// A partition that is added while the collector runs is read from its first message on.
func TestDefaultReadsNewPartitions(t *testing.T) {
	peer.Slow(t, "waits for the client to notice a change")
	t.Parallel()
	b := newBroker(t).connect()
	r := b.startNew()
	b.addPartitions(5)
	b.sendTo(20, 3, 4)
	r.refresh()
	r.all(1, 20)
}

// What was dropped before anything of its partition was committed comes again.
func TestDefaultRewind(t *testing.T) {
	t.Parallel()
	b := newBroker(t).connect()
	b.send(9)
	r := b.startNew()
	b.send(30)
	r.all(10, 39)
	r.Rewind()
	r.eventually("10 to 39 again", func() bool { _, n := r.count(10, 39); return n == 60 })
	if n, _ := r.count(1, 9); n != 0 {
		t.Errorf("%d messages from before the group", n)
	}
}

// A collector may be there before the topic: everything in it came afterwards.
func TestDefaultBeforeTopic(t *testing.T) {
	peer.Slow(t, "waits for the client to notice a change")
	t.Parallel()
	b := newBroker(t).connect()
	if err := b.DeleteTopic(topic); err != nil {
		t.Fatal(err)
	}
	r := start(t, b.byDefault())
	r.eventually("a look for the topic", func() bool { return r.Stats().FetchErrors > 0 })
	if err := b.CreateTopic(topic, 3, nil); err != nil {
		t.Fatal(err)
	}
	b.send(30)
	r.all(1, 30)
}

// A topic that is made anew while it is read is read on.
func TestTopicMadeAnew(t *testing.T) {
	peer.Slow(t, "waits for the client to notice a change")
	t.Parallel()
	b := newBroker(t).connect()
	r := b.startNew()
	b.send(30)
	r.all(1, 30)
	r.Commit(r.position())
	if err := b.DeleteTopic(topic); err != nil {
		t.Fatal(err)
	}
	if err := b.CreateTopic(topic, 3, nil); err != nil {
		t.Fatal(err)
	}
	b.client.PurgeTopicsFromClient(topic)
	b.send(30)
	r.all(31, 60)
}

// Brokers that lost messages and cannot say which are read again from a minute before
// the last message, not from the beginning (KIP-320 names the cases).
func TestBrokerLostMessages(t *testing.T) {
	peer.Slow(t, "waits for the client to notice a change")
	t.Parallel()
	b := newBroker(t).connect()
	r := b.startNew()
	b.clock = time.Now().Add(-time.Hour)
	b.sendTo(100, 0)
	b.clock = time.Now()
	b.sendTo(10, 0)
	r.all(1, 110)
	b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Partitions: []int32{0}, Err: kerr.OffsetOutOfRange})
	b.sendTo(10, 0)
	r.all(111, 120)
	if _, n := r.count(1, 100); n != 100 {
		t.Errorf("100 old messages came %d times", n)
	}
	if _, n := r.count(101, 110); n != 20 {
		t.Errorf("10 new messages came %d times, want each twice", n)
	}
}

// A group whose offset lies behind the end of what the brokers still have goes on where
// they lost the rest.
func TestBrokerLostCommittedMessages(t *testing.T) {
	t.Parallel()
	b := newBroker(t).connect()
	r := b.startNew()
	b.sendTo(100, 0)
	r.all(1, 100)
	lost := r.position()
	lost.offsets[0] = kgo.EpochOffset{Epoch: lost.offsets[0].Epoch, Offset: 1000}
	r.Commit(lost)
	r.end()
	// The fake has no new epoch for what is written after a loss, so the consumer must notice it before.
	var rewound atomic.Bool
	b.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		for _, topic := range request.(*kmsg.FetchRequest).Topics {
			for _, p := range topic.Partitions {
				if p.Partition == 0 && p.FetchOffset == 100 {
					rewound.Store(true)
				}
			}
		}
		return nil, nil, false // the broker answers as ever
	})
	r = start(t, b.byDefault())
	r.eventually("a fetch from the end", rewound.Load)
	b.sendTo(10, 0)
	r.all(101, 110)
	if n, _ := r.count(1, 100); n != 0 {
		t.Errorf("%d committed messages came again", n)
	}
}
