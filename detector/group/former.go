package group

import (
	"fmt"

	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// Config places a machine among the nodes that look for groups together.
//
// Deprecated: use [Together].
type Config struct {
	Input
	Self  int               // this node's number
	Nodes int               // how many nodes there are; 0 and 1 both mean this one alone
	Owner *[flow.Shards]int // the node of each shard; a node alone needs none
}

// Machine is one node's part of [Together], for a program that carries the messages.
//
// Deprecated: use [Together].
type Machine struct {
	self   int
	steps  *round.Steps
	result *Result
	done   bool
}

// Message is what one node tells all others in one round.
//
// Deprecated: use [Together].
type Message struct {
	From, Round int
	Payload     []byte // nobody changes it
}

// Event is what happened: a message came in or, if Message is nil, nothing did.
//
// Deprecated: use [Together].
type Event struct{ Message *Message }

// Ready is what the outside has to do after a step.
//
// Deprecated: use [Together].
type Ready struct {
	Send *Message // to deliver to every other node, at least once; nil for none
	More bool     // the next step needs no other message
	Done bool     // Result may be called
}

// NewMachine returns a machine that has sent nothing yet.
//
// Deprecated: use [Together].
func NewMachine(cfg Config) (*Machine, error) {
	ring := round.Ring{Self: cfg.Self, Members: cfg.Nodes}
	if cfg.Nodes <= 1 {
		ring.Self = 0
	} else {
		ring.Owner = *cfg.Owner
		if err := ring.Check(cfg.View.Owned); err != nil {
			return nil, fmt.Errorf("group: %w", err)
		}
	}
	result := new(Result)
	steps := round.NewSteps(ring, func(ring *round.Ring) (err error) {
		*result, err = Together(cfg.Input, ring)
		return err
	})
	return &Machine{self: ring.Self, steps: steps, result: result}, nil
}

// Step takes an event and goes on by at most one round. An error ends the search.
//
// Deprecated: use [Together].
func (m *Machine) Step(e Event) (r Ready, err error) {
	if e.Message != nil && !m.done {
		if err := m.hear(e.Message); err != nil {
			return r, fmt.Errorf("group: %w", err)
		}
	}
	if !m.done && m.steps.Ready() {
		n, out, done, err := m.steps.Next()
		if m.done = done; err != nil {
			return r, err
		}
		if len(out) > 1 {
			r.Send = &Message{From: m.self, Round: n, Payload: joinMessages(out)}
		}
		r.More = !done && m.steps.Ready()
	}
	r.Done = m.done
	return r, nil
}

// joinMessages returns a payload for all nodes: a block with the message for each.
func joinMessages(out [][]byte) (payload []byte) {
	for _, message := range out {
		payload = appendBlock(payload, func(b []byte) []byte { return append(b, message...) })
	}
	return payload
}

// hear takes this node's block of a message.
func (m *Machine) hear(message *Message) error {
	r := reader{rest: message.Payload}
	var own []byte
	for range m.self + 1 {
		own = r.block(1)
	}
	if r.failed {
		return fmt.Errorf("message of node %d: %w", message.From, errPayload)
	}
	return m.steps.Hear(message.From, message.Round, own)
}

// Result returns the groups. It panics before Ready.Done.
//
// Deprecated: use [Together].
func (m *Machine) Result() Result {
	if !m.done {
		panic("BUG: groups were asked for before the search was done")
	}
	return *m.result
}
