package cases

import "github.com/flowhound/flowhound/internal/flow"

// census answers what following one listed server asks about the other ones, of which a fleet has thousands.
type census struct {
	isMain  map[flow.Host]bool // by server
	servers map[flow.Host]int  // by bot: how many tracks have it
	moves   map[move]int       // how many successors have the bot
}

// move is a bot that has gone from a server to one that has taken over from it.
type move struct{ parent, bot flow.Host }

func newCensus(x *Case) census {
	c := census{map[flow.Host]bool{}, map[flow.Host]int{}, map[move]int{}}
	for _, e := range x.mainEndpoints() {
		c.isMain[e.Host] = true
	}
	for i := range x.Tracks {
		c.count(&x.Tracks[i], 1)
	}
	return c
}

// count adds the bots of a track, or takes them out if n is -1.
func (c census) count(t *Track, n int) {
	for _, m := range t.Bots {
		c.servers[m.Host] += n
		if t.Parent != (flow.Host{}) {
			c.moves[move{t.Parent, m.Host}] += n
		}
	}
}
