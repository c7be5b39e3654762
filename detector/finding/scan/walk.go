package scan

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Points are log-likelihood ratios, in tenths of a nat. A benign program fails with half of the
// addresses that it tries, a scanner with nine of ten. Sampling does not change that: at most one
// packet in three of a good connection is a SYN.
const (
	perDead     = 6
	perAnswered = -16
	// perKnown is for an address that other customers use too. A program's failures have one in three such
	// addresses or more, and random ones a hundredth of that.
	perKnown = -46
)

// fewRetried is how many old targets a host must try again for its scan to go on.
const fewRetried = 8

// walk is the test of one service. It takes links in the order in which they began, and remembers its
// highest point, so later links never lower the result.
type walk struct {
	list           checks
	targets        finding.Targets        // the dead addresses that have a link
	unanswered     int                    // all links without an answer
	probes         int                    // of the targets, see [finding.Link.IsProbe]
	rawProbes      int                    // likewise
	tries          int                    // flows to the targets
	tried          uint64                 // the targets, with the skipped ones
	last           flow.Slice             // in which the host tried a new one last, or many
	retried        [fewRetried]flow.Slice // the newest slices of any targets, ascending
	rate           flow.Rate
	thinned        []thinned // the counts that have begun and not ended
	points         int       // of the best span that ends now
	excused        int       // points that the host's use of the service explains until now
	records        []record  // each higher than the one before
	sendsProbes    bool      // at some time, nearly all targets had got one SYN, as from a scanner
	sendsRawProbes bool      // likewise, from a raw socket
	persistent     bool      // at some time, the targets had been tried more often than a browser with a dead line does
}

// record is a new high of the points that nothing explains, with the targets that sampling hides.
type record struct {
	points int
	slice  flow.Slice
}

// walk tests the service. The links for which counts holds are the evidence, but score nothing while the host
// checks a list.
func (s *service) walk(w *finding.Window, x graph.Vertex, counts func(finding.Link) bool, list checks) *walk {
	k := &walk{list: list, excused: -perAnswered * s.unmatchedReplies(w, x)}
	// Everybody has sessions on the web, so those say nothing about a P2P program.
	sessionsExcuse := !s.Layer().Everyday()
	folded := s.foldedVisits(w, x)
	for slice, begun := range s.links.InOrder() {
		k.endThinnedBefore(slice)
		k.addVisits(&folded, slice)
		for l := range begun.All() {
			switch {
			case sessionsExcuse && l.IsSession():
				k.excused += perDead * finding.SessionExcuses
			case mayBeAnswered(l), mayBeReply(l):
				k.points += perAnswered
				k.excused++ // a crawler must not become a scanner when its line is down
			case counts(l):
				k.addDead(l)
			case s.wasNotGuessed(l):
				k.points += perKnown
				k.unanswered++
			default:
				k.unanswered++
			}
		}
		for l := range begun.All() {
			if sent := s.skipped[l.Peer()]; sent != nil {
				k.thinned = append(k.thinned, newThinned(w, sent))
			}
		}
		k.addThinnedUntil(slice)
		k.endSlice(slice)
	}
	k.endThinnedBefore(lastSlice)
	return k
}

// wasNotGuessed reports whether other customers show that a program knew the target of a failed link.
func (s *service) wasNotGuessed(l finding.Link) bool {
	return s.isForPrograms(l) && (l.IsKnownServer() || l.IsSharedTarget())
}

// isForPrograms reports whether a harmless program could have sent a link's packets. None tries to log in at
// strangers or writes its own SYNs.
func (s *service) isForPrograms(l finding.Link) bool { return !s.Login() && !l.IsRawProbe() }

// foldedVisits returns the answered connections that have no link. They are counted for all web services
// together, so each of these gets them all.
func (s *service) foldedVisits(w *finding.Window, x graph.Vertex) graph.History {
	if !flow.IsWeb(s.Proto, s.Port) {
		return graph.History{}
	}
	return w.Activity.History(x)
}

// addVisits takes the folded visits until a slice, and adds them as answered links.
func (k *walk) addVisits(folded *graph.History, slice flow.Slice) {
	earlier, inSlice := 0, 0
	for v, ok := folded.TakeUntil(slice); ok; v, ok = folded.TakeUntil(slice) {
		if v.Slice == slice {
			inSlice = int(v.InSlice)
		}
		earlier += int(v.Servers)
	}
	earlier -= inSlice
	k.points = max(k.points+perAnswered*earlier, 0)
	k.points += perAnswered * inSlice
	k.excused += earlier + inSlice
}

// mayBeReply reports whether the packets of a TCP link without flags may be the host's replies to its peer.
// The victim of a reflection attack has thousands of such links, and a few of them lack the peer's record.
func mayBeReply(l finding.Link) bool {
	return l.Service().Proto == finding.TCP && l.Handshake() != finding.AnswerYes && l.PeerSent() == finding.AnswerYes
}

func (k *walk) addDead(l finding.Link) {
	k.targets.AddLink(l)
	k.unanswered++
	k.tried++
	k.tries += int(l.Flows())
	k.points += k.perDeadIn(l.First())
	k.noteLast(l)
	k.rate = max(k.rate, l.Rate())
	if l.IsProbe() {
		k.probes++
	}
	if l.IsRawProbe() {
		k.rawProbes++
	}
}

// noteLast dates the scan. A program that keeps trying a few dead servers on the scanned port does not prolong it.
func (k *walk) noteLast(l finding.Link) {
	if l.Last() > k.retried[0] {
		k.retried[0] = l.Last()
		slices.Sort(k.retried[:])
	}
	k.last = max(k.last, l.First(), k.retried[0])
}

// perDeadIn returns the points of a dead address in a slice.
func (k *walk) perDeadIn(slice flow.Slice) int {
	if k.list[slice] {
		return 0
	}
	return perDead
}

// endSlice takes the result so far. The links of one slice count together, for their order is not known. A
// new span begins where the old one has lost its points (Page 1954).
func (k *walk) endSlice(slice flow.Slice) {
	const browserTries = 20 // flows to one address, at most
	seen := k.targets.Seen
	if excess := k.points - k.excused; excess >= perDead*few && seen > 0 {
		points := excess * k.targets.Estimate() / seen
		if n := len(k.records); n == 0 || points > k.records[n-1].points {
			k.records = append(k.records, record{points, slice})
		}
		k.sendsProbes = k.sendsProbes || 10*k.probes >= 9*seen
		k.sendsRawProbes = k.sendsRawProbes || 10*k.rawProbes >= 9*seen
		k.persistent = k.persistent || k.tries >= browserTries*seen
	}
	k.points = max(k.points, 0)
}

// reachedIn returns the first slice in which some span was worth so many dead addresses.
func (k *walk) reachedIn(addresses int) (flow.Slice, bool) {
	for _, r := range k.records {
		if r.points >= perDead*addresses {
			return r.slice, true
		}
	}
	return 0, false
}

func (k *walk) reaches(addresses int) bool {
	_, ok := k.reachedIn(addresses)
	return ok
}
