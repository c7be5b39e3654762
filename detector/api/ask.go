package api

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"sync"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
)

// askTimeout bounds one question to another member.
const askTimeout = 10 * time.Second

// The longest answers that are read from another member.
const (
	maxShardBytes    = 1 << 30   // five million links
	maxHostBytes     = 16 << 20  // maxPeers and summedPeers take less than half of it
	maxContactsBytes = 128 << 20 // a case of a million hosts
)

// ask returns the whole answer of another member. One of more than most bytes is an error.
func (a *API) ask(ctx context.Context, m wire.Member, most int64, question string, of ...any) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	answer, err := a.detector.Ask(ctx, m, fmt.Appendf(nil, question, of...))
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(answer, most+1))
	if err != nil {
		return nil, err // a part of an answer is none
	}
	if int64(len(b)) > most {
		return nil, fmt.Errorf("answer of %s: more than %d bytes", m.Name, most)
	}
	return b, nil
}

// askFor returns the answer of another member that is a value in gob.
func askFor[T any](ctx context.Context, a *API, m wire.Member, most int64, question string, of ...any) (value T, err error) {
	answer, err := a.ask(ctx, m, most, question, of...)
	if err != nil {
		return value, err
	}
	err = gob.NewDecoder(bytes.NewReader(answer)).Decode(&value)
	return value, err
}

// askAll asks some members at the same time. It returns the answers, and the names of the members for
// which ask failed.
func askAll[T any](members []wire.Member, ask func(wire.Member) (T, error)) (answers []T, silent []string) {
	all := make([]T, len(members))
	errs := make([]error, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		asking.Go(func() { all[i], errs[i] = ask(m) })
	}
	asking.Wait()
	for i, m := range members {
		if errs[i] != nil {
			silent = append(silent, m.Name)
			continue
		}
		answers = append(answers, all[i])
	}
	return answers, silent
}

// otherMembers returns the members that ranked an epoch with this one.
func otherMembers(e *epoch.Epoch) (others []wire.Member) {
	for i, m := range e.Ring.Members {
		if i != e.Ring.Self {
			others = append(others, m)
		}
	}
	return others
}

// errDivision refuses a question for a part that the asker could not add to its own.
var errDivision = errors.New("it has an epoch in which the ring is divided differently")

// divisionOf returns a checksum of who owns which shard. While it stays the same, the parts of the members
// neither overlap nor leave a gap, even if one of them has published the next epoch already.
func divisionOf(e *epoch.Epoch) uint32 {
	sum := crc32.NewIEEE()
	_, _ = sum.Write(e.Ring.Owners)
	for _, m := range e.Ring.Members {
		_, _ = fmt.Fprintln(sum, m.Name)
	}
	return sum.Sum32()
}

// awaitEpoch returns the newest epoch, once it is that of a Close or a later one: members publish one
// after the other.
func (a *API) awaitEpoch(ctx context.Context, at uint64) (*epoch.Epoch, error) {
	for {
		if e, _ := a.detector.Epoch(); e != nil && e.Close >= at {
			return e, nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
}
