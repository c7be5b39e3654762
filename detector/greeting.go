package detector

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/flowhound/flowhound/federation/ring"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
)

// greetEvery is how often a detector greets the others.
const greetEvery = time.Second

// ownGreeting returns the fields of a greeting that tell of the detector's graph.
func (d *Detector) ownGreeting() wire.Greeting {
	return wire.Greeting{Weight: max(1, d.cfg.Memory), Ranked: d.rankedSlice(), Oldest: d.status.Load().OldestThatFits}
}

// run serves the others and greets them until ctx is done. It completes the greetings that own returns.
func (m *members) run(ctx context.Context, own func() wire.Greeting) {
	if m.alone() {
		return
	}
	var tasks sync.WaitGroup
	defer tasks.Wait()
	defer m.exchange.Stop()
	tasks.Go(func() {
		if err := m.exchange.Serve(m.listener); err != nil {
			m.logger.Error("other detectors cannot reach this node", "err", err)
		}
	})
	tasks.Go(func() { m.hear(ctx) })
	for ctx.Err() == nil {
		reaches := m.reach(ctx)
		now := time.Now()
		g := own()
		g.Member = m.self
		g.Reaches = reaches
		g.Release = m.release
		g.Shards = flow.Shards
		g.Leaves = m.leaves.Load()
		g.AtMS = now.UnixMilli()
		if err := m.log.Greet(g); err != nil {
			m.logger.Debug("cannot send a heartbeat", "err", err)
		}
		_ = again.Sleep(ctx, untilGreeting(time.Now()))
	}
}

// untilGreeting returns the time to the next full second, at most greetEvery. An idle detector
// spends more on waking up than on its work. If all greet at once, it wakes up once for all of them.
func untilGreeting(now time.Time) time.Duration {
	next := now.Truncate(greetEvery).Add(greetEvery)
	return next.Sub(now)
}

// hear takes what detectors greet until ctx is done.
func (m *members) hear(ctx context.Context) {
	refused := again.News{}
	for ctx.Err() == nil {
		for g, err := range m.log.Greetings(ctx) {
			if err == nil {
				if err = m.greeted(g); err != nil {
					m.strange.Add(1)
				}
			}
			if err != nil && ctx.Err() == nil && refused.Due(err.Error()) {
				m.logger.Warn("another detector cannot join this ring", "err", err)
			}
		}
		_ = again.Sleep(ctx, retryAfter)
	}
}

func (m *members) greeted(g wire.Greeting) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.machine.Step(ring.Event{Greeting: &g})
}

// hello is the question by which members find out whether they reach each other.
const hello = "hello"

// answer answers another member's question.
type answer func(ctx context.Context, question []byte, w io.Writer) error

func (a answer) orHello(ctx context.Context, question []byte, w io.Writer) error {
	if string(question) == hello {
		return nil
	}
	return a(ctx, question, w)
}

// reach asks every detector that greets for an answer, and returns the names of those
// that give one soon.
func (m *members) reach(ctx context.Context) (names []string) {
	ctx, cancel := context.WithTimeout(ctx, greetEvery/2)
	defer cancel()
	others := m.ready().Greeted
	answers := make(chan string, len(others))
	for _, other := range others {
		go func() {
			answer, err := m.exchange.Ask(ctx, other.Member, []byte(hello))
			if err == nil {
				_, err = io.Copy(io.Discard, answer)
			}
			if err != nil {
				other.Name = ""
			}
			answers <- other.Name
		}()
	}
	for range others {
		if name := <-answers; name != "" {
			names = append(names, name)
		}
	}
	return names
}
