// Package spam finds customers that send mail to many servers. People send theirs through a few
// providers, and a mail server also receives mail.
package spam

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds spam bots.
var Rule = finding.Rule{
	Title: "Spam", Advice: "Rule out mail servers, and consider blocking outbound TCP 25.",
	Name: "spam", Is: "hosts that send mail to many servers, and receive almost none", Does: "sending spam to",
	Level: finding.Likely, Check: check, Needs: &finding.Needs{Links: neededLinks, Sent: finding.AnySkipped},
	Report: finding.Report{Category: "messaging", Type: "spam", Class: finding.Class{Taxonomy: "abusive-content", Type: "spam"}},
}

const (
	// leastServers in a day is ten times what the benign hosts of public captures reach.
	leastServers = 50
	// realMail is the mean size of real mail in bytes, at least. Some of it has attachments, while a bot
	// sends short texts or is turned away.
	realMail = 32_000
	// shortestMail is the size of an SMTP dialogue with a message, at least.
	shortestMail = 2000

	weight, hintWeight = 80, 25
)

func neededLinks(l finding.Glance) int {
	const leastSampled = 40 // fewer give no [finding.Targets.Estimate] beyond a short list
	if !graph.IsSMTP(l.Service().Port) {
		return 0
	}
	return min(leastServers, leastSampled)
}

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	links := mailLinks(w, x)
	day := links.BusiestDay()
	if day.Len() == 0 {
		return hit
	}
	first, last := day.At(0).Last(), day.Final().Last()
	var rate flow.Rate
	for l := range day.All() {
		rate = max(rate, l.Rate())
	}
	hit.Weight, _ = weigh(w, x, day)
	if hit.Weight == 0 {
		return hit
	}
	servers := uint64(day.Len())
	var skippedFlow flow.OwnFlow
	for _, s := range w.Activity.Sent(x) {
		if s.Proto == finding.TCP && graph.IsSMTP(s.Port) && s.Last >= first {
			silent, answered := s.Skipped.Unseen()
			servers += silent + answered
			last = max(last, s.Last)
			skippedFlow = skippedFlow.Newer(finding.SkippedFlow(&s))
		}
	}
	hit.Count, hit.Last, hit.Flow = servers, last, evidenceFlow(w, x, links, hit.Weight, skippedFlow)
	hit.Text = "tried to send mail to " + finding.Count(servers) + " servers" + finding.IfSampled(rate)
	if hit.Weight == weight {
		hit.Key = "mail servers"
	} else {
		hit.Text += "; it may be legitimate mail"
	}
	return hit
}

// weigh returns the highest weight that some links reach after any slice, and the first such slice.
func weigh(w *finding.Window, x graph.Vertex, links finding.Links) (highest int, in flow.Slice) {
	var sent mail
	skipped := skippedByPeer(w, x)
	inbox, receivedFlows := w.Activity.Inbox(x), 0
	for slice, begun := range links.InOrder() {
		for l := range begun.All() {
			sent.add(l)
			sent.addSkipped(skipped[l.Peer()])
		}
		// Sampled flows do not show when the first mail arrived, so there all mail counts.
		for len(inbox) > 0 && (inbox[0].First <= slice || sent.rate > 0) {
			receivedFlows += int(inbox[0].Flows)
			inbox = inbox[1:]
		}
		if weight := sent.judge(receivedFlows); weight > highest {
			highest, in = weight, slice
		}
	}
	return highest, in
}

// skippedByPeer returns the mail servers that the collector only counted, by the peer that stands for them.
func skippedByPeer(w *finding.Window, x graph.Vertex) map[graph.Vertex]flow.Skipped {
	skipped := map[graph.Vertex]flow.Skipped{}
	for _, s := range w.Activity.Sent(x) {
		if s.Proto == finding.TCP && graph.IsSMTP(s.Port) {
			skipped[s.Peer] = s.Skipped
		}
	}
	return skipped
}

// evidenceFlow returns a flow of the mail that gives a finding its weight.
func evidenceFlow(w *finding.Window, x graph.Vertex, links finding.Links, weight int, skipped flow.OwnFlow) flow.OwnFlow {
	relayed := 0
	for l := range links.All() {
		if l.Service().Port == relay {
			relayed++
		}
	}
	// If most of the mail is relayed, what is submitted may be a person's.
	isEvidence := func(l finding.Link) bool { return l.Service().Port == relay || 2*relayed <= links.Len() }
	foundIn := func(some finding.Links) (flow.Slice, bool) {
		highest, in := weigh(w, x, some)
		return in, highest >= weight
	}
	return links.AttackFlow(finding.Proof{IsEvidence: isEvidence, FoundIn: foundIn, Skipped: skipped})
}

// mailLinks returns a host's SMTP connections, but for those to the submission ports of providers.
func mailLinks(w *finding.Window, x graph.Vertex) finding.Links {
	return w.Links(x).That(func(l finding.Link) bool {
		s := l.Service()
		if s.Proto != finding.TCP || !graph.IsSMTP(s.Port) {
			return false
		}
		isClient := l.Client() == finding.AnswerYes || l.Reply() == finding.AnswerNo
		usesProvider := s.Port != relay && w.Peers(l.Peer()) >= graph.Popular
		return isClient && !usesProvider
	})
}

// relay is the port between mail servers; the others are for submission.
const relay = 25
