// Package bruteforce finds customers that guess passwords, at many servers or at one. Flows do not
// show a failed login, but they show its size: a key exchange and little else.
package bruteforce

import (
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds password guessing.
var Rule = finding.Rule{
	Title: "Brute force", Advice: "Rule out monitoring and deployment tools.",
	Name: "brute-force", Is: "hosts that open many brief connections to login services", Does: "brute-forcing logins on",
	Level: finding.Likely, Check: check, Needs: &finding.Needs{Links: neededLinks, Sent: finding.AnyBurst(isGuessing)},
	Report: finding.Report{Category: "connection", Type: "login_attack", Class: finding.Class{Taxonomy: "intrusion-attempts", Type: "brute-force"}},
}

// Bytes of an attempt, in both directions or in one. It has [flow.BriefBytes] at most, and half of
// that in one direction.
const (
	leastBytes    = 300  // more than a handshake
	leastSSHBytes = 1000 // a monitor reads the banner and leaves before the key exchange
)

// At many servers. Administrators and monitors have many too, but they do more than log in,
// or they come on a schedule.
const (
	leastServers = 50
	oftenEach    = 10  // attempts
	mostTasks    = 100 // that are run over SSH on each server of a fleet, with a connection each
	leastSampled = finding.ShortList / 2
)

// At one server.
const (
	leastAttempts = 300
	slowest       = 5 * time.Second // from one to the next
	publicServer  = 100             // clients; scripts connect to a code host or a file server often
)

const manyWeight, oneWeight, hintWeight = 75, 60, 20

func neededLinks(l finding.Glance) int {
	if !takesLogins(l.Service()) {
		return 0
	}
	return leastServers
}

func check(w *finding.Window, x graph.Vertex) finding.Hit {
	many, one := atMany(w, x), atOne(w, x)
	isReturn := one.Weight >= finding.Convicts && w.IsAfterCleanup(x, one.Flow)
	if one.Weight > many.Weight || isReturn {
		return one
	}
	return many
}

// tally counts a host's links to login services until some slice.
type tally struct {
	brief    finding.Targets // servers that got short connections
	sessions int             // servers that got more
	attempts int
	linked   finding.Census
	skipped  flow.Skipped // the targets that the collector only counted
	ports    map[uint16]int
	rate     flow.Rate

	weight  int        // the highest that the links had after any slice
	foundIn flow.Slice // the first slice after which they had it
}

func atMany(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	links := w.Links(x).That(isLogin)
	day := links.BusiestDay()
	if day.Len() < leastServers {
		return hit
	}
	last := day.Final().Last()
	t := count(w, x, day)
	if t.weight == 0 {
		return hit
	}
	s := finding.Service{Proto: finding.TCP, Port: t.mainPort()}
	hit = finding.Hit{Count: uint64(t.brief.Seen), Last: last, Weight: hintWeight}
	hit.Text = "opened brief connections to " + finding.Count(hit.Count) + " login servers, mostly on " + s.String() + finding.IfSampled(t.rate)
	isEvidence := func(l finding.Link) bool {
		return l.Service().Port == s.Port && l.Reply() == finding.AnswerYes && hasAttempts(l)
	}
	foundIn := func(some finding.Links) (flow.Slice, bool) {
		part := count(w, x, some)
		return part.foundIn, part.weight >= t.weight
	}
	hit.Flow = links.AttackFlow(finding.Proof{IsEvidence: isEvidence, FoundIn: foundIn})
	isMonitor := 2*scheduled(w, x) >= t.brief.Seen
	if t.weight == manyWeight && !isMonitor {
		hit.Key, hit.Weight = s.String(), manyWeight
	}
	return hit
}

// count adds up some links, and judges them after each slice.
func count(w *finding.Window, x graph.Vertex, links finding.Links) *tally {
	t := &tally{ports: map[uint16]int{}}
	skipped := skippedByPeer(w, x)
	for slice, begun := range links.InOrder() {
		for l := range begun.All() {
			t.add(l)
		}
		for l := range begun.All() {
			t.skipped = t.skipped.Add(skipped[l.Peer()])
		}
		if weight := t.judge(); weight > t.weight {
			t.weight, t.foundIn = weight, slice
		}
	}
	return t
}

// skippedByPeer returns the thinned targets on login services, by the peer whose link stands for them.
func skippedByPeer(w *finding.Window, x graph.Vertex) map[graph.Vertex]flow.Skipped {
	skipped := map[graph.Vertex]flow.Skipped{}
	sent := w.Activity.Sent(x)
	for i := range sent {
		if isLogin(w.LinkOf(x, &sent[i])) {
			skipped[sent[i].Peer] = sent[i].Skipped
		}
	}
	return skipped
}

// adb is the Android Debug Bridge. It asks for no password, but bots get a shell there as briefly as by one.
var adb = finding.Service{Proto: finding.TCP, Port: 5555}

func takesLogins(s finding.Service) bool { return s.Login() || s == adb }

func isLogin(l finding.Link) bool { return takesLogins(l.Service()) && l.Client() == finding.AnswerYes }

func (t *tally) add(l finding.Link) {
	t.rate = max(t.rate, l.Rate())
	t.linked.Add(l)
	switch {
	case l.Reply() != finding.AnswerYes || !l.Volume().IsKnown():
	case hasAttempts(l):
		t.brief.AddLink(l)
		t.attempts += int(l.Connections())
		t.ports[l.Service().Port]++
	default:
		t.sessions++
	}
}

// hasAttempts reports whether the connections of a link have the size of failed logins. Where the replies are
// missing, they may have been as large as what the host sent.
func hasAttempts(l finding.Link) bool {
	each := l.Volume().Per(l.Connections())
	lacksReplies := l.Rate() == 0 && l.PeerSent() != finding.AnswerYes
	mayBeSession := lacksReplies && each.AtMost(flow.BriefBytes/2) != finding.AnswerYes
	return !mayBeSession && isAttempt(l.Service().Port, each, l.Rate())
}

func isSSH(port uint16) bool { return port == 22 || port == 2222 }

// isAttempt reports whether a connection has the size of a failed login. Of a sampled one only the size of
// a packet is known.
func isAttempt(port uint16, v finding.Volume, rate flow.Rate) bool {
	if rate > 0 {
		return v.IsKnown() && v.Per(rate.N()).PacketSize() != finding.Full
	}
	least := uint64(leastBytes)
	if isSSH(port) {
		least = leastSSHBytes
	}
	return v.AtLeast(least) == finding.AnswerYes && v.AtMost(flow.BriefBytes) == finding.AnswerYes
}

// judge returns the weight of the finding, 0 for none.
func (t *tally) judge() int {
	switch {
	case !t.triesLogins():
		return 0
	case t.guesses():
		return manyWeight
	}
	return hintWeight
}

// triesLogins reports whether the host logs in briefly at many servers, and does little else there.
func (t *tally) triesLogins() bool {
	brief := t.brief.Seen
	return brief >= leastServers && brief >= t.sessions
}

// guesses reports whether no administrator explains the links.
func (t *tally) guesses() bool {
	brief := t.brief.Seen
	exceedsFleet := t.brief.Estimate() > finding.ShortList
	if t.rate > 0 { // a sampled SYN is no failure, and a sampled session has small packets too
		hasNoTransfers := 10*t.sessions < brief
		return exceedsFleet && hasNoTransfers && brief >= leastSampled
	}
	targets := t.linked
	targets.Join(t.linked.Like(t.skipped))
	often := oftenEach
	if targets.IsFleet() && isSSH(t.mainPort()) {
		often = mostTasks
	}
	triesEachOften := t.attempts >= often*brief
	return exceedsFleet || targets.IsStale() || triesEachOften
}

func (t *tally) mainPort() (port uint16) {
	for p, n := range t.ports {
		if n > t.ports[port] || n == t.ports[port] && p < port {
			port = p
		}
	}
	return port
}

// scheduled returns to how many login servers a host connects at a fixed interval.
func scheduled(w *finding.Window, x graph.Vertex) (n int) {
	for l, state := range w.Recurring(x) {
		if isLogin(l) && state.Beat(0).Jitter <= 0.1 {
			n++
		}
	}
	return n
}

func atOne(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	for _, sent := range w.Activity.Sent(x) {
		if isPublic := w.Peers(sent.Peer) >= publicServer; isPublic {
			continue
		}
		for i := range sent.Bursts {
			b := &sent.Bursts[i]
			n := uint64(b.Syns)
			if n <= hit.Count || !isGuessing(b) {
				continue
			}
			s := finding.Service{Proto: b.Proto, Port: b.Port}.String()
			text := "opened " + finding.Count(n) + " brief connections to one login server on " + s + " in " + finding.Lasting(b.Took())
			hit = finding.Hit{Key: s, Text: text, Count: n, Last: b.Slice, Flow: b.Flow, Weight: oneWeight}
		}
	}
	return hit
}

// isGuessing reports whether a burst is a quick run of logins that fail.
func isGuessing(b *graph.Burst) bool {
	n := uint64(b.Syns)
	isLogin := b.Proto == finding.TCP && flow.RemoteLogin(b.Port) && b.Opened
	if !isLogin || b.Rate > 0 || n < leastAttempts {
		return false
	}
	isQuick := b.Took() <= time.Duration(n)*slowest
	loginWorks := b.InSession
	return isQuick && !loginWorks && isAttempt(b.Port, finding.VolumeOf(b.Bytes).Per(n), 0)
}
