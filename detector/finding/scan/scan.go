// Package scan finds customers that probe many addresses on one port, or ping them. It is the
// Threshold Random Walk of Jung et al. 2004, taken port by port and over every span of slices.
package scan

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds horizontal port scans and ping sweeps.
var Rule = finding.Rule{
	Title: "Port scan", Advice: "Rule out security scanners that you know of.",
	Name: "scan", Is: "hosts that probe many addresses on one port, with no reply", Does: "scanning",
	Level: finding.Likely, Check: check, Needs: &finding.Needs{Links: neededLinks, Sent: finding.AnySkipped},
	Report: finding.Report{Category: "connection", Type: "port_scan", Class: finding.Class{Taxonomy: "information-gathering", Type: "scanner"}},
}

// Numbers of dead addresses. The third step is [finding.LongestList].
const (
	// few allows one false finding in 10,000 customer-days of 10,000 tests each.
	few = 31
	// many is more than the servers of a web page, or the peers of a one-way protocol.
	many = 100
	// manyPinged is the number of pinged addresses that give a hint where replies are not exported.
	manyPinged = 2 * finding.LongestList
)

const weight, hintWeight = 85, 30

func neededLinks(l finding.Glance) int {
	if l.IsAnswered() {
		return 0
	}
	return few
}

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	if services := candidates(w, x); len(services) > 0 { // sorting allocates, and most hosts have none
		hit = strongest(w, x, services)
	}
	if hit.Weight == 0 && !w.SeesReplies(x) {
		return pings(w, x)
	}
	return hit
}

// strongest returns the hit with the highest weight among those of a host's services.
func strongest(w *finding.Window, x graph.Vertex, services map[finding.Service]*service) (hit finding.Hit) {
	for _, s := range slices.SortedFunc(maps.Keys(services), finding.Service.Compare) {
		found := judge(w, x, services[s])
		if w.Outranks(x, &found, &hit) {
			hit = found
		}
	}
	return hit
}

// judge returns what a host's use of one service amounts to.
func judge(w *finding.Window, x graph.Vertex, s *service) finding.Hit {
	isDead := finding.Link.IsDead
	// A program may search a LAN, whose probes follow the default route. In an outage everybody fails.
	isUnexplained := func(l finding.Link) bool {
		return isDead(l) && !l.IsPrivate() && !l.FailsWithOthers() && !s.wasNotGuessed(l)
	}

	all := s.walk(w, x, isDead, nil)
	if !all.reaches(few) {
		return finding.Hit{}
	}
	var list checks
	if s.mayBeList(all) {
		list = s.findChecks(w, x)
	}
	unlisted := s.walk(w, x, isDead, list)
	unexplained := s.walk(w, x, isUnexplained, list)
	least := s.least(unexplained)

	hit := finding.Hit{Count: all.tried, Last: all.last, Text: say(s.Service, all.tried, all.rate)}
	switch {
	case unexplained.reaches(least):
		hit.Key, hit.Weight, hit.Flow = s.String(), weight, s.flow(w, x, isUnexplained, list, least)
	case unlisted.reaches(finding.LongestList):
		hit.Key, hit.Weight, hit.Flow = s.String(), weight, s.flow(w, x, isDead, list, finding.LongestList)
	case all.reaches(min(least, many)):
		hit.Weight, hit.Flow = hintWeight, s.flow(w, x, isDead, nil, min(least, many))
		hit.Text += doubt(unlisted, unexplained, min(least, many))
	default:
		return finding.Hit{}
	}
	return hit
}

// least returns how many dead addresses make a scan of the service.
func (s *service) least(k *walk) int {
	const firstUserPort = 1024
	isWeb := s.Layer() == graph.Web
	switch {
	case s.Proto == finding.UDP && s.Port >= firstUserPort: // NAT traversal tries many peers in vain
		return finding.ShortList
	case s.Proto != finding.TCP:
		return many
	case isWeb && k.persistent:
		return few
	case isWeb:
		return many
	case s.Port < firstUserPort || s.Login(): // no program tries strangers there
		return few
	case k.sendsRawProbes:
		return few
	case k.sendsProbes: // a refusal ends a connection after one SYN too
		return many
	}
	return finding.LongestList // P2P programs have such ports, and lists of peers that are gone
}

// doubt says why a scan is only a hint, if the host has so many dead addresses.
func doubt(unlisted, unexplained *walk, addresses int) string {
	switch {
	case unexplained.reaches(addresses):
		return "; they may be a program's list of peers"
	case !unlisted.reaches(addresses):
		return "; many others sent data, as on a list of servers"
	}
	return "; they are private addresses, or other customers failed likewise"
}

// pings returns a hint for a host that pings more addresses than a list has, where nobody knows whether
// they answer.
func pings(w *finding.Window, x graph.Vertex) finding.Hit {
	pinged := w.Links(x).That(func(l finding.Link) bool {
		return l.Service().Layer() == graph.Ping && l.Client() == finding.AnswerYes && !mayBeAnswered(l)
	})
	var targets finding.Targets
	var rate flow.Rate
	for l := range pinged.All() {
		targets.AddLink(l)
		rate = max(rate, l.Rate())
	}
	if targets.Seen < many || targets.Estimate() < manyPinged {
		return finding.Hit{}
	}
	count := uint64(targets.Seen)
	text := "pinged " + finding.Count(count) + " addresses" + finding.IfSampled(rate) + "; replies are not exported"
	return finding.Hit{Text: text, Count: count, Last: pinged.Final().Last(), Flow: pinged.SteadyFlow(), Weight: hintWeight}
}

func say(s finding.Service, tried uint64, rate flow.Rate) string {
	text := "tried " + finding.Count(tried) + " addresses on " + s.String()
	if s.Port == 0 {
		text = "pinged " + finding.Count(tried) + " addresses"
	}
	return text + " that did not answer" + finding.IfSampled(rate)
}
