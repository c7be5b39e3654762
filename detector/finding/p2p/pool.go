package p2p

import "github.com/flowhound/flowhound/detector/finding"

// This file defines a pool of servers for all searches: a vendor's cloud, relays, game servers, or the outside
// visitors of the same customers. Bots behind NAT only connect too. But a botnet has far more peers than one
// network has bots, and each bot exchanges short messages with many of them, and yet with a small part.

const (
	// LeastPartners is the least number of peers of a P2P program. A client of servers has fewer.
	LeastPartners = 4
	// manyPeers is more servers than a client of a vendor needs, unless it tries them all.
	manyPeers = 25
	// smallPool is the number of servers up to which a group with more clients is nothing but a pool.
	smallPool = 100
	// largePool is more servers than most vendors have, however many their clients.
	largePool = 2000
	// serversEach is the number of servers for each client up to which those on fixed ports are a pool.
	serversEach = 5
)

// ServerPool is the indicator of a group that [IsPool], or whose servers are all up.
var ServerPool = finding.Indicator{
	ID: "server-pool", Topic: finding.AboutCompany, Hint: true,
	Always: "the customers use a pool of servers",
	Holds:  func(f *finding.Facts) bool { return IsPool(f) || hasLiveRelays(f) },
}

// IsPool reports whether a group is a pool of servers with its clients. What the clients do elsewhere then
// says nothing about the group: malware infects one model of device, whose owners share the vendor's cloud.
func IsPool(f *finding.Facts) bool {
	if isLocalDiscovery(f) {
		return false
	}
	onlyConnect := f.ClientServer || f.Shared != nil
	return hasPoolSize(f) || hasRelayPorts(f) || onlyConnect && hasPoolTraffic(f)
}

// mayBeRelays reports whether the clients of a group only connect, and to no more servers than a vendor has.
func mayBeRelays(f *finding.Facts) bool {
	onlyConnect := f.ClientServer || f.Shared != nil
	isBounded := sides(f).Servers < largePool && !isMostlyElsewhere(f)
	return onlyConnect && isBounded && !f.Most(f.Sharing)
}

// hasRelayPorts reports whether one operator has assigned the ports of a group's servers. Any export shows that.
func hasRelayPorts(f *finding.Facts) bool { return mayBeRelays(f) && f.PortRanges }

// hasLiveRelays reports whether one operator seems to keep the servers of a group up. Outbound flows cannot show
// that, and must not accuse more. So such a group gets what shared peers get in those: its clients stay on the
// watch list, and it takes known bots or a single port to raise an alert.
func hasLiveRelays(f *finding.Facts) bool {
	if !peers(f) || f.Shares() || isLocalDiscovery(f) { // it has another explanation
		return false
	}
	return mayBeRelays(f) && f.LiveServers && !f.Most(f.Main)
}

// MayBePool is [IsPool] with the margin that a conviction needs. It also holds for any number of clients
// that have gone through the servers on some fixed ports twice over, unless these are very many. And it holds
// in unsampled flows of one direction: both directions would make an overlay of the group, which convicts only if
// its peers connect too.
func MayBePool(f *finding.Facts) bool {
	s := sides(f)
	isBounded := s.Servers < max(largePool, serversEach*s.Clients)
	isExhausted := s.Clients*s.Partners >= 2*s.Servers
	hidesRoles := f.Shared != nil && f.Shared.Partial && f.Rate == 0
	return IsPool(f) || hidesRoles || s.Clients > 0 && f.FixedPorts && isBounded && isExhausted
}

// IsSmallPool reports whether a group is a pool whatever its ports and traffic. A search can ask this before
// the facts of a group are known.
func IsSmallPool(s finding.Sides) bool {
	return s.Partners < LeastPartners || s.Servers < min(s.Clients, smallPool)
}

// HasListedServer reports whether a feed lists a host of a group that only listens. A pool with such a server
// may be a botnet's list of C2 servers.
func HasListedServer(f *finding.Facts) bool { return f.Accusing() > 0 && f.KnownServers > 0 }

// TestsServers reports whether the clients of a group only try out its servers: most go through nearly
// the same list, each tries half of the servers, or their connections carry no data.
func TestsServers(f *finding.Facts) bool {
	const emptyConnection = 5 * 60 // bytes of the packets with which one side opens and closes it
	s := sides(f)
	sameList := f.Clients > 0 && 2*f.Clients >= f.Callers
	triesMost := s.Clients > 0 && 2*s.Partners >= s.Servers
	carriesNoData := f.Service.Proto == finding.TCP && f.Rate == 0 && f.FlowVolume().AtMost(emptyConnection) == finding.AnswerYes
	return sameList || triesMost || carriesNoData
}

// sides returns the sides of a group. The search for shared peers has counted them exactly.
func sides(f *finding.Facts) finding.Sides {
	if f.Shared != nil {
		return finding.SidesOf(f.Shared)
	}
	return f.Sides
}

// hasPoolSize reports whether a group has too few servers for a botnet.
func hasPoolSize(f *finding.Facts) bool {
	s := sides(f)
	if s.Clients == 0 || isMostlyElsewhere(f) {
		return false
	}
	limit := s.Clients
	if f.FixedPorts {
		limit *= serversEach
	}
	// Sampling shows a part of the servers also of a client that tries them all.
	seesAllTries := f.Rate == 0 || s.Servers >= largePool
	knowsManyOfMore := s.Partners >= manyPeers && s.Servers >= smallPool && seesAllTries
	return IsSmallPool(s) || s.Servers < limit && !knowsManyOfMore
}

// hasPoolTraffic reports whether clients do more with their servers than to exchange short messages, or less,
// or use the port of a known program.
func hasPoolTraffic(f *finding.Facts) bool {
	hasSessions := f.FlowVolume().IsKnown() && !little(f)
	isKnownProgram := f.Most(f.Main) && f.Service.IsProgram() && !f.Most(f.Sharing)
	mostUpload := f.Uploads && f.Shares()
	return hasSessions || mostUpload || TestsServers(f) || isKnownProgram
}

// isMostlyElsewhere reports whether most hosts of a group are seen only by the other operators of a league.
func isMostlyElsewhere(f *finding.Facts) bool { return f.Everywhere > 2*f.Hosts }

// watches implements [finding.Kind.Watches]. No vendor keeps a pool in which most servers are dead, but the
// peer lists of bots are such.
func watches(f *finding.Facts) bool {
	return !IsPool(f) || HasListedServer(f) || f.Most(f.Dead) || isMostlyElsewhere(f)
}

// unlessPool returns an indicator that does not hold for a pool.
func unlessPool(i finding.Indicator) finding.Indicator {
	holds := i.Holds
	i.Holds = func(f *finding.Facts) bool { return !IsPool(f) && holds(f) }
	return i
}

// IsUploadPool reports whether a group is a pool whose clients upload to one service. That is no file sharing.
func IsUploadPool(f *finding.Facts) bool { return f.Uploads && IsPool(f) }

// unlessUploadPool returns an indicator that does not hold for such a pool.
func unlessUploadPool(i finding.Indicator) finding.Indicator {
	holds := i.Holds
	i.Holds = func(f *finding.Facts) bool { return !IsUploadPool(f) && holds(f) }
	return i
}

// inPool returns an indicator that holds only for a pool, and has no points.
func inPool(i finding.Indicator) finding.Indicator {
	holds := i.Holds
	i.Points = 0
	i.Holds = func(f *finding.Facts) bool { return IsPool(f) && holds(f) }
	return i
}
