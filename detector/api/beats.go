package api

import (
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/beacon"
	"github.com/flowhound/flowhound/detector/graph"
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

// beats returns the clocks of a host's pairs as they are now, the surest first.
func beats(e *epoch.Epoch, x graph.Vertex) []HostBeat {
	var chains []graph.Chain
	row := e.View.Of(x)
	for _, p := range row[:min(len(row), lookedAt)] {
		from, to := x, p.Vertex()
		l, ok := e.View.Link(from, to)
		if !ok {
			from, to = to, from
			l, _ = e.View.Link(from, to)
		}
		if !l.Called {
			from, to = to, from
		}
		if l.Chain.Recurs() {
			chains = append(chains, graph.Chain{Caller: from, Server: to, Port: l.Port, Proto: l.Proto, State: l.Chain})
		}
	}
	found, singles := []HostBeat{}, beacon.Singles(e.View, chains)
	for _, b := range singles[:min(len(singles), mostBeats)] {
		peer := b.Client
		if peer == x {
			peer = b.Server
		}
		found = append(found, HostBeat{
			Peer: e.Pseudonym(peer), Calls: b.Client == x, Port: b.Port, Proto: b.Proto,
			PeriodSeconds: b.Pause, Jitter: b.Jitter, Strength: b.Score, Score: b.Score, Says: finding.Every(b.Pause, b.Jitter),
		})
	}
	return found
}
