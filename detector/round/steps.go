package round

import (
	"errors"
	"fmt"
	"iter"
	"runtime"
)

// Steps runs a function that speaks in rounds a round at a time, for a program that
// carries the messages itself. It is not safe for concurrent use.
type Steps struct {
	next func() ([][]byte, bool)
	mail *mail
}

// mail is what Steps and the function share, so that the function ends when nobody has
// the Steps any more.
type mail struct {
	self, members int
	round         int         // whose messages are waited for
	in            [2][][]byte // by member: those of this round, and of the next one
	err           error       // of the function
}

var errLeft = errors.New("nobody carries messages any more")

// NewSteps returns the steps of f, which gets a ring like the given one that exchanges
// messages by them.
func NewSteps(ring Ring, f func(*Ring) error) *Steps {
	ring.Members = max(1, ring.Members)
	m := &mail{self: ring.Self, members: ring.Members, round: -1}
	m.in = [2][][]byte{make([][]byte, ring.Members), make([][]byte, ring.Members)}
	next, stop := iter.Pull(func(yield func([][]byte) bool) {
		ring.Exchange = func(out [][]byte) ([][]byte, error) {
			if !yield(out) {
				return nil, errLeft
			}
			in := m.in[0]
			m.in = [2][][]byte{m.in[1], make([][]byte, len(in))}
			return in, nil
		}
		m.err = f(&ring)
	})
	s := &Steps{next, m}
	runtime.AddCleanup(s, func(stop func()) { stop() }, stop)
	return s
}

// Hear takes a message. One of a past round, or that comes again, is ignored.
func (s *Steps) Hear(from, round int, message []byte) error {
	m := s.mail
	now := max(0, m.round)
	if from < 0 || from >= m.members || from == m.self || round > now+1 {
		return fmt.Errorf("message of round %d from member %d of %d: member %d is in round %d", round, from, m.members, m.self, now)
	}
	if round >= now && m.in[round-now][from] == nil {
		m.in[round-now][from] = append([]byte{}, message...) // never nil
	}
	return nil
}

// Ready reports whether Next can go on: all messages that it waits for are there.
func (s *Steps) Ready() bool {
	for from, message := range s.mail.in[0] {
		if message == nil && from != s.mail.self && s.mail.round >= 0 {
			return false
		}
	}
	return true
}

// Next goes on to the next round, whose number it returns with what this member tells
// each other one. It is done when the function has returned, with its error.
func (s *Steps) Next() (round int, out [][]byte, done bool, err error) {
	out, more := s.next()
	s.mail.round++
	return s.mail.round, out, !more, s.mail.err
}

// Walk lets the members of a ring that are all in this process do their rounds, one
// after the other, until all are done.
func Walk(members []*Steps) error {
	for {
		sent, n, ended := make([][][]byte, len(members)), 0, 0
		for i, m := range members {
			var done bool
			var err error
			if n, sent[i], done, err = m.Next(); err != nil {
				return fmt.Errorf("member %d: %w", i, err)
			}
			if done {
				ended++
			}
		}
		if ended == len(members) {
			return nil
		}
		if ended > 0 {
			return fmt.Errorf("%d of %d members are done after %d rounds", ended, len(members), n)
		}
		for from, out := range sent {
			for to, message := range out {
				if to != from {
					if err := members[to].Hear(from, n, message); err != nil {
						return err
					}
				}
			}
		}
	}
}
