package notice

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

func (d *desk) wantWait(name, why string, hours float64) {
	d.t.Helper()
	if w := d.Customers[name].Current().Wait; w.For != why || w.Seconds != hours*3600 {
		d.t.Fatalf("hour %d: %s waits %v hours for %s, want %v for %s", d.hour, name, w.Seconds/3600, w.For, hours, why)
	}
}

func TestBotThatWasSeenOnceWaitsLongest(t *testing.T) {
	d := newDesk(t)
	d.list("a", contact("s", 1, 0))
	d.step(1, "a:infected@0")
	d.wantWait("a", api.WaitForUnknown, 84)
	d.step(84, "")
	d.step(85, "a:quiet@0")
}

// A computer that is off at night sends thousands of probes, and still pauses for longer than quiet_after.
func TestWaitIsTwiceTheLongestPause(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(0, "a:infected@0")
	d.wantWait("a", api.WaitForQuietAfter, 6)
	d.list("a", part(1, 5))
	d.step(5, "")
	d.wantWait("a", api.WaitForRate, 10)
	d.step(14, "")
	d.step(15, "a:quiet@5")
}

// The slices of one flood say nothing of when the next command comes.
func TestOneFloodTellsNoRate(t *testing.T) {
	p := Pace{Kind: "flood"}
	for minute := range 120 {
		p.see(begin.Add(time.Duration(minute)*time.Minute), 1_000_000, 24*time.Hour)
	}
	if got := p.needed(Rules{QuietAfter: 24 * time.Hour}); got != 0 {
		t.Errorf("got %v, want no silence to be enough", got)
	}
}

// A bot that scans and is rarely seen at its C2 server may only have stopped scanning.
func TestEachKindHasItsPace(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0), contact("s", 2, 0))
	d.step(0, "a:infected@0")
	d.step(20, "")
	d.view.Ended[Subject{"a", "c2"}] = Ending{By: ByDismissal}
	d.step(21, "a:quiet@0")
}

func TestUseOfTheBotnetsServerKeepsTheTicket(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(0, "a:infected@0")
	for hour := 1; hour < 200; hour++ {
		d.view.Traffic = map[Subject]time.Time{{"a", "c2"}: at(hour)}
		d.step(hour, "")
	}
	d.wantWait("a", api.WaitForServer, d.Customers["a"].Current().Wait.Seconds/3600)
	d.step(220, "a:quiet@0")
	d.view.Traffic[Subject{"a", "c2"}] = at(221)
	d.step(222, "") // it is no evidence
}

// Sampling shows bots at their C2 server from once to ten times a day. Half of them are cleaned after two weeks.
func TestRareBotsKeepTheirTickets(t *testing.T) {
	const networks, bots, hours, cleanedAfter = 10, 20, 30 * 24, 14 * 24
	rules := Rules{RemindAfter: 24 * time.Hour, QuietAfter: 24 * time.Hour, ForgetAfter: 720 * time.Hour, MaxPerHour: 1000}
	closed, early := 0, 0
	for seed := range uint64(networks) {
		rng := rand.New(rand.NewPCG(seed, 74))
		state, v := new(State), View{Holders: addresses{}, Hosts: map[string]Host{}, Watched: time.Hour}
		for hour := range hours {
			isInfected := map[string]bool{}
			for i := range bots {
				name, perDay := fmt.Sprint(i), float64(1+i/2)
				isInfected[name] = i%2 == 0 || hour < cleanedAfter
				if isInfected[name] && rng.Float64() < perDay/24 {
					v.Hosts[name] = Host{Score: 90, Findings: []score.Part{contact("s", 1, hour)}}
				}
			}
			v.Now = at(hour)
			for _, e := range state.Step(v, rules).Events {
				if e.Type == Quiet {
					closed++
				}
				if e.Type == Quiet && isInfected[e.Pseudonym] {
					early++
				}
			}
		}
	}
	if cleaned := networks * bots / 2; closed-early != cleaned || 50*early > closed {
		t.Errorf("%d tickets closed, %d of them while infected; want the %d cleaned ones, and at most 2 %% others", closed, early, cleaned)
	}
}
