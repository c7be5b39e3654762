package c2

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

const popularName = "popular-server"

// Popular finds the clients of a listed C2 server that customers use like a legitimate one. They get
// a hint instead of the finding of [Rule], and are one case: a person decides whether the feed is right.
var Popular = finding.Rule{
	Name: popularName, Exemption: "c2", Title: "Popular server in a threat feed",
	Is:     "hosts that use a server which a threat feed names as C2, but which looks legitimate",
	Does:   "using",
	Advice: "Check the server. If it is legitimate, mark the case harmless and add the server to a feed with the role shared.",
	Target: finding.Server, Prepare: preparePopular, Needs: Rule.Needs,
	Aim: func(f *finding.Facts) string {
		return f.NameCentre("popular server") + f.On() + ", named by " + f.Entry.Source()
	},
}

func preparePopular(w *finding.Window) (func(*finding.Window, graph.Vertex) finding.Hit, error) {
	popular, err := surveyServers(w)
	w.Popular = popular.hosts()
	if len(w.Feeds) == 0 {
		return nil, err
	}
	w.Acquit(popular.legitimate())
	return popular.review, err
}

// review returns the hit of a customer's connection to the popular server with the most clients, so
// that the clients of several such servers make few cases.
func (p popularServers) review(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	most := 0
	for c := range connections(w, x) {
		clients := p[c.socket(w)].Clients
		if !p.explains(w, c) || clients < most {
			continue
		}
		most = clients
		hit = c.hit(w)
		hit.Key = "a listed server that looks legitimate"
		hit.Weight = hintWeight
		hit.Text += ", but it looks legitimate, with " + finding.Plural(clients, "client")
	}
	return hit
}

// explains reports whether a connection would convict, and is one to a popular server. Where most
// clients beacon or relay, these stay convicted.
func (p popularServers) explains(w *finding.Window, c connection) bool {
	if !c.convicts || len(p) == 0 {
		return false
	}
	s, popular := p[c.socket(w)]
	if s.gateway != nil && s.gateway.convicts(w, c) {
		return false
	}
	return popular && (s.legitimate || c.pattern(w) != beacons)
}

// pattern is how a client uses a server.
type pattern uint8

const (
	unknown pattern = iota // the flows do not tell
	beacons                // it keeps coming back at an even pace, or keeps a quiet connection open
	visits                 // it comes at random, or downloads content
	brief                  // it came a few times for very little, as a new bot does, or a check for updates
)

// usage returns the pattern as a finding reports it.
func (p pattern) usage() finding.Usage {
	switch p {
	case beacons:
		return finding.Beacons
	case visits:
		return finding.Browses
	}
	return ""
}

const (
	// evenPace is the evenness of a beacon with a jitter of 58 %. Random visits have 1.
	evenPace = 3
	// heldFlows are so many that a link without a pace is a long connection, or a rapid beacon.
	heldFlows = 16
	// heldBytes is the most that a flow without content has on average. A page has far more.
	heldBytes = 4 << 10
	// contentBytes is the size from which a sampled packet carries content.
	contentBytes = 600
)

// pattern returns how the client uses the server.
func (c connection) pattern(w *finding.Window) pattern {
	if c.Rate() != 0 {
		return c.sampledPattern(w)
	}
	if c.Reply() != finding.AnswerYes && !c.IsUncounted() { // nobody browses a dead server
		return unknown
	}
	if state, recurs := c.Chain(); recurs {
		if state.Beat(0).Evenness >= evenPace {
			return beacons
		}
		return visits
	}
	switch isQuiet := c.Volume().Per(uint64(c.Flows())).AtMost(heldBytes); {
	case isQuiet == finding.AnswerNo:
		return visits
	case isQuiet == finding.AnswerYes && c.Flows() >= heldFlows:
		return beacons
	}
	return brief
}

// sampledPattern is pattern for a link of which only single packets are known. These show no pace,
// but most packets of a web site are full, and those of a beacon are not.
func (c connection) sampledPattern(w *finding.Window) pattern {
	hasContent := c.Volume().Per(c.Rate().N()).Per(uint64(c.Flows())).AtLeast(contentBytes)
	switch {
	case hasContent == finding.AnswerYes:
		return visits
	case hasContent == finding.AnswerNo && c.Flows() >= sampledBeaconFlows && w.Activity.Counts(c.client).TwoWay > 0:
		return beacons
	}
	return unknown
}

// sampledBeaconFlows small flows are no web site's, if the replies are exported too.
const sampledBeaconFlows = 3
