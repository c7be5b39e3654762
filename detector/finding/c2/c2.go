// Package c2 matches customers against threat feeds: those that connect to a listed C2 server, and those
// that are listed themselves. To be scanned or called by a listed host is no evidence.
package c2

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds the clients of listed C2 servers.
var Rule = finding.Rule{
	Title: "C2 connection",
	Advice: "Check the feed entry first: it may be wrong if the clients browse the server and do not beacon, or if it is months old. " +
		"Reveal the server's address, and look it up at the feed and in WHOIS. Block the server only if the entry holds.",
	Name: "c2", Is: "hosts that connect to a server which a threat feed names as C2", Does: "connecting to",
	Level: finding.Likely, Target: finding.Server, Prepare: prepare, Needs: &finding.Needs{Listing: true, Sent: neededUses},
	Aim: func(f *finding.Facts) string {
		return f.NameCentre("C2 server") + f.On() + ", named by " + f.Entry.Source()
	},
}

// Key is the key of the groups of [Rule].
const Key = "a listed C2 server"

const answeredWeight, silentWeight, hintWeight = 90, 75, 25

// neededUses flags the client of a listed server that has used several of its services.
func neededUses(_ finding.Glance, sent *graph.Sent) int { return min(1, len(sent.Uses)) }

// prepare returns the check for a window, nil if no feed lists a host.
func prepare(w *finding.Window) (func(*finding.Window, graph.Vertex) finding.Hit, error) {
	if len(w.Feeds) == 0 {
		return nil, nil
	}
	popular, err := surveyServers(w)
	return popular.check, err
}

// check returns the heaviest hit of a customer's connections to listed hosts. It leaves those to
// [Popular] that the server's other clients explain. The weight decides only among
// connections of the same precedence.
func (p popularServers) check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	best := 0 // the precedence of hit
	for c := range connections(w, x) {
		weight := c.weight()
		isBetter := cmp.Or(cmp.Compare(c.precedence(w), best), cmp.Compare(weight, hit.Weight)) >= 0
		if isBetter && !p.explains(w, c) && !c.lacksEvidence() {
			hit = c.hit(w)
			hit.Weight = weight
			best = c.precedence(w)
		}
	}
	if hit.Weight >= finding.Convicts {
		hit.Key = Key
	}
	return hit
}

// connection is a customer's link to a listed host.
type connection struct {
	client graph.Vertex
	finding.Link
	// entries are those that match the link. If some of them convict, it has only these.
	entries  []wire.Seed
	convicts bool
	flow     flow.OwnFlow // the newest one on the service
	// isPast says that the entries ended before the newest flow, and convict an earlier one.
	isPast   bool
	evidence flow.OwnFlow // the newest known one that the entries count for
}

// precedence orders a customer's connections: a hint, one to a server whose entries have ended, one to a
// listed server, and one to a server that a person has confirmed, whose verdict may be the review. Evidence from after
// a cleanup comes before all, since no other counts.
func (c connection) precedence(w *finding.Window) int {
	switch {
	case !c.convicts:
		return 0
	case w.IsAfterCleanup(c.client, c.evidence) && c.isConfirmed():
		return 6
	case w.IsAfterCleanup(c.client, c.evidence):
		return 5
	case c.isPast && !c.evidence.Known():
		return 1
	case c.isPast:
		return 2
	case !c.isConfirmed():
		return 3
	}
	return 4
}

// connections yields the links of a customer that match an entry of a feed, the oldest first.
func connections(w *finding.Window, x graph.Vertex) iter.Seq[connection] {
	return func(yield func(connection) bool) {
		for l := range w.Links(x).All() {
			if !w.IsListed(l.Peer()) {
				continue
			}
			if c := bestUse(w, x, l); c.entries != nil && !yield(c) {
				return
			}
		}
	}
}

// bestUse returns the connection of a link to a listed server. If the link's newest service does not
// convict, an earlier one may.
func bestUse(w *finding.Window, x graph.Vertex, l finding.Link) connection {
	best := connection{client: x, Link: l}
	entries := admitting(w, x, l)
	if made := madeConnection(l); made != finding.AnswerNo {
		isClient := l.Client() == finding.AnswerYes || made == finding.AnswerYes && slices.Contains(serverPorts, l.Service().Port)
		best.flow = l.Flow()
		best = best.judged(w, entries, isClient)
	}
	if best.convicts {
		return best
	}
	for earlier, newest := range l.Uses() {
		if c := (connection{client: x, Link: earlier, flow: newest}).judged(w, entries, true); c.convicts {
			return c
		}
	}
	return best
}

// admitting returns the entries of a link's server, without those of verdicts that may not convict its client.
func admitting(w *finding.Window, x graph.Vertex, l finding.Link) []wire.Seed {
	server := w.View.Host(l.Peer())
	refuses := func(e wire.Seed) bool {
		a, hasAdmission := w.Verdicts.Admissions[finding.ListedServer{Case: wire.CaseOfFeed(e.Feed), Server: server.Pseudonym}]
		return hasAdmission && e.Doubt == "" && !a.Admits(w.View.Host(x).Pseudonym, l.First())
	}
	entries := w.Listed(server)
	if !slices.ContainsFunc(entries, refuses) {
		return entries
	}
	return slices.DeleteFunc(slices.Clone(entries), refuses)
}

// lacksEvidence reports whether only verdicts convict a client, and no flow is known that a notice could quote.
func (c connection) lacksEvidence() bool {
	isOfFeed := func(e wire.Seed) bool { return !e.IsVerdict() }
	return c.convicts && !c.isPast && !c.evidence.Known() && !slices.ContainsFunc(c.entries, isOfFeed)
}

// match returns the entries of a server that convict a host which uses one of its services, or else those that
// give a hint. isClient says that the host is known to be the client, and isIncidental that it may not have chosen
// the server.
func match(entries []wire.Seed, s finding.Service, isClient, isIncidental bool) (matching []wire.Seed, convicts bool) {
	var convicting, hinting []wire.Seed
	for _, e := range entries {
		otherPort := e.Port != 0 && e.Port != s.Port
		unchosen := e.Port == 0 && isIncidental
		switch {
		case e.Role == wire.Infected || otherPort:
		case e.Role == wire.C2 && e.Doubt == "" && isClient && !unchosen:
			convicting = append(convicting, e)
		default:
			hinting = append(hinting, e)
		}
	}
	if convicting != nil {
		return convicting, true
	}
	return hinting, false
}

// ListingOf returns what those entries of a server say that convict the clients of one of its services,
// nil if none does.
func ListingOf(entries []wire.Seed, s finding.Service) *finding.Listing {
	matching, convicts := match(entries, s, true, incidental(s))
	if !convicts {
		return nil
	}
	_, listing := describe(matching)
	return listing
}

// isConfirmed reports whether a verdict lists the server, and convicts the client.
func (c connection) isConfirmed() bool {
	return c.convicts && slices.ContainsFunc(c.entries, wire.Seed.IsVerdict)
}

func (c connection) weight() int {
	switch {
	case !c.convicts:
		return hintWeight
	case c.Reply() == finding.AnswerYes:
		return answeredWeight
	}
	return silentWeight
}

// hit returns a hit without key and weight.
func (c connection) hit(w *finding.Window) finding.Hit {
	flows := c.Connections()
	entry, listing := describe(c.entries)
	listing.Server = wire.Name{Pseudonym: w.View.Host(c.Peer()).Pseudonym, Generation: w.View.Generation(c.Peer())}
	listing.Usage = c.pattern(w).usage()
	if listing.Usage == finding.Browses && c.mayRelay(w) { // an upload is no visit
		listing.Usage = ""
	}
	hit := finding.Hit{
		Target: c.Peer(), Text: say(c.Link, entry, flows), Count: flows, Last: c.Last(), Flow: c.evidence, Listing: listing,
	}
	if c.isPast {
		hit.Last = c.First()
	}
	return hit
}

// describe returns the entry that tells the most, and what some entries say together.
func describe(entries []wire.Seed) (wire.Seed, *finding.Listing) {
	detail := func(e wire.Seed) int { return 2*min(len(e.Family), 1) + int(min(e.Since, 1)) }
	best := slices.MaxFunc(entries, func(a, b wire.Seed) int { return cmp.Compare(detail(a), detail(b)) })
	listing := &finding.Listing{Family: best.Family, Since: best.Since}
	for _, e := range entries {
		listing.Feeds = append(listing.Feeds, e.Feed)
	}
	listing.Feeds = slices.Compact(listing.Feeds)
	return best, listing
}

// serverPorts are so usual for web and IRC servers that the other end is the client, whatever its port.
var serverPorts = []uint16{4443, 6667, 6697, 7080, 8000, 8080, 8081, 8443, 8888}

// madeConnection returns whether a host opened a connection on a link, or had one that is more than the SYN-ACKs
// which reply to a scan. Without counters, a session looks like the refusal of backscatter.
func madeConnection(l finding.Link) finding.Answer {
	const synAcks = 400 // bytes, with all retries
	switch s := l.Service(); {
	case s.Port == 0:
		return finding.AnswerNo
	case l.Client() == finding.AnswerYes:
		return finding.AnswerYes
	case s.Proto != finding.TCP:
		return finding.AnswerNo
	case l.IsUncounted():
		return finding.AnswerUnknown
	case l.Reply() != finding.AnswerYes:
		return finding.AnswerNo
	case l.Handshake() != finding.AnswerYes:
		return finding.AnswerYes
	}
	return l.Volume().AtLeast(synAcks*uint64(l.Flows())*l.Rate().N() + 1)
}

// failed reports whether a host's TCP connections are known to have got no reply.
func failed(l finding.Link) bool {
	return l.Service().Proto == finding.TCP && l.Reply() == finding.AnswerNo
}

// incidental reports whether a service's clients do not choose their servers: resolvers, NTP clients, mail
// relays and file sharers go where they are sent.
func incidental(s finding.Service) bool {
	layer := graph.LayerOf(s.Proto, s.Port)
	return layer == graph.Names || layer == graph.Time || s.Port == 25 || s.Swarm()
}

// isIncidental reports whether the client may not have chosen the server.
func (c connection) isIncidental() bool {
	switch {
	case c.IsLookup():
		return true
	case c.Service().Layer().IsForLookups(): // a resolver falls back to TCP, and passes on floods of long queries
		return c.Service().Proto != finding.TCP || c.Uploads() != finding.AnswerYes
	}
	return incidental(c.Service())
}

func say(l finding.Link, entry wire.Seed, flows uint64) string {
	text := "connected to a "
	if failed(l) {
		text = "tried to connect to a "
	}
	if entry.Role == wire.C2 {
		text += "C2 server"
	} else {
		text += "host"
	}
	return text + " on " + l.Service().String() + ", named " + listedBy(entry) + " (" + finding.Plural(int(flows), "flow") + ")"
}

// listedBy says which feed has a host, for what and since when, and why the entry is doubted.
func listedBy(entry wire.Seed) string {
	text := "by " + entry.Feed
	if entry.Family != "" {
		text += " for " + entry.Family
	}
	if entry.Since != 0 {
		text += " since " + time.Unix(int64(entry.Since), 0).UTC().Format(time.DateOnly)
	}
	if entry.Doubt != "" {
		text += ", but " + cmp.Or(doubts[entry.Doubt], "the entry is doubtful")
	}
	return text
}

var doubts = map[wire.Doubt]string{
	wire.LowConfidence:   "with low confidence",
	wire.Offline:         "marked as offline",
	wire.Outdated:        "the entry is outdated",
	wire.Compromised:     "marked as a compromised site",
	wire.UncertainColumn: "the feed may mean another address",
	wire.UncertainPort:   "the entry's port cannot be read",
	wire.SharedServer:    "it is a shared server",
	wire.OwnNetwork:      "the entry is a whole network of customers",
}
