package hint

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// DeadServer finds retries to servers that answer nobody, as after the takedown of a C2 server.
var DeadServer = finding.Rule{
	Name: "dead-server", Title: "Dead server", Target: finding.Server, Check: checkDead, Needs: &finding.Needs{Links: neededDead},
}

// A browser gives up after a few tries. A bot goes on, often through a list of servers.
const (
	leastTries = 30
	listTries  = 5 // of each server of a list
	leastList  = 3

	// Web pages have dead links: one server in deadLinks, tried once for pageViews servers that a host visits.
	deadLinks, pageViews = 70, 10

	deadWeight, listWeight = 20, 30
)

func neededDead(l finding.Glance) int {
	switch {
	case l.Flows() < listTries || l.Service().Proto != finding.TCP || l.IsAnswered():
		return 0
	case l.Flows() < leastTries:
		return leastList
	}
	return 1
}

func checkDead(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	dead := links(w, x, func(l finding.Link) bool {
		return l.Flows() >= listTries && l.IsDead() && l.Connections() >= listTries && !incidental(l.Service())
	})
	peers := int(w.View.Degree(x)) + int(w.Activity.Counts(x).Folded)
	if deadLinks*dead.Len() < peers {
		dead = dead.That(func(l finding.Link) bool {
			return l.Service().Layer() != graph.Web || l.Connections() >= uint64(peers/pageViews)
		})
	}
	if dead.Len() == 0 {
		return hit
	}
	l := busiest(dead)
	tries, on := l.Connections(), l.Service().String()
	hit = finding.Hit{Target: l.Peer(), Count: tries, Last: dead.Final().Last(), Flow: l.Flow()}
	switch {
	case dead.Len() >= leastList:
		hit.Count, hit.Weight, hit.Flow = uint64(dead.Len()), listWeight, dead.NewestFlow()
		hit.Text = "keeps retrying " + finding.Plural(dead.Len(), "unresponsive server") + ", one of them " + finding.Count(tries) + " times on " + on
	case tries >= leastTries:
		hit.Text, hit.Weight = "tried "+finding.Count(tries)+" times to reach an unresponsive server on "+on, deadWeight
	}
	return hit
}

// incidental reports whether a service is one whose clients retry whatever they are told to: DNS, mail
// and the time protocols.
func incidental(s finding.Service) bool {
	const daytime, time = 13, 37
	layer := s.Layer()
	return layer == graph.Names || layer == graph.Mail || s.Port == daytime || s.Port == time
}
