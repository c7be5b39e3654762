package cases

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// customerName returns the name of a customer in a generation of the keys.
func customerName(i int, g flow.Generation) wire.Name {
	return wire.Name{Pseudonym: flow.Pseudonym{byte(i), byte(g)}, Generation: g}
}

// enter replays decisions as the next ones of the log.
func (d *desk) enter(all ...wire.Control) {
	last := max(d.Judged, d.DismissedAt, d.CleanedAt, d.WalledAt)
	decisions := make([]wire.Decision, len(all))
	for i, what := range all {
		decisions[i] = wire.Decision{At: last + 1 + uint64(i), Since: d.At, What: what}
	}
	d.Replay(decisions, nil)
}

// wantCleanups checks the time of a host's cleanup, and those of all undone ones: "10 [30 20]".
func (d *desk) wantCleanups(host wire.Name, want string) {
	d.t.Helper()
	var undone []uint32
	for _, past := range d.PastCleanups {
		if past.Undone {
			undone = append(undone, past.Time)
		}
	}
	counting, _ := d.CleanupOf(host.Pseudonym)
	if got := fmt.Sprint(counting.Time, undone); got != want {
		d.t.Errorf("got the cleanup and the undone ones %s, want %s", got, want)
	}
}

func TestUndoCleanup(t *testing.T) {
	alice := customerName(1, 1)
	clean := func(at uint32) wire.Control { return wire.Cleanup{Host: alice, Time: at} }
	undo := func(at uint32) wire.Control { return wire.CleanupUndo{Host: alice, Time: at} }
	f := func(what, want string, decisions ...wire.Control) {
		t.Run(what, func(t *testing.T) {
			d := &desk{New(day), t}
			for _, decision := range decisions {
				d.enter(decision)
				d.step(1)
			}
			d.wantCleanups(alice, want)
			d.step(CleanupDays * day)
			d.wantCleanups(alice, "0 []")
		})
	}
	f("the only one", "0 [10]", clean(10), undo(10))
	f("the one before counts again", "10 [30 20]", clean(10), clean(20), clean(30), undo(30), undo(20))
	f("a wrong time is corrected", "10 [20]", clean(20), clean(10), undo(20))
	f("recorded again", "10 []", clean(10), undo(10), clean(10))
	f("a repeated request is one cleanup", "0 [10]", clean(10), clean(10), undo(10))
	f("two nodes undo the same", "10 [20]", clean(10), clean(20), undo(20), undo(20))
	f("a new one overtakes the undo", "20 [10]", clean(10), clean(20), undo(10))
}

// The key holder records a cleanup under each name of the customer, and one undo is for all.
func TestUndoCleanupAcrossARotation(t *testing.T) {
	d := &desk{New(day), t}
	before, now := customerName(1, 1), customerName(1, 2)
	d.enter(wire.Cleanup{Host: before, Time: 10}, wire.Cleanup{Host: before, Time: 20}, wire.Cleanup{Host: now, Time: 20})
	d.enter(wire.CleanupUndo{Host: now, Time: 20})
	d.Rename(map[wire.Name]wire.Name{before: now})
	d.wantCleanups(now, "10 [20]")
	d.enter(wire.CleanupUndo{Host: before, Time: 10})
	d.wantCleanups(now, "0 [20 10]")
}

func TestPastCleanupsAreBounded(t *testing.T) {
	f := func(ofOthers, want int) {
		t.Helper()
		var presses []wire.Control
		for at := range uint32(2 * maxPastCleanups) {
			presses = append(presses, wire.Cleanup{Host: customerName(1, 1), Time: 1 + at})
		}
		d := &desk{New(day), t}
		d.PastCleanups = make([]PastCleanup, ofOthers)
		d.enter(presses...)
		if got := len(d.PastCleanups) - ofOthers; got != want {
			t.Errorf("beside %d of others: got %d past cleanups, want %d", ofOthers, got, want)
		}
	}
	f(0, maxPastCleanups)
	f(MaxCleanups, 1)
}

// wall makes these the hosts in the garden.
func (d *desk) wall(hosts ...wire.Name) { d.enter(d.GardenChange(hosts)) }

func (d *desk) wantStay(host wire.Name, from, to flow.Slice) {
	d.t.Helper()
	if got, ok := d.StayOf(host.Pseudonym); got.From != from || got.To != to || ok != (from > 0) {
		d.t.Errorf("slice %d: got the stay %d to %d, %t; want %d to %d", d.At, got.From, got.To, ok, from, to)
	}
}

func TestStays(t *testing.T) {
	d := &desk{New(day), t}
	alice, bob := customerName(1, 1), customerName(2, 1)
	d.wall(alice, bob)
	d.step(1)
	d.wall(bob)
	d.wantStay(alice, 1, 2)
	d.step(1)
	d.wall(alice, bob)
	d.wantStay(alice, 1, 0)
	d.wall(bob)
	d.step(stayDays * day)
	d.wantStay(alice, 1, 3)
	d.step(1)
	d.wantStay(alice, 0, 0)
	d.wantStay(bob, 1, 0)

	renamed := customerName(2, 2)
	d.wall(renamed) // the desk has the new key before the cases have the new names
	d.Rename(map[wire.Name]wire.Name{bob: renamed})
	d.wantStay(renamed, 1, 0)
	if change := d.GardenChange([]wire.Name{bob}); change.Len() > 0 {
		t.Errorf("the former name changes the garden: %+v", change)
	}
	if got := binary.Size(Stay{}); got != 25 {
		t.Errorf("got stored rows of %d bytes, want 25", got)
	}
}

func TestTooManyStays(t *testing.T) {
	c := New(day)
	for i := range uint32(maxStays + 1) {
		s := Stay{From: 1, To: flow.Slice(min(i, 2))}
		binary.BigEndian.PutUint32(s.Host.Pseudonym[:], i)
		c.Stays = append(c.Stays, s)
	}
	walled, releasedFirst := c.Stays[0].Host, c.Stays[1].Host
	c.Step(2, nil, nil)
	d := &desk{c, t}
	d.wantStay(walled, 1, 0)
	d.wantStay(releasedFirst, 0, 0)
}

func TestDecisionsOfANewLog(t *testing.T) {
	d := &desk{New(day), t}
	d.Judged, d.DismissedAt, d.CleanedAt, d.WalledAt = 3, 4, 5, 6
	d.Rewind(3)
	if got := fmt.Sprint(d.Judged, d.DismissedAt, d.CleanedAt, d.WalledAt); got != "3 0 0 0" {
		t.Errorf("got the cursors %s, want 3 0 0 0", got)
	}
}

func randomDecision(rng *rand.Rand) wire.Control {
	host, at := customerName(rng.IntN(6), 1), 1+rng.Uint32N(3)
	all := []wire.Control{
		wire.Verdict{Case: 1, Is: []string{Botnet, Open}[rng.IntN(2)]},
		wire.Dismissal{Host: host, Kind: []string{"scan", "c2"}[rng.IntN(2)], Days: 1, Undo: rng.IntN(3) == 0},
		wire.Cleanup{Host: host, Time: at},
		wire.CleanupUndo{Host: host, Time: at},
		wire.Garden{Walled: []wire.Name{host}},
		wire.Garden{Released: []wire.Name{host}},
	}
	return all[rng.IntN(len(all))]
}

// It does not matter in which portions the cases get the decisions, or how often. A reader's copy gets none.
func TestReplayInPortions(t *testing.T) {
	seed := peer.Seed(t)
	rng := rand.New(rand.NewPCG(seed, 0))
	begin := New(day)
	begin.Step(1, []Group{campaign("abcdex")}, nil)
	stepwise := begin
	var log []wire.Decision
	for at := range uint64(100) {
		log = append(log, wire.Decision{At: at + 1, Since: 1, What: randomDecision(rng)})
		reader, saved := stepwise, stepwise.Save()
		stepwise = stepwise.Copy()
		stepwise.Replay(log, nil)
		atOnce := begin.Copy()
		atOnce.Replay(log, nil)
		if got, want := stepwise.Save(), atOnce.Save(); !bytes.Equal(got, want) {
			t.Fatalf("seed %d, %d decisions: got %s, want %s", seed, len(log), got, want)
		}
		if !bytes.Equal(reader.Save(), saved) {
			t.Fatalf("seed %d: %+v has changed a reader's cases", seed, log[at])
		}
	}
}
