package graph

import "github.com/flowhound/flowhound/internal/flow"

// intake is a link from a peer that calls. A load balancer, a resolver or a relay sends much because it is
// sent much, and these links show that.
type intake struct {
	first, last flow.Slice
	proto       uint8
	bytes       uint64 // of both directions
}

// Received returns the bytes of the links on which peers called a host with an IP protocol, during some
// slices. A link's bytes are spread evenly over its slices. A host without bursts has only its large
// links without TCP counted.
func (a *Activity) Received(x Vertex, proto uint8, from, until flow.Slice) (bytes uint64) {
	for _, l := range a.extraOf(x).intakes {
		first, last := max(l.first, from), min(l.last, until)
		if l.proto == proto && first <= last {
			bytes += l.bytes * uint64(last-first+1) / uint64(l.last-l.first+1)
		}
	}
	return bytes
}

// isLarge reports whether [Activity.Received] counts the link for a host without bursts.
func (l intake) isLarge() bool {
	const large = 100_000
	return l.proto != tcp && l.bytes >= large
}

// intake returns a pair as the link of the host that is called.
func (p *pair) intake(oldest flow.Slice) intake {
	_, bytes := p.unpack()
	l := intake{first: p.first(oldest), proto: p.proto, bytes: bytes}
	l.last = l.first
	for dir := forward; dir <= backward; dir++ {
		if p.live(dir) {
			l.last = max(l.last, wide(oldest, p.seen[dir]))
		}
	}
	return l
}
