package result

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Join says for which customer a finding of a host, or its part in a group, counts. A nil Join stands for the host
// itself, with its newest flow. See docs/decisions/0034-joins.md.
type Join struct {
	wire.Tenure
	Since flow.Slice // in which the tenure begins
	Kind  string     // of the finding or group
	// Sole says that the host is an address, at which no other customer has a finding of this kind.
	Sole bool

	flow flow.OwnFlow // as the host has it
}

// asLogged are the joins of a finding that no answer bears on.
var asLogged = []*Join{nil}

// Flow returns the customer's evidence flow, which has its address unless that is the customer. A nil Join returns f.
func (j *Join) Flow(f flow.OwnFlow) flow.OwnFlow {
	if j == nil || !j.flow.Known() {
		return f
	}
	source := aboutFlow(j.Host, j.flow).Source
	if source.Pseudonym == j.Subscriber.Host.Pseudonym {
		f = flow.OwnFlow{LastFlow: j.flow.LastFlow}
		f.Translated = false
		return f
	}
	f = flow.OwnFlow{LastFlow: j.flow.LastFlow, Public: source.Pseudonym, Generation: source.Generation}
	f.Translated = true
	return f
}

// IsEvidence reports whether the lists have the finding by this join. They do not if its flow is disputed, or if it
// only repeats a finding of the subscriber who is presumed.
func (j *Join) IsEvidence() bool {
	return j == nil || j.Proof != flow.Disputed && j.Subscriber != j.Presumed
}

// NamesSubscriber reports whether the customer is a subscriber.
func (j *Join) NamesSubscriber() bool {
	return j.Proof != flow.Disputed && j.Subscriber.Host.Pseudonym != aboutFlow(j.Host, j.flow).Source.Pseudonym
}

// Joins returns at least one join of a member's part in its group. The host's own comes first.
func (m *Member) Joins() []*Join {
	if m.joins == nil {
		return asLogged
	}
	return *m.joins
}

func (m *Member) setJoins(joins []*Join) {
	m.joins = nil
	if joins != nil {
		m.joins = new(joins)
	}
}

// Join returns the first of the [Member.Joins].
func (m *Member) Join() *Join { return m.Joins()[0] }

// JoinsOf is [Member.Joins] for a finding of a host.
func (r *Result) JoinsOf(h flow.Host, f *finding.Finding) []*Join {
	if joins := r.joined[findingID{h.Pseudonym, f.Target, f.Kind, f.Key}]; joins != nil {
		return joins
	}
	return asLogged
}

// JoinOf returns the first of [Result.JoinsOf].
func (r *Result) JoinOf(h flow.Host, f *finding.Finding) *Join { return r.JoinsOf(h, f)[0] }

// Attribute gives each finding to the holders of its evidence flows, by the answers of the collectors. It is the last
// step of an epoch.
func (r *Result) Attribute(tenures []wire.Tenure) {
	if r.EndOf == nil {
		return
	}
	a := attribution{Result: r, tenures: map[wire.Name][]wire.Tenure{}, trails: r.openTrails(), weights: map[charge]int{}}
	for _, t := range tenures {
		a.tenures[t.Host] = append(a.tenures[t.Host], t)
	}
	r.joined, r.Joins, r.trailed = map[findingID][]*Join{}, nil, nil
	for i := range r.Subjects {
		a.joinFindings(&r.Subjects[i])
	}
	for i := range r.Groups {
		a.joinMembers(i)
	}
	a.settle()
	r.Trails = a.trails.close()
}

// attribution finds the joins of a result.
type attribution struct {
	*Result
	tenures  map[wire.Name][]wire.Tenure
	trails   *trails
	answered []accusation   // those whose hosts have tenures
	weights  map[charge]int // the greatest of each
}

// accusation is a finding, or a part in a group, while it is attributed.
type accusation struct {
	id       findingID
	group    int // the place of a search's group
	weight   int // positive, and comparable among those of one case
	host     wire.Host
	question wire.Question // about its newest flow, or else its time
	flow     flow.OwnFlow
	joins    []*Join
}

// charge is what an accusation holds against a customer.
type charge struct {
	findingID
	group int
}

func (x *accusation) against(customer wire.Host) charge {
	c := charge{x.id, x.group}
	c.host = customer.Host.Pseudonym
	return c
}

func (a *attribution) joinFindings(s *finding.Subject) {
	for i := range s.Findings {
		f := &s.Findings[i]
		x := accusation{id: findingID{s.Pseudonym, f.Target, f.Kind, f.Key}, weight: f.Weight, question: a.aboutFinding(s, f), flow: f.Flow}
		x.host = wire.Host{Host: s.Host, Generation: s.Generation}
		if joins := a.join(x, f.Key != ""); joins != nil {
			a.joined[x.id] = joins
		}
	}
}

func (a *attribution) joinMembers(place int) {
	g := &a.Groups[place]
	for i := range g.Members {
		m := &g.Members[i]
		if g.IsRule() {
			if f, found := a.FindingOf(g, m.Host); found {
				m.setJoins(a.joined[findingID{m.Pseudonym, f.Target, f.Kind, f.Key}])
			}
		} else if q, mayBeBot := a.aboutMember(g, m); mayBeBot {
			x := accusation{id: findingID{host: m.Pseudonym, target: g.Centre, kind: g.Kind}, group: place, weight: m.weight(), question: q, flow: m.Flow}
			x.host = wire.Host{Host: m.Host, Generation: m.Generation}
			m.setJoins(a.join(x, true))
		}
	}
}

// weight grows with what a group holds against a bot: its partners, and then a rank.
func (m *Member) weight() int {
	if m.Rank.Surprise > 0 {
		return 2*int(m.Peering) + 2
	}
	return 2*int(m.Peering) + 1
}

// join returns the joins of an accusation, nil if no tenure is about its host. One without a case needs no trail.
func (a *attribution) join(x accusation, hasCase bool) []*Join {
	var trail []*Join
	if hasCase && x.flow.Known() {
		trail = a.follow(&x)
	} else {
		trail = []*Join{a.answer(&x, x.question, x.flow)}
	}
	x.joins = customersOf(trail)
	for _, j := range x.joins {
		if c := x.against(j.Subscriber); j.IsEvidence() && len(a.tenures) > 0 {
			a.weights[c] = max(a.weights[c], x.weight)
		}
	}
	if len(a.tenures[x.question.Host]) == 0 {
		return nil
	}
	a.answered = append(a.answered, x)
	return x.joins
}

// follow returns whose the flows in the trail of an accusation are, the oldest first.
func (a *attribution) follow(x *accusation) (trail []*Join) {
	for _, f := range a.trails.with(x.id, x.flow) {
		trail = append(trail, a.answer(x, aboutFlow(x.question.Host, f), f))
	}
	for _, f := range a.trails.keep(x.id, trail) {
		a.trailed = append(a.trailed, aboutFlow(x.question.Host, f))
	}
	return trail
}

// answer returns whose a flow is. The tenure about the closest flow decides, unless collectors disagree.
func (a *attribution) answer(x *accusation, q wire.Question, f flow.OwnFlow) *Join {
	j := &Join{Kind: x.id.kind, flow: f}
	isAgreed := false
	for _, t := range a.tenures[q.Host] {
		switch {
		case !t.Answers(q) || t.At < j.At:
		case t.At > j.At:
			j.Tenure, isAgreed = t, true
		case t.Subscriber != j.Subscriber:
			isAgreed = false
		}
	}
	switch {
	case !isAgreed:
		j.Tenure = wire.Tenure{Question: q, Subscriber: x.host}
	case !f.Known() && !j.IsOwn(): // the time is too vague to prove a holder
		j.Subscriber, j.Presumed, j.Proof = x.host, j.Subscriber, flow.Overdue
	}
	return j
}

// customersOf returns the newest join of each customer whom a trail accuses, the host's own first. If all flows are
// disputed, it returns the newest one.
func customersOf(trail []*Join) (joins []*Join) {
	isOwn := func(j *Join) bool { return j.IsOwn() && j.IsEvidence() }
	for i, j := range slices.Backward(trail) {
		// The rule has judged the sum of a subscriber's flows, so those of the next holder may be harmless.
		followsOwn := j.OfSubscriber && !j.IsOwn() && slices.ContainsFunc(trail[:i], isOwn)
		hasNewer := slices.ContainsFunc(joins, func(other *Join) bool { return other.Subscriber == j.Subscriber })
		switch {
		case !j.IsEvidence() || followsOwn || hasNewer:
		case j.IsOwn():
			joins = slices.Insert(joins, 0, j)
		default:
			joins = append(joins, j)
		}
	}
	if joins == nil {
		return trail[len(trail)-1:]
	}
	return joins
}

// settle completes the joins. A flow without proof goes to the subscriber who fits it, if that one is accused as much
// by other flows.
func (a *attribution) settle() {
	type behaviour struct {
		host wire.Name
		kind string
	}
	owners := map[behaviour]wire.Host{} // zero for several
	for _, x := range a.answered {
		for _, j := range x.joins {
			if j.Proof == flow.Overdue && a.weights[x.against(j.Presumed)] >= x.weight {
				j.Subscriber = j.Presumed
			}
			owner, isKnown := owners[behaviour{j.Host, j.Kind}]
			if isKnown && owner != j.Subscriber {
				owners[behaviour{j.Host, j.Kind}] = wire.Host{}
			} else {
				owners[behaviour{j.Host, j.Kind}] = j.Subscriber
			}
			if !j.IsOwn() {
				a.Joins = append(a.Joins, j)
			}
		}
	}
	for _, j := range a.Joins {
		j.Since = flow.LastFlow{Second: j.From}.Slice(a.EndOf, a.At)
		j.Sole = !j.Shared && !j.OfSubscriber && owners[behaviour{j.Host, j.Kind}] == j.Subscriber
	}
}
