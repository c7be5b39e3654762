package shared

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
)

// isFleet reports whether the servers of a campaign are the gateways of proxies: most clients upload to them, and
// hardly any data come back.
func (h *neighbourhood) isFleet(c *campaign.Campaign) bool {
	uploads := func(client int32) bool {
		var traces serveruse.Traces
		for _, l := range h.linksIn(c, client) {
			traces = append(traces, l.Trace)
		}
		return traces.AreOneWayUp()
	}
	return most(c.Clients, uploads)
}

// dropVisitors takes the clients out of a campaign that only visit the sites that proxies scrape. A proxy uploads,
// and uses several of the sites. Each counts by the share of its clients that upload.
func (h *neighbourhood) dropVisitors(in *campaign.Graph, c *campaign.Campaign) {
	if !slices.ContainsFunc(c.Servers, func(server int32) bool { return in.Server(server).MayBeScraped }) {
		return
	}
	weights, sum := map[int32]float64{}, 0. // by server
	for _, client := range c.Clients {
		if !h.users[client].MayRelay {
			continue
		}
		for _, l := range h.linksIn(c, client) {
			share := 1 / float64(max(1, h.servers[l.Server].Peers))
			weights[l.Server] += share
			sum += share
		}
	}
	const severalSites = 1.2
	leastWeight := min(severalSites, sum/2)
	isVisitor := func(client int32) bool {
		weight := 0.
		for _, l := range h.linksIn(c, client) {
			if !in.Server(l.Server).MayBeScraped {
				return false
			}
			weight += weights[l.Server]
		}
		isProxy := h.users[client].MayRelay && weight >= leastWeight
		return !isProxy && !has(c.Bots, client)
	}
	c.Clients = slices.DeleteFunc(c.Clients, isVisitor)
}
