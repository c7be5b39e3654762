package graph

import "github.com/flowhound/flowhound/detector/round"

// Probing says how much of what a host does is probing.
type Probing uint8

// Degrees of probing.
const (
	// Prober is a host with failedEach unanswered links or more for each other link. Its
	// unanswered links are probes.
	Prober Probing = iota + 1
	// Scanner is a prober with 100 unanswered links or more. The brief connections that it opens
	// are probes too: it has found an open port. So is an outside host with failedEach brief
	// connections to customers for each other link, or with nothing else: the collector has dropped
	// its unanswered probes.
	Scanner
)

// failedEach lies between overlays and scans: up to three of four peers of a real overlay are
// dead, and more than nine of ten targets of a scan. Peers are also called by others.
const failedEach = 8

// active returns the directions in which a host did more than refuse.
func active(p Peer, m mark) Peer { return p & peerDirs &^ Peer(m) }

// noReply reports whether a host sent to a peer, which sent nothing but refusals.
func noReply(p Peer, m mark) bool {
	return m&unseen != unseen && (active(p, m) == Out || p&peerDirs == Out)
}

// Probing returns how much a host probes on the links of its row, 0 if it does not, or if the view was
// made from links.
func (v *View) Probing(x Vertex) Probing { return v.countProbes(x).probing() }

// Probers returns the [View.Probing] of each vertex, by its links on all nodes. It takes one round.
func (v *View) Probers(ring *round.Ring) ([]Probing, error) {
	probing := make([]Probing, v.Len())
	mirrored := v.Mirrors().Hosts
	for x := range Vertex(v.Len()) {
		if len(mirrored) > 0 && mirrored[0] == x {
			mirrored = mirrored[1:]
			continue
		}
		probing[x] = v.Probing(x)
	}
	part := func(x Vertex) Sums {
		c := v.countProbes(x)
		return Sums{c.failed, c.logins, c.others}
	}
	err := v.Sum(ring, part, func(x Vertex, s Sums) { probing[x] = probeCounts{s[0], s[1], s[2]}.probing() })
	return probing, err
}

// probeCounts count the links of a host by how they went.
type probeCounts struct{ failed, logins, others uint32 }

func (v *View) countProbes(x Vertex) (c probeCounts) {
	if v.marks == nil {
		return c
	}
	outside := !v.Has(x, Customer)
	for i, p := range v.Of(x) {
		switch m := v.marksOf(x, i); {
		case m&unseen == unseen:
		case noReply(p, m):
			c.failed++
		case outside && m&briefOut != 0 && v.Has(p.Vertex(), Customer):
			c.logins++
		case p.Layer() != Ping: // whoever answers a ping has no part in anything
			c.others++
		}
	}
	return c
}

func (c probeCounts) probing() Probing {
	failed, logins, others := uint64(c.failed), uint64(c.logins), uint64(c.others)
	switch {
	case logins > 1 && failed+logins >= failedEach*others:
		return Scanner
	case failed == 0 || failed < failedEach*(others+logins):
		return 0
	case failed < many:
		return Prober
	}
	return Scanner
}

// WithoutProbes returns the view with the same vertices, but without probes, and without the
// directions that carried nothing but refusals. probing is that of [View.Probers].
func (v *View) WithoutProbes(probing []Probing) *View {
	if v.marks == nil {
		return v
	}
	return v.where(func(x Vertex, i int, p Peer) Peer {
		return remains(p, v.marksOf(x, i), probing[x], probing[p.Vertex()])
	})
}

// remains returns the directions between a host and its peer that are neither probes nor refusals.
func remains(p Peer, m mark, host, peer Probing) Peer {
	dirs := active(p, m)
	if m&unseen == unseen {
		return dirs
	}
	if dirs == Out && host != 0 || dirs == In && peer != 0 || m&briefOut != 0 && host == Scanner || m&briefIn != 0 && peer == Scanner {
		return 0
	}
	return dirs
}
