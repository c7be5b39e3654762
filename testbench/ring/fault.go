package ring

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/internal/again"
)

// fault is something that goes wrong with a member, and is mended later.
type fault struct {
	kind      int           // in kinds
	on, other int           // places of members; most kinds need only the first
	at, lasts time.Duration // from the moment when the contacts come
}

// kinds are what can go wrong. Each returns the function that mends it.
var kinds = []struct {
	name  string
	begin func(r *ring, f fault) (mend func() error, err error)
}{
	{"%[1]s is killed", func(r *ring, f fault) (func() error, error) {
		r.members[f.on].Kill()
		return r.members[f.on].restart, nil
	}},
	{"%[1]s ends and is started anew", func(r *ring, f fault) (func() error, error) {
		return r.members[f.on].restart, r.members[f.on].Signal(syscall.SIGTERM)
	}},
	{"%[1]s is stopped", func(r *ring, f fault) (func() error, error) {
		return func() error { return r.members[f.on].Signal(syscall.SIGCONT) }, r.members[f.on].Signal(syscall.SIGSTOP)
	}},
	{"%[1]s and the others are started anew, one after the other", func(r *ring, f fault) (func() error, error) {
		for _, m := range r.members {
			if err := m.Signal(syscall.SIGTERM); err != nil {
				return nil, err
			}
			time.Sleep(f.lasts / time.Duration(len(r.members)))
			if err := m.restart(); err != nil {
				return nil, err
			}
		}
		return func() error { return nil }, nil
	}},
	{"%[1]s has a full disk", func(r *ring, f fault) (func() error, error) {
		return r.members[f.on].fillDisk()
	}},
	{"%[1]s cannot sync its files", func(r *ring, f fault) (func() error, error) {
		return r.members[f.on].failSync()
	}},
	{"%[1]s is killed and its newest snapshot damaged", func(r *ring, f fault) (func() error, error) {
		m := r.members[f.on]
		m.Kill()
		return func() error { m.Kill(); return m.start("--rebuild") }, m.damageSnapshot()
	}},
	{"%[1]s has a clock that says 1970", func(r *ring, f fault) (func() error, error) {
		stopped := r.members[f.on].state + clockStopped
		return func() error { return os.RemoveAll(stopped) }, os.WriteFile(stopped, nil, 0o600)
	}},
	{"%s does not reach %s", func(r *ring, f fault) (func() error, error) {
		return r.network.Lose(f.on, f.other)
	}},
	{"%s and %s do not reach each other", func(r *ring, f fault) (func() error, error) {
		there, err := r.network.Lose(f.on, f.other)
		if err != nil {
			return nil, err
		}
		back, err := r.network.Lose(f.other, f.on)
		return func() error { return errors.Join(there(), back()) }, err
	}},
}

// drawFault draws what happens to one of some members, most of it while they rank.
func drawFault(rng *rand.Rand, members int, longest time.Duration) fault {
	f := fault{kind: rng.IntN(len(kinds)), on: rng.IntN(members)}
	f.other = (f.on + 1 + rng.IntN(members-1)) % members
	f.at, f.lasts = time.Duration(rng.Int64N(int64(time.Second))), time.Duration(rng.Int64N(int64(longest)))
	return f
}

func (f fault) String() string {
	name := func(place int) string { return fmt.Sprintf("box%d", place+1) }
	what := fmt.Sprintf(kinds[f.kind].name, name(f.on), name(f.other))
	return fmt.Sprintf("%s from %.1f to %.1f s", what, f.at.Seconds(), (f.at + f.lasts).Seconds())
}

// suffer lets the faults happen, and returns when all are mended and ranked is closed.
func (r *ring) suffer(ctx context.Context, faults []fault, ranked <-chan struct{}) error {
	type step struct {
		at time.Duration
		do func() error
	}
	var steps []step
	for _, f := range faults {
		var mend func() error
		steps = append(steps,
			step{f.at, func() (err error) { mend, err = kinds[f.kind].begin(r, f); return err }},
			step{f.at + f.lasts, func() error { return mend() }})
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	begun := time.Now()
	for _, s := range steps {
		if err := again.Sleep(ctx, time.Until(begun.Add(s.at))); err != nil {
			return err
		}
		if err := s.do(); err != nil {
			return err
		}
	}
	for {
		if err := r.revive(); err != nil {
			return err
		}
		select {
		case <-ranked:
			return nil
		case <-time.After(time.Second):
		}
	}
}
