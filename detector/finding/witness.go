package finding

import (
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Witness is the part that a host has in the abuse reports that name it as their destination. Known bots use it
// because that is how they became known.
type Witness uint8

// The parts. Of several, the greatest counts.
const (
	NoWitness Witness = iota
	Sinkhole          // a reporter's own server, which stands in for a C2 server
	Attacked          // the target of a reported attack, whose other clients are its users
)

// Witnesses has the hosts that are one.
type Witnesses map[flow.Pseudonym]Witness

// WitnessesOf returns the destinations of some reports.
func WitnessesOf(reports []wire.Report) Witnesses {
	all := Witnesses{}
	for i := range reports {
		r := &reports[i]
		part := Sinkhole
		if r.IsAttack {
			part = Attacked
		}
		if r.Destination != (flow.Pseudonym{}) {
			all[r.Destination] = max(all[r.Destination], part)
		}
	}
	return all
}
