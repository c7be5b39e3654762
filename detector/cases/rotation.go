package cases

import (
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/internal/flow"
)

// The bots of a fleet rotate among its gateways. One may be idle for hours, and then get a few other bots, which are
// no good share of its own or of the botnet. That they were sent there shows that the botnet still has the address.

// lastArrival returns the newest slice in which a bot of a fleet came to one of its gateways. It returns 0 unless such
// bots are most of the clients since the gateway was last alive: the others may be those of a new tenant.
func (f follower) lastArrival(t *Track, uses []succession.Use, botnet succession.Clients) (last flow.Slice) {
	clients, arrivals := 0, 0
	for _, u := range uses {
		if u.Last <= t.Alive {
			continue
		}
		clients++
		bot, isBot := botnet[u.Client]
		isNew := u.First > max(t.Alive, f.Oldest) // a straggler has never left
		if isBot && isNew && bot.Treated == 0 {
			arrivals++
			last = max(last, u.First)
		}
	}
	if 2*arrivals <= clients {
		return 0
	}
	return last
}
