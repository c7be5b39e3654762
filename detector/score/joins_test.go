package score

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The hosts of a line in these tests, and the seconds between which the subscriber held the address.
const address, subscriber, heldFrom, heldUntil = 1, 2, 3000, 6000

func nameOf(i int) wire.Name { return wire.Name{Pseudonym: host(i).Pseudonym} }

func flowAt(second uint32) flow.OwnFlow {
	return flow.OwnFlow{LastFlow: flow.LastFlow{Second: second, Proto: 6, SrcPort: 4711, DstPort: 23}}
}

// sent returns a finding with an evidence flow.
func sent(f finding.Finding, second uint32) finding.Finding {
	f.Flow = flowAt(second)
	f.Last = f.Flow.Time()
	return f
}

func tenure() wire.Tenure {
	return wire.Tenure{Question: wire.Question{Host: nameOf(address), At: heldFrom}, Subscriber: wire.Host{Host: host(subscriber)}, From: heldFrom, Until: heldUntil}
}

// line is a world with a roster, whose epochs a test gives one by one.
type line struct{ *world }

func newLine(t *testing.T) line {
	w := newWorld(t)
	w.known.At = heldFrom/300 + 2
	return line{w}
}

// epoch takes the findings of the address and of the subscriber. Their scans are one group.
func (w line) epoch(ofAddress, ofSubscriber []finding.Finding, tenures ...wire.Tenure) *Lists {
	w.Result = result.Result{EndOf: w.EndOf}
	scans := result.Group{Facts: keyed("scan", telnet.Key)}
	for i, findings := range [][]finding.Finding{ofAddress, ofSubscriber} {
		if findings == nil {
			continue
		}
		w.find(address+i, address+i, findings...)
		if findings[0].Kind == "scan" {
			scans.Members = append(scans.Members, result.Member{Host: host(address + i), Role: finding.Bot, Observed: result.Observed{Flow: findings[0].Flow}})
		}
	}
	if scans.Hosts = len(scans.Members); scans.Hosts > 0 {
		w.Groups = []result.Group{scans}
	}
	return w.attribute(tenures...)
}

// attribute ends an epoch as a detector does.
func (w line) attribute(tenures ...wire.Tenure) *Lists {
	w.At = w.known.At + 1
	w.Trails = w.known.Trails
	w.Attribute(tenures)
	w.step()
	l := Compute(&w.Result, w.known)
	w.known.Roster = l.FollowJoins(w.known.Roster).Step(roster.At(w.EndOf(w.At)), 24*time.Hour, l.Records(w.known, w.EndOf))
	w.known.Findings = l.Remembered()
	return l
}

func one(f finding.Finding) []finding.Finding { return []finding.Finding{f} }

// wantRows checks the hosts of both lists.
func (w line) wantRows(l *Lists, want ...int) {
	w.t.Helper()
	var got []int
	for _, e := range slices.Concat(l.Infected, l.Watch) {
		got = append(got, int(e.Host.Pseudonym[3]))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		w.t.Errorf("got the rows %v, want %v", got, want)
	}
}

// The subscriber takes the place of its address in the list, the case and the roster, and is new in none.
func TestJoin(t *testing.T) {
	for _, own := range [][]finding.Finding{nil, one(sent(telnet, 3900))} {
		w := newLine(t)
		before := one(sent(telnet, 3500))
		w.epoch(before, nil)
		first := w.known.At
		record, _ := w.known.Roster.Of(host(address).Pseudonym)
		l := w.epoch(before, own, tenure())

		w.wantRows(l, subscriber)
		p := w.want(subscriber, "85 scan").Parts[0]
		if own == nil && p.Flow.Public != host(address).Pseudonym.Text(0) || own != nil && p.Time != own[0].Last {
			t.Errorf("got %+v, want the newest flow, with its address", p.Flow)
		}
		w.want(address, "85 scan")
		x := w.known.Find(p.Case)
		if x.Hosts != 1 || x.Members[0].Host != host(subscriber) || x.JoinedAfter(first) != 0 || len(x.Former) != 0 {
			t.Errorf("got the members %+v of %d, want the subscriber since slice %d", x.Members, x.Hosts, first)
		}
		if got := w.known.Roster.Records; len(got) != 1 || got[0].First != record.First || got[0].Since != record.Since {
			t.Errorf("got the roster %+v, want one record with the times of %+v", got, record)
		}
	}
}

func TestFindingsThatStayWithTheAddress(t *testing.T) {
	f := func(what string, ofAddress finding.Finding, tenures ...wire.Tenure) {
		t.Run(what, func(t *testing.T) {
			w := newLine(t)
			w.wantRows(w.epoch(one(ofAddress), nil, tenures...), address)
			w.dismiss(subscriber, "scan")
			w.wantRows(w.epoch(one(ofAddress), one(sent(telnet, 3900)), tenures...), address)
		})
	}
	f("of an earlier holder", sent(telnet, heldFrom-1), tenure())
	f("of a later holder", sent(telnet, heldUntil+1), tenure())
	rival, otherPort := tenure(), tenure()
	rival.Subscriber.Host = host(9)
	f("collectors disagree", sent(telnet, 3500), tenure(), rival)
	otherPort.Shared, otherPort.Proto, otherPort.Port = true, 6, 4712
	f("from another port of a NAT", sent(telnet, 3500), otherPort)
	vague := telnet
	vague.Last, vague.Weight = time.Unix(3600, 0), 90
	f("without a flow, and heavier than the subscriber's", vague, tenure())
}

// A feed lists the address, and the collector its holder.
func TestJoinWithoutFlow(t *testing.T) {
	w := newLine(t)
	listed := one(finding.Finding{Kind: "listed", Weight: 80, Listing: &finding.Listing{Since: 3500}})
	early := tenure()
	early.Until = 3500
	w.wantRows(w.epoch(listed, listed, early), subscriber)
}

func TestJoinedHintsDoNotConvict(t *testing.T) {
	w := newLine(t)
	hint := func(kind string) []finding.Finding { return one(sent(finding.Finding{Kind: kind, Weight: 45}, 3500)) }
	w.wantRows(w.epoch(hint("dead-server"), hint("c2"), tenure()), subscriber)
	w.want(subscriber, "49 dead-server c2")
	w.want(address, "45 dead-server")
}

// A group counts a line once, and the partners of its two hosts do not add up.
func TestJoinInGroup(t *testing.T) {
	w := newLine(t)
	f := func(change func(ofAddress *result.Member), wantHosts int) {
		t.Helper()
		w.Result = result.Result{EndOf: w.EndOf}
		g := w.group(overlay(func(*finding.Facts) {}), 1, 30)
		for i := range g.Members[:2] {
			g.Members[i].Peering, g.Members[i].Flow, g.Members[i].LastSent = result.OnePartner, flowAt(3500), 11
		}
		change(&g.Members[0])
		w.attribute(tenure())
		w.want(subscriber, "35 overlay")
		if x := w.known.For(g); x.Hosts != wantHosts || x.Number != 1 {
			t.Errorf("got case %d with %d hosts, want case 1 with %d", x.Number, x.Hosts, wantHosts)
		}
	}
	f(func(*result.Member) {}, 29)
	f(func(m *result.Member) { m.Flow = flow.OwnFlow{} }, 29)
	f(func(m *result.Member) { m.Flow, m.Peering = flow.OwnFlow{}, result.ManyPartners }, 30)
	f(func(m *result.Member) { m.Role = finding.Server }, 30)
}

// The address was in the case and on the list for an earlier holder, whose history the subscriber does not get.
func TestJoinAfterAnEarlierHolder(t *testing.T) {
	f := func(lastBefore uint32, wantJoined flow.Slice, wantFirst roster.Time) {
		t.Helper()
		w := newLine(t)
		w.known.At = 1
		w.epoch(one(sent(telnet, 500)), nil)
		w.known.At = 11
		w.epoch(one(sent(telnet, lastBefore)), nil)
		w.known.Trails = nil // the earlier holder's flows have left the window
		w.epoch(one(sent(telnet, 3800)), nil, tenure())
		r, _ := w.known.Roster.Of(host(subscriber).Pseudonym)
		if joined := w.known.Find(1).Joined(host(subscriber)); joined != wantJoined || r.First != wantFirst || r.Since < heldFrom {
			t.Errorf("got slice %d and %+v, want slice %d and first seen at %d", joined, r, wantJoined, wantFirst)
		}
	}
	f(3500, 11, heldFrom)
	f(500, 13, 3800)
}

func TestDismissalsFollowJoins(t *testing.T) {
	before, own := one(sent(telnet, 3500)), one(sent(telnet, 3900))
	w := newLine(t)
	w.epoch(before, own, tenure())
	w.dismiss(subscriber, "scan")
	w.wantRows(Compute(&w.Result, w.known))
	w.wantWithdrawn(address, "scan/scan")

	// One of the address passes to the subscriber, and outlasts the address's finding.
	w = newLine(t)
	w.epoch(before, nil)
	w.dismiss(address, "scan")
	w.wantRows(w.epoch(before, own, tenure()))
	w.wantRows(w.epoch(nil, own))
}

func TestDismissalsThatStayWithTheAddress(t *testing.T) {
	f := func(what string, madeAfter flow.Slice, held wire.Tenure, ofAddress ...finding.Finding) {
		t.Run(what, func(t *testing.T) {
			w := newLine(t)
			d := wire.Dismissal{Host: nameOf(address), Kind: "scan", Days: 1, Reason: "test"}
			w.known.Dismiss([]cases.Dismissal{{At: 1, Since: madeAfter, Dismissal: d}})
			w.wantRows(w.epoch(ofAddress, nil, held))
			w.wantRows(w.epoch(ofAddress, one(sent(telnet, 3900)), held), subscriber)
		})
	}
	f("from before the tenure", 5, tenure(), sent(telnet, 3500))
	port := tenure()
	port.Shared, port.Proto, port.Port = true, 6, 4711
	f("of a NAT's address", 12, port, sent(telnet, 3500))
	earlier := sent(telnet, 500)
	earlier.Key = "TCP 22"
	f("that also covers another holder", 12, tenure(), earlier, sent(telnet, 3500))
}

func TestJoinOfAnExemptSubscriber(t *testing.T) {
	w := newLine(t)
	w.known.Rule(map[string]wire.Rules{"pop": {Exempt: map[string][]wire.Host{"scan": {{Host: host(subscriber)}}}}})
	w.wantRows(w.epoch(one(sent(telnet, 3500)), nil, tenure()))
	if got := w.known.All(); len(got) > 0 {
		t.Errorf("got the cases %+v, want none", got)
	}
}

// Behind a NAT the question has the public address and its port, and the flow keeps them.
func TestJoinBehindNAT(t *testing.T) {
	w := newLine(t)
	f := sent(telnet, 3500)
	f.Flow.Translated, f.Flow.Public = true, host(7).Pseudonym
	w.epoch(one(f), nil, tenure())
	if got := w.want(subscriber, "85 scan").Parts[0].Flow; got.Public != host(7).Pseudonym.Text(0) {
		t.Errorf("got %+v, want the NAT's address", got)
	}
	if got, want := w.Questions(nil), (wire.Questions{{Host: nameOf(address), Source: nameOf(7), At: 3500, Proto: 6, Port: 4711}}); !slices.Equal(got, want) {
		t.Errorf("got the questions %+v, want %+v", got, want)
	}
}

func TestQuestions(t *testing.T) {
	w := newWorld(t)
	w.find(address, address, sent(telnet, 3500))
	unasked := tenure()
	unasked.Host = nameOf(5)
	want := wire.Questions{{Host: nameOf(address), Source: nameOf(address), At: 3500, Proto: 6, Port: 4711}, unasked.Question}
	if got := w.Questions([]wire.Tenure{tenure(), unasked}); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}

	w.find(2, 2*wire.MaxQuestions, sent(dead, 3500))
	w.find(3*wire.MaxQuestions, 3*wire.MaxQuestions, sent(telnet, 3500))
	if got := w.Questions(nil); len(got) != wire.MaxQuestions || got[1].Host != nameOf(3*wire.MaxQuestions) {
		t.Errorf("got %d questions, first %+v, want %d and the infected hosts first", len(got), got[:2], wire.MaxQuestions)
	}
}
