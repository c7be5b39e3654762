// Package round lets operators look for groups together within one process, with all messages
// of a league's round, for measuring. The hosts' own pseudonyms stand for their addresses.
package round

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/league"
)

// Operator is one of the operators.
type Operator struct {
	View   *graph.View // what its edge sees
	KindOf func(league.Host) league.Kind
}

// Outcome is what a round brought.
type Outcome struct {
	Groups [][]league.Group // by operator
	Told   []league.Told    // by operator
	Bytes  int              // that the searcher got
}

// Play plays a round. A seed is for the order in which customers are told.
func Play(rule league.Rule, operators []Operator, seed byte) (o Outcome, err error) {
	s, err := league.NewSearcher(league.Round{}, rule, len(operators))
	if err != nil {
		return o, err
	}
	sides, lists := make([]*league.Operator, len(operators)), make([]io.Reader, len(operators))
	for i, operator := range operators {
		if sides[i], err = operator.side(rule, seed+byte(i)); err != nil {
			return o, err
		}
		if lists[i], err = o.tell(func(w io.Writer) error { return sides[i].TellNames(w, names(sides[i]), [32]byte{}) }); err != nil {
			return o, err
		}
	}
	if err := s.TakeNames(lists); err != nil {
		return o, err
	}
	for i, side := range sides {
		if err := pass(func(w io.Writer) error { return s.TellKept(i, w) }, side.TakeKept); err != nil {
			return o, err
		}
		links, err := o.tell(side.TellLinks)
		if err != nil {
			return o, err
		}
		if err := s.TakeLinks(i, links); err != nil {
			return o, err
		}
		o.Told = append(o.Told, side.Told())
	}
	s.Search()
	for i, side := range sides {
		err := pass(func(w io.Writer) error { return s.TellGroups(i, w) }, func(r io.Reader) error {
			groups, err := side.TakeGroups(r)
			o.Groups = append(o.Groups, groups)
			return err
		})
		if err != nil {
			return o, err
		}
	}
	return o, nil
}

// side returns an operator's side of the round.
func (o Operator) side(rule league.Rule, seed byte) (side *league.Operator, err error) {
	err = pass(func(w io.Writer) error { return league.Choose(w, o.View, rule) }, func(part io.Reader) error {
		side, err = league.NewOperator(league.Round{}, rule, part, o.KindOf, [32]byte{seed})
		return err
	})
	return side, err
}

// names returns what collector/blind would: a name that follows from the host alone.
func names(o *league.Operator) []league.Name {
	names := make([]league.Name, o.Outside())
	for i := range names {
		p := o.OutsideHost(i).Pseudonym
		h := sha256.Sum256(p[:])
		names[i] = league.Name(h[:])
	}
	return names
}

// tell returns a message to the searcher.
func (o *Outcome) tell(tell func(io.Writer) error) (io.Reader, error) {
	b := new(bytes.Buffer)
	err := tell(b)
	o.Bytes += b.Len()
	return b, err
}

func pass(tell func(io.Writer) error, take func(io.Reader) error) error {
	var b bytes.Buffer
	if err := tell(&b); err != nil {
		return fmt.Errorf("tell: %w", err)
	}
	return take(&b)
}
