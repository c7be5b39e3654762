package files

import (
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding/beacon"
	"github.com/flowhound/flowhound/detector/graph"
)

// loneBeat is one host that calls one server on a clock. Many harmless programs do that.
type loneBeat struct {
	Client        any     `json:"client"`
	Server        any     `json:"server"`
	Port          uint16  `json:"port"`
	Proto         uint8   `json:"proto"`
	PeriodSeconds float64 `json:"period_seconds"`
	Jitter        float64 `json:"jitter"`   // standard deviation of the pauses, as a share of their mean
	Strength      float64 `json:"strength"` // how clearly it is a beacon, 0 to 1
	Score         float64 `json:"score"`    // the former name of Strength
	// The names of the two hosts, if they are subscribers.
	ClientSubscriber string `json:"client_subscriber,omitempty"`
	ServerSubscriber string `json:"server_subscriber,omitempty"`
}

// captions returns the two hosts as people read them.
func (b *loneBeat) captions() (client, server string) {
	return caption(b.Client, b.ClientSubscriber), caption(b.Server, b.ServerSubscriber)
}

// mostBeats is how many lone beats are listed.
const mostBeats = 20

// loneBeats returns the clearest clocks of pairs that are in no group together, one for each
// port of a server: many guess passwords at the same one.
func loneBeats(g *loadedGraph, e *epoch.Epoch) []loneBeat {
	group := func(x graph.Vertex) int {
		if place, ok := e.Place(x); ok {
			return e.Suspects[place].Group
		}
		return 0
	}
	type service struct {
		server graph.Vertex
		port   uint16
		proto  uint8
	}
	found, listed := []loneBeat{}, make(map[service]bool)
	for _, b := range beacon.Singles(g.view, g.window.Chains) {
		s, in := service{b.Server, b.Port, b.Proto}, group(b.Client)
		if len(found) < mostBeats && !listed[s] && (in == 0 || in != group(b.Server)) {
			listed[s] = true
			found = append(found, loneBeat{
				Client: g.name(b.Client), ClientSubscriber: g.account(b.Client).Subscriber,
				Server: g.name(b.Server), ServerSubscriber: g.account(b.Server).Subscriber,
				Port: b.Port, Proto: b.Proto, PeriodSeconds: b.Pause, Jitter: b.Jitter, Strength: b.Score, Score: b.Score,
			})
		}
	}
	return found
}
