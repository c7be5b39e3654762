package flood

import (
	"cmp"
	"slices"
	"sort"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// Bots get one command with a victim and a duration, so their bursts begin and end in step. People join a call
// one by one, and scheduled transfers end one by one.
const (
	leastCrowd = 3
	inStepMS   = 30_000
)

// sighting is what the nodes tell each other of a burst.
type sighting struct {
	Sender, Victim  flow.Host
	FirstMS, LastMS int64
	SrcPort         uint16 // 0 unless [burst.hasFixedSource]
	DstPort         uint16
	MayBeVideo      bool
	IsSuspect       bool // it is a flood if others send the same
	IsRetry         bool // it has requests to a server that the sender has used before
}

func (s sighting) overlaps(o sighting) bool { return o.FirstMS <= s.LastMS && s.FirstMS <= o.LastMS }

// company has the large bursts of all customers. It is immutable, and the zero value has none.
type company struct {
	victims map[flow.Host]*victim
	// sources counts the pairs of hosts with a burst from a port, for the sender and for the victim.
	sources map[source]int
}

// nobody is the company of a burst that is judged alone.
var nobody = new(company)

type source struct {
	host flow.Host
	port uint16
}

// victim has the bursts to one address.
type victim struct {
	sightings []sighting // by FirstMS
	arrivals  []int64    // the first FirstMS of each sender, ascending
	retries   []sighting
}

// gatherCompany lets the nodes tell each other of their customers' bursts, in one round.
func gatherCompany(w *finding.Window) (*company, error) {
	all, err := round.Gather(w.Ring, ownSightings(w))
	if err != nil {
		return nil, err
	}
	sightings := slices.Concat(all...)
	slices.SortFunc(sightings, func(a, b sighting) int { return cmp.Compare(a.FirstMS, b.FirstMS) })
	return newCompany(sightings), nil
}

func ownSightings(w *finding.Window) (own []sighting) {
	for x := range w.View.OwnedVertices() {
		for b := range nobody.bursts(w, x) {
			if b.concernsOthers() {
				s := b.sighting()
				s.IsSuspect = b.isSuspect()
				own = append(own, s)
			}
		}
	}
	return own
}

// newCompany indexes sightings that are ordered by FirstMS.
func newCompany(sightings []sighting) *company {
	type link struct {
		sender, victim flow.Host
		port           uint16
	}
	c := &company{victims: map[flow.Host]*victim{}, sources: map[source]int{}}
	seen := map[link]bool{}
	for _, s := range sightings {
		v := c.victims[s.Victim]
		if v == nil {
			v = new(victim)
			c.victims[s.Victim] = v
		}
		v.sightings = append(v.sightings, s)
		if s.IsRetry {
			v.retries = append(v.retries, s)
		}
		if pair := (link{s.Sender, s.Victim, 0}); !seen[pair] {
			seen[pair] = true
			v.arrivals = append(v.arrivals, s.FirstMS)
		}
		if fromPort := (link{s.Sender, s.Victim, s.SrcPort}); s.SrcPort != 0 && !seen[fromPort] {
			seen[fromPort] = true
			c.sources[source{s.Sender, s.SrcPort}]++
			c.sources[source{s.Victim, s.SrcPort}]++
		}
	}
	return c
}

// sharesPort reports whether the sender has a burst to another victim from the same port, or the victim one
// from the same port of another sender.
func (c *company) sharesPort(s sighting) bool {
	return c.sources[source{s.Sender, s.SrcPort}] > 1 || c.sources[source{s.Victim, s.SrcPort}] > 1
}

// hasRetries reports whether a customer that has used the victim before sent it many requests meanwhile.
func (c *company) hasRetries(s sighting) bool {
	v := c.victims[s.Victim]
	return v != nil && slices.ContainsFunc(v.retries, s.overlaps)
}

// sendersDuring returns how many customers had a burst to the victim at the time of one.
func (c *company) sendersDuring(s sighting) (senders int) {
	if v := c.victims[s.Victim]; v != nil {
		for _, o := range v.sightings[:v.begunUntil(s.LastMS)] {
			if s.overlaps(o) {
				senders++
			}
		}
	}
	return senders
}

// crowd returns how many customers flooded the victim together in the time of a burst, 0 if too few did.
func (c *company) crowd(s sighting) int {
	v := c.victims[s.Victim]
	if v == nil {
		return 0
	}
	members := map[flow.Host]bool{}
	for _, o := range v.sightings[v.begunUntil(s.FirstMS-inStepMS):v.begunUntil(s.FirstMS+inStepMS)] {
		endsInStep := max(o.LastMS-s.LastMS, s.LastMS-o.LastMS) <= inStepMS
		// A receiver of video has a port for each feed, while a command names one for all bots.
		isOtherFeed := o.MayBeVideo && s.MayBeVideo && o.DstPort != s.DstPort
		if endsInStep && !isOtherFeed && o.IsSuspect && !c.sharesPort(o) {
			members[o.Sender] = true
		}
	}
	// Some of a busy server's clients are in step by chance.
	senders := sort.Search(len(v.arrivals), func(i int) bool { return v.arrivals[i] > s.LastMS })
	if len(members) < leastCrowd || 2*len(members) <= senders {
		return 0
	}
	return len(members)
}

// begunUntil returns how many of the bursts began until a time.
func (v *victim) begunUntil(ms int64) int {
	return sort.Search(len(v.sightings), func(i int) bool { return v.sightings[i].FirstMS > ms })
}
