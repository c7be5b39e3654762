// Package visit folds ordinary web visits into counts, so that they take no room in the log and in the graph.
// A visit is a customer's answered connection to an outside web server. It passes only if it can become
// evidence. See docs/decisions/0025-visits.md.
//
// The tables are a cache of one collector. What they have no room for passes, and all decisions are in
// the log, so that all detectors see the same.
package visit

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Config are the settings of [New]. The zero value has the defaults.
type Config struct {
	// KeepAll lets every visit pass.
	KeepAll bool
	// Window is the detector's. A pair of hosts is counted once in that time, or once a day if the
	// window is longer. 0 means a day.
	Window time.Duration
	// MaxBytes bounds the memory of the tables, which grow with the traffic. 0 means [MaxBytes].
	MaxBytes int
	// Collector tells this collector's counts from those of others, see [flow.Folded].
	Collector uint8
}

// MaxBytes is the default bound of the tables: enough for about 800,000 customers.
const MaxBytes = 4_000_000_000

// Result says what became of a customer's contact with a web server.
type Result uint8

// The results.
const (
	Folded  Result = iota // it is not in the log
	Kept                  // it may become evidence
	NoRoom                // it is in the log, because the tables are full
	Results               // the number of results
)

// String returns the result as a metric label.
func (r Result) String() string { return [Results]string{"folded", "kept", "no_room"}[r] }

// Counts are cumulative numbers of flow records, by result.
type Counts [Results]uint64

// Gate decides which visits pass. It is not safe for concurrent use.
type Gate struct {
	cfg       Config
	seed      uint64
	customers hosts[*customer]
	servers   hosts[server]
	pairBytes int    // of all customers
	period    uint32 // its number
	beganMS   int64  // of the period
	counts    Counts
}

// New returns a gate that knows no host. The seed keys its hashes.
func New(cfg Config, seed uint64) *Gate {
	const day = 24 * time.Hour
	if cfg.Window <= 0 || cfg.Window > day {
		cfg.Window = day
	}
	if cfg.MaxBytes <= 0 {
		cfg.MaxBytes = MaxBytes
	}
	return &Gate{cfg: cfg, seed: seed}
}

// Counts returns what it has counted until now.
func (g *Gate) Counts() Counts { return g.counts }

// Fold removes the ordinary visits from the contacts of a flush, in place. It sets [flow.Contact.Folded] in
// some that stay. The contacts must have their hosts and their customer bits.
func (g *Gate) Fold(contacts []flow.Contact) []flow.Contact {
	if len(contacts) > 0 {
		g.Begin(newestMS(contacts))
	}
	return g.FoldPart(contacts)
}

// Begin begins a flush that is folded in parts. Its newest flow ended at a time in Unix milliseconds.
func (g *Gate) Begin(newestMS int64) {
	if !g.cfg.KeepAll {
		g.fade(newestMS)
	}
}

// FoldPart is [Gate.Fold] for the next contacts of a flush that has begun.
func (g *Gate) FoldPart(contacts []flow.Contact) []flow.Contact {
	if g.cfg.KeepAll {
		return contacts
	}
	n := 0
	for some := range slices.Chunk(contacts, group) {
		dropped := g.foldGroup(some)
		for i := range some {
			if !dropped[i] {
				contacts[n] = some[i]
				n++
			}
		}
	}
	return contacts[:n]
}

func newestMS(contacts []flow.Contact) (ms int64) {
	for i := range contacts {
		ms = max(ms, contacts[i].LastMS)
	}
	return ms
}

// group is the number of contacts whose look-ups are done stage by stage, so that their cache misses overlap.
const group = 64

// foldGroup takes up to group contacts, and returns which of them stay out of the log.
func (g *Gate) foldGroup(contacts []flow.Contact) (dropped [group]bool) {
	var room [group]visit
	visits := room[:0]
	for i := range contacts {
		if c := &contacts[i]; mayBeVisit(c) {
			visits = append(visits, visit{Contact: c, place: i})
			g.read(&visits[len(visits)-1])
		}
	}
	for i := range visits {
		g.fetchHosts(&visits[i])
	}
	for i := range visits {
		g.fetchCustomer(&visits[i])
	}
	for i := range visits {
		visits[i].fetchPair()
	}
	for i := range visits {
		dropped[visits[i].place] = !g.passes(&visits[i])
	}
	return dropped
}

// passes reports whether a contact goes into the log, be it only for its counts.
func (g *Gate) passes(v *visit) bool {
	if v.toCustomer && v.hasData {
		if c := g.customer(v.called); c != nil {
			c.noteServing()
		}
	}
	if !v.byCustomer || v.toCustomer {
		return true
	}
	result := g.take(v)
	g.counts[result] += uint64(v.Out.Flows) + uint64(v.In.Flows)
	if result != Folded {
		return true
	}
	if v.Folded == (flow.Folded{}) {
		return false
	}
	strip(v.Contact)
	return true
}

// take enters a visit into the tables, and gives its contact the counts that are due.
func (g *Gate) take(v *visit) Result {
	client, srv := g.caller(v), g.server(v.called)
	if client == nil || srv == nil {
		return NoRoom
	}
	client.advance(v.Slice)
	p := g.pair(client, v.called)
	if p == nil {
		client.tell(v)
		srv.tell(v, g.cfg.Collector)
		return NoRoom
	}
	before := p.marks()
	isFirstReturn := before.has(counted) && !before.has(returned) && p.clock.isReturn(tickOf(v.LastMS))
	if isFirstReturn {
		p.mark(returned)
		srv.addReturning()
	}
	cameBack := before.has(returned) || p.clock.hasPause()
	p.note(v)
	count(v, client, srv, p, before)
	if !p.marks().has(kept) && g.mustKeep(v, srv, p, before) {
		client.keep(p, before)
	}
	if mustPass(v, client, p, before) {
		// Earlier visits excuse a burst of connections, which one page view must not. A sampled one stands for many.
		followsOneView := v.Burst != (flow.Burst{}) && v.hasData && !cameBack && !v.isSampled()
		v.Folded.Answered = before.has(folded) && !followsOneView
		client.isLogged = true
		client.tell(v)
		srv.tell(v, g.cfg.Collector)
		return Kept
	}
	client.fold(v, p, before)
	if client.isDue(v) {
		client.tell(v)
	}
	if !before.has(counted) && srv.foldClient(v) {
		srv.tell(v, g.cfg.Collector)
	}
	return Folded
}

// mustKeep reports whether all contacts of a pair must pass from now on.
func (g *Gate) mustKeep(v *visit, srv *server, p *pair, before marks) bool {
	isTerse := srv.isTerse(g.customers.used) && !v.isSampled() && v.isSmall()
	if isTerse || srv.mayBeC2(g.customers.used) {
		return true
	}
	if v.isUpload() && srv.mayBeGateway(g.customers.used) {
		return true
	}
	return v.isSampled() && needsLink(v, p, before, srv.isOrdinary(g.customers.used))
}

// count notes a customer's first answer from a server in this period, and its first attempt at a silent one.
func count(v *visit, client *customer, srv *server, p *pair, before marks) {
	isAnswered := p.marks().has(answered)
	switch {
	case isAnswered && !before.has(counted):
		p.mark(counted)
		srv.addClient()
		if srv.known() < popular && (v.isSmall() || client.mayCheckList()) {
			p.mark(kept)
		}
		if !v.isSampled() && v.isTwoWay() {
			srv.noteContent(!v.isSmall() && !v.isUpload())
		}
	case !isAnswered && before == 0:
		client.failures++
		srv.noteFailure()
	}
	if v.isSampled() && v.received && !before.has(received) {
		srv.noteReply(v)
	}
	client.failures += int(v.Skipped.Silent)
	client.noteWays(p)
}

// mustPass reports whether a contact may become evidence, or the graph needs it to make sense of another.
func mustPass(v *visit, client *customer, p *pair, before marks) bool {
	switch {
	case v.Listed, p.marks().has(kept), p.clock.isRegular():
		return true
	case client.serves(): // it may be a peer of a botnet on a web port
		return true
	case !client.isLogged: // a customer is in the graph, however little it does
		return true
	case v.isSampled(), before.has(folded), before.has(complete):
		return false
	case before != 0: // the graph has a part of the pair, which looks unanswered or one-way
		return true
	case !v.hasData:
		return true
	}
	return !v.isTwoWay() && !client.mayAwaitOtherWay(v)
}

// strip leaves nothing of a contact but its hosts, its time and its counts.
func strip(c *flow.Contact) {
	const keptBits = flow.BitServes | flow.BitStranger | flow.BitCustomer | flow.BitRemoteCustomer
	*c = flow.Contact{Local: c.Local, Remote: c.Remote, Slice: c.Slice, FirstMS: c.LastMS, LastMS: c.LastMS, Bits: c.Bits & keptBits, Folded: c.Folded}
}
