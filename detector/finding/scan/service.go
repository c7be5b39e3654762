package scan

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// service is a host's use of one service.
type service struct {
	finding.Service
	// links are those on the service, and the sessions on the same port of the other protocol: many P2P
	// programs find their peers by UDP and then talk TCP.
	links finding.Links
	// skipped has the targets that the collector only counted, by the peer whose link stands for them.
	skipped     map[graph.Vertex]*graph.Sent
	skippedFlow flow.OwnFlow
}

func (s *service) isSampled() bool {
	return s.links.Any(func(l finding.Link) bool { return l.Rate() > 0 })
}

// candidates returns the services on which a host has enough unanswered targets for a scan.
func candidates(w *finding.Window, x graph.Vertex) map[finding.Service]*service {
	links, sent := w.Links(x), w.Activity.Sent(x)
	if countUnanswered(links) < few && len(sent) == 0 { // most hosts
		return nil
	}
	found := map[finding.Service]*service{}
	for s, n := range unanswered(links, sent) {
		isMail := s.Proto == finding.TCP && graph.IsSMTP(s.Port) // see package spam
		if n >= few && !isMail {
			found[s] = &service{Service: s, skipped: map[graph.Vertex]*graph.Sent{}}
		}
	}
	if len(found) == 0 {
		return nil
	}
	isFlood := flood.Covers(w, x)
	for l := range links.All() {
		if s := found[l.Service()]; s != nil && !isFlood(s.Service, l.First()) {
			s.links.Add(l)
		}
		if s := found[finding.Service{Proto: finding.UDP, Port: l.Service().Port}]; s != nil && l.Service().Proto == finding.TCP && l.IsSession() {
			s.links.Add(l)
		}
	}
	addUnclearPeers(w, x, found)
	for i := range sent {
		l := w.LinkOf(x, &sent[i])
		if s := found[l.Service()]; s != nil && sent[i].Skipped != (flow.Skipped{}) && !isFlood(s.Service, l.First()) {
			s.addSkipped(l, &sent[i])
		}
	}
	for _, s := range found {
		s.links = s.links.ByBeginning() // once, for all walks
	}
	return found
}

// addUnclearPeers adds an answered link for each peer with which a host exchanged UDP on one of the services,
// although the peer seems to be the client. Coarse times do not show who sent first.
func addUnclearPeers(w *finding.Window, x graph.Vertex, services map[finding.Service]*service) {
	links := w.Links(x)
	hasUDP := false
	for s := range services {
		hasUDP = hasUDP || s.Proto == finding.UDP
	}
	if !hasUDP || w.End == nil || links.Len() == 0 {
		return
	}
	called := make(map[graph.Vertex]bool, links.Len())
	for l := range links.All() {
		called[l.Peer()] = true
	}
	const longestWindow = 1 << 14 // slices
	newest := links.Final().Last() + longestWindow
	for host, f := range w.Activity.Flows().From(w.View.Host(x)) {
		s := services[finding.Service{Proto: f.Proto, Port: f.DstPort}]
		if s == nil || f.Proto != finding.UDP {
			continue
		}
		peer, isKnown := w.View.Find(host)
		if p, _ := w.View.Peer(x, peer); isKnown && !called[peer] && p.Has(graph.In) {
			s.links.Add(w.Exchange(x, peer, s.Port, f.Slice(w.End, newest)))
		}
	}
}

// mayBeAnswered reports whether a link has a reply, or no counters that would show one.
func mayBeAnswered(l finding.Link) bool { return l.Reply() == finding.AnswerYes || l.IsUncounted() }

func countUnanswered(links finding.Links) (n int) {
	for l := range links.All() {
		if !mayBeAnswered(l) {
			n++
		}
	}
	return n
}

// unanswered counts a host's unanswered targets by service.
func unanswered(links finding.Links, sent []graph.Sent) map[finding.Service]uint64 {
	targets := map[finding.Service]uint64{}
	for l := range links.All() {
		if !mayBeAnswered(l) {
			targets[l.Service()]++
		}
	}
	for i := range sent {
		silent, _ := sent[i].Skipped.Unseen()
		targets[finding.Service{Proto: sent[i].Proto, Port: sent[i].Port}] += silent
	}
	return targets
}

// addSkipped adds the targets that a link stands for. That link may have another service by now.
func (s *service) addSkipped(standIn finding.Link, sent *graph.Sent) {
	s.skipped[sent.Peer] = sent
	s.skippedFlow = s.skippedFlow.Newer(finding.SkippedFlow(sent))
	if !s.links.Any(func(l finding.Link) bool { return l.Peer() == sent.Peer }) {
		s.links.Add(standIn)
	}
}

// flow returns a flow of the scan itself, which so many of the links for which counts holds make.
func (s *service) flow(w *finding.Window, x graph.Vertex, counts func(finding.Link) bool, list checks, least int) flow.OwnFlow {
	foundIn := func(links finding.Links) (flow.Slice, bool) {
		part := *s
		part.links = links
		return part.walk(w, x, counts, list).reachedIn(least)
	}
	return s.links.AttackFlow(finding.Proof{IsEvidence: counts, FoundIn: foundIn, Skipped: s.skippedFlow})
}

// unmatchedReplies returns how many peers answered a host on the service's layer although no request to them
// was sampled. Only TCP shows an answer in the host's own packets.
func (s *service) unmatchedReplies(w *finding.Window, x graph.Vertex) (n int) {
	if s.Proto == finding.TCP || !s.isSampled() {
		return 0
	}
	layer := s.Layer()
	for _, p := range w.View.Of(x) {
		if p.Layer() == layer && !p.Has(graph.Out) {
			n++
		}
	}
	return n
}
