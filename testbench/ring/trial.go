package ring

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/namespace"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Round is what happened to a ring while it ranked a slice.
type Round struct {
	Faults  []string `json:"faults"`
	Seconds float64  `json:"seconds"` // from the contacts to the first result
}

// Faults disturbs a ring of three, with as many faults as it is told, which follow from
// the seed. After each round of them the members must have the answers of a detector
// that is alone and had no fault. It must run as [namespace.Isolated] does it.
func Faults(ctx context.Context, c Config, faults int, each func(Round) error) (err error) {
	t := trial{Config: c, slice: fedSlice}
	if t.traffic, err = c.draw(); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("%w\nthe same faults again: testbench ring --faults %d --hosts %d --botnet %s --longest %v --seed %d --boxes=%t", err, faults, t.Hosts, t.Botnet, t.Longest, t.Seed, t.Boxes)
		}
	}()
	dir, err := os.MkdirTemp("", "flowhound-ring-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	var wires namespace.Network
	defer wires.Stop()
	if t.ring, err = start(ctx, c, dir+"/ring", 3, &wires); err != nil {
		return err
	}
	defer t.ring.stop()
	c.Boxes = false
	if t.alone, err = start(ctx, c, dir+"/alone", 1, nil); err != nil {
		return err
	}
	defer t.alone.stop()
	rng := rand.New(rand.NewPCG(c.Seed, 0))
	for left := faults; left > 0; {
		var some []fault
		for range min(1+rng.IntN(8), left) {
			some = append(some, drawFault(rng, len(t.ring.members), c.Longest))
		}
		left -= len(some)
		round, err := t.disturb(ctx, some)
		if err == nil {
			err = t.compare(ctx)
		}
		if err != nil {
			return fmt.Errorf("%q: %w%s", round.Faults, err, t.ring.said(ctx))
		}
		if err := each(round); err != nil {
			return err
		}
	}
	return nil
}

// said returns what each member has logged last, and its view of the ring. A stalled ring logs no warning.
func (r *ring) said(ctx context.Context) (text string) {
	for _, m := range r.members {
		text += fmt.Sprintf("\n%s said:\n%s", m.name, lastLines(m.Said()))
		for _, path := range []string{"/api/v1/status", "/api/v1/members"} {
			soon, cancel := context.WithTimeout(ctx, time.Second) // it may be stopped
			answer, err := m.read(soon, path)
			cancel()
			if err != nil {
				answer = []byte(err.Error())
			}
			text += fmt.Sprintf("\n%s: %s", path, answer)
		}
	}
	return text
}

// trial is a ring with faults beside a detector without.
type trial struct {
	Config
	traffic     *traffic.Network
	ring, alone *ring
	slice       flow.Slice // the next one
}

// disturb lets faults happen while the ring takes and ranks a slice.
func (t *trial) disturb(ctx context.Context, faults []fault) (round Round, err error) {
	for _, f := range faults {
		round.Faults = append(round.Faults, f.String())
	}
	begun, ranked, mended := time.Now(), make(chan struct{}), make(chan error, 1)
	go func() { mended <- t.ring.suffer(ctx, faults, ranked) }()
	err = t.ring.rank(ctx, t.traffic, t.slice)
	close(ranked)
	round.Seconds = time.Since(begun).Seconds()
	err = errors.Join(err, <-mended, t.alone.rank(ctx, t.traffic, t.slice))
	t.slice++
	return round, err
}

// compare lets the ring and the detector alone rank slices without a fault until no
// member is left out, and compares all that they say.
func (t *trial) compare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := t.ring.meet(ctx); err != nil {
		return err
	}
	for whole := false; !whole; t.slice++ {
		if err := errors.Join(t.ring.rank(ctx, t.traffic, t.slice), t.alone.rank(ctx, t.traffic, t.slice)); err != nil {
			return err
		}
		soon, cancel := context.WithTimeout(ctx, t.Patience)
		whole = t.ring.awaitSome(soon, t.slice, len(t.ring.members)) == nil
		cancel()
	}
	want, err := t.alone.members[0].everything(ctx, t.traffic)
	if err != nil {
		return err
	}
	for _, m := range t.ring.members {
		if got, err := m.everything(ctx, t.traffic); err != nil || got != want {
			return fmt.Errorf("%s: got %s, %v, want %s", m.name, got, err, want)
		}
	}
	return nil
}

// rank feeds a slice to a ring and waits until a member has ranked it.
func (r *ring) rank(ctx context.Context, n *traffic.Network, s flow.Slice) error {
	if err := r.feed(ctx, n, s); err != nil {
		return err
	}
	return r.awaitSome(ctx, s, 1)
}

// awaitSome waits until some of the members have ranked a slice.
func (r *ring) awaitSome(ctx context.Context, s flow.Slice, some int) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		have := 0
		for _, m := range r.members {
			var list api.Suspects
			soon, cancel := context.WithTimeout(ctx, time.Second) // it may be stopped
			if m.get(soon, "suspects?top=0", &list) == nil && list.Epoch.Slice == s {
				have++
			}
			cancel()
		}
		if have >= some {
			return nil
		}
		if err := again.Sleep(ctx, 20*time.Millisecond); err != nil {
			return fmt.Errorf("%d members have ranked slice %d, want %d: %w", have, s, some, err)
		}
	}
}

// everything returns hashes of the scores, the cases, and the links of some hosts with
// their flows: one that a lost or doubled contact would change.
func (m *member) everything(ctx context.Context, n *traffic.Network) (string, error) {
	scores, cases, err := m.hashes(ctx)
	if err != nil {
		return "", err
	}
	links := sha256.New()
	for _, bot := range n.Bots[:min(len(n.Bots), 30)] {
		var h api.Host
		if err := m.get(ctx, "hosts/"+host(bot).Pseudonym.Text(0)+"?peers=1000", &h); err != nil {
			return "", err
		}
		_ = json.NewEncoder(links).Encode(h.Peers) // neither fails
	}
	return fmt.Sprintf("scores %.16s, cases %.16s, links %.16s", scores, cases, hex.EncodeToString(links.Sum(nil))), nil
}
