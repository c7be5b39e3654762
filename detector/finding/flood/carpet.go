package flood

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Numbers of a carpet's targets.
const (
	// fewTargets are enough for SYNs at a fast rate, which no program needs.
	fewTargets = 16
	// manyTargets are more than a program streams to without any feedback.
	manyTargets = 100
)

const answeredOneIn = 4 // the victim's network has some live hosts, and the household its own traffic

// carpet is a flood that is spread over many addresses, so that each may get too little for a burst (carpet
// bombing). Pseudonyms do not show that the addresses are neighbours. But a scan sends an address one or two
// packets, and a flood sends it many.
type carpet struct {
	*spread
	targets     []target   // that began together
	from, until flow.Slice // when the first began, and when most had ended

	verdict            verdict
	addresses, packets uint64 // with the targets that the collector only counted
}

// carpets returns those of a host that are not harmless. They may overlap.
func carpets(w *finding.Window, x graph.Vertex) (found []carpet) {
	for _, s := range spreads(w, x) {
		for i := range s.targets {
			if i > 0 && s.targets[i].First() == s.targets[i-1].First() {
				continue
			}
			c := s.carpetFrom(i)
			if c.verdict = c.judge(); c.verdict != harmless {
				found = append(found, c)
			}
		}
	}
	return found
}

// carpetFrom returns the targets that began together with the one at an index.
func (s *spread) carpetFrom(i int) carpet {
	c := carpet{spread: s, from: s.targets[i].First()}
	latest := c.from + max(1, flow.Slice(pause/sliceLength(s.w, c.from)))
	end := i
	for end < len(s.targets) && s.targets[end].First() <= latest {
		c.packets += s.targets[end].packets
		end++
	}
	c.targets = s.targets[i:end]
	c.addresses = uint64(len(c.targets))
	c.until = max(c.targets[len(c.targets)-1].First(), median(c.targets, target.Last, cmp.Compare))
	return c
}

func (c *carpet) judge() verdict {
	if len(c.targets) < fewTargets {
		return harmless
	}
	c.addSkipped()
	if c.packets < leastStream || c.mayBeScan() || c.isWanted() {
		return harmless
	}
	took := time.Duration(c.until-c.from+1) * sliceLength(c.w, c.from)
	perSecond := float64(c.packets) / took.Seconds()
	isWide := len(c.targets) >= manyTargets
	areFastSYNs := c.proto == finding.TCP && perSecond >= fast
	switch {
	case isWide && perSecond >= slow, areFastSYNs:
		return attack
	case isWide, perSecond >= slow:
		return doubtful
	}
	return harmless
}

// began reports whether a link of the carpet's protocol began during it.
func (c *carpet) began(l finding.Link) bool {
	return l.Service().Proto == c.proto && c.from <= l.First() && l.First() <= c.until
}

// silentLinks returns how many addresses the sender tried in vain meanwhile, with however few packets.
func (c *carpet) silentLinks() int {
	return c.w.Links(c.sender).That(func(l finding.Link) bool { return c.began(l) && c.isSilent(l) }).Len()
}

// addSkipped adds the targets that the collector only counted, if nearly all that it kept got many packets.
func (c *carpet) addSkipped() {
	var skipped uint64
	all := c.w.Activity.Sent(c.sender)
	for i := range all {
		if silent, _ := all[i].Skipped.Unseen(); silent > 0 && c.began(c.w.LinkOf(c.sender, &all[i])) {
			skipped += silent
		}
	}
	if skipped > 0 && 10*len(c.targets) >= 9*c.silentLinks() {
		c.packets += c.packets / c.addresses * skipped
		c.addresses += skipped
	}
}

// mayBeScan reports whether the targets may be the few of a wide scan whose retries were sampled too.
func (c *carpet) mayBeScan() bool {
	const sampledTwiceOneIn = 10
	return c.rate() != 0 && sampledTwiceOneIn*len(c.targets) < c.silentLinks()
}

// isWanted reports whether the sender is a P2P program or a relay: other peers that get as much answer
// meanwhile, or it is sent much itself.
func (c *carpet) isWanted() bool {
	answered := 0
	for _, l := range c.answered {
		if l.First() <= c.until && l.Last() >= c.from {
			answered++
		}
	}
	received := c.w.Activity.Received(c.sender, c.proto, c.from, c.until)
	isOwn := c.volume().AtLeast(relayedOneIn*received) == finding.AnswerYes
	return answeredOneIn*answered > len(c.targets) || !isOwn
}

func (c *carpet) volume() (sum finding.Volume) {
	for _, t := range c.targets {
		sum = sum.Plus(t.Volume())
	}
	return sum
}

func (c *carpet) rate() (sparsest flow.Rate) {
	for _, t := range c.targets {
		sparsest = max(sparsest, t.Rate())
	}
	return sparsest
}

// hit returns the finding. Bots that attack the same addresses point at the same one, and so share a case.
func (c *carpet) hit() finding.Hit {
	text := "sent at least " + finding.Count(c.packets) + " " + nameOf(c.proto) + " packets to " +
		finding.Count(c.addresses) + " addresses that did not answer"
	hit := c.verdict.hit(manyVictims, c.packets, text)
	hit.Target = slices.MinFunc(c.targets, func(a, b target) int { return cmp.Compare(a.Peer(), b.Peer()) }).Peer()
	hit.Last = c.until
	// The address's next holder may use one of the targets, so the newest flow must not date the finding.
	if middle := median(c.targets, c.newestFlow, flow.OwnFlow.Compare); middle.Proto == c.proto {
		hit.Flow = middle
	}
	return hit
}

// newestFlow returns the newest flow to a target, on whichever port.
func (c *carpet) newestFlow(t target) flow.OwnFlow {
	return c.w.Activity.Flow(c.sender, t.Peer())
}

// median returns the median of some value of the targets, of which there is at least one.
func median[T any](targets []target, value func(target) T, compare func(a, b T) int) T {
	values := make([]T, len(targets))
	for i, t := range targets {
		values[i] = value(t)
	}
	slices.SortFunc(values, compare)
	return values[len(values)/2]
}

// Covers returns a test for the links of a host that belong to a carpet bombing for which it is convicted, by
// their service and their first slice. They are no port scan.
func Covers(w *finding.Window, x graph.Vertex) func(finding.Service, flow.Slice) bool {
	type span struct{ from, until flow.Slice }
	flooded := map[finding.Service][]span{}
	for _, c := range carpets(w, x) {
		for _, t := range c.targets {
			spans := flooded[t.Service()]
			if during := (span{c.from, c.until}); c.verdict == attack && !slices.Contains(spans, during) {
				flooded[t.Service()] = append(spans, during)
			}
		}
	}
	return func(s finding.Service, first flow.Slice) bool {
		return slices.ContainsFunc(flooded[s], func(during span) bool { return during.from <= first && first <= during.until })
	}
}
