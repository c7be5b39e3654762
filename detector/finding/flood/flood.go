// Package flood finds customers that take part in a DDoS attack. A flood is much traffic that nobody wants,
// whatever its shape. A high rate alone is no evidence, for uploads have it too. Traffic is wanted if
//
//   - its receiver gives feedback,
//   - the two hosts agreed on it in a session,
//   - it fetches content, or may be a call, a stream or a speed test, or
//   - the sender passes on what its own clients send it.
//
// Where the flows show none of these but could hide one, the finding is a hint. That doubt ends when
// several customers send such traffic to one victim in step, or one sends it to one new address after another, or
// to whole networks.
package flood

import (
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds floods of packets, connections and DNS queries, at one address or spread over many.
var Rule = finding.Rule{
	Title: "DDoS flood", Advice: "Filter the traffic to the victim if the flood continues.",
	Name: "flood", Is: "hosts that flood a victim with packets or connections", Does: "flooding",
	Level: finding.Likely, Target: finding.Victim, Prepare: prepare, Aim: aim,
	Needs:  &finding.Needs{Links: neededLinks, Sent: neededBursts},
	Report: finding.Report{Category: "connection", Type: "ddos", Class: finding.Class{Taxonomy: "availability", Type: "ddos"}},
}

// The keys of findings.
const oneVictim, manyVictims = "one victim", "many addresses"

const weight, hintWeight = 85, 30

// The least size of a flood, in packets or connections, and in these per second.
const (
	leastPackets  = 10_000  // twice the worst retries of a benign host in public captures
	leastStream   = 100_000 // where a benign program sends the same packets for some seconds
	slow          = 150     // more than a game, a telephone call, or a client that waits for each answer
	fast          = 1500    // more than an audio stream, or a client that waits for each refusal
	fastestStream = 6000    // 60 Mbit/s of video
)

// briefPackets are those of a probe with all its retries, or of a client for a TLS handshake, a request and
// the ACKs of 20 kB.
const briefPackets = 20

// pause is the time without packets that ends an attack. Within it, sampling shows a good part of a carpet's targets.
const pause = 2 * time.Minute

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

func neededLinks(l finding.Glance) int {
	if !isHeavyFailure(l) {
		return 0
	}
	return fewTargets
}

func neededBursts(l finding.Glance, sent *graph.Sent) int {
	for i := range sent.Bursts {
		if b := (burst{Burst: &sent.Bursts[i]}); b.mayBeFlood() {
			return 1
		}
	}
	if len(sent.Bursts) == 0 || !l.MayBeIgnored() {
		return 0
	}
	return fewTargets
}

func prepare(w *finding.Window) (func(*finding.Window, graph.Vertex) finding.Hit, error) {
	c, err := gatherCompany(w)
	return c.check, err
}

func (c *company) check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	all := w.Activity.Sent(x)
	inSeries := c.seriesOf(w, x)
	for i := range all {
		if found := c.checkVictim(w, x, &all[i], inSeries); w.Outranks(x, &found, &hit) {
			hit = found
		}
	}
	for _, carpet := range carpets(w, x) {
		if found := carpet.hit(); w.Outranks(x, &found, &hit) {
			hit = found
		}
	}
	for _, spray := range sprays(w, x) {
		if found := spray.hit(); spray.isAttack() && w.Outranks(x, &found, &hit) {
			hit = found
		}
	}
	return hit
}

// checkVictim returns the largest flood of one peer, with the newest flow of all its floods.
func (c *company) checkVictim(w *finding.Window, x graph.Vertex, sent *graph.Sent, inSeries series) (hit finding.Hit) {
	var newest [attack + 1]flow.OwnFlow
	best := harmless
	for i := range sent.Bursts {
		b := c.burstOf(w, x, sent, i)
		what, v := b.judge()
		var support string
		if v < attack {
			support = b.support(inSeries)
		}
		if support != "" {
			v = attack
		}
		if v == harmless {
			continue
		}
		newest[v] = newest[v].Newer(b.Flow)
		count, text := b.say(what)
		found := v.hit(oneVictim, count, text+support)
		found.Target = sent.Peer
		found.Last = b.Slice
		if w.Outranks(x, &found, &hit) {
			hit, best = found, v
		}
	}
	hit.Flow = newest[best]
	return hit
}

// support returns the words for other floods that end the doubt about a burst, "" if there are none.
func (b *burst) support(inSeries series) string {
	if b.concernsOthers() && b.isSuspect() {
		if crowd := b.company.crowd(b.sighting()); crowd > 0 {
			return ", in step with " + finding.Plural(crowd-1, "other customer")
		}
	}
	if victims := inSeries[b.Burst]; victims > 0 {
		return ", and flooded at least " + finding.Plural(victims-1, "other victim") + " within a day"
	}
	return ""
}

// A host is a relay if its clients' links have one byte for so many that it sends. The share is small, because
// its replies to them may be all that is exported.
const relayedOneIn = 10
