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
	Level: finding.Likely, Check: check,
	Report: finding.Report{Category: "connection", Type: "port_scan"},
}

// Points are log-likelihood ratios, in tenths of a nat. A benign program fails with half of the
// addresses that it tries, a scanner with nine of ten. Sampling does not change that: at most one
// packet in three of a good connection is a SYN.
const (
	perSilent   = 6
	perAnswered = -16
	// tcpLimit allows one false finding in 10,000 customer-days of 10,000 tests each: 31 addresses.
	tcpLimit = 184
	// wideLimit is 100 addresses. UDP and ICMP are also used one way, and a web page has many servers.
	wideLimit = 600
)

const weight = 85

// walk is the test of one service.
type walk struct {
	links, silent, answered int
	tries                   int        // flows to the silent addresses
	points, most            int        // of the best span that ends now, and of the best of all
	slice, last             flow.Slice // at hand; of the newest silent address
	rate                    flow.Rate
	skipped                 flow.Skipped
	skippedFlow             flow.OwnFlow
}

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	if unanswered(w.Activity.Links(x))*perSilent < tcpLimit { // most hosts
		return hit
	}
	walks, highPorts := walkAll(w, x)
	for _, s := range slices.SortedFunc(maps.Keys(walks), finding.Service.Compare) {
		k := walks[s]
		unseen, _ := k.skipped.Unseen()
		tried := uint64(k.silent) + unseen
		// The peers of a file sharer choose their ports, so that none has many of them.
		sharing := s.Unusual() && uint64(k.links)+unseen < uint64(highPorts)
		if tried > hit.Count && !sharing && k.exceeds(tcpLimit) && k.exceeds(limit(w, x, s, k)) {
			hit = finding.Hit{Key: s.String(), Text: say(s, tried, k.rate), Count: tried, Last: k.last, Flow: k.flow(w, x, s), Weight: weight}
		}
	}
	if hit.Key == "" && !w.SeesReplies(x) {
		return pings(w, x)
	}
	return hit
}

// pings returns a hint for a host that pings more addresses than a monitor does, where nobody knows whether
// they answer. Sampled, it takes fewer, if most were sampled only once.
func pings(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	const many, manySampled, hintWeight = 2000, 100, 30
	var rate flow.Rate
	pinged := func(l *graph.Outbound) bool {
		return graph.LayerOf(l.Proto, l.Port) == graph.Ping && l.Opened && !l.Answered && l.Flows == 1
	}
	for _, l := range w.Activity.Links(x) {
		if pinged(&l) {
			hit.Count, hit.Last, rate = hit.Count+1, l.Last, max(rate, l.Rate)
		}
	}
	if hit.Count >= manySampled && hit.Count*rate.AtLeast() >= many {
		hit.Text, hit.Weight = "pinged "+finding.Count(hit.Count)+" addresses once each"+finding.IfSampled(rate)+"; replies are not exported", hintWeight
		hit.Flow = w.SteadyFlow(x, w.LinksThat(x, pinged))
	}
	return hit
}

func unanswered(links []graph.Outbound) (n int) {
	for i := range links {
		if !links[i].Answered {
			n++
		}
	}
	return n
}

// walkAll returns the tests of a host's services, and how many of these are unusual.
func walkAll(w *finding.Window, x graph.Vertex) (walks map[finding.Service]*walk, unusual int) {
	walks, links := map[finding.Service]*walk{}, w.Activity.Links(x)
	for i := range links {
		l := &links[i]
		s := finding.ServiceOf(l)
		if walks[s] == nil {
			if walks[s] = new(walk); s.Unusual() {
				unusual++
			}
		}
		walks[s].add(l, isSilent(w, x, l))
	}
	for _, sent := range w.Activity.Sent(x) {
		if k := walks[finding.ServiceOf(&sent.Outbound)]; k != nil && sent.Skipped != (flow.Skipped{}) {
			k.skipped = k.skipped.Add(sent.Skipped)
			k.last, k.skippedFlow = max(k.last, sent.Last), k.skippedFlow.Newer(sent.Flow)
		}
	}
	maps.DeleteFunc(walks, func(s finding.Service, k *walk) bool {
		k.endSlice()
		return k.silent*perSilent < tcpLimit || s.Swarm() || s.Proto == finding.TCP && graph.IsSMTP(s.Port) // see package spam
	})
	return walks, unusual
}

// flow returns the newest flow to an address that did not answer on the service.
func (k *walk) flow(w *finding.Window, x graph.Vertex, s finding.Service) flow.OwnFlow {
	silent := w.LinksThat(x, func(l *graph.Outbound) bool { return finding.ServiceOf(l) == s && isSilent(w, x, l) })
	if graph.LayerOf(s.Proto, s.Port).Everyday() {
		return k.skippedFlow.Newer(w.SteadyFlow(x, silent))
	}
	return k.skippedFlow.Newer(w.NewestFlow(x, silent))
}

// isSilent reports whether a host's link leads to an address that answers nobody.
func isSilent(w *finding.Window, x graph.Vertex, l *graph.Outbound) bool {
	return w.Answered(x, l) == finding.AnswerNo && !w.Serves(l.Peer)
}

// mayBeReply reports whether the packets of a TCP link without flags may be the host's replies to its peer.
// The victim of a reflection attack has thousands of such links, and a few of them lack the peer's record.
func mayBeReply(l *graph.Outbound) bool { return l.Proto == finding.TCP && !l.Syn && l.Heard }

// add takes the next link. Those of one slice count together, for their order is not known.
func (k *walk) add(l *graph.Outbound, silent bool) {
	if l.Last != k.slice {
		k.endSlice()
		k.slice = l.Last
	}
	k.links++
	switch {
	case l.Answered, mayBeReply(l):
		k.answered, k.points = k.answered+1, k.points+perAnswered
	case silent:
		k.silent, k.tries, k.points = k.silent+1, k.tries+int(l.Flows), k.points+perSilent
		k.last, k.rate = l.Last, max(k.rate, l.Rate)
	}
}

// endSlice lets a new span begin where the old one has lost its points (Page 1954).
func (k *walk) endSlice() { k.most, k.points = max(k.most, k.points), max(k.points, 0) }

// exceeds reports whether a span has so many points. Skipped addresses have no slice of their own, so
// they count in the whole window only, and only if there are enough others: nobody knows of them
// whether they answered somebody else.
func (k *walk) exceeds(limit int) bool {
	silent, answered := k.skipped.Unseen()
	whole := perSilent*(k.silent+int(silent)) + perAnswered*(k.answered+int(answered))
	return k.most >= limit || k.silent*perSilent >= min(limit, wideLimit) && whole >= limit
}

// limit returns the points from which a host scans a service. It rises with what else the host does, so that a
// crawler, a resolver or a shared address does not reach it in an outage.
func limit(w *finding.Window, x graph.Vertex, s finding.Service, k *walk) int {
	const peersPerPoint = 20
	layer, points := graph.LayerOf(s.Proto, s.Port), tcpLimit
	if s.Proto != finding.TCP || layer == graph.Web && k.mayBeOutage() {
		points = wideLimit
	}
	points += k.answered + max(0, int(w.View.Degree(x))-k.links)/peersPerPoint
	for _, p := range w.View.Of(x) {
		switch {
		case p.Layer() != layer:
		case w.IsVisit(p): // it answered, at some time of the window
			points++
		case k.rate > 0 && s.Proto != finding.TCP && !p.Has(graph.Out): // a reply whose request was not sampled
			points -= perAnswered
		}
	}
	return points
}

// mayBeOutage reports whether a browser may have tried the silent addresses while the line was down. It soon
// gives up, and few of its packets would be sampled.
func (k *walk) mayBeOutage() bool {
	const persistent, sparse = 20, 100 // flows of an address; a sampling rate
	return k.tries < persistent*k.silent && k.rate.AtLeast() < sparse
}

func say(s finding.Service, tried uint64, rate flow.Rate) string {
	text := "tried " + finding.Count(tried) + " addresses on " + s.String()
	if s.Port == 0 {
		text = "pinged " + finding.Count(tried) + " addresses"
	}
	return text + " that did not answer" + finding.IfSampled(rate)
}
