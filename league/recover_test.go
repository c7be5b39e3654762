package league

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/blind"
	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/peer"
)

// text returns what a reply says.
func (r reply) text() string {
	var b strings.Builder
	if r.tell != nil {
		_ = r.tell(&b)
	}
	return b.String()
}

// serve lets the first operator answer until the test ends, and returns its card.
func (l *league) serve(o *Operator) *identity.Card {
	served := make(chan error)
	go func() { served <- o.Serve(l.listeners[0]) }()
	l.Cleanup(func() { o.Stop(); <-served })
	return l.cards(0)[0]
}

func (l *league) cards(member int) []*identity.Card {
	cards, err := l.configs[member].Cards()
	if err != nil {
		l.Fatal(err)
	}
	return cards
}

// greet lets an operator of some release greet a searcher.
func (l *league) greet(s *Searcher, operator, release int) reply {
	g := newGreeting(l.cards(operator), joint.Usual, 64, "start")
	g.Release = release
	text, err := json.Marshal(g)
	if err != nil {
		l.Fatal(err)
	}
	return s.answer(operatorID(name(operator)), askGreet, text)
}

// An operator that answers and never gets ready is given up like a silent one. systemd starts a
// killed one again sooner than the others lose patience, and then it knows of no round.
func TestNeverReady(t *testing.T) {
	peer.Slow(t, "waits for partners that fail")
	f := func(in *session, patience, longest time.Duration, want string) {
		t.Helper()
		l := newLeague(t, 2, patience)
		o, s := NewOperator(l.configs[0]), NewSearcher(l.configs[2])
		defer s.Stop()
		o.session = in
		s.line.longest = longest
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := s.ready(ctx, new(meeting), []*identity.Card{l.serve(o)})
		if f := (*failure)(nil); !errors.As(err, &f) || f.Who != "isp-a" || !strings.Contains(f.Why, want) {
			t.Errorf("got %v, want a failure of isp-a with %q", err, want)
		}
	}
	f(nil, 5*time.Second, time.Minute, "isp-a has left the round")
	f(new(session), time.Minute, 3*time.Second, "isp-a is not ready after")
}

// An operator that died before it heard why it was left out is welcome in the next night.
func TestOldRefusal(t *testing.T) {
	l := newLeague(t, 2, 500*time.Millisecond)
	s := NewSearcher(l.configs[2])
	defer s.Stop()
	s.cfg.Wait = 0
	l.greet(s, 0, Release)
	s.begin(t.Context(), l.cards(2))
	time.Sleep(2 * s.cfg.Patience)
	s.begin(t.Context(), l.cards(2))
	if r := l.greet(s, 0, Release); r.state != later {
		t.Errorf("got state %d, %q, want it to wait for the others", r.state, r.text())
	}
}

// The searcher reads the messages, so its release counts, whatever most operators have.
func TestOtherRelease(t *testing.T) {
	l := newLeague(t, 5, time.Minute)
	s := NewSearcher(l.configs[5])
	defer s.Stop()
	for i, ahead := range []int{0, 0, 1, 1, 1} {
		l.greet(s, i, Release+ahead)
	}
	if m := s.begin(t.Context(), l.cards(5)); m == nil || strings.Join(m.Members, " ") != "isp-a isp-b" {
		t.Fatalf("got %+v, want a round of isp-a and isp-b", m)
	}
	if r := l.greet(s, 2, Release+1); r.state != refused || !strings.Contains(r.text(), "upgrade the older one") {
		t.Errorf("got state %d, %q", r.state, r.text())
	}
}

// Points off the curve and more names than allowed are refused with one line, and counted.
func TestRaiseRefused(t *testing.T) {
	l := newLeague(t, 2, time.Minute)
	l.configs[0].Names = 4_000
	f := func(points int, want, counted string) {
		t.Helper()
		o := NewOperator(l.configs[0])
		defer o.Stop()
		o.session = &session{members: l.cards(0)[1:2], key: blind.NewKey(), raised: map[string]int{}, refused: map[string]*joint.Fault{}}
		m := &member{Operator: o, session: o.session, report: &Report{With: []string{"isp-b"}, Searcher: "cert"}}
		body := append(make([]byte, roundLength), bytes.Repeat([]byte{0xff}, points*blind.PointSize)...)
		r := o.answer(operatorID("isp-b"), askRaise, body)
		if r.state == here && r.tell(io.Discard) != nil { // who is broken off asks again
			r = o.answer(operatorID("isp-b"), askRaise, body)
		}
		if m.leave(); r.state != refused || !strings.Contains(r.text(), want) || !strings.Contains(m.report.String(), counted) {
			t.Errorf("%d points: got state %d, %q, %q, want %q, %q", points, r.state, r.text(), m.report, want, counted)
		}
	}
	f(3, "not a point", "refused messages: 1 (point)")
	f(4001, "may request 4000 tokens", "refused messages: 1 (budget)")
}

// A partner that answers with points off the curve is left out, and not the one who is asked next.
// isp-b is the first whom isp-a asks, and the last whom isp-c asks.
func TestBadPointsBlamed(t *testing.T) {
	peer.Slow(t, "waits for partners that fail")
	for _, victim := range []string{"isp-a", "isp-c"} {
		l := newLeague(t, 3, 15*time.Second).shrink()
		outcomes := l.run(func(i int, n node) node {
			return wrap(n, func(from identity.ID, q question, body []byte, r reply) reply {
				if i == 1 && from.Name == victim && q == askRaise && r.state == here {
					return told(bytes.Repeat([]byte{0xff}, len(body)-roundLength))
				}
				return r
			})
		})
		if log := l.log.String(); !strings.Contains(log, "isp-b sent a value that is not a point") {
			t.Errorf("bad points for %s: nobody says so:\n%s", victim, log)
		}
		if lines := l.audited(int(victim[4] - 'a')); !strings.Contains(lines[0], "1 (point)") {
			t.Errorf("bad points for %s are not counted: %s", victim, lines[0])
		}
		for _, i := range []int{0, 2} {
			if o := outcomes[i]; o.err != nil || strings.Join(o.With, " ") != name(2-i) {
				t.Errorf("bad points for %s: %s had a round with %v: %v", victim, name(i), o.With, o.err)
			}
		}
	}
}

// The journal knows of a round before a point leaves, and the key is gone before a link does.
func TestOrderOfRound(t *testing.T) {
	l := newLeague(t, 2, time.Minute).shrink()
	outcomes := l.run(func(i int, n node) node {
		return wrap(n, func(_ identity.ID, q question, _ []byte, r reply) reply {
			if q == askRaise && r.state == here {
				if last, err := l.configs[1-i].Journal.Last(); err != nil || last == nil || !last.UnderWay {
					t.Errorf("%s sends points, and its journal has %v, %v", name(1-i), last, err)
				}
			}
			if q == askLinks && r.state == here && n.(*Operator).key() != nil {
				t.Errorf("%s tells links, and still has its key", name(i))
			}
			return r
		})
	})
	for i, o := range outcomes {
		if o.err != nil || i < 2 && o.Told.Names == 0 {
			t.Errorf("member %d: told %+v, %v", i, o.Told, o.err)
		}
	}
}

// An operator that tells its names drop by drop is given up.
func TestDropByDrop(t *testing.T) {
	peer.Slow(t, "waits for partners that fail")
	l := newLeague(t, 2, time.Minute)
	o, s := NewOperator(l.configs[0]), NewSearcher(l.configs[2])
	defer s.Stop()
	wrap(o, func(identity.ID, question, []byte, reply) reply {
		return reply{here, func(w io.Writer) (err error) {
			for ; err == nil; time.Sleep(50 * time.Millisecond) {
				_, err = w.Write([]byte{1})
			}
			return err
		}}
	})
	s.line.longest = 3 * time.Second
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	names := &message{ctx: ctx, line: s.line, to: l.serve(o), ask: askNames}
	defer names.Close()
	_, err := io.Copy(io.Discard, names)
	if f := (*failure)(nil); !errors.As(err, &f) || f.Who != "isp-a" {
		t.Errorf("got %v, want a failure of isp-a", err)
	}
}

// When one of two operators fails, the searcher says so and does not wait for ever.
func TestTooFewLeft(t *testing.T) {
	peer.Slow(t, "waits for partners that fail")
	l := newLeague(t, 2, 5*time.Second).shrink()
	l.configs[2].Wait = 5 * time.Second
	l.configs[1].Detector = brokenDetector{}
	outcomes := l.run(nil)
	last, err := l.configs[2].Journal.Last()
	if err != nil || last == nil || !strings.Contains(last.Failed, "no graph today") || !strings.Contains(fmt.Sprint(outcomes[2].err), "too few operators") {
		t.Errorf("the searcher ends with %v, and remembers %v, %v", outcomes[2].err, last, err)
	}
}

type brokenDetector struct{ Detector }

func (brokenDetector) Choose(context.Context, joint.Rule) (io.ReadCloser, error) {
	return nil, errors.New("no graph today")
}

// Nothing is told while the audit file is broken, and a round that lacks its line gets it afterwards.
func TestBrokenAudit(t *testing.T) {
	l := newLeague(t, 2, time.Minute)
	j := l.configs[0].Journal
	m := &member{Operator: NewOperator(l.configs[0]), report: &Report{With: []string{"isp-b"}, Searcher: "cert"}}
	defer m.Stop()
	refuses := func() {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := m.Round(ctx); err == nil || !strings.Contains(err.Error(), "audit file") {
			t.Errorf("got %v, want no round without an audit file", err)
		}
	}
	if err := os.WriteFile(j.Audit, []byte("garbage\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	refuses()
	if err := m.note(joint.Told{Names: 77}); err != nil { // it broke within a round
		t.Fatal(err)
	}
	refuses()
	if err := errors.Join(os.Remove(j.Audit), j.Ready()); err != nil {
		t.Fatal(err)
	}
	if lines := l.audited(0); len(lines) != 1 || !strings.Contains(lines[0], "at most: 77 outside hosts") || !strings.Contains(lines[0], "computed 100,000 tokens for isp-b") {
		t.Errorf("got %q", lines)
	}
}

// A request of another round is refused and counted.
func TestStrayRequest(t *testing.T) {
	l := newLeague(t, 2, time.Minute)
	m := &member{Operator: NewOperator(l.configs[0]), session: &session{round: joint.Round{1}}, report: new(Report)}
	defer m.Stop()
	m.Operator.session = m.session
	r := m.answer(operatorID("isp-b"), askRaise, make([]byte, roundLength))
	if m.leave(); r.state != over || m.report.Refused[joint.OtherRound] != 1 || !strings.Contains(l.log.String(), "another round") {
		t.Errorf("got state %d, refused %v, log %s", r.state, m.report.Refused, l.log.String())
	}
}
