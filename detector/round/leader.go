package round

import (
	"bytes"
	"encoding/gob"
	"fmt"
)

// Leads reports whether this member is the leader.
func (r *Ring) Leads() bool { return r.Self == r.Leader }

// SendLeader sends a message to the leader. The leader gets what each member sent, the others nothing of use.
func (r *Ring) SendLeader(message []byte) (in [][]byte, err error) {
	out := make([][]byte, max(1, r.Members))
	out[r.Leader] = message
	return r.Send(out)
}

// Collect tells the leader something. It returns what each member says to the leader, and nil to the others.
func Collect[T any](r *Ring, own T) ([]T, error) {
	if !r.Leads() {
		_, err := r.SendLeader(encode(own))
		return nil, err
	}
	in, err := r.SendLeader(nil)
	return decode(r, in, own, err)
}

// Announce returns the value of one member to all. The values of the others are ignored. A member that
// receives the value checks it.
func Announce[T any](r *Ring, from int, value T, check func(T) error) (T, error) {
	var message []byte
	if r.Self == from && !r.Alone() {
		message = encode(value)
	}
	in, err := r.SendAll(message)
	if err != nil || r.Self == from {
		return value, err
	}
	var told T
	if err := gob.NewDecoder(bytes.NewReader(in[from])).Decode(&told); err != nil {
		return told, fmt.Errorf("member %d: %w", from, err)
	}
	if err := check(told); err != nil {
		return told, fmt.Errorf("member %d: %w", from, err)
	}
	return told, nil
}
