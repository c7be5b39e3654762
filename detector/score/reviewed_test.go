package score

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// restart takes the cases through a checkpoint.
func (w *world) restart() {
	w.t.Helper()
	if err := w.known.Restore(w.known.Save()); err != nil {
		w.t.Fatal(err)
	}
}

// upgrade takes the cases through the checkpoint of a release that did not know whom a verdict had shown.
func (w *world) upgrade() {
	w.t.Helper()
	for i := range w.known.Known {
		w.known.Known[i].Shown = nil
	}
	if err := w.known.Restore(bytes.Replace(w.known.Save(), []byte(`,"HasShown":true`), nil, 1)); err != nil {
		w.t.Fatal(err)
	}
}

// wantReviewed checks the infected hosts below 100. A "+" marks those that need no review.
func (w *world) wantReviewed(want string) {
	w.t.Helper()
	lists := Compute(&w.Result, w.known)
	var got []string
	for i := range 100 {
		if e := lists.Of(host(i).Pseudonym); e.List() == Infected {
			got = append(got, fmt.Sprint(i, map[bool]string{true: "+"}[e.Parts[0].Reviewed]))
		}
	}
	if strings.Join(got, " ") != want {
		w.t.Errorf("slice %d: got %q, want %q", w.known.At, got, want)
	}
}

// The verdict botnet is the review of the members that the person saw, in the case of a rule and of a search.
func TestVerdictReviewsShownMembers(t *testing.T) {
	kinds := map[string]func(w *world, first, last int){
		"scan": func(w *world, first, last int) {
			w.find(first, last, telnet)
			w.group(keyed("scan", "TCP 23"), first, last)
		},
		"overlay": func(w *world, first, last int) { w.group(keyed("overlay", ""), first, last) },
	}
	botnet := wire.Verdict{Case: 1, Is: cases.Botnet}
	for kind, find := range kinds {
		f := func(name string, story func(w *world, has func(first, last int))) {
			t.Run(kind+"/"+name, func(t *testing.T) {
				w := newWorld(t)
				has := func(first, last int) {
					w.Subjects, w.Groups = nil, nil
					find(w, first, last)
					w.step()
					w.restart()
				}
				has(1, 3)
				story(w, has)
			})
		}
		f("later members wait for a repeated verdict", func(w *world, has func(int, int)) {
			w.judge(botnet)
			has(1, 4)
			w.wantReviewed("1+ 2+ 3+ 4")
			if reviewed, later := w.known.Find(1).CountReviewed(); reviewed != 3 || later != 1 {
				w.t.Errorf("got %d reviewed and %d later members, want 3 and 1", reviewed, later)
			}
			w.judge(botnet)
			has(1, 5)
			w.wantReviewed("1+ 2+ 3+ 4+ 5")
		})
		f("an epoch ends while the person decides", func(w *world, has func(int, int)) {
			has(1, 4)
			w.judge(wire.Verdict{Case: 1, Is: cases.Botnet, Seen: w.At - 1})
			w.wantReviewed("1+ 2+ 3+ 4")
		})
		f("future members", func(w *world, has func(int, int)) {
			w.judge(wire.Verdict{Case: 1, Is: cases.Botnet, FutureMembers: true})
			has(1, 4)
			w.wantReviewed("1+ 2+ 3+ 4+")
			w.judge(botnet)
			has(1, 5)
			w.wantReviewed("1+ 2+ 3+ 4+ 5")
		})
		f("a former member was not shown", func(w *world, has func(int, int)) {
			for range 20 {
				has(1, 3)
			}
			has(2, 3)
			w.judge(botnet)
			has(1, 3)
			w.wantReviewed("1 2+ 3+")
		})
		f("a member is away for an epoch, and for a day", func(w *world, has func(int, int)) {
			w.judge(botnet)
			has(2, 3)
			has(1, 3)
			w.wantReviewed("1+ 2+ 3+")
			for range 289 {
				has(2, 3)
			}
			has(1, 3)
			w.wantReviewed("1 2+ 3+")
		})
		f("the keys rotate", func(w *world, has func(int, int)) {
			w.judge(botnet)
			names := map[wire.Name]wire.Name{}
			for i := 1; i <= 3; i++ {
				names[wire.Name{Pseudonym: host(i).Pseudonym}] = wire.Name{Pseudonym: host(10 + i).Pseudonym, Generation: 1}
			}
			w.known.Rename(names)
			w.wantReviewed("1+ 2+ 3+ 11+ 12+ 13+")
			w.known.Rename(nil)
			has(11, 14)
			w.wantReviewed("11+ 12+ 13+ 14")
		})
		f("the verdict of an earlier release", func(w *world, has func(int, int)) {
			w.judge(botnet)
			has(1, 4)
			w.upgrade()
			w.wantReviewed("1+ 2+ 3+ 4+")
			has(1, 5)
			w.wantReviewed("1+ 2+ 3+ 4+ 5")
		})
	}
}

// connection returns the finding of a listed server's client.
func connection(server int, feed string) finding.Finding {
	listing := &finding.Listing{Feeds: []string{feed}, Server: wire.Name{Pseudonym: host(server).Pseudonym}}
	return finding.Finding{Kind: "c2", Key: "a listed C2 server", Weight: 90, Target: host(server).Pseudonym, Listing: listing}
}

// The servers that a verdict lists convict clients that the case has not shown.
func TestLaterClientsOfConfirmedServersWait(t *testing.T) {
	w := newWorld(t)
	facts := keyed(shared.Servers, "")
	facts.Campaign = &group.Campaign{Servers: []group.Server{{Host: host(0), Proto: finding.TCP, Port: 443}}}
	w.group(facts, 0, 2)
	w.step()
	w.judge(wire.Verdict{Case: 1, Is: cases.Botnet})
	w.find(1, 3, connection(0, wire.VerdictFeed(1)))
	w.step()
	w.wantReviewed("1+ 2+ 3")

	// An earlier release has released the third client, which is no member.
	w.known.Roster = roster.Roster{}.Step(roster.At(w.EndOf(w.At)), 0, Compute(&w.Result, w.known).Records(w.known, w.EndOf))
	w.upgrade()
	w.find(4, 4, connection(0, wire.VerdictFeed(1)))
	w.wantReviewed("1+ 2+ 3+ 4")
}

// An earlier release took a verdict on the case that several servers shared. It goes on for these servers only.
func TestVerdictOnSharedCaseOfEarlierRelease(t *testing.T) {
	f := func(is string, knowsServers bool, wantAtUpgrade, wantLater string) {
		t.Run(fmt.Sprint(is, " ", knowsServers), func(t *testing.T) {
			w := newWorld(t)
			w.find(11, 11, connection(10, "feodo"))
			w.find(21, 21, connection(20, "feodo"))
			g := w.group(keyed("c2", finding.Others), 11, 11)
			g.Members = append(g.Members, g.Members[0])
			g.Members[1].Host = host(21)
			if knowsServers {
				g.Entry = new(finding.Entry)
			}
			w.step()
			w.judge(wire.Verdict{Case: 1, Is: is})
			w.upgrade()
			w.wantReviewed(wantAtUpgrade) // the same epoch, in which no finding is folded now

			w.Groups = nil
			w.find(22, 22, connection(20, "feodo"))
			w.find(31, 31, connection(30, "feodo"))
			w.Entries = map[flow.Pseudonym][]wire.Seed{}
			for _, hosts := range [][2]int{{10, 11}, {20, 22}, {30, 31}} {
				w.around(keyed("c2", "a listed C2 server"), hosts[0], hosts[1])
				w.Groups[len(w.Groups)-1].Members[0].Listed = true
				w.Entries[host(hosts[0]).Pseudonym] = []wire.Seed{{Role: wire.C2}}
			}
			for range 2 {
				w.step()
				w.wantReviewed(wantLater)
			}
			if got := w.known.Find(4).State(); got != cases.Open {
				t.Errorf("got the later server's case %s, want it open", got)
			}
		})
	}
	for _, knowsServers := range []bool{true, false} {
		f(cases.Harmless, knowsServers, "", "31")
		f(cases.Botnet, knowsServers, "11+ 21+", "11+ 21+ 22 31")
	}
}

// A subscriber is reviewed with its address, unless it got the address after the verdict.
func TestReviewFollowsJoins(t *testing.T) {
	f := func(name string, from uint32, want bool) {
		t.Run(name, func(t *testing.T) {
			w := newLine(t)
			w.epoch(one(sent(telnet, 3500)), nil)
			w.judge(wire.Verdict{Case: 1, Is: cases.Botnet})
			later := one(sent(telnet, 4100))
			w.epoch(later, nil)
			held := tenure()
			held.From, held.At = from, from
			e := w.epoch(later, nil, held).Of(host(subscriber).Pseudonym)
			if len(e.Parts) != 1 || e.Parts[0].Reviewed != want {
				t.Errorf("got %+v, want one finding that is reviewed: %t", e.Parts, want)
			}
		})
	}
	f("the same holder", heldFrom, true)
	f("the next holder", 4000, false)
}
