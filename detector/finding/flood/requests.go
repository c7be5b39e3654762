package flood

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// The victim of a flood of requests answers them, so feedback says nothing here.

// connections names the kind of flood that is counted in connections.
const connections = "connections"

// fewConnections give a hint.
const fewConnections = 2000

// hasRequests reports whether a burst opens many TCP connections, or tries to.
func (b *burst) hasRequests() bool {
	return b.Proto == finding.TCP && (b.isSYN() || b.HasConnections() && b.manySockets())
}

// mayRetry reports whether requests may be a retry storm at a server that the sender has used before. Sampling
// hides most of that use, so that of another customer in the same storm counts too.
func (b *burst) mayRetry() bool {
	hasUsed := b.InSession || b.Rate != 0 && b.company.hasRetries(b.sighting())
	repeatsSocket := b.Syns > 0 && !b.isBrief() // the kernel gives up after a few SYNs
	return hasUsed && !repeatsSocket
}

// wantsNoAnswers reports whether requests go on without a reply, or are larger than those of a client that
// fetches content. A client that reconnects without delay waits for each refusal.
func (b *burst) wantsNoAnswers() bool {
	if b.isSYN() {
		return b.isMostlyUnanswered()
	}
	return b.size() == finding.Odd && b.judgeConnections() != harmless
}

// judgeConnections finds floods of complete TCP connections, as of HTTP and HTTPS. A client that wants the
// answers fetches content, and has usually used its server before.
func (b *burst) judgeConnections() verdict {
	if !b.HasConnections() {
		return harmless
	}
	opened := finding.SureConnections(b.Burst)
	areMany := b.isAsMany(opened, leastPackets, slow)
	// A download has mostly ACKs and an upload full packets. Requests lie between, and so do small files.
	fetchesLittle := b.isBrief() || b.size() == finding.Odd
	isNotable := areMany || fetchesLittle && opened >= fewConnections
	switch {
	case !isNotable || b.isRelayed():
		return harmless
	case areMany && b.isBrief() && !b.mayRetry():
		return attack
	}
	return doubtful
}

// judgeQueries finds floods of DNS queries. A forwarder for a large office sends as many to its resolver, and
// flows do not show the names. So only queries that are mostly unanswered convict.
func (b *burst) judgeQueries() verdict {
	areQueries := b.Proto == finding.UDP && b.Port == flow.DNSPort && b.Opened && b.size() <= finding.Small && b.severalSockets()
	switch {
	case !areQueries || !b.reaches(leastPackets, slow) || b.isRelayed():
		return harmless
	case b.isMostlyUnanswered() && b.isLarge():
		return attack
	}
	return doubtful
}

// isRelayed reports whether the sender passes on the requests of its own clients, as a load balancer or a
// resolver does.
func (b *burst) isRelayed() bool {
	return relayedOneIn*b.w.Activity.Received(b.sender, b.Proto, b.earliestSlice(), b.Slice) > b.Bytes
}
