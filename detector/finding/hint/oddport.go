package hint

import (
	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// OddPort finds repeated connections with little data to a rare server, on a port that no widely used
// program has.
var OddPort = finding.Rule{
	Name: "odd-port", Title: "Unusual port", Target: finding.Server, Check: checkOdd, Needs: &finding.Needs{Links: neededOdd},
}

const (
	leastConnections = 8
	// mostBytes of a connection: commands and stolen forms fit into it, media do not.
	mostBytes = 50_000
	// burst is the most connections that a web page, or an app that starts, opens at once to a high
	// port. A bot comes back.
	burst = 30
	// sharedBy is the number of clients from which a server is a service that customers share, such as a game or
	// a vendor's cloud. It then takes a beacon, or known bots among its clients, to suspect it.
	sharedBy = 5

	firstHighPort = 1024

	oddWeight, beaconWeight = 15, 25
)

func neededOdd(l finding.Glance) int {
	if !mayBeOdd(l) {
		return 0
	}
	return 1
}

func mayBeOdd(l finding.Glance) bool {
	s := l.Service()
	return l.Flows() >= leastConnections && !l.IsSampled() && s.Proto == finding.TCP && l.IsAnswered() && s.Uncommon()
}

func checkOdd(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	odd := links(w, x, func(l finding.Link) bool { return hasSmallSessions(w, l) })
	odd = odd.That(func(l finding.Link) bool {
		_, beacons := beaconOf(l)
		isBurst := l.Service().Port >= firstHighPort && l.First() == l.Last() && l.Connections() <= burst
		isShared := w.Peers(l.Peer()) >= sharedBy
		return beacons || !isBurst && !isShared
	})
	if odd.Len() == 0 {
		return hit
	}
	l := busiest(odd)
	hit = finding.Hit{Target: l.Peer(), Count: l.Connections(), Last: l.Last(), Flow: l.Flow(), Weight: oddWeight}
	hit.Text = "sent " + finding.Count(hit.Count) + " small flows to a rare server on " + l.Service().String()
	if b, ok := beaconOf(l); ok {
		hit.Text, hit.Weight = "beacons to a rare server on "+l.Service().String()+" "+finding.Every(b.Pause, b.Jitter), beaconWeight
	}
	return hit
}

// hasSmallSessions reports whether a link is known to have many small connections to a rare server on an
// uncommon port.
func hasSmallSessions(w *finding.Window, l finding.Link) bool {
	if !mayBeOdd(l.Glance()) || w.Peers(l.Peer()) >= graph.Popular {
		return false
	}
	n := l.Connections()
	isSmall := l.Volume().AtLeast(n*mostBytes) == finding.AnswerNo
	return n >= leastConnections && isSmall && l.Client() == finding.AnswerYes
}

// beaconOf returns the beacon of a link, and whether it has a clear one.
func beaconOf(l finding.Link) (chain.Beat, bool) {
	state, recurs := l.Chain()
	if !recurs {
		return chain.Beat{}, false
	}
	b := state.Beat(0)
	return b, b.Score >= chain.Clear
}
