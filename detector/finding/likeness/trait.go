package likeness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// kind is a kind of trait.
type kind uint8

const (
	beacon kind = iota // an access chain with even pauses: a feature of BotScanner's SparkAC
	sweep              // many dead addresses on one service: one of SparkNG, as the next is
	port               // a server on a TCP port that everyday programs do not use
	kinds
)

const (
	// leastEvenness is that of pauses whose standard deviation is half of their mean.
	leastEvenness = 4
	leastSwept    = 20 // addresses
	// manyPorts is the number of ports from which they are those of a file sharer's random peers.
	manyPorts = 20
)

// Two beacons are alike if their pauses differ by a fifth at most, and their sizes by a half.
const pauseSlack, sizeFactor = 5, 1.5

// everyday are the system ports of FTP, SSH, DNS, the web and mail.
var everyday = []uint16{21, 22, 25, 53, 80, 110, 143, 443, 465, 587, 853, 993, 995}

// class is what two traits must have in common to be compared.
type class struct {
	Kind     kind
	Service  finding.Service
	Answered bool
}

// trait is one thing that a host does with rare servers. Its fields are exported for gob.
type trait struct {
	Class class
	// Pause is a beacon's interval in seconds, Size its volume per flow. Other kinds have neither.
	Pause uint32
	Size  finding.Volume
	// Proven says that the server is a confirmed C2 server, so the malware does this and no other program.
	Proven bool
	Count  uint32 // flows of a beacon, else addresses

	last   flow.Slice
	server graph.Vertex // of a beacon
}

// like reports whether two traits are the same behaviour.
func (t *trait) like(u *trait) bool {
	shorter, longer := min(t.Pause, u.Pause), max(t.Pause, u.Pause)
	if t.Class != u.Class || longer-shorter > shorter/pauseSlack {
		return false
	}
	return t.Size == u.Size || t.Size.Near(u.Size, sizeFactor) == finding.AnswerYes
}

// compareTraits orders proven traits first, then the most used. It does not depend on vertices, so all
// rings agree.
func compareTraits(a, b trait) int {
	bit := func(set bool) int {
		if set {
			return 1
		}
		return 0
	}
	return cmp.Or(bit(b.Proven)-bit(a.Proven), cmp.Compare(b.Count, a.Count), cmp.Compare(a.Class.Kind, b.Class.Kind),
		a.Class.Service.Compare(b.Class.Service), bit(a.Class.Answered)-bit(b.Class.Answered),
		cmp.Compare(a.Pause, b.Pause), a.Size.Compare(b.Size), cmp.Compare(b.last, a.last))
}

// String says what a host with the trait does, to be read after "This host".
func (t *trait) String() string {
	on := " on " + t.Class.Service.String()
	switch t.Class.Kind {
	case sweep:
		return "tried " + finding.Count(uint64(t.Count)) + " addresses" + on + " that did not answer"
	case port:
		return "connects to " + finding.Plural(int(t.Count), "rare server") + on
	}
	does := fmt.Sprintf("beacons to a rare server%s every %s", on, finding.Lasting(time.Duration(t.Pause)*time.Second))
	switch {
	case !t.Class.Answered:
		return does + ", with no reply"
	case t.Size.IsKnown():
		return does + ", " + t.Size.String() + " per flow"
	}
	return does
}

// observer reads the traits of hosts. It is safe for concurrent use.
type observer struct {
	*finding.Window
	servers []graph.Vertex // the confirmed C2 servers, ascending
}

func (o *observer) confirmed(server graph.Vertex) bool {
	_, ok := slices.BinarySearch(o.servers, server)
	return ok
}

// rare reports whether links to a server tell of the client's own programs. Confirmed and listed
// servers count however many clients they have.
func (o *observer) rare(server graph.Vertex) bool {
	return o.Peers(server) < graph.Popular || o.confirmed(server) || o.IsSeed(server)
}

// neededLinks returns how many such links make a trait.
func neededLinks(l finding.Glance) int {
	state, recurs := l.Chain()
	switch {
	case recurs && state.Beat(0).Evenness >= leastEvenness, l.IsAnswered() && isTelling(l.Service()):
		return 1
	case l.IsAnswered():
		return 0
	}
	return leastSwept
}

// isTelling reports whether everyday programs do not use a service.
func isTelling(s finding.Service) bool {
	if s.Proto != finding.TCP || slices.Contains(everyday, s.Port) {
		return false
	}
	return s.Unusual() || s.Port > 0 && s.Port < 1024
}

// traits appends those of a host, in no particular order.
func (o *observer) traits(all []trait, x graph.Vertex) []trait {
	return o.services(o.beacons(all, x), x)
}

// beacons appends the beacons of a host. DNS and NTP are left out: every device polls them.
func (o *observer) beacons(all []trait, x graph.Vertex) []trait {
	for l, state := range o.Recurring(x) {
		s := l.Service()
		isPolled := s.Proto == finding.UDP && (s.Port == 53 || s.Port == 123)
		if isPolled || s.Swarm() || !o.rare(l.Peer()) {
			continue
		}
		answered := l.Reply() == finding.AnswerYes
		if !answered && !isSilent(l) {
			continue
		}
		if b := state.Beat(0); b.Evenness >= leastEvenness {
			all = append(all, trait{
				Class: class{beacon, s, answered}, Pause: uint32(b.Pause), Size: l.Volume().Per(uint64(l.Flows())),
				Proven: o.confirmed(l.Peer()), Count: l.Flows(), last: l.Last(), server: l.Peer(),
			})
		}
	}
	return all
}

// isSilent reports whether a service is known not to have answered on a link. Pings have no service.
func isSilent(l finding.Link) bool {
	return flow.HasPorts(l.Service().Proto) && l.Reply() == finding.AnswerNo
}

// services appends the sweeps and the ports of a host.
func (o *observer) services(all []trait, x graph.Vertex) []trait {
	first := len(all)
	for l := range o.Links(x).All() {
		if c, ok := o.classOf(l); ok {
			all = append(all, trait{Class: c, Proven: c.Kind == port && o.confirmed(l.Peer()), Count: 1, last: l.Last()})
		}
	}
	sums, ports := addUp(all[first:]), 0
	for _, t := range sums {
		if t.Class.Kind == port {
			ports++
		}
	}
	sums = slices.DeleteFunc(sums, func(t trait) bool {
		return t.Class.Kind == sweep && t.Count < leastSwept || t.Class.Kind == port && ports >= manyPorts || t.Class.Service.Swarm()
	})
	return all[:first+len(sums)]
}

// classOf returns the sweep or the port that a link counts for, if any.
func (o *observer) classOf(l finding.Link) (class, bool) {
	s := l.Service()
	if l.Reply() != finding.AnswerYes {
		return class{sweep, s, false}, isSilent(l) && !o.Serves(l.Peer())
	}
	return class{port, s, true}, isTelling(s) && o.rare(l.Peer())
}

// flow returns the newest flow of a host's trait.
func (o *observer) flow(x graph.Vertex, t *trait) flow.OwnFlow {
	links := o.Links(x).That(func(l finding.Link) bool {
		if t.Class.Kind == beacon {
			return l.Peer() == t.server
		}
		c, ok := o.classOf(l)
		return ok && c == t.Class
	})
	if t.Class.Kind == sweep {
		return links.SteadyFlow()
	}
	return links.NewestFlow()
}

// addUp joins the traits of each class, in place.
func addUp(traits []trait) []trait {
	slices.SortFunc(traits, func(a, b trait) int {
		return cmp.Or(cmp.Compare(a.Class.Kind, b.Class.Kind), a.Class.Service.Compare(b.Class.Service))
	})
	sums := traits[:0]
	for _, t := range traits {
		if n := len(sums); n > 0 && sums[n-1].Class == t.Class {
			sum := &sums[n-1]
			sum.Count, sum.Proven, sum.last = sum.Count+t.Count, sum.Proven || t.Proven, max(sum.last, t.last)
		} else {
			sums = append(sums, t)
		}
	}
	return sums
}
