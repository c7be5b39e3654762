package serveruse

import (
	"math"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Trace is what one link shows of the use of its server. Nodes send it to their leader.
type Trace struct {
	Facts Fact
	Flows uint16
	Pause uint16 // seconds from one flow record to the next, on average; 0 if the link is short
}

// Fact is a set of things that are true of a link.
type Fact uint16

// Facts of the client, which the caller of [TraceOf] adds.
const (
	ByKnownBot Fact = 1 << (15 - iota)
	ByRelay         // see [MayRelay]
)

const (
	sampled   Fact = 1 << iota
	public         // a proxy's buyers may ask for the service: web, mail, logins
	heard          // the server's packets were counted too
	brief          // it was used at one time; a lone sample does not show that
	lasting        // it was used for longer than a visit takes
	steady         // it was in use all the time
	polled         // it has many connections, none of them large
	held           // it is one connection
	mayUpload      // see [finding.Link.MayUpload]
	sentData       // mostly the client's data, be it one sampled packet
	uploaded       // likewise, and too much for a request
	tunnel         // see isTunnel
	onlyAcks       // to a web server
	gotData        // mostly the server's data, be it one sampled packet
)

const (
	// longVisit is the time from which a link lasts. One visit may cross the end of a slice.
	longVisit = 10 * time.Minute
	// A link is steady after steadyTime with a flow record, or with keepaliveBytes, for each steadyPause.
	steadyTime, steadyPause = 30 * time.Minute, 5 * time.Minute
	keepaliveBytes          = 200
)

// TraceOf returns the trace of a customer's link.
func TraceOf(l finding.Link) Trace {
	t := Trace{Facts: paceOf(l) | dataOf(l), Flows: uint16(min(l.Flows(), math.MaxUint16))}
	if isPublic(l.Service()) {
		t.Facts |= public
	}
	if durationOf(l) >= steadyTime {
		if isPolled(l) {
			t.Facts |= polled
		}
		pause := durationOf(l).Seconds() / float64(max(1, l.Flows()))
		t.Pause = uint16(min(math.Ceil(pause), math.MaxUint16))
	}
	return t
}

func (t Trace) has(all Fact) bool { return t.Facts&all == all }

// AsReturn returns the trace of a link on which the client came back to a service, at another of its addresses.
func (t Trace) AsReturn() Trace {
	t.Facts = t.Facts&^brief | lasting
	return t
}

// IsBrief reports whether the link is known to have been used at one time.
func (t Trace) IsBrief() bool { return t.has(brief) }

func isPublic(s finding.Service) bool {
	if flow.IsHTTPPort(s.Port) || graph.IsSMTP(s.Port) || s.Login() {
		return true
	}
	return s.Proto == finding.TCP && s.Ordinary() && !s.Uncommon() && s.Layer() != graph.Names
}

// durationOf returns for how long a link was used. A slice counts as five minutes at least, so that the search keeps
// pace with the other rules where slices are shorter.
func durationOf(l finding.Link) time.Duration {
	return max(l.Lasted(), time.Duration(l.Last()-l.First())*steadyPause)
}

// paceOf returns the facts of when a link was used.
func paceOf(l finding.Link) Fact {
	if l.Rate() > 0 {
		return sampled | sampledPace(l)
	}
	lasted := durationOf(l)
	if lasted < longVisit && !wasOpenBefore(l) {
		return brief
	}
	facts := lasting
	if isHeld(l) {
		facts |= held
	}
	pauses := uint64(lasted / steadyPause)
	// A few large flows are a connection with its keepalives, but on a web port they may be two attacks.
	hasKeepalives := l.Service().Layer() != graph.Web && l.Volume().AtLeast(keepaliveBytes*pauses) == finding.AnswerYes
	isInUse := hasKeepalives || uint64(l.Flows()) >= pauses || l.Held() >= steadyTime
	if lasted >= steadyTime && isInUse {
		facts |= steady
	}
	return facts
}

// wasOpenBefore reports whether an unsampled link is the keepalives of a connection that began before the flows do, as
// in a file of a few minutes. Browsers leave such connections behind too.
func wasOpenBefore(l finding.Link) bool {
	if l.Handshake() != finding.AnswerNo || isPublic(l.Service()) {
		return false
	}
	isMoreThanProbe := l.Volume().AtLeast(keepaliveBytes) == finding.AnswerYes
	return isMoreThanProbe && l.Volume().AtMost(finding.SmallFlow) == finding.AnswerYes
}

// isHeld reports whether an unsampled link that lasts is one connection, or as good as one.
func isHeld(l finding.Link) bool {
	if l.Held() >= longVisit || l.Handshake() == finding.AnswerNo {
		return true
	}
	const leastConnection = 4 * 60 // bytes with which one side opens, uses and closes it
	hasOnlyKeepalives := l.Volume().Per(uint64(l.Flows())).AtMost(leastConnection) == finding.AnswerYes
	const activeTimeout = 90 * time.Second // the usual minute, with a margin
	isNeverIdle := time.Duration(l.Connections())*activeTimeout >= durationOf(l)
	return l.Reply() != finding.AnswerNo && (hasOnlyKeepalives || isNeverIdle)
}

// isPolled reports whether a link has many connections, each too small for a stream or an update.
func isPolled(l finding.Link) bool {
	const leastPolls, largestPoll = 8, 128 << 10
	const leastSamples, fullPacket = 3, 1500
	largest := max(largestPoll, fullPacket*l.Rate().N())
	if l.Volume().Per(uint64(l.Flows())).AtMost(largest) != finding.AnswerYes {
		return false
	}
	if l.Rate() > 0 {
		return l.Flows() >= leastSamples
	}
	return l.Connections() >= leastPolls
}

// sampledPace is paceOf for a sampled link. Several samples at once are a transfer or an attack. Else, sampling shows
// hardly any link that is not steady, except for the visits to web servers.
func sampledPace(l finding.Link) (facts Fact) {
	const transferSamples = 3
	switch {
	case durationOf(l) >= longVisit:
		facts = lasting
	case l.SurePackets() > (transferSamples-1)*l.Rate().AtLeast():
		return brief
	}
	if l.Service().Layer() != graph.Web {
		facts |= steady
	}
	if l.Handshake() == finding.AnswerNo {
		facts |= held
	}
	return facts
}

// dataOf returns the facts of who sent the data of a link.
func dataOf(l finding.Link) (facts Fact) {
	if graph.IsSMTP(l.Service().Port) { // whoever delivers mail uploads, and gets small replies
		return 0
	}
	if l.Service().Layer() == graph.Web && l.MayAcknowledge() {
		facts |= onlyAcks
	}
	if l.PeerSent() == finding.AnswerYes && l.Volume().IsKnown() {
		facts |= heard
	}
	if isDownload(l) {
		return facts | gotData
	}
	if isTunnel(l) {
		facts |= tunnel
	}
	if l.MayUpload() {
		facts |= mayUpload
	}
	if l.LeansToUpload() == finding.AnswerYes {
		facts |= sentData
	}
	if l.Uploads() == finding.AnswerYes {
		facts |= uploaded
	}
	return facts
}

// isDownload reports whether a link leans to a download. In a poll over TLS, the certificates are most of the
// bytes too, but few of the packets.
func isDownload(l finding.Link) bool {
	const largeSample = 600 // bytes on average
	if l.LeansToUpload() != finding.AnswerNo {
		return false
	}
	if l.Rate() == 0 || l.PeerSent() != finding.AnswerYes {
		return true
	}
	return l.Volume().Per(uint64(l.Flows())).AtLeast(largeSample*l.Rate().N()) == finding.AnswerYes
}
