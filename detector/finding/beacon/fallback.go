package beacon

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
)

// A bot has a list of C2 servers and walks through it, so that it beacons to each at the same
// interval. Benign fans differ from that in one of three ways:
//
//   - Their service: NTP, DNS, SNMP and mail have their own ports, and each peer of a file sharer
//     has another. C2 hides among web traffic, or has one port of its own.
//   - Their interval: monitors and feed readers poll servers that answer, on a schedule that a
//     person chose. A bot's round takes the sum of its timeouts and sleeps.
//   - Their servers: those of web pages and apps have many other clients. [company] counts these.

const tcp = 6

// popular is the number of peers from which a server is no part of a C2 list. The server of so many
// bots is the centre of a star.
const popular = 20

// webPorts are those of HTTP and HTTPS.
var webPorts = []uint16{80, 443, 8080, 8443}

// walksList reports whether the service and the interval of a fan are those of a C2 list.
func walksList(pairs []graph.Chain, c *group.Clock, seesReplies bool) bool {
	web, own, dead, byPort := 0, 0, 0, make(map[uint16]int)
	for i := range pairs {
		p := &pairs[i]
		if p.Proto != tcp {
			continue
		}
		if slices.Contains(webPorts, p.Port) {
			web++
		} else if (finding.Service{Proto: tcp, Port: p.Port}).Unusual() {
			byPort[p.Port]++
			own = max(own, byPort[p.Port])
		}
		if !p.Answered() {
			dead++
		}
	}
	most := func(n int) bool { return 2*n > len(pairs) }
	failing, polls := most(dead) && seesReplies, scheduled(c.Period(), c.Jitter)
	if most(web) {
		return failing || !polls
	}
	return most(web+own) && failing && !polls
}

// schedules are the intervals that people choose, in seconds.
var schedules = []float64{10, 15, 20, 30, 60, 120, 180, 240, 300, 600, 900, 1200, 1800, 3600, 7200, 10_800, 14_400, 21_600}

// scheduled reports whether an interval is a usual one, or exactly some whole minutes. A poller that
// sleeps between its rounds, or of which some flows are lost, is up to a tenth slower, and uneven.
func scheduled(seconds, jitter float64) bool {
	near := func(usual float64) bool { return seconds >= .97*usual && seconds <= 1.1*usual }
	return jitter <= 1./3 && (slices.ContainsFunc(schedules, near) || math.Abs(math.Remainder(seconds, 60)) <= 1)
}
