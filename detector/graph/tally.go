package graph

import "github.com/flowhound/flowhound/internal/flow"

// The upper bits of a mark say what a pair adds to the habits and counts of the row's host. So these follow from the
// row alone, without a look at the store.
const (
	bulkMark     mark = 1 << 4
	customerMark mark = 1 << 5
	lookupMark   mark = 1 << 14 // see TakesLookups
	tunnelMark   mark = 1 << 15 // see Outbound.IsTunnel

	outcomeShift, waysShift, concernShift = 6, 9, 12
)

// outcome says whether a host called, and what came of it.
type outcome uint8

// The outcomes.
const (
	wasCalled   outcome = iota
	served              // and answered
	tookMail            // likewise, SMTP over TCP
	madeCall            // from here on the host called
	sentMail            // and was answered
	gotNoAnswer         // as far as the flows show
	gotNoSynAck         // which one direction shows
)

// ways says which of the [Counts] a call adds to.
type ways uint8

// The ways.
const (
	untoldWays ways = iota
	bothWays
	onlyOneWay
	heard
	unheard
)

func (m mark) outcome() outcome { return outcome(m >> outcomeShift & 7) }
func (m mark) ways() ways       { return ways(m >> waysShift & 7) }
func (m mark) concern() concern { return concern(m >> concernShift & 3) }

func (o outcome) mark() mark { return mark(o) << outcomeShift }
func (w ways) mark() mark    { return mark(w) << waysShift }
func (c concern) mark() mark { return mark(c) << concernShift }

// setPeers sets what a pair is to its hosts, which have these vertices.
func (p *pair) setPeers(to *dealtPair, ends [2]Vertex) {
	dirs, layer := p.bits&liveBits, LayerOf(p.proto, p.port)
	to.peers[loEnd] = newPeer(ends[hiEnd], dirs).InLayer(layer)
	to.peers[hiEnd] = newPeer(ends[loEnd], reversed(dirs)).InLayer(layer)
	marks := p.marks()
	to.marks = [2]mark{marks, marks.reversed()}
	for end := range to.marks {
		to.marks[end] |= mark(p.ends>>end&1) * customerMark
	}
	if p.bulk() {
		to.marks[loEnd] |= bulkMark
		to.marks[hiEnd] |= bulkMark
	}
	ofCaller, ofServer := p.outcomes()
	to.marks[p.calling()] |= ofCaller.mark() | p.ways().mark()
	to.marks[1-p.calling()] |= ofServer.mark()
}

// outcomes returns those of a pair's hosts.
func (p *pair) outcomes() (caller, server outcome) {
	mayBeKeepalive := p.proto == tcp && p.bits&liveBits == liveBits // without flags, it looks like a refusal
	switch {
	case p.answered() && !IsSMTP(p.port):
		return madeCall, served
	case p.answered() && p.proto == tcp:
		return sentMail, tookMail
	case p.answered():
		return sentMail, served
	case p.rate&synBit != 0:
		return gotNoSynAck, wasCalled
	case p.sampling() == 0 && !mayBeKeepalive:
		return gotNoAnswer, wasCalled
	}
	return madeCall, wasCalled
}

// sampledBoth is the number of sampled flows from which those of a TCP link are in both directions, but for
// one link in a hundred.
const sampledBoth = 6

// ways returns whether a pair is two-way or one-way, if it tells: an ACK flood does not.
func (p *pair) ways() ways {
	flows, bytes := p.unpack()
	isSparse := p.sampling() > 0 && flows < sampledBoth
	switch {
	case !p.established() || p.ends&detailBit != 0 || bytes == 0:
		return untoldWays
	case isSparse && p.live(1-p.calling()):
		return heard
	case isSparse:
		return unheard
	case p.bits&liveBits == liveBits:
		return bothWays
	case p.live(p.calling()):
		return onlyOneWay
	}
	return untoldWays
}

// tally adds up the marks of one row.
type tally struct {
	marks    mark // ORed
	roles    roles
	outcomes [8]uint32
	ways     [8]uint32
	concerns [4]uint32
}

func (t *tally) add(row []Peer, marks []mark) {
	for i, p := range row {
		m, isCalled := marks[i], 0
		if m.outcome() < madeCall {
			isCalled = 1
		}
		t.marks |= m
		t.roles[isCalled] |= 1 << p.Layer()
		t.outcomes[m.outcome()]++
		t.ways[m.ways()]++
		t.concerns[m.concern()]++
	}
}

// setHabits gives a host those of its tally. Several may set those of different hosts at once.
func (v *View) setHabits(x Vertex, t *tally) {
	set := func(h Habit, has bool) {
		if has {
			v.habits[h].AddAtomic(x)
		}
	}
	set(Bulk, t.marks&bulkMark != 0)
	set(Customer, t.marks&customerMark != 0)
	set(TakesLookups, t.marks&lookupMark != 0)
	set(Serves, t.outcomes[served]+t.outcomes[tookMail] > 0)
	set(Scans, t.outcomes[gotNoAnswer]+t.outcomes[gotNoSynAck] >= many)
	set(ScansBySyn, t.outcomes[gotNoSynAck] >= many)
	set(Mails, t.outcomes[sentMail] >= many)
	v.roles[x] = t.roles
}

// sums are what the rows of one shard say beyond the habits.
type sums struct {
	counts    []hostCounts // of the hosts that have some
	concerned []Vertex     // the hosts that the screen may flag
}

type hostCounts struct {
	host Vertex
	Counts
}

// addUp gives the hosts of a shard their habits and roles, and returns their sums. The screen may be nil.
func (v *View) addUp(shard flow.Shard, s *Screen) (all sums) {
	for x, end := v.Shard(shard); x < end; x++ {
		var t tally
		t.add(v.Of(x), v.marks[v.Start[x]:])
		v.setHabits(x, &t)
		if hasCounts := t.ways[untoldWays] < v.Degree(x) || t.outcomes[tookMail] > 0; hasCounts {
			c := Counts{TwoWay: t.ways[bothWays], OneWay: t.ways[onlyOneWay], Heard: t.ways[heard], Unheard: t.ways[unheard]}
			c.MailClients = t.outcomes[tookMail]
			all.counts = append(all.counts, hostCounts{x, c})
		}
		if s != nil && (t.concerns[major] > 0 || int(t.concerns[minor]) >= s.Failures) {
			all.concerned = append(all.concerned, x)
		}
	}
	return all
}
