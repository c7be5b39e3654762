package collector

import (
	"context"
	"net/netip"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/input/kafka"
	"github.com/flowhound/flowhound/internal/flow"
)

// openKafka joins the consumer group, where one is configured, and makes the
// worker that takes what it reads.
func (c *Collector) openKafka() error {
	if len(c.cfg.Kafka.Brokers) == 0 {
		return nil
	}
	consumer, err := kafka.Open(c.cfg.Kafka, c.deps.Logger)
	if err != nil {
		return err
	}
	c.kafka = consumer
	w := c.newWorker(c.decoding())
	w.tables.OnWritten(settle(consumer, nil))
	w.receive = func(ctx context.Context) error {
		return consumer.Receive(ctx, func(b kafka.Batch) {
			c.waitForLog(ctx)
			w.adopt(b.Messages)
			w.tables.OnWritten(settle(consumer, b.Position))
			c.kafkaRead = b.Position
		})
	}
	return nil
}

// settle returns what is to follow when the records before a position, nil for
// none, are in the log or were dropped: Kafka need not tell them again, or has
// to.
func settle(consumer *kafka.Consumer, p *kafka.Position) func(written bool) {
	return func(written bool) {
		switch {
		case !written:
			consumer.Rewind()
		case p != nil:
			consumer.Commit(p)
		}
	}
}

// adopt takes a batch of messages, each of which counts as one export packet with
// one record.
func (w *worker) adopt(messages []kafka.Message) {
	nowMS := w.now().UnixMilli()
	refused := 0
	for i := range messages {
		m := &messages[i]
		from := m.Exporter
		if !from.IsValid() {
			from = netip.IPv4Unspecified() // goflow2 did not tell
		}
		if !w.admits(from) {
			refused++
			w.exporters.Refuse(from, nil, exporters.NotConfigured, nowMS)
			continue
		}
		w.decoder.SetRelayed(m.ReceivedMS)
		records := w.decoder.Adopt(w.lane.Pending, from, m.Record, nowMS)
		w.lane.Collect(records, flow.Span{Exporter: from, Trusted: true}, nowMS)
	}
	w.finish(len(messages), refused, nowMS)
}

// closeKafka leaves the consumer group, after the worker and the publisher have ended. It commits the
// last position itself, because an empty last flush is not written and so commits nothing.
func (c *Collector) closeKafka() {
	if c.kafka == nil {
		return
	}
	isQueueWritten := c.writeErr == nil
	if isQueueWritten && c.kafkaRead != nil {
		c.kafka.Commit(c.kafkaRead) // ignored if a dropped flush has caused a rewind since
	}
	c.kafka.Close()
}
