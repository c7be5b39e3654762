package beacon

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
)

// What a short list takes.
const (
	leastServers = 3
	// leastAnswering of them show the request. Dead servers on uncommon ports may be the rest.
	leastAnswering = 2
	// mostServers is what a bot's configuration holds. More are as likely the proxies that a client checks.
	mostServers = 8
	leastHours  = 6 // of a day, if the ports say nothing
	// steadyRounds with a server show the interval well enough to tell it from a schedule.
	steadyRounds = 10
)

// listAround returns the requests of a client that are like the first one, and the list that they are.
func listAround(first beacon, requests, dead []beacon, lacksReplies bool) (group.List, []beacon) {
	hasPace := func(b beacon) bool { return math.Abs(b.seconds-first.seconds) <= paceSlack*first.seconds }
	alike := selected(requests, func(b beacon) bool { return hasPace(b) && b.SameSize(first.State) })
	dead = selected(dead, hasPace)
	// This asks nothing of the replies, so that it is the same in outbound flows.
	if isSteadyList(alike) && takeTurns(alike) {
		return group.SteadyList, slices.Concat(alike, dead)
	}
	// Where many replies are missing, a part of a monitor's long list would look like a short one.
	if lacksReplies {
		return group.NoList, alike
	}
	if !first.hasSmallReply() {
		return group.NoList, nil
	}
	answered := selected(alike, func(b beacon) bool { return b.hasSmallReply() && b.hasSameReply(first) })
	return shortListOf(answered, dead)
}

// shortListOf returns the list that some links with one request, one reply and one interval are, and the links
// that belong to it. dead are the client's links with that interval to dead servers on uncommon ports.
func shortListOf(answered, dead []beacon) (group.List, []beacon) {
	all := slices.Concat(answered, dead)
	hasEnough := len(answered) >= leastAnswering && len(all) >= leastServers
	if hasEnough && hasMixedPorts(all) && !isMonitor(answered) {
		return group.PortList, all
	}
	if isSteadyList(answered) {
		return group.SteadyList, answered
	}
	isOdd := !steadiest(answered).isScheduled()
	if len(answered) >= leastServers && isOdd && activeHours(answered) >= leastHours {
		return group.RequestList, answered
	}
	return group.NoList, answered
}

// isSteadyList reports whether some links with one request are a bot's list by their interval alone.
func isSteadyList(links []beacon) bool {
	steady := selected(links, beacon.isSteady)
	return len(steady) >= leastServers && activeHours(steady) >= leastHours && !followSchedule(steady)
}

// hasMixedPorts reports whether the servers of some links differ in their ports, and one is uncommon.
func hasMixedPorts(links []beacon) bool {
	differs := func(b beacon) bool { return b.Service().Port != links[0].Service().Port }
	return slices.ContainsFunc(links, differs) && slices.ContainsFunc(links, beacon.isUncommon)
}

// isMonitor reports whether a client polls all servers in each round, on a schedule. A bot that keeps a
// schedule stays with one server until that fails.
func isMonitor(links []beacon) bool {
	round := steadiest(links)
	if len(links) > mostServers {
		return round.mayBeScheduled()
	}
	return round.isTimer() && areConcurrent(links)
}
