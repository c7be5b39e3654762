package succession

import (
	"math"

	"github.com/flowhound/flowhound/internal/flow"
)

// handover tests whether the clients of a new server gave up an old one when they began to use it. Its clock is the
// new server's last use, so that an outage of the exporters is no silence.
type handover struct {
	clients int        // of both servers
	stayed  int        // were seen at the old server after they had begun with the new one
	gone    int        // have missed several of their usual sightings at the old server
	retry   int        // keep trying the old server
	ended   flow.Slice // the last use of the old server by any of them
	pause   float64    // the longest of them at the old server
	// If all had stayed, expected of them would have been seen there, and sightings times in all.
	expected, sightings float64
}

const (
	// leastClients may be a botnet. Two may own the same device.
	leastClients = 3
	// leastSlices is the least time for which a server must have been used. A shorter use is a download.
	leastSlices = 2
	// leastSightings must be missing at the old server. One client counts for mostSightings.
	leastSightings, mostSightings = 16, 6
	// longPauses is the time within which nearly every client is seen.
	longPauses = 3
)

func newHandover(old Clients, s *Server) (h handover) {
	_, now := s.Span()
	for _, u := range s.Uses {
		before, usedBoth := old[u.Client]
		if !usedBoth {
			continue
		}
		h.clients++
		if before.IsRetrying {
			h.retry++
		}
		h.ended = max(h.ended, before.Last)
		h.pause = max(h.pause, before.Pause)
		lateExport := min(1, (now-u.First)/2) // the last record of the old connection may come a slice later
		if before.Last > u.First+lateExport {
			h.stayed++
		}
		if float64(now) >= float64(before.Last)+longPauses*before.Pause {
			h.gone++
		}
		sightings := float64(now-u.First-lateExport) / before.Pause
		h.sightings += min(sightings, mostSightings)
		h.expected -= math.Expm1(-sightings)
	}
	return h
}

// isProven reports whether the clients have changed servers.
func (h handover) isProven() bool {
	const strayOneIn = 10
	return h.clients >= leastClients && h.sightings >= leastSightings && float64(strayOneIn*h.stayed) <= h.expected
}

// isRefuted reports whether the clients have used both servers side by side.
func (h handover) isRefuted() bool {
	const stayedOneIn = 3
	return h.stayed >= leastClients && float64(stayedOneIn*h.stayed) > h.expected
}

// isPlausible reports whether there is some evidence for a change of servers, and none against it.
func (h handover) isPlausible() bool { return !h.isRefuted() && 4*h.sightings >= leastSightings }

// hasEnded reports whether nearly all clients have left the old server, whenever they began with the new one.
func (h handover) hasEnded() bool { return goodShare*(h.clients-h.gone) <= h.clients }

// isSteady reports whether most clients come back to a server. They use a loader or a victim once. Sampling shows
// hardly any link that is not steady.
func (s *Server) isSteady() bool {
	first, last := s.Span()
	returned := 0
	for _, u := range s.Uses {
		if u.Last > u.First || u.IsSampled {
			returned++
		}
	}
	return last-first >= leastSlices && 2*returned >= len(s.Uses)
}
