package api

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/beacon"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// HostBeat says that a host calls another on a clock, or is called. Many harmless programs
// do that: it is no alarm.
type HostBeat struct {
	Peer          string  `json:"peer"`  // pseudonym
	Calls         bool    `json:"calls"` // the host calls the peer, else the peer calls it
	Port          uint16  `json:"port"`
	Proto         uint8   `json:"proto"`
	PeriodSeconds float64 `json:"period_seconds"`
	Jitter        float64 `json:"jitter"`   // standard deviation of the pauses, as a share of their mean
	Strength      float64 `json:"strength"` // how clearly it is a beacon, 0 to 1
	Score         float64 `json:"score"`    // the former name of Strength
	Says          string  `json:"says"`     // "every 20 min ± 3 %"
}

const (
	mostBeats = 10
	lookedAt  = 10_000 // peers of a host
)

// clock is the access chain of a pair that recurs.
type clock struct {
	Chain chainState
	// MayBeacon says that the chain is a beacon if it is its caller's only one. More chains only lower its score.
	MayBeacon bool
}

// chainState is a chain that can be sent. Decoding refuses one that no calls lead to.
type chainState struct{ chain.State }

// MarshalBinary implements [encoding.BinaryMarshaler].
func (s chainState) MarshalBinary() ([]byte, error) { return s.AppendBinary(nil) }

// clockOf returns the clock of a link from x to a peer, nil if the pair does not recur.
func clockOf(v *graph.View, x, peer graph.Vertex, l graph.Link) *clock {
	if !l.Chain.Recurs() {
		return nil
	}
	c := graph.Chain{Caller: x, Server: peer, Port: l.Port, Proto: l.Proto, State: l.Chain}
	if !l.Called {
		c.Caller, c.Server = peer, x
	}
	alone := beacon.Singles(v, []graph.Chain{c})
	return &clock{Chain: chainState{l.Chain}, MayBeacon: len(alone) > 0}
}

// beatingPair is a pair with a clear clock.
type beatingPair struct {
	pair
	beat           chain.Beat
	client, server flow.Host
}

// beats returns the clocks of a host's pairs as they are now, the surest first.
func beats(host flow.Host, pairs []pair) []HostBeat {
	beating := beatingPairs(host, first(lookedAt, pairs))
	slices.SortFunc(beating, func(a, b beatingPair) int {
		return cmp.Or(cmp.Compare(b.beat.Score, a.beat.Score), a.client.Compare(b.client), a.server.Compare(b.server))
	})
	found := []HostBeat{}
	for _, p := range first(mostBeats, beating) {
		b := p.beat
		found = append(found, HostBeat{
			Peer: p.Peer.Pseudonym.Text(p.Generation), Calls: p.Called, Port: p.Port, Proto: p.Proto,
			PeriodSeconds: b.Pause, Jitter: b.Jitter, Strength: b.Score, Score: b.Score, Says: finding.Every(b.Pause, b.Jitter),
		})
	}
	return found
}

// beatingPairs returns the pairs that [beacon.Singles] would find in a view that had them all.
func beatingPairs(host flow.Host, pairs []pair) (beating []beatingPair) {
	var hostIsOn chain.Hours
	for _, p := range pairs {
		if p.Clock != nil && p.Called {
			hostIsOn |= p.Clock.Chain.Hours()
		}
	}
	for _, p := range pairs {
		if p.Clock == nil || !p.Clock.MayBeacon {
			continue
		}
		b := beatingPair{pair: p, client: host, server: p.Peer}
		clientIsOn := hostIsOn
		if !p.Called {
			b.client, b.server = p.Peer, host
			clientIsOn = p.Clock.Chain.Hours()
		}
		b.beat = p.Clock.Chain.Beat(clientIsOn)
		if b.beat.Score >= chain.Clear {
			beating = append(beating, b)
		}
	}
	return beating
}
