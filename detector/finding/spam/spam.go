// Package spam finds customers that send mail to many servers. People send theirs through a few
// providers, and a mail server also receives mail.
package spam

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds spam bots.
var Rule = finding.Rule{
	Title: "Spam", Advice: "Rule out mail servers, and consider blocking outbound TCP 25.",
	Name: "spam", Is: "hosts that send mail to many servers, and receive almost none", Does: "sending spam to",
	Level: finding.Likely, Check: check,
	Report: finding.Report{Category: "messaging", Type: "spam"},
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

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	links := mailLinks(w, x)
	day := slices.Clone(w.BusiestDay(links))
	if len(day) < leastSampled {
		return hit
	}
	first, last := day[0].Last, day[len(day)-1].Last
	var sent mail
	for slice := range finding.InOrder(day) {
		for i := range slice {
			sent.add(w, x, &slice[i])
		}
		hit.Weight = max(hit.Weight, sent.judge(received(w, x, &slice[0])))
	}
	if hit.Weight == 0 {
		return hit
	}
	servers := uint64(len(day))
	var skippedFlow flow.OwnFlow
	for _, s := range w.Activity.Sent(x) {
		if s.Proto == finding.TCP && graph.IsSMTP(s.Port) && s.Last >= first {
			silent, answered := s.Skipped.Unseen()
			servers += silent + answered
			last = max(last, s.Last)
			skippedFlow = skippedFlow.Newer(s.Flow)
		}
	}
	hit.Count, hit.Last, hit.Flow = servers, last, skippedFlow.Newer(newestFlow(w, x, links))
	hit.Text = "tried to send mail to " + finding.Count(servers) + " servers" + finding.IfSampled(sent.rate)
	if hit.Weight == weight {
		hit.Key = "mail servers"
	} else {
		hit.Text += "; it may be legitimate mail"
	}
	return hit
}

// received returns how many mails a host had received when one of its links began. Sampled flows do not
// show that moment, so there all count.
func received(w *finding.Window, x graph.Vertex, l *graph.Outbound) int {
	counts := w.Activity.Counts(x)
	if l.Rate > 0 {
		return int(counts.MailFlows)
	}
	if counts.FirstMail > l.First() {
		return 0
	}
	return int(counts.MailFlows+1) / 2 // a flow for each direction
}

// newestFlow returns that of a bot's mail. If most of it is relayed, what is submitted may be a person's.
func newestFlow(w *finding.Window, x graph.Vertex, links []graph.Outbound) flow.OwnFlow {
	relayed := slices.DeleteFunc(slices.Clone(links), func(l graph.Outbound) bool { return l.Port != relay })
	if 2*len(relayed) > len(links) {
		links = relayed
	}
	return w.SteadyFlow(x, links)
}

// mailLinks returns a host's SMTP connections, but for those to the submission ports of providers.
func mailLinks(w *finding.Window, x graph.Vertex) []graph.Outbound {
	return w.LinksThat(x, func(l *graph.Outbound) bool {
		if l.Proto != finding.TCP || !graph.IsSMTP(l.Port) {
			return false
		}
		isClient := l.Opened || w.Answered(x, l) == finding.AnswerNo
		usesProvider := l.Port != relay && w.Peers(l.Peer) >= graph.Popular
		return isClient && !usesProvider
	})
}

// relay is the port between mail servers; the others are for submission.
const relay = 25
