package hint

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// DeadServer finds retries to servers that answer nobody, as after the takedown of a C2 server.
var DeadServer = finding.Rule{Name: "dead-server", Title: "Dead server", Target: finding.Server, Check: checkDead}

// A browser gives up after a few tries. A bot goes on, often through a list of servers.
const (
	leastTries = 30
	listTries  = 5 // of each server of a list
	leastList  = 3

	// Web pages have dead links: one server in deadLinks, tried once for pageViews servers that a host visits.
	deadLinks, pageViews = 70, 10

	deadWeight, listWeight = 20, 30
)

func checkDead(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	dead := links(w, x, func(l *graph.Outbound) bool {
		return l.Flows >= listTries && w.IsDead(x, l) && w.Connections(x, l) >= listTries && !incidental(l)
	})
	peers := int(w.View.Degree(x)) + int(w.Activity.Counts(x).Folded)
	if deadLinks*len(dead) < peers {
		dead = slices.DeleteFunc(dead, func(l graph.Outbound) bool {
			return graph.LayerOf(l.Proto, l.Port) == graph.Web && w.Connections(x, &l) < uint64(peers/pageViews)
		})
	}
	if len(dead) == 0 {
		return hit
	}
	l := busiest(dead)
	tries, on := w.Connections(x, l), finding.ServiceOf(l).String()
	hit = finding.Hit{Target: l.Peer, Count: tries, Last: dead[len(dead)-1].Last, Flow: w.Flow(x, l)}
	switch {
	case len(dead) >= leastList:
		hit.Count, hit.Weight, hit.Flow = uint64(len(dead)), listWeight, w.NewestFlow(x, dead)
		hit.Text = "keeps retrying " + finding.Plural(len(dead), "unresponsive server") + ", one of them " + finding.Count(tries) + " times on " + on
	case tries >= leastTries:
		hit.Text, hit.Weight = "tried "+finding.Count(tries)+" times to reach an unresponsive server on "+on, deadWeight
	}
	return hit
}

// incidental reports whether a service is one whose clients retry whatever they are told to: DNS, mail
// and the time protocols.
func incidental(l *graph.Outbound) bool {
	const daytime, time = 13, 37
	layer := graph.LayerOf(l.Proto, l.Port)
	return layer == graph.Names || layer == graph.Mail || l.Port == daytime || l.Port == time
}
