package detector

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/federation/exchange"
	"github.com/flowhound/flowhound/federation/ring"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// members is what a detector knows of the others in its ring, and how it speaks with
// them. One without Config.Listen is a ring of one. Its methods are safe for concurrent
// use.
type members struct {
	cfg      Config
	exchange *exchange.Exchange
	log      Log
	logger   *slog.Logger
	release  uint16        // [ring.Release], unless a test plays another one
	strange  atomic.Uint64 // refused greetings
	leaves   atomic.Bool   // it is to be stopped

	self     wire.Member // this and the next are constant once it listens
	listener net.Listener

	mu      sync.Mutex // guards machine
	machine *ring.Machine
}

// newMembers returns the members as a detector knows them before it listens.
func newMembers(cfg Config, deps Deps, answer answer) *members {
	return &members{
		cfg: cfg, log: deps.Log, logger: deps.Logger, release: ring.Release,
		exchange: exchange.New(exchange.Config{Identity: deps.Identity, Answer: answer.orHello}),
		machine:  ring.New(wire.Member{}, cfg.Patience, time.Now()),
	}
}

// alone reports whether there never are others.
func (m *members) alone() bool { return m.cfg.Listen == "" }

// listen begins to listen for the others, if there are any.
func (m *members) listen() (err error) {
	if m.alone() {
		return nil
	}
	if m.listener, err = net.Listen("tcp", m.cfg.Listen); err != nil {
		return fmt.Errorf("detector.listen: %w", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.self = wire.Member{Name: m.cfg.Name, Address: m.listener.Addr().String()}
	m.machine = ring.New(m.self, m.cfg.Patience, time.Now())
	return nil
}

// ready returns what the next Close should say.
func (m *members) ready() ring.Ready {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.machine.Ready(time.Now())
}

// follow takes a Close of the log.
func (m *members) follow(at uint64, c wire.Close) {
	m.mu.Lock()
	defer m.mu.Unlock()
	_ = m.machine.Step(ring.Event{Close: &c, At: at}) // only greetings can be refused
}

// lost reports whether those that rank an epoch together cannot any more.
func (m *members) lost(together []wire.Member) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.machine.Together(together)
}

// place returns the place of this detector among the members of a Close, -1 if it is
// none of them.
func (m *members) place(c wire.Close) int { return slices.Index(c.Members, m.self) }

// shards returns the shards that a Close gives to this detector.
func (m *members) shards(c wire.Close) (owned flow.ShardSet) {
	for s, owner := range c.Owners {
		owned[s] = int(owner) == m.place(c)
	}
	return owned
}

// Leave implements [api.Detector].
func (d *Detector) Leave() {
	d.deps.Logger.Info("this detector leaves the ring, the other detectors take over its shards")
	d.members.leaves.Store(true)
}

// Ask implements [api.Detector].
func (d *Detector) Ask(ctx context.Context, m wire.Member, question []byte) (io.Reader, error) {
	return d.members.exchange.Ask(ctx, m, question)
}

// close ends the listening, if run does not.
func (m *members) close() {
	if m.listener != nil {
		_ = m.listener.Close()
	}
}
