package epoch

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Scanners and their targets are so densely linked that they hide every overlay. So overlays are
// looked for without probes. Only a host's owner has all its links, and tells the other members
// who probes.

// prober is a host that probes.
type prober struct {
	Host    flow.Host
	Probing graph.Probing
}

// findProbers notes which of the own hosts probe, and returns them for the other nodes.
func (e *computation) findProbers() (own []prober) {
	e.in.Probing = make([]graph.Probing, e.View.Len())
	for x := range e.View.OwnedVertices() {
		probing := e.View.Probing(x)
		e.in.Probing[x] = probing
		if probing != 0 && !e.Ring.alone() {
			own = append(own, prober{e.View.Host(x), probing})
		}
	}
	return own
}

// takeProbers notes the probers of one node.
func (e *computation) takeProbers(probers []prober) {
	for _, p := range probers {
		if x, ok := e.View.Find(p.Host); ok {
			e.in.Probing[x] = p.Probing
		}
	}
}

// findWebPeers notes which of the own hosts both connect to web ports and serve them, and returns them for
// the other nodes.
func (e *computation) findWebPeers() (own []flow.Host) {
	e.in.IsWebPeer = make([]bool, e.View.Len())
	for x := range e.View.OwnedVertices() {
		if e.View.IsWebPeer(x) {
			own = append(own, e.View.Host(x))
		}
	}
	return own
}

// takeWebPeers notes the web peers of one node.
func (e *computation) takeWebPeers(peers []flow.Host) {
	for _, h := range peers {
		if x, ok := e.View.Find(h); ok {
			e.in.IsWebPeer[x] = true
		}
	}
}
