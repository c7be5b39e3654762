// Package bruteforce finds customers that guess passwords, at many servers or at one. Flows do not
// show a failed login, but they show its size: a key exchange and little else.
package bruteforce

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds password guessing.
var Rule = finding.Rule{
	Title: "Brute force", Advice: "Rule out monitoring and deployment tools.",
	Name: "brute-force", Is: "hosts that open many brief connections to login services", Does: "brute-forcing logins on",
	Level: finding.Likely, Check: check,
	Report: finding.Report{Category: "connection", Type: "login_attack"},
}

// Bytes of an attempt, in both directions or in one.
const (
	mostBytes     = 8000
	leastBytes    = 300  // more than a handshake
	leastSSHBytes = 1000 // a monitor reads the banner and leaves before the key exchange
)

// At many servers. Administrators and monitors have many too, but theirs are up, they do more than
// log in, and they come on a schedule.
const (
	leastServers = 50
	fleet        = 500 // servers; with fewer, each must have been tried often, or many be down
	oftenEach    = 10
)

// At one server.
const (
	leastAttempts = 300
	slowest       = 5 * time.Second // from one to the next
	publicServer  = 100             // clients; scripts connect to a code host or a file server often
)

const manyWeight, oneWeight, hintWeight = 75, 60, 20

// otherLogins are the ports of SMB, SQL Server, MySQL and ADB. One client opens many connections to one
// such server, but not to many.
var otherLogins = []uint16{139, 445, 1433, 3306, 5555}

func check(w *finding.Window, x graph.Vertex) finding.Hit {
	many, one := atMany(w, x), atOne(w, x)
	if one.Weight > many.Weight {
		return one
	}
	return many
}

// tally counts a host's links to login services.
type tally struct {
	brief, silent, long int // servers
	once                int // of the brief ones, those with one flow
	attempts            int
	ports               map[uint16]int
	rate                flow.Rate
}

func atMany(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	links := w.BusiestDay(w.LinksThat(x, isLogin))
	if len(links) < leastServers {
		return hit
	}
	t := count(w, x, links)
	if t.brief < leastServers/5 || t.brief+t.silent < leastServers || t.brief < t.long {
		return hit
	}
	s := finding.Service{Proto: finding.TCP, Port: t.mainPort()}
	hit = finding.Hit{Count: uint64(t.brief), Last: links[len(links)-1].Last, Weight: hintWeight}
	hit.Text = "opened brief connections to " + finding.Count(hit.Count) + " login servers, mostly on " + s.String() + finding.IfSampled(t.rate)
	hit.Flow = w.SteadyFlow(x, w.LinksThat(x, func(l *graph.Outbound) bool {
		return isLogin(l) && l.Port == s.Port && l.Answered && isAttempt(l.Port, uint64(l.Bytes)/w.Connections(x, l), l.Rate)
	}))
	if t.guesses() && 2*scheduled(w, x) < t.brief {
		hit.Key, hit.Weight = s.String(), manyWeight
	}
	return hit
}

func isLogin(l *graph.Outbound) bool {
	return l.Proto == finding.TCP && l.Opened && (flow.RemoteLogin(l.Port) || slices.Contains(otherLogins, l.Port))
}

func count(w *finding.Window, x graph.Vertex, links []graph.Outbound) tally {
	t := tally{ports: map[uint16]int{}}
	for _, l := range links {
		connections := w.Connections(x, &l)
		switch t.rate = max(t.rate, l.Rate); {
		case w.Answered(x, &l) == finding.AnswerNo && !w.Serves(l.Peer):
			t.silent++
		case !l.Answered || l.Bytes == 0:
		case isAttempt(l.Port, uint64(l.Bytes)/connections, l.Rate):
			t.brief, t.attempts = t.brief+1, t.attempts+int(connections)
			if t.ports[l.Port]++; l.Flows == 1 {
				t.once++
			}
		default:
			t.long++
		}
	}
	return t
}

// isAttempt reports whether a connection has the size of a failed login. Of a sampled one only the size of
// a packet is known.
func isAttempt(port uint16, bytes uint64, rate flow.Rate) bool {
	const fullPacket = 1200
	if rate > 0 {
		return bytes < fullPacket*rate.N()
	}
	return bytes >= leastBytes && bytes <= mostBytes && (bytes >= leastSSHBytes || port != 22 && port != 2222)
}

// guesses reports whether no administrator explains the links.
func (t *tally) guesses() bool {
	if t.rate > 0 { // a SYN is no failure here. If most servers were sampled once, far more were not.
		return 2*t.brief >= fleet && 5*t.once >= 4*t.brief || t.brief >= 4*fleet
	}
	return 2*t.silent >= t.brief+t.long || t.brief >= leastServers && t.attempts >= oftenEach*t.brief || t.brief >= fleet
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
	for _, r := range w.Activity.Recurring(x) {
		if b := r.Beat(0); isLogin(&r.Outbound) && b.Jitter <= 0.1 {
			n++
		}
	}
	return n
}

func atOne(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	for _, sent := range w.Activity.Sent(x) {
		for _, b := range sent.Bursts {
			n, took := uint64(b.Syns), time.Duration(b.LastMS-b.FirstMS)*time.Millisecond
			if n < leastAttempts || n <= hit.Count || b.Proto != finding.TCP || !flow.RemoteLogin(b.Port) || !b.Opened || b.Rate > 0 ||
				took > time.Duration(n)*slowest || !isAttempt(b.Port, b.Bytes/n, 0) || w.Peers(sent.Peer) >= publicServer {
				continue
			}
			s := finding.Service{Proto: b.Proto, Port: b.Port}.String()
			text := "opened " + finding.Count(n) + " brief connections to one login server on " + s + " in " + finding.Lasting(took)
			hit = finding.Hit{Key: s, Text: text, Count: n, Last: b.Slice, Flow: b.Flow, Weight: oneWeight}
		}
	}
	return hit
}
