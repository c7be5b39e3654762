package api

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/score"
)

// Overview is the answer of /api/v1/overview: how many customers are infected, and with what.
type Overview struct {
	Epoch epoch.Summary `json:"epoch"`
	// CustomersKnown is false without customer prefixes: then outside hosts are counted, too.
	CustomersKnown bool `json:"customers_known"`
	Tally
	Quiet int `json:"quiet"`
	Watch int `json:"watch"`
	// Trend is the length of the infected list over the last 7 days, the oldest first. The last
	// point is that of this epoch.
	Trend []TrendPoint `json:"trend"`
	// Behaviours have the most customers first. A customer counts in each that convicts it.
	Behaviours []Behaviour `json:"behaviours"`
	// Botnets have the most customers first. WithoutBotnet counts the infected customers that are in none of them.
	Botnets       []Botnet `json:"botnets,omitempty"`
	WithoutBotnet int      `json:"without_botnet,omitempty"`
}

// Tally counts infected customers, and those of them that are [Active] or new: see [Standing].
type Tally struct {
	Infected int `json:"infected"`
	Active   int `json:"active"`
	New      int `json:"new"`
}

func (t *Tally) add(s Standing) {
	t.Infected++
	if s.State == Active {
		t.Active++
	}
	if s.New {
		t.New++
	}
}

// TrendPoint is the number of infected customers from a time on.
type TrendPoint struct {
	Time     time.Time `json:"time"`
	Infected int       `json:"infected"`
}

// Behaviour counts the customers that findings of one kind convict.
type Behaviour struct {
	Kind  string `json:"kind"`
	Title string `json:"title"`
	Tally
	Cases []BehaviourCase `json:"cases"` // the most customers first
}

// BehaviourCase counts the customers that one case convicts. Active are those that are so in this case.
type BehaviourCase struct {
	Number uint32 `json:"number"`
	Key    string `json:"key,omitempty"`
	Says   string `json:"says,omitempty"` // its title
	State  string `json:"state"`          // as that of a [Case]
	Family string `json:"family,omitempty"`
	Tally
	// Cleaned counts the members that it no longer convicts, because they have cleaned up.
	Cleaned int `json:"cleaned,omitempty"`
}

func (a *API) getOverview(w http.ResponseWriter, _ *http.Request) error {
	e, recent := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	c := a.customers()
	o := c.overview(recent[0])
	o.Botnets, o.WithoutBotnet = c.botnets(e, c.list(score.Infected))
	return writeJSON(w, o)
}

func (c customers) overview(e epoch.Summary) Overview {
	o := Overview{Epoch: e, CustomersKnown: c.lists.CustomersKnown, Quiet: len(c.list(Quiet)), Watch: len(c.lists.Watch)}
	infected := c.list(score.Infected)
	for _, h := range infected {
		o.add(h.Standing)
	}
	for _, p := range c.known.Roster.Trend {
		if p.Time.UTC().Before(e.End) {
			o.Trend = append(o.Trend, TrendPoint{p.Time.UTC(), p.Infected})
		}
	}
	o.Trend = append(o.Trend, TrendPoint{e.End, o.Infected}) // with the verdicts since the epoch
	o.Behaviours = c.behaviours(infected)
	return o
}

// kindInCase tells the behaviours of one case apart: that of a C2 server also has its clients' beacon.
type kindInCase struct {
	kind   string
	number uint32
}

func (c customers) behaviours(infected []customer) []Behaviour {
	byKind, byCase := map[string]Tally{}, map[kindInCase]Tally{}
	for _, h := range infected {
		for i, p := range h.Parts {
			if !p.Convicts() {
				break
			}
			s := Standing{State: c.pace(p.Time), New: h.New}
			if firstOfKind(h.Parts, i) {
				count(byKind, p.Kind, s)
			}
			count(byCase, kindInCase{p.Kind, p.Case}, s)
		}
	}
	list := []Behaviour{}
	for kind, t := range byKind {
		list = append(list, Behaviour{kind, all.KindOf(kind).Title, t, c.casesOf(kind, byCase)})
	}
	slices.SortFunc(list, func(a, b Behaviour) int { return cmp.Or(b.Infected-a.Infected, cmp.Compare(a.Kind, b.Kind)) })
	return list
}

func count[K comparable](tallies map[K]Tally, key K, s Standing) {
	t := tallies[key]
	t.add(s)
	tallies[key] = t
}

// casesOf returns the cases of a kind that have a tally.
func (c customers) casesOf(kind string, tallies map[kindInCase]Tally) []BehaviourCase {
	list := []BehaviourCase{}
	for in, t := range tallies {
		if x := c.known.Find(in.number); x != nil && in.kind == kind {
			list = append(list, BehaviourCase{x.Number, x.Key, x.Judge().Says, x.State(), x.Verdict.Family, t, c.countCleaned(x)})
		}
	}
	slices.SortFunc(list, func(a, b BehaviourCase) int { return cmp.Or(b.Infected-a.Infected, cmp.Compare(a.Number, b.Number)) })
	return list
}

func (c customers) countCleaned(x *cases.Case) (n int) {
	convicts := func(p score.Part) bool { return p.Case == x.Number && p.Convicts() }
	for _, m := range x.Members {
		name := m.Host.Pseudonym
		if !c.isCleanedSince(name, m.Flow.Evidence()) || c.isDismissed(x, name) {
			continue
		}
		if !slices.ContainsFunc(c.lists.Of(name).Parts, convicts) {
			n++
		}
	}
	return n
}
