package epoch

import "github.com/flowhound/flowhound/detector/graph"

// findProbers notes which hosts probe, in one round. Scanners and their targets are so densely linked
// that they hide every overlay, so overlays are looked for without probes.
func (e *computation) findProbers() (err error) {
	e.in.Probing, err = e.View.Probers(&e.ring)
	return err
}

// findWebPeers notes which hosts both connect to web ports and serve them.
func (e *computation) findWebPeers() {
	e.in.IsWebPeer = make([]bool, e.View.Len())
	for x := range graph.Vertex(e.View.Len()) {
		e.in.IsWebPeer[x] = e.View.IsWebPeer(x)
	}
}
