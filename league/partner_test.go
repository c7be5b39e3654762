package league

import (
	"bytes"
	"context"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/blind"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/peer"
)

// checkLeftOut checks that all operators but one ended a round with each other.
func (l *league) checkLeftOut(outcomes []outcome, culprit int, says string) {
	l.Helper()
	for i, o := range outcomes[:len(l.detectors)] {
		if i != culprit && (o.err != nil || len(o.With) != len(l.detectors)-2 || strings.Contains(strings.Join(o.With, " "), name(culprit))) {
			l.Errorf("%s had a round with %v: %v; want one with all but %s", name(i), o.With, o.err, name(culprit))
		}
	}
	if !strings.Contains(l.log.String(), says) {
		l.Errorf("nobody says %q", says)
	}
}

// leftOut plays a round of three in which isp-b changes its answers, and must be left out.
func leftOut(t *testing.T, says string, change func(q question, r reply) reply) {
	l := newLeague(t, 3, time.Minute).shrink()
	outcomes := l.run(func(i int, n node) node {
		if i != 1 {
			return n
		}
		return wrap(n, func(_ identity.ID, q question, _ []byte, r reply) reply { return change(q, r) })
	})
	l.checkLeftOut(outcomes, 1, says)
}

// A partner that has its own names and puts the others off is left out, not those who wait for it.
func TestPartnerPutsOff(t *testing.T) {
	peer.Slow(t, "waits for partners that fail")
	leftOut(t, "isp-b delays computing tokens", func(q question, r reply) reply {
		if q == askRaise && r.state == here {
			return say(later, "busy")
		}
		return r
	})
}

// One wrong digest does not end the round for those who agree.
func TestPartnerWithOtherDigest(t *testing.T) {
	peer.Slow(t, "takes a round")
	leftOut(t, "isp-b is left out: its tokens for the test hosts differ from those of 2 of 3", func(q question, r reply) reply {
		if q != askNames || r.state != here {
			return r
		}
		names := []byte(r.text())
		names[roundLength+1] ^= 1
		return told(names)
	})
}

// An operator whose partner begins to answer and never ends gives up by itself, and names that partner.
func TestPartnerStalls(t *testing.T) {
	l := newLeague(t, 2, time.Hour).shrink()
	slow, o := NewOperator(l.configs[0]), NewOperator(l.configs[1])
	defer o.Stop()
	wrap(slow, func(identity.ID, question, []byte, reply) reply {
		return reply{here, func(io.Writer) error { <-t.Context().Done(); return nil }}
	})
	known, err := newHosts(o.cfg)
	if err != nil {
		t.Fatal(err)
	}
	m := &member{Operator: o, hosts: known, session: &session{key: blind.NewKey(), members: []*identity.Card{l.serve(slow)}}}
	if err := m.choose(t.Context()); err != nil {
		t.Fatal(err)
	}
	o.naming = 0 // any wait is half of that
	err = m.name(t.Context(), time.Now().Add(300*time.Millisecond))
	if f, ok := err.(*failure); !ok || f.Who != "isp-a" || !strings.Contains(f.Why, "too slow") {
		t.Errorf("got %v, want a failure of isp-a", err)
	}
}

func TestSlowestPartner(t *testing.T) {
	f := func(b, c time.Duration, want string) {
		t.Helper()
		w := waits{sum: map[string]time.Duration{"isp-b": b * time.Hour, "isp-c": c * time.Hour}}
		if got := w.blame("isp-a", longestNaming); got.Who != want {
			t.Errorf("waited %d h for isp-b, %d h for isp-c: got %v, want a failure of %s", b, c, got, want)
		}
	}
	f(1, 10, "isp-c")
	f(14, 6, "isp-b")
	f(2, 3, "isp-a")
}

// An operator that ends a round and blames nobody is left out itself.
func TestGivingUpWithoutReason(t *testing.T) {
	m := &meeting{plan: plan{Members: []string{"isp-a", "isp-b"}}}
	m.ctx, m.stop = context.WithCancelCause(t.Context())
	m.answer("isp-b", askGiveUp, append(m.round[:], `{"who": "", "why": "sorry"}`...))
	if f, ok := context.Cause(m.ctx).(*failure); !ok || f.Who != "isp-b" {
		t.Errorf("got %#v, want a failure of isp-b", context.Cause(m.ctx))
	}
}

// A partner's budget lasts for a day: neither a new round nor a restart renews it.
func TestBudgetOfDay(t *testing.T) {
	l := newLeague(t, 2, time.Minute)
	l.configs[0].Names = 5
	f := func(at string, names int, want state) {
		t.Helper()
		now, err := time.Parse(time.RFC3339, at)
		if err != nil {
			t.Fatal(err)
		}
		o := NewOperator(l.configs[0])
		defer o.Stop()
		spent, err := o.cfg.Journal.budget(now)
		if err != nil {
			t.Fatal(err)
		}
		o.session = newSession([roundLength]byte{}, spent)
		o.session.members = l.cards(0)[1:2]
		if r := o.answer(operatorID("isp-b"), askRaise, make([]byte, roundLength+names*blind.PointSize)); r.state != want {
			t.Errorf("%s, %d names: got state %d, want %d", at, names, r.state, want)
		}
	}
	f("2026-03-01T03:00:00Z", 3, here)
	f("2026-03-01T03:10:00Z", 3, refused)
	f("2026-03-01T04:00:00Z", 2, here)
	f("2026-03-02T00:30:00+01:00", 1, refused)
	f("2026-03-02T03:00:00Z", 5, here)

	path := filepath.Join(l.configs[0].Journal.Dir, budgetName)
	if err := os.WriteFile(path, bytes.Repeat([]byte{0}, 9), 0o600); err != nil {
		t.Fatal(err)
	}
	o := NewOperator(l.configs[0])
	defer o.Stop()
	if _, err := o.Round(t.Context()); err == nil || !strings.Contains(err.Error(), path) {
		t.Errorf("with a damaged count: got %v, want no round", err)
	}
}

// The searcher leaves out who tells more than fits into its memory.
func TestPartnerTooLarge(t *testing.T) {
	peer.Slow(t, "takes a round")
	l := newLeague(t, 3, time.Minute).shrink()
	large := *l.internet
	large.links = nil
	for i := range 100 * 100 { // 100 customers who all talk with each other, and with 6 hosts outside
		large.links = append(large.links, [2]netip.Addr{customer(1, i/100), customer(1, i%100)})
		if i%100 < 6 {
			large.links = append(large.links, [2]netip.Addr{customer(1, i/100), outside(i/1000*6 + i%100)})
		}
	}
	l.sees(1, &large)
	l.configs[3].Memory = 300_000
	l.checkLeftOut(l.run(nil), 1, "isp-b is left out: the search needs more than")
}
