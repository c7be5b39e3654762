package collector

import (
	"context"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/input/tcp"
	"github.com/flowhound/flowhound/internal/again"
)

// waitEvery is how often a session or Kafka's reader that waits for the log looks
// again.
const waitEvery = 20 * time.Millisecond

// malformedEvery is the least time between two lines about sessions that did not
// speak IPFIX.
const malformedEvery = time.Minute

// openSessions listens for IPFIX over TCP, where it is configured, and makes the
// worker that takes what the sessions bring. It has its own table and decoder:
// UDP shares nothing with it but the flusher.
func (c *Collector) openSessions() error {
	if len(c.cfg.Sessions.Listen) == 0 {
		return nil
	}
	server, err := tcp.Open(c.cfg.Sessions, c.admitsSession, c.deps.Logger)
	if err != nil {
		return err
	}
	c.sessions = server
	decoding := c.decoding()
	decoding.OnForgotten = server.Forgotten
	w := c.newWorker(decoding)
	warning := again.Every(malformedEvery)
	w.receive = func(ctx context.Context) error {
		return server.Receive(ctx, func(b tcp.Batch) {
			if !b.End {
				c.waitForLog(ctx)
				w.messages(b)
				return
			}
			w.decoder.EndSession(b.From, b.Session)
			if !b.Why.Malformed() {
				return
			}
			c.exporters.Refuse(b.From, nil, b.Why.String(), c.deps.Now().UnixMilli())
			if warning.Due() {
				c.deps.Logger.Warn("IPFIX session closed: the data received is not IPFIX", "exporter", c.exporters.List().Name(b.From), "reason", b.Why)
			}
		})
	}
	return nil
}

func (c *Collector) admitsSession(from netip.Addr) bool {
	if c.exporters.List().Admits(from) {
		return true
	}
	c.exporters.Refuse(from, nil, exporters.NotConfigured, c.deps.Now().UnixMilli())
	return false
}

// waitForLog waits while the log is so far behind that the tables could not keep what
// came: the next flush may cost the oldest one. What comes over TCP or from Kafka can
// wait, what comes over UDP cannot.
func (c *Collector) waitForLog(ctx context.Context) {
	_ = again.Until(ctx, waitEvery, waitEvery, func() bool {
		if c.flusher.taking.Load() {
			return false // what is taken may have to wait
		}
		_, s := c.publisher.State()
		return s.QueuedContacts == 0
	})
}

// messages takes a batch of messages of one session.
func (w *worker) messages(b tcp.Batch) {
	now := w.now()
	nowMS := now.UnixMilli()
	w.decoder.SetReceipt(w.clock.receipt(now, clock.Unbounded))
	w.decoder.SetSession(b.Session)
	for _, m := range b.Messages {
		w.decode(b.From, m, nowMS)
	}
	w.finish(len(b.Messages), 0, nowMS)
}

func (c *Collector) closeSessions() error {
	if c.sessions != nil {
		return c.sessions.Close()
	}
	return nil
}
