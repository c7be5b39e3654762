// Package serveruse tells from the links of a server's clients whether they are controlled by it or work for it:
// they stay connected, keep returning, or upload. A case proposes no other server.
//
// At 1:1000 a link has one or two packets and proves nothing, so the links of a server are judged together.
//
// A proxy keeps returning to the sites that its buyers scrape, and outbound flows do not show that it downloads
// there. A public service whose clients may be proxies must therefore prove that it is no such site.
package serveruse

import (
	"slices"

	"github.com/flowhound/flowhound/detector/group"
)

// Traces are those of the links to one server. Their order does not matter.
type Traces []Trace

// leastLinks show a habit of the clients. Fewer may be chance.
const leastLinks = 3

// uploadsPerDownload are the least at a gateway. A site that takes posts has more readers.
const uploadsPerDownload = 3

// Use returns what the links show.
func (all Traces) Use() group.Use {
	switch {
	case all.upload():
		return group.UseUploads
	case all.download() && !all.fetchOrders():
		return group.UseDownloads
	case all.areBrief():
		return group.UseOnce
	case all.MayBeScraped() || all.mayDownload() || !all.last():
		return group.UseUnknown
	case all.areHeld():
		return group.UseStays
	}
	return group.UseReturns
}

// AreSteady reports whether most clients use the server all the time, as they do no victim.
func (all Traces) AreSteady() bool { return all.most(steady) }

// MayBeScraped reports whether the clients may use the server for the buyers of proxies.
func (all Traces) MayBeScraped() bool {
	if !all.most(public) && !all.download() {
		return false
	}
	return all.areRelays() && !all.MayBeGateway() && !all.arePolls()
}

// MayBeGateway reports whether the clients upload to the server, or keep tunnels to it.
func (all Traces) MayBeGateway() bool {
	if all.upload() {
		return true
	}
	// Among the many short connections to a site, some look like one that is held.
	mayBeSite := all.most(public) && !all.areHeld()
	return all.mostOfSeveral(tunnel) && !mayBeSite
}

// AreOneWayUp reports whether the clients send data, and hardly fetch any. The peers of a P2P network do both.
func (all Traces) AreOneWayUp() bool {
	return all.count(mayUpload) > uploadsPerDownload*all.count(gotData)
}

// count returns how many links have all of some facts.
func (all Traces) count(facts Fact) (n int) {
	for _, t := range all {
		if t.has(facts) {
			n++
		}
	}
	return n
}

func (all Traces) most(facts Fact) bool { return 2*all.count(facts) > len(all) }

func (all Traces) mostOfSeveral(facts Fact) bool {
	return all.count(facts) >= leastLinks && all.most(facts)
}

// upload reports whether a good part of the clients upload. The rest may be idle.
func (all Traces) upload() bool {
	const uploadsOneIn = 3
	if hasReaders := uploadsPerDownload*all.count(gotData) >= all.count(sentData); hasReaders {
		return false
	}
	if uploadsOneIn*all.count(uploaded) >= len(all) {
		return true
	}
	// A sampled packet to a web site is a long request now and then, but seldom twice.
	return all.mostOfSeveral(sampled | sentData | lasting)
}

// download reports whether the clients download. Half of the packets of a download are bare ACKs, and a sample may
// be one of these.
func (all Traces) download() bool {
	const downloadShare = 0.4
	return len(all) > 0 && float64(all.count(gotData)) >= downloadShare*float64(len(all))
}

// mayDownload reports whether outbound samples have hardly a request or a SYN.
func (all Traces) mayDownload() bool {
	const ackShare = 0.8
	return float64(all.count(sampled|onlyAcks|held)) >= ackShare*float64(len(all))
}

// fetchOrders reports whether the downloads are the large replies of a server that all its clients poll alike.
func (all Traces) fetchOrders() bool {
	if areNeverIdle := all.most(held) && !all.most(sampled); areNeverIdle {
		return false
	}
	return !all.areRelays() && all.mostOfSeveral(polled) && all.haveOnePace()
}

// lastingOneIn of the clients must come back or stay. The others may be new, or have gone on to the next server.
const lastingOneIn = 4

// areBrief reports whether the bots use the server at one time. Its own visitors may well come back.
func (all Traces) areBrief() bool {
	if known := all.count(ByKnownBot); known >= leastLinks && all.count(ByKnownBot|brief) == known {
		return true
	}
	return all.most(brief) && lastingOneIn*all.count(lasting) < len(all)
}

// last reports whether the clients stay or keep returning. Sampling catches few of them twice.
func (all Traces) last() bool {
	const sampledOneIn = 10
	if twice := all.count(sampled | lasting); twice > 1 && sampledOneIn*twice >= len(all) {
		return true
	}
	lasted := all.count(lasting)
	return all.AreSteady() || lasted > 0 && lastingOneIn*lasted >= len(all)
}

// areHeld reports whether nearly all links are one connection. Of the samples of short connections, some are SYNs.
func (all Traces) areHeld() bool {
	const heldShare = 0.95
	return float64(all.count(held)) >= heldShare*float64(len(all)-all.count(brief))
}

// areRelays reports whether a good part of the clients, or half of the known bots among them, may be proxies.
func (all Traces) areRelays() bool {
	const relaysOneIn = 3
	if known := all.count(ByKnownBot | ByRelay); known > 1 && 2*known >= all.count(ByKnownBot) {
		return true
	}
	return relaysOneIn*all.count(ByRelay) >= len(all)
}

// arePolls reports whether the flows prove small replies to a timer. Buyers want pages, and load the proxies unevenly.
func (all Traces) arePolls() bool {
	const largeOneIn = 20
	if largeOneIn*all.count(gotData) > len(all) {
		return false
	}
	if all.most(sampled) { // any page or certificate would show
		const leastReplies = 15
		return all.count(heard) >= leastReplies && all.haveOnePace()
	}
	return all.mostOfSeveral(heard|lasting) && all.haveOnePace()
}

// haveOnePace reports whether the clients use the server about equally often.
func (all Traces) haveOnePace() bool {
	if all.most(sampled) {
		return all.haveEvenSamples()
	}
	return all.haveEvenPauses()
}

// haveEvenSamples reports whether the numbers of samples vary no more than sampling explains: by a variance as large as
// their mean.
func (all Traces) haveEvenSamples() bool {
	const margin = 1.5
	var sum, squares float64
	for _, t := range all {
		sum += float64(t.Flows)
		squares += float64(t.Flows) * float64(t.Flows)
	}
	mean := sum / float64(len(all))
	variance := squares/float64(len(all)) - mean*mean
	return variance <= margin*mean
}

// haveEvenPauses reports whether the middle half of the pauses are alike.
func (all Traces) haveEvenPauses() bool {
	const widestSpread = 1.5
	var pauses []float64
	for _, t := range all {
		if t.Pause > 0 {
			pauses = append(pauses, float64(t.Pause))
		}
	}
	if 2*len(pauses) <= len(all) {
		return false
	}
	slices.Sort(pauses)
	return pauses[3*len(pauses)/4] <= widestSpread*pauses[len(pauses)/4]
}
