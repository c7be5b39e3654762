package score

import (
	"bytes"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The scans of these tests are logged under the subscriber, and come from the address.
const nextHolder = 3

func logged(second uint32) []finding.Finding {
	f := sent(telnet, second)
	f.Flow.Translated, f.Flow.Public = true, host(address).Pseudonym
	return one(f)
}

// answer says for whom the flow of one second counts.
func answer(second uint32, customer int, proof flow.Proof) wire.Tenure {
	q := wire.Question{Host: nameOf(subscriber), Source: nameOf(address), At: second}
	t := wire.Tenure{Question: q, Subscriber: wire.Host{Host: host(customer)}, Proof: proof, OfSubscriber: true, From: heldFrom, Until: second}
	if proof == flow.Overdue {
		t.Presumed = wire.Host{Host: host(subscriber)}
	}
	return t
}

func (w line) wantMembers(want ...int) {
	w.t.Helper()
	x := w.known.Find(1)
	for i, m := range x.Members {
		if x.Hosts != len(want) || m.Host != host(want[i]) {
			w.t.Fatalf("got the members %+v of %d, want %v", x.Members, x.Hosts, want)
		}
	}
}

func TestFindingPassesToTheNextHolder(t *testing.T) {
	w := newLine(t)
	w.epoch(nil, logged(3500))
	l := w.epoch(nil, logged(3500), answer(3500, nextHolder, flow.Proven))
	w.wantRows(l, nextHolder)
	w.wantMembers(nextHolder)
	w.wantEnded(l, "2 scan attribution")
	if got := l.Of(host(subscriber).Pseudonym); got.Score != 0 {
		t.Errorf("the former holder has %+v, want nothing", got)
	}
	if got := w.known.Roster.Records; len(got) != 1 || got[0].Pseudonym != host(nextHolder).Pseudonym {
		t.Errorf("got the roster %+v, want only the next holder", got)
	}
}

// What a person has decided about one subscriber says nothing of the other.
func TestNextHolderInheritsNoDecision(t *testing.T) {
	w := newLine(t)
	w.epoch(nil, logged(3500))
	w.judge(wire.Verdict{Case: 1, Is: cases.Botnet})
	w.dismiss(subscriber, "scan")
	l := w.epoch(nil, logged(3500), answer(3500, nextHolder, flow.Proven))
	if w.wantRows(l, nextHolder); l.Infected[0].Parts[0].Reviewed {
		t.Error("the verdict has reviewed a subscriber that it did not show")
	}
}

// Release 0.6.0 took the dismissal of a ticket that had moved at the former holder.
func TestUpgradeKeepsAMovedDismissal(t *testing.T) {
	w := newLine(t)
	w.epoch(nil, logged(3500))
	w.dismiss(subscriber, "scan")
	if err := w.known.Restore(bytes.Replace(w.known.Save(), []byte(`,"HasTrails":true`), nil, 1)); err != nil {
		t.Fatal(err)
	}
	w.restart()
	w.wantRows(w.epoch(nil, logged(3500), answer(3500, nextHolder, flow.Proven)))
}

// The case waits for an hour until it ends, and must not name the former holder meanwhile.
func TestFindingPassesToAnExemptHolder(t *testing.T) {
	w := newLine(t)
	w.known.Rule(map[string]wire.Rules{"pop": {Exempt: map[string][]wire.Host{"scan": {{Host: host(nextHolder)}}}}})
	w.epoch(nil, logged(3500))
	w.wantRows(w.epoch(nil, logged(3500), answer(3500, nextHolder, flow.Proven)))
	w.wantMembers(nextHolder)
	if x := w.known.Find(1); x.Seen == w.At {
		t.Error("the case goes on")
	}
}

func TestFlowWithoutProof(t *testing.T) {
	w := newLine(t)
	l := w.epoch(nil, logged(3500), answer(3500, address, flow.Overdue))
	if w.wantRows(l, address); l.Infected[0].Parts[0].Flow.Public != "" {
		t.Errorf("got %+v, want the flow as its address has it", l.Infected[0].Parts[0].Flow)
	}
	w.dismiss(subscriber, "scan")
	w.wantRows(w.epoch(nil, logged(3500), answer(3500, address, flow.Overdue)))

	w = newLine(t)
	w.wantRows(w.epoch(nil, logged(3500), answer(3500, address, flow.Disputed)))
	if got := w.known.All(); len(got) > 0 {
		t.Errorf("got the cases %+v for a disputed flow, want none", got)
	}
}

// The rule has judged the sum, so that one flow of the next holder proves nothing, and does not acquit the bot.
func TestBotKeepsItsFinding(t *testing.T) {
	for _, last := range []wire.Tenure{answer(3900, nextHolder, flow.Proven), answer(3900, address, flow.Overdue), answer(3900, address, flow.Disputed)} {
		w := newLine(t)
		for second := uint32(3400); second <= 3800; second += 50 {
			w.epoch(nil, logged(second))
		}
		l := w.epoch(nil, logged(3900), last)
		w.wantRows(l, subscriber)
		w.wantMembers(subscriber)
		if got := l.Infected[0].Parts[0].Flow.Time.Unix(); got != 3800 || len(w.Trails) > 5 {
			t.Errorf("got the flow of %d and a trail of %d, want the last own flow and at most 5", got, len(w.Trails))
		}
	}
}

// The former holder comes back, and is a bot too.
func TestFindingOfTwoHolders(t *testing.T) {
	w := newLine(t)
	w.epoch(nil, logged(3500), answer(3500, nextHolder, flow.Proven))
	w.wantRows(w.epoch(nil, logged(3900), answer(3500, nextHolder, flow.Proven)), subscriber, nextHolder)
	w.wantMembers(subscriber, nextHolder)
}

// On the first day, the flows from before a session's first record are never proven.
func TestOverdueFlowOfAnAddress(t *testing.T) {
	overdue := tenure()
	overdue.Subscriber, overdue.Presumed, overdue.Proof = wire.Host{Host: host(address)}, overdue.Subscriber, flow.Overdue
	w := newLine(t)
	w.wantRows(w.epoch(one(sent(telnet, 3500)), nil, overdue), address)
	w.wantRows(w.epoch(one(sent(telnet, 3500)), logged(3900), overdue), subscriber)
	w.wantMembers(subscriber)
}
