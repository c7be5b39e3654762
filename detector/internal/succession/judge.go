package succession

import (
	"maps"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Standing is what a server that no verdict lists is to a confirmed botnet. Checkpoints have these texts.
type Standing string

// The standings.
const (
	Unrelated   Standing = ""             // the bots use it beside their C2 server, or too few do
	Pending     Standing = "pending"      // it is new, and more flows will tell
	Successor   Standing = "successor"    // it has taken over the bots, and nobody else
	AfterNotice Standing = "after-notice" // its bots came with their cleanup, or in the walled garden

	// The bots have left for it, but the flows cannot tell whether it is their C2 server. A person must decide.
	Unsure            Standing = "unsure"
	UnsureWithOthers  Standing = "unsure-with-others"  // it has clients of its own
	UnsureAfterNotice Standing = "unsure-after-notice" // an update or a walled garden may have led them there
	UnsureOfUse       Standing = "unsure-of-use"       // nothing shows that it controls them, or that they work for it

	// These are final.
	Declined   Standing = "declined"    // a person saw it, and did not list it
	UsedBefore Standing = "used-before" // bots and other customers used it before the verdict
	OwnClients Standing = "own-clients" // most of its clients are no bots
	Heir       Standing = "heir"        // it has taken over the clients of a server with a final standing
)

// IsFinal reports whether the server never inherits a listing.
func (s Standing) IsFinal() bool {
	return s == Declined || s == UsedBefore || s == OwnClients || s == Heir
}

// NeedsDecision reports whether a person must look at the server.
func (s Standing) NeedsDecision() bool {
	return s == Unsure || s == UnsureWithOthers || s == UnsureAfterNotice || s == UnsureOfUse
}

// IsRuledOut reports whether the use of the server is no sign of a bot.
func (s Standing) IsRuledOut() bool { return s.IsFinal() || s == AfterNotice }

// then returns the standing that follows from this one and a new judgement. Once a person has been called, only an
// answer ends that. Clients of its own stay a reason to ask, and so do the notices.
func (s Standing) then(now Standing) Standing {
	switch {
	case !s.NeedsDecision() || now == Heir:
		return now
	case s == UnsureWithOthers || now.IsFinal():
		return UnsureWithOthers
	case s == UnsureAfterNotice:
		return s
	case now == Successor || now.NeedsDecision():
		return now
	}
	return s
}

// Botnet is what is known of a confirmed botnet in one epoch.
type Botnet struct {
	Bots     Clients // with their last use of any listed server
	Listed   []Listed
	Unseen   float64 // see [Pace]
	Services []finding.Service
	// Confirmed is the slice of the verdict.
	Confirmed flow.Slice
	Window
	// Others are the bots' servers that are not listed. Before has what the last epoch knew of them.
	Others []Server
	Before map[flow.Host]Known
}

// Known is what is remembered of a server.
type Known struct {
	Standing Standing
	Began    flow.Slice // 0 if no use of it is known
}

// Listed is one of a botnet's listed servers.
type Listed struct {
	Bots  Clients
	Began flow.Slice
}

// handoverTo returns how the bots came to a server: from all listed servers, or from one that they used beside the rest.
func (b *Botnet) handoverTo(s *Server) handover {
	fromAll := newHandover(b.Bots, s)
	if len(b.Listed) < 2 || fromAll.isProven() {
		return fromAll
	}
	for i, old := range b.Listed {
		if 2*len(old.Bots) < fromAll.clients { // as nearly every gateway of a fleet
			continue
		}
		h := newHandover(old.Bots, s)
		hasMostClients := 2*h.clients >= fromAll.clients
		if hasMostClients && !h.isRefuted() && !b.hasSuccessor(i, h) {
			h.clients, h.gone = fromAll.clients, fromAll.gone
			return h
		}
	}
	return fromAll
}

// hasSuccessor reports whether another listed server began when the clients of a handover left the one at a place, or later.
func (b *Botnet) hasSuccessor(place int, h handover) bool {
	for i, other := range b.Listed {
		if i != place && float64(other.Began)+leastSlices+h.pause >= float64(h.ended) {
			return true
		}
	}
	return false
}

// Judge returns the standing of each of the Others.
func (b *Botnet) Judge() []Standing {
	clients := make([]Clients, len(b.Others))
	for i := range b.Others {
		clients[i] = b.Others[i].clients(b.Window)
	}
	standings := make([]Standing, len(b.Others))
	for i := range b.Others {
		s := &b.Others[i]
		if standings[i] = b.Before[s.Host].Standing; standings[i].IsFinal() {
			continue
		}
		c := b.newCandidate(s)
		c.findRivals(clients)
		standings[i] = c.byEvidence(standings[i].then(c.judge()))
	}
	return standings
}

// candidate is a server that may be a successor.
type candidate struct {
	*Botnet
	*Server
	born      flow.Slice
	isNew     bool // its beginning was seen
	fromC2    handover
	witnesses handover // fromC2 without the treated bots
	rivals    []rival
}

func (b *Botnet) newCandidate(s *Server) candidate {
	c := candidate{Botnet: b, Server: s}
	c.born, _ = s.Span()
	c.isNew = c.born > b.Oldest
	// In a short window, the beginning of a link may be forgotten before the flows can tell.
	if before := b.Before[s.Host]; !c.isNew && before.Standing == Pending && before.Began > 0 {
		c.isNew = true
		c.born = before.Began
		c.Server = s.begunAt(before.Began, b.Oldest)
	}
	c.fromC2 = b.handoverTo(c.Server)
	c.witnesses = b.handoverTo(c.withoutTreated())
	return c
}

// begunAt returns the server with an earlier beginning of the uses that began with the oldest slice.
func (s Server) begunAt(began, oldest flow.Slice) *Server {
	s.Uses = slices.Clone(s.Uses)
	for i := range s.Uses {
		if u := &s.Uses[i]; u.First <= oldest {
			u.First = min(u.First, began)
		}
	}
	return &s
}

func (c *candidate) judge() Standing {
	switch {
	case len(c.Uses) == 0 && c.Hidden > 0: // the next epoch keeps the times of its web links
		return Pending
	case c.fromC2.clients < leastClients:
		return c.judgeLastBots()
	case c.isNew && c.isHeir():
		return Heir
	case c.followsTreatment():
		return AfterNotice
	case c.isNew && c.fromC2.isProven() && c.isSteady():
		return c.judgeMove()
	case c.isYoung() && (!c.fromC2.isRefuted() || c.mayBeHeir()):
		return Pending
	case c.hasMostlyOthers():
		return OwnClients
	case c.born <= c.Confirmed && c.hasOwnClients(0):
		return UsedBefore
	case c.fromC2.hasEnded() && c.isSteady() && c.isNotable():
		return c.unsure()
	case c.mayHideMove():
		return c.unsure()
	}
	return Unrelated
}

// judgeLastBots returns the standing of a server with too few bots to prove a move. If they are the last ones, and keep
// their port, the botnet must not seem to have ended.
func (c *candidate) judgeLastBots() Standing {
	h := c.fromC2
	haveLeft := h.clients > 0 && h.stayed == 0
	areLast := c.leftBehind() <= h.clients
	switch {
	case !c.isNew || !c.keepsRarePort():
		return Unrelated
	case !haveLeft || !areLast:
		return Unrelated
	case c.isYoung():
		return Pending
	case h.hasEnded() && c.isSteady():
		return c.unsure()
	}
	return Unrelated
}

// mayHideMove reports whether the bots that seem to stay at a listed server may only be trying it. Samples do not show
// that the answers have ended.
func (c *candidate) mayHideMove() bool {
	isLikeListed := c.uses(c.Botnet.Services) && c.isLarge()
	return c.isNew && c.isSampled() && c.isSteady() && isLikeListed
}

// leftBehind counts the bots that a listed server has had since the candidate began, and that do not use the candidate.
func (c *candidate) leftBehind() int {
	stayed := maps.Clone(c.Bots)
	maps.DeleteFunc(stayed, func(_ flow.Host, bot Client) bool { return bot.Last <= c.born+1 }) // a record may come a slice later
	return len(stayed) - c.Count(stayed)
}

// judgeMove returns the standing of a new server whose bots have given up the listed ones.
func (c *candidate) judgeMove() Standing {
	// With more unseen bots than this, clients of its own cannot be told from them.
	const mostMissed = 0.35
	isPrompt := c.born <= c.fromC2.ended+c.Length() // later, the former bots may be clean
	hasOnlyBots := c.Unseen <= mostMissed && !c.hasOwnClients(c.Hidden)
	isUnrivalled := !slices.ContainsFunc(c.rivals, c.mayFollow)
	// Bots that still look for their C2 server may only be checking their connection.
	hasArrived := 2*c.fromC2.retry < c.fromC2.clients || c.keepsRarePort()
	hasPort := len(c.Server.Services()) > 0
	isOwnMove := c.witnesses.isProven() && !c.mayFollowNotices()
	switch {
	case isPrompt && hasOnlyBots && isUnrivalled && hasArrived && hasPort && isOwnMove && c.isLarge():
		return Successor
	case c.isYoung():
		return Pending
	case !isPrompt && c.hasMostlyOthers():
		return OwnClients
	case c.isNotable():
		return c.unsure()
	}
	return Unrelated
}

func (c *candidate) unsure() Standing {
	if c.hasOwnClients(c.Hidden) {
		return UnsureWithOthers
	}
	if c.mayFollowNotices() {
		return UnsureAfterNotice
	}
	return Unsure
}

// isYoung reports whether some clients of a new server are yet to be seen. Without a pace, waiting tells nothing.
func (c *candidate) isYoung() bool {
	const mostOfWindow = 0.75
	window := float64(c.Length())
	wait := min(leastSlices+longPauses*c.fromC2.pause, mostOfWindow*window)
	if !c.witnesses.isProven() && !c.fromC2.isRefuted() { // a few bots need longer to prove it
		wait = max(wait, leastSlices+mostSightings)
	}
	return c.isNew && c.fromC2.pause < window && float64(c.Now-c.born) < wait
}

// isLarge reports whether the bots of the server are no chance group, as a few friends with a game server are. A
// botnet that spreads over many servers keeps its port.
func (c *candidate) isLarge() bool {
	return goodShare*c.fromC2.clients >= len(c.Bots) || c.keepsRarePort()
}

func (c *candidate) keepsRarePort() bool {
	if len(c.Botnet.Services) > FleetSize {
		return false
	}
	return c.uses(c.Botnet.Services) && c.mainService().Layer() == graph.Open
}

// fewBots may come to a server by chance.
const fewBots = 5

// isNotable reports whether the server has enough of the bots to be worth a person's time.
func (c *candidate) isNotable() bool {
	return c.isLarge() || c.fromC2.clients >= fewBots
}

func (c *candidate) mainService() (main finding.Service) {
	if services := c.Server.Services(); len(services) > 0 {
		return services[0]
	}
	return main
}

// uses reports whether the server's main service is one of some.
func (c *candidate) uses(services []finding.Service) bool {
	return slices.Contains(services, c.mainService())
}

// others returns how many clients are not known as bots, and how many of these sampling explains.
func (c *candidate) others() (seen, explained float64) {
	return float64(len(c.Uses) - c.fromC2.clients), c.Unseen * float64(c.fromC2.clients)
}

// hasOwnClients reports whether the server has more other clients than sampling and a few new infections explain.
// It counts so many hidden ones.
func (c *candidate) hasOwnClients(hidden int) bool {
	const newOneIn, fewNew = 20, 2
	const growth = 0.1 // of a botnet in one window
	seen, explained := c.others()
	newBots := float64(max(c.fromC2.clients/newOneIn, min(fewNew, c.fromC2.clients/goodShare)))
	if c.isSampled() { // it takes hours to see a bot, in which others are infected
		unwatched := float64(c.Now-min(c.Now, c.fromC2.ended)) + c.fromC2.pause
		newBots += growth * float64(c.fromC2.clients) * min(1, unwatched/float64(c.Length()))
	}
	return seen+float64(hidden) > explained+2*math.Sqrt(explained)+newBots
}

func (c *candidate) hasMostlyOthers() bool {
	seen, explained := c.others()
	return seen-explained > float64(c.fromC2.clients)
}
