package flood

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// target is a link on which a host sent many packets, and got no reply.
type target struct {
	finding.Link
	packets uint64 // at least
}

// spread has the links on which a host sent many packets of one IP protocol.
type spread struct {
	w        *finding.Window
	sender   graph.Vertex
	proto    uint8
	targets  []target       // in the order in which they began
	answered []finding.Link // the others, whose peers want the packets
}

// spreads returns a host's links with many packets by protocol, if enough of them are unanswered for a carpet.
func spreads(w *finding.Window, x graph.Vertex) (all []*spread) {
	if !mayHaveCarpet(w, x) { // most hosts
		return nil
	}
	for l := range w.Links(x).All() {
		proto := l.Service().Proto
		i := slices.IndexFunc(all, func(s *spread) bool { return s.proto == proto })
		if i < 0 {
			i = len(all)
			all = append(all, &spread{w: w, sender: x, proto: proto})
		}
		all[i].add(l)
	}
	for _, s := range all {
		slices.SortStableFunc(s.targets, func(a, b target) int { return cmp.Compare(a.First(), b.First()) })
	}
	return all
}

// mayHaveCarpet is a quick test that a host may have enough targets and packets for a carpet.
func mayHaveCarpet(w *finding.Window, x graph.Vertex) bool {
	var targets, packets, most, skipped uint64
	count := func(n uint64) {
		targets++
		packets += n
		most = max(most, n)
	}
	for l := range w.Links(x).All() {
		if isHeavyFailure(l.Glance()) {
			count(l.SurePackets())
		}
	}
	all := w.Activity.Sent(x)
	for i := range all {
		skipped += uint64(all[i].Skipped.Silent)
		var inBursts uint64
		for j := range all[i].Bursts {
			inBursts += all[i].Bursts[j].Packets
		}
		if inBursts > 0 && w.LinkOf(x, &all[i]).Glance().MayBeIgnored() {
			count(inBursts)
		}
	}
	return targets >= fewTargets && packets+most*skipped >= leastStream
}

// isHeavyFailure reports whether a link has many packets, and is not known to be answered.
func isHeavyFailure(l finding.Glance) bool { return !l.IsAnswered() && l.SurePackets() >= briefPackets }

func (s *spread) add(l finding.Link) {
	packets, isAgreed := l.SurePackets(), false
	for _, b := range s.burstsOf(l) {
		if b.Proto == s.proto && b.Sprayed == 0 {
			packets = max(packets, uint64(finding.SurePackets(b.Burst)))
			isAgreed = isAgreed || b.InSession || b.mayBeVideo() || b.Amplifier != 0
		}
	}
	switch {
	case packets < briefPackets:
	case isAgreed, l.PeerSent() == finding.AnswerYes && l.Reply() == finding.AnswerYes:
		s.answered = append(s.answered, l)
	case s.isSilent(l):
		s.targets = append(s.targets, target{l, packets})
	}
}

// burstsOf returns the bursts of a link. Unlike the link, they have a count of packets.
func (s *spread) burstsOf(l finding.Link) (bursts []burst) {
	all := s.w.Activity.Sent(s.sender)
	i := sort.Search(len(all), func(i int) bool { return all[i].Peer >= l.Peer() })
	if i == len(all) || all[i].Peer != l.Peer() {
		return nil
	}
	for j := range all[i].Bursts {
		bursts = append(bursts, nobody.burstOf(s.w, s.sender, &all[i], j))
	}
	return bursts
}

// isSilent reports whether it is known that a public address did not answer.
func (s *spread) isSilent(l finding.Link) bool {
	switch proto := l.Service().Proto; {
	case l.IsPrivate(), proto == 0:
		return false
	case proto == finding.TCP && l.Handshake() == finding.AnswerNo: // ACKs, which only claim a connection
		return l.PeerSent() == finding.AnswerNo
	case !flow.HasPorts(proto) && l.Service().Layer() != graph.Ping:
		return l.PeerSent() != finding.AnswerYes && l.Volume().IsKnown() && s.w.SeesReplies(s.sender)
	}
	return l.IsDead()
}

// sliceLength returns the length of a slice. Files have no slices where they have no flows, so it takes the
// shorter step to a neighbouring one.
func sliceLength(w *finding.Window, s flow.Slice) time.Duration {
	const usual = 5 * time.Minute
	if w.End == nil || s == 0 {
		return usual
	}
	length := w.End(s).Sub(w.End(s - 1))
	if next := w.End(s + 1).Sub(w.End(s)); next > 0 {
		length = min(length, next)
	}
	return max(length, time.Second)
}
