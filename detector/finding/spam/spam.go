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
	// leastSampled servers are enough if most were sampled once: then far more were not sampled at all
	// (Good 1953).
	leastSampled = 20
	// With fewer than sureSampled, the clients of a mail server may all have been missed. But it delivers,
	// so that most of its packets are full, while most of a bot's are SYNs and commands.
	sureSampled, deliveredBytes = 300, 1000
	// A shared address has more of everything: one peer in shareOfPeers must be a mail server.
	// Its users submit mail to many providers, so that takes one in submittedShare, or very many.
	shareOfPeers, submittedShare, sureSubmitted = 50, 5, 500
	// mailClients make a host a mail server. In sampled flows one does.
	mailClients = 3

	weight = 80
)

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	links := mailLinks(w, x)
	day := w.BusiestDay(links)
	if len(day) < leastSampled {
		return hit
	}
	var rate flow.Rate
	var flows, once, submitted int
	var bytes uint64
	for _, l := range day {
		if flows, bytes, rate = flows+int(l.Flows), bytes+uint64(l.Bytes), max(rate, l.Rate); l.Flows == 1 {
			once++
		}
		if l.Port != relay && l.Answered {
			submitted++
		}
	}
	clients, servers, peers := w.Activity.Counts(x).MailClients, uint64(len(day)), int(w.View.Degree(x))
	switch sparse := rate.N() >= 100; {
	case clients >= mailClients || sparse && clients > 0:
		return hit
	case servers < leastServers && (!sparse || rate == flow.UnknownRate || 3*once < 2*flows):
		return hit
	case sparse && servers < sureSampled && bytes > deliveredBytes*uint64(flows)*rate.N():
		return hit
	case len(day)*shareOfPeers < peers, 2*submitted > len(day) && len(day) < sureSubmitted && len(day)*submittedShare < peers:
		return hit
	}
	last, newest := day[len(day)-1].Last, newestFlow(w, x, links)
	for _, s := range w.Activity.Sent(x) {
		if s.Proto == finding.TCP && graph.IsSMTP(s.Port) && s.Last >= day[0].Last {
			silent, answered := s.Skipped.Unseen()
			servers, last = servers+silent+answered, max(last, s.Last)
			newest = newest.Newer(s.Flow)
		}
	}
	text := "tried to send mail to " + finding.Count(servers) + " servers" + finding.IfSampled(rate)
	return finding.Hit{Key: "mail servers", Text: text, Count: servers, Last: last, Flow: newest, Weight: weight}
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
func mailLinks(w *finding.Window, x graph.Vertex) (links []graph.Outbound) {
	for _, l := range w.Activity.Links(x) {
		if l.Proto == finding.TCP && graph.IsSMTP(l.Port) && (l.Opened || w.Answered(x, &l) == finding.AnswerNo) && (l.Port == relay || w.Peers(l.Peer) < provider) {
			links = append(links, l)
		}
	}
	return links
}

// relay is the port between mail servers; the others are for submission.
const relay = 25

// provider is the number of clients from which a submission server is that of a mail provider.
const provider = 100
