package api

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// The states of a customer. Active and idle ones are the infected list.
const (
	Active = "active"    // it has evidence of the last hour, or a feed lists it
	Idle   = "idle"      // its evidence is older, and still in the window
	Quiet  = "quiet"     // it left the infected list in the last 7 days, because its evidence ended
	Watch  = score.Watch // it has hints only
)

// States are all states of a customer.
var States = []string{Active, Idle, Quiet, Watch}

// Standing says where a customer stands, and since when. It is zero for one that is on no list.
type Standing struct {
	State string `json:"state,omitempty"` // one of [States]
	// New says that it came onto the infected list in the last 24 hours, first or after it was quiet.
	New bool `json:"new,omitempty"`
	// FirstSeen and LastSeen are the times of its earliest and newest evidence. A customer to watch
	// has no FirstSeen, and one that only a feed lists no LastSeen.
	FirstSeen time.Time `json:"first_seen,omitzero"`
	LastSeen  time.Time `json:"last_seen,omitzero"`
}

// customer is an entry of a list with its standing.
type customer struct {
	*score.Entry
	Standing
}

// customers joins the lists of an epoch with what the roster remembers.
type customers struct {
	lists  *score.Lists
	known  *cases.Cases
	exempt func() map[exemption]bool // computed once, and only if it is needed
}

func (a *API) customers() customers { return newCustomers(a.detector.Scores(), a.detector.Cases()) }

// decider is a [Detector] that need not score all customers again between two decisions about single ones.
type decider interface {
	Decided() (*score.Lists, *cases.Cases)
}

// decided returns the customers for a decision about one of them. Its cases have all earlier decisions. Its lists
// say whose a finding is, but not whether it still counts.
func (a *API) decided() customers {
	if d, ok := a.detector.(decider); ok {
		return newCustomers(d.Decided())
	}
	return a.customers()
}

func newCustomers(lists *score.Lists, known *cases.Cases) customers {
	return customers{lists, known, sync.OnceValue(func() map[exemption]bool { return exemptions(known) })}
}

// of returns one customer by any of its names. Its score is 0 if it is on no list.
func (c customers) of(p flow.Pseudonym) customer {
	e := c.lists.Of(p)
	if e.Score == 0 {
		e.Host.Pseudonym = c.known.Name(cases.Member{Host: flow.Host{Pseudonym: p}}).Host.Pseudonym
	}
	return c.join(&e)
}

// join returns an entry with its standing.
func (c customers) join(e *score.Entry) customer {
	history := &c.known.Roster
	r, remembered := history.Of(e.Host.Pseudonym)
	s := Standing{LastSeen: score.Last(e.Parts)}
	switch {
	case e.List() == score.Infected:
		s.State, s.New, s.FirstSeen = c.pace(s.LastSeen), remembered && history.IsNew(r), r.First.UTC()
	case remembered && c.quiet(r):
		s = Standing{State: Quiet, FirstSeen: r.First.UTC(), LastSeen: r.Last.UTC()}
	case e.List() == score.Watch:
		s.State = Watch
	}
	return customer{e, s}
}

// pace returns the state of an infected customer whose newest evidence is of some time.
func (c customers) pace(last time.Time) string {
	if c.known.Roster.IsIdle(roster.At(last)) {
		return Idle
	}
	return Active
}

// quiet reports whether a customer is quiet again. One that is cleared was never infected.
func (c customers) quiet(r roster.Record) bool {
	x := c.known.Find(r.Case)
	return c.known.Roster.Quiet(r) && (x == nil || !c.isCleared(x, r.Pseudonym))
}

// list returns the customers of a list: infected, watch or [Quiet]. The highest score comes first,
// and of the quiet ones who was seen last.
func (c customers) list(name string) []customer {
	if name == Quiet {
		return c.quietOnes()
	}
	entries := c.lists.Infected
	if name == score.Watch {
		entries = c.lists.Watch
	}
	list := make([]customer, len(entries))
	for i := range entries {
		list[i] = c.join(&entries[i])
	}
	return list
}

// quietOnes gives each the one part that says what it did, instead of any hints that it has now.
func (c customers) quietOnes() (list []customer) {
	ended := map[uint32][]score.Part{}
	for _, r := range c.known.Roster.Records {
		if !c.quiet(r) {
			continue
		}
		e := c.lists.Of(r.Pseudonym)
		e.Host.Pseudonym, e.Generation = r.Pseudonym, r.Generation
		if x := c.join(&e); x.State == Quiet {
			if ended[r.Case] == nil {
				ended[r.Case] = c.ended(r.Case)
			}
			e.Parts = ended[r.Case]
			list = append(list, x)
		}
	}
	slices.SortStableFunc(list, func(a, b customer) int { return b.LastSeen.Compare(a.LastSeen) })
	return list
}

// ended returns a part of weight 0 for a customer that has left a case, none if that is forgotten.
func (c customers) ended(number uint32) []score.Part {
	x := c.known.Find(number)
	if x == nil {
		return []score.Part{}
	}
	does := strings.TrimSpace(all.KindOf(x.Kind).Does + " " + finding.SayKey(x.Key))
	return []score.Part{{Kind: x.Kind, Text: "is no longer " + cmp.Or(does, "in its group"), Case: number, Family: x.Verdict.Family}}
}
