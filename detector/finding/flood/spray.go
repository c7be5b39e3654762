package flood

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// spray is carpet bombing as a collector sees it: datagrams to many addresses of one network, or of several at once.
// Its evidence is that the targets are neighbours, where that of a [carpet] is that they do not answer. So it needs
// no replies in the export.
type spray struct {
	burst         // the sum of its networks, with the link to the first of them
	addresses int // of all networks
	densest   int // the most addresses of one
}

// Addresses of one network, which has 256.
const (
	smallNetwork = 56  // nearly all of a /26
	halfNetwork  = 128 // more than a site or a pool of relays has in use at a time
)

// sprays returns those of a host.
func sprays(w *finding.Window, x graph.Vertex) (found []spray) {
	var parts []burst
	for b := range nobody.bursts(w, x) {
		if b.Sprayed > 0 {
			parts = append(parts, b)
		}
	}
	slices.SortStableFunc(parts, func(a, b burst) int { return cmp.Compare(a.FirstMS, b.FirstMS) })
	for _, part := range parts {
		i := slices.IndexFunc(found, func(s spray) bool { return s.isInStep(&part) })
		if i < 0 {
			found = append(found, newSpray(part))
		} else {
			found[i].add(&part)
		}
	}
	return found
}

func newSpray(first burst) spray {
	sum := *first.Burst
	first.Burst = &sum
	return spray{first, int(sum.Sprayed), int(sum.Sprayed)}
}

// isInStep reports whether the burst to another network is of the same command.
func (s *spray) isInStep(b *burst) bool {
	endsApartMS := max(b.LastMS-s.LastMS, s.LastMS-b.LastMS)
	return b.Proto == s.Proto && b.FirstMS-s.FirstMS <= inStepMS && endsApartMS <= pause.Milliseconds()
}

func (s *spray) add(b *burst) {
	s.addresses += int(b.Sprayed)
	s.densest = max(s.densest, int(b.Sprayed))
	s.Packets += b.Packets
	s.Bytes += b.Bytes
	s.Rate = max(s.Rate, b.Rate)
	s.LastMS = max(s.LastMS, b.LastMS)
	s.Slice = max(s.Slice, b.Slice)
	if b.link.Peer() < s.link.Peer() { // bots that attack the same networks share a case
		s.link = b.link
		s.Flow = b.Flow
	}
}

func (s *spray) isAttack() bool {
	isWide := s.addresses >= manyTargets || s.densest >= smallNetwork
	switch {
	case !isWide, !s.isLarge(), s.size() == finding.UnknownSize:
		return false
	case s.mayCallOrPoll(), s.isAnswered(), s.isRelayed():
		return false
	case s.mayBeStreams(): // these go on, while all of an attack soon stops at once
		return s.Took() <= longestCommand && s.isSeenWhole()
	}
	return true
}

// mayCallOrPoll reports whether small packets may be calls to a carrier's gateways, or the requests of a monitor.
func (s *spray) mayCallOrPoll() bool {
	if s.Proto != finding.UDP || s.size() > finding.Small || s.size() == finding.Tiny {
		return false
	}
	return !s.takesNoBulk() || !s.isFasterThanStreams()
}

// isAnswered reports whether many busy peers answered meanwhile. The collector misses replies that come late, or
// through another collector.
func (s *spray) isAnswered() bool {
	from := s.earliestSlice()
	answered := s.w.Links(s.sender).That(func(l finding.Link) bool {
		isMeanwhile := l.First() <= s.Slice && l.Last() >= from
		isBusy := l.Service().Proto == s.Proto && l.SurePackets() >= briefPackets
		return isMeanwhile && isBusy && l.Reply() == finding.AnswerYes
	})
	return answeredOneIn*answered.Len() > s.addresses
}

// mayBeStreams reports whether each address may get a video or a tunnel.
func (s *spray) mayBeStreams() bool {
	switch {
	case s.densest < halfNetwork:
		return true
	case s.Proto == gre, s.size() == finding.Tiny:
		return false
	case s.keepsPort(), s.Proto == esp:
		return true
	}
	each := s.perSecond() / float64(s.addresses)
	return s.mayCarryBulk() && each >= slow
}

// keepsPort reports whether the addresses may be servers of one program.
func (s *spray) keepsPort() bool { return s.Port != 0 && !s.takesNoBulk() }

func (s *spray) hit() finding.Hit {
	packets := uint64(finding.SurePackets(s.Burst))
	text := "sent at least " + finding.Count(packets) + " " + nameOf(s.Proto) + " packets to " +
		finding.Count(uint64(s.addresses)) + " neighbouring addresses in " + finding.Lasting(s.Took())
	hit := attack.hit(manyVictims, packets, text)
	hit.Target = s.link.Peer()
	hit.Last = s.Slice
	hit.Flow = s.Flow
	return hit
}
