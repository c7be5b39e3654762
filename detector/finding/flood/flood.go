// Package flood finds customers that take part in a DDoS attack. A flood is much traffic that nobody wants,
// whatever its shape. A high rate alone is no evidence, for uploads have it too. Traffic is wanted if
//
//   - its receiver gives feedback,
//   - the two hosts agreed on it in a session,
//   - it fetches or carries content, or
//   - the sender passes on what its own clients send it.
//
// Where the flows show none of these but could hide one, the finding is a hint.
package flood

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds floods of packets, connections and DNS queries, at one address or spread over many.
var Rule = finding.Rule{
	Title: "DDoS flood", Advice: "Filter the traffic to the victim if the flood continues.",
	Name: "flood", Is: "hosts that flood a victim with packets or connections", Does: "flooding",
	Level: finding.Likely, Target: finding.Victim, Check: check, Aim: aim,
	Report: finding.Report{Category: "connection", Type: "ddos", Class: finding.Class{Taxonomy: "availability", Type: "ddos"}},
}

// The keys of findings.
const oneVictim, manyVictims = "one victim", "many addresses"

const weight, hintWeight = 85, 30

// The least size of a flood, in packets or connections, and in these per second.
const (
	leastPackets = 10_000  // twice the worst retries of a benign host in public captures
	leastStream  = 100_000 // where a benign program sends the same packets for some seconds
	slow         = 100
	brisk        = 300  // more than a game or a telephone call, and enough for a hint
	fast         = 1500 // more than an audio stream, or a client that waits for each reply
)

// verdict is what some traffic amounts to.
type verdict uint8

const (
	harmless verdict = iota
	doubtful         // a benign program could send the same
	attack
)

// hit returns the finding of a flood that is not harmless.
func (v verdict) hit(key string, count uint64, text string) finding.Hit {
	if v == doubtful {
		return finding.Hit{Count: count, Weight: hintWeight, Text: text + "; a benign program may do the same"}
	}
	return finding.Hit{Key: key, Count: count, Weight: weight, Text: text}
}

func aim(f *finding.Facts) string {
	if f.Key == manyVictims {
		return manyVictims + ", among them " + f.NameCentre("victim")
	}
	return f.NameCentre("victim") + f.On()
}

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	all := w.Activity.Sent(x)
	for i := range all {
		if found := checkVictim(w, x, &all[i]); w.Outranks(x, &found, &hit) {
			hit = found
		}
	}
	for _, c := range carpets(w, x) {
		if found := c.hit(); w.Outranks(x, &found, &hit) {
			hit = found
		}
	}
	return hit
}

// checkVictim returns the largest flood of one peer, with the newest flow of all its floods.
func checkVictim(w *finding.Window, x graph.Vertex, sent *graph.Sent) (hit finding.Hit) {
	var newest [attack + 1]flow.OwnFlow
	best := harmless
	for i := range sent.Bursts {
		b := burst{&sent.Bursts[i], w, x}
		what, v := b.judge()
		if v == harmless {
			continue
		}
		newest[v] = newest[v].Newer(b.Flow)
		count, text := b.say(what)
		found := v.hit(oneVictim, count, text)
		found.Target = sent.Peer
		found.Last = b.Slice
		if w.Outranks(x, &found, &hit) {
			hit, best = found, v
		}
	}
	hit.Flow = newest[best]
	return hit
}

// A host is a relay if its clients' links have one byte for so many that it sends. The share is small, because
// its replies to them may be all that is exported.
const relayedOneIn = 10
