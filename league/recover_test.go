package league

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/blind"
	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/identity"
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
	f := func(in *session, want string) {
		t.Helper()
		l := newLeague(t, 2, 2*time.Second)
		o, s := NewOperator(l.configs[0]), NewSearcher(l.configs[2])
		defer s.Stop()
		o.session = in
		s.line.longest = 5 * time.Second
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		err := s.ready(ctx, new(meeting), []*identity.Card{l.serve(o)})
		if f := (*failure)(nil); !errors.As(err, &f) || f.Who != "isp-a" || !strings.Contains(f.Why, want) {
			t.Errorf("got %v, want a failure of isp-a with %q", err, want)
		}
	}
	f(nil, "isp-a has left the round")
	f(new(session), "isp-a is not ready after")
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
	f(4001, "may ask for 4000 names", "refused messages: 1 (budget)")
}

// A partner that answers with points off the curve is left out, and not the one who is asked next.
// isp-b is the first whom isp-a asks, and the last whom isp-c asks.
func TestBadPointsBlamed(t *testing.T) {
	for _, victim := range []string{"isp-a", "isp-c"} {
		l := newLeague(t, 3, 15*time.Second)
		outcomes := l.run(func(i int, n node) node {
			return wrap(n, func(from identity.ID, q question, body []byte, r reply) reply {
				if i == 1 && from.Name == victim && q == askRaise && r.state == here {
					return told(bytes.Repeat([]byte{0xff}, len(body)-roundLength))
				}
				return r
			})
		})
		for _, i := range []int{0, 2} {
			if o := outcomes[i]; o.err != nil || strings.Join(o.With, " ") != name(2-i) {
				t.Errorf("bad points for %s: %s had a round with %v: %v", victim, name(i), o.With, o.err)
			}
		}
	}
}

// The journal knows of a round before a point leaves, and the key is gone before a link does.
func TestOrderOfRound(t *testing.T) {
	l := newLeague(t, 2, time.Minute)
	l.run(func(i int, n node) node {
		return wrap(n, func(_ identity.ID, q question, _ []byte, r reply) reply {
			if q == askRaise && r.state == here {
				if last, err := l.configs[1-i].Journal.Last(); err != nil || last == nil || !last.UnderWay {
					t.Errorf("%s sends points, and its journal has %v, %v", name(1-i), last, err)
				}
			}
			if q == askLinks && r.state == here && n.(*Operator).session.key != nil {
				t.Errorf("%s tells links, and still has its key", name(i))
			}
			return r
		})
	})
}
