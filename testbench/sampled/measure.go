package sampled

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// Window returns the window of an appliance that has received all days, with [Prefix] as its
// customers and [Network.Feed] as a feed. [Network.Of] tells the truth about its hosts.
func (n *Network) Window() (epoch.Window, error) {
	var feed []seeds.Entry
	for _, a := range n.Feed() {
		feed = append(feed, seeds.Entry{Prefix: netip.PrefixFrom(a.NetIP(), 32), Role: wire.Infected})
	}
	r, err := replay.Run(replay.Config{Customers: []netip.Prefix{Prefix}, Feeds: seeds.Lists{"feed": feed}},
		replay.Emitted(func(emit func(*flow.Record)) { n.Draw(Begin, emit) }))
	return r.Window, err
}

// Of returns the customer that is a host of the window, nil if the host is outside.
func (n *Network) Of(h flow.Host) *Customer { return n.At(replay.Addr(h)) }

// Result is what FlowHound says of a network. Customers in the feed are left out of all counts but
// the makeup of cases.
type Result struct {
	Cell
	Seed    uint64   `json:"seed"`
	Links   int      `json:"links"`
	Botnets []Botnet `json:"botnets"`
	Benign  Outcome  `json:"benign"`
	Cases   []Case   `json:"cases,omitempty"`
	Accused []Host   `json:"accused,omitempty"` // the benign customers on the infected list
	// Replay and Epoch are the seconds that these steps took.
	Replay float64 `json:"replay_seconds,omitempty"`
	Epoch  float64 `json:"epoch_seconds,omitempty"`
}

// Outcome is what became of some customers.
type Outcome struct {
	Customers int `json:"customers"`
	Cases     int `json:"cases"`    // that are mainly of them
	Alerts    int `json:"alerts"`   // those of the cases that raise one
	Infected  int `json:"infected"` // on that list
	Watch     int `json:"watch"`
}

// Botnet is what became of the customers of one botnet. A case is the botnet's if most of its
// customers are infected, and most of these with this bot.
type Botnet struct {
	Name string `json:"name"`
	Is   string `json:"is"`
	Outcome
	Found  int           `json:"found"`  // its customers in its cases
	Others int           `json:"others"` // other customers in them
	Level  finding.Level `json:"level"`  // of the case with most of its customers
	Kind   string        `json:"kind"`   // of that case
	// ByScore is the share of its customers whose bot score is above that of 99.9 % of the benign ones.
	ByScore float64 `json:"by_score"`
}

// Case is a group with the truth about its customers.
type Case struct {
	Kind   string         `json:"kind"`
	Level  finding.Level  `json:"level"`
	Alerts bool           `json:"alerts"`
	Hosts  int            `json:"hosts"`
	Makeup map[string]int `json:"makeup"`           // customers by [Customer.Label]
	Botnet string         `json:"botnet,omitempty"` // whose case it is
	Signs  []finding.Sign `json:"signs"`
}

// Host is a customer on a list.
type Host struct {
	Label    string   `json:"label"`
	Findings []string `json:"findings"` // "kind: text"
}

// Measure replays a network and judges its last epoch.
func Measure(c Config) (*Result, error) {
	n, err := New(c)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	w, err := n.Window()
	if err != nil {
		return nil, err
	}
	replayed := time.Now()
	said, err := truth.Analyse(w, truth.Replayed)
	if err != nil {
		return nil, err
	}
	r := n.result(said)
	r.Replay, r.Epoch = replayed.Sub(began).Seconds(), time.Since(replayed).Seconds()
	return r, nil
}

// Judge compares an epoch of the network's window with the truth.
func (n *Network) Judge(e *epoch.Epoch) *Result { return n.JudgeAs(e, nil, n.Of) }

// JudgeAs is [Network.Judge] for an appliance, whose hosts have pseudonyms: of tells who they are.
func (n *Network) JudgeAs(e *epoch.Epoch, lists *score.Lists, of func(flow.Host) *Customer) *Result {
	addresses := make(map[*Customer]netip.Addr, len(n.Truth))
	for i := range n.Truth {
		addresses[&n.Truth[i]] = Address(i).NetIP()
	}
	// All outside hosts get the zero address, which has no label.
	return n.result(truth.FromEpoch(e, lists, func(h flow.Host) netip.Addr { return addresses[of(h)] }))
}

// labels returns the truth about the customers.
func (n *Network) labels() *truth.Truth {
	t := truth.New()
	for i := range n.Truth {
		x := &n.Truth[i]
		label := truth.Label{Class: truth.Benign, Name: x.Label(), Uncounted: x.Listed}
		if x.Botnet != nil {
			label.Class = truth.Bot
		}
		t.Set(Address(i).NetIP(), label)
	}
	return t
}

// result scores a report about the network.
func (n *Network) result(said *truth.Report) *Result {
	t := n.labels()
	s := t.Score(said)
	r := &Result{Cell: n.Cell, Seed: n.Seed, Links: said.Links}
	byBotnet := map[string][]truth.JudgedCase{} // "" has the benign cases
	for _, judged := range s.Cases {
		c := caseOf(judged, t)
		r.Cases = append(r.Cases, c)
		// A case whose customers are all in the feed tells the operator nothing new.
		repeatsFeed := len(c.Makeup) > 0 && len(judged.Counted) == 0
		if !repeatsFeed {
			byBotnet[c.Botnet] = append(byBotnet[c.Botnet], judged)
		}
	}
	r.Benign = outcomeOf(s.Benign, byBotnet[""])
	for _, address := range s.Accused {
		if label := t.Of(address); label.Class == truth.Benign {
			r.Accused = append(r.Accused, Host{Label: label.Name, Findings: said.Findings(address)})
		}
	}
	if n.Bots == 0 {
		return r
	}
	for _, p := range n.botnets() {
		b := Botnet{Name: p.Name, Is: p.Is, Outcome: outcomeOf(s.Families[p.Name], byBotnet[p.Name])}
		b.ByScore = s.Curve(p.Name).TPRAt(.001)
		b.countCases(byBotnet[p.Name], t)
		r.Botnets = append(r.Botnets, b)
	}
	return r
}

func outcomeOf(lists truth.Count, cases []truth.JudgedCase) Outcome {
	o := Outcome{Customers: lists.Hosts, Cases: len(cases), Infected: lists.Infected, Watch: lists.Watch}
	for _, c := range cases {
		if c.Alerts() {
			o.Alerts++
		}
	}
	return o
}

func caseOf(judged truth.JudgedCase, t *truth.Truth) Case {
	c := Case{
		Kind: judged.Summary.Kind, Level: judged.Summary.Level, Alerts: judged.Alerts(),
		Hosts: len(judged.Hosts), Makeup: t.Makeup(judged.Hosts, truth.Bot), Signs: judged.Summary.Signs,
	}
	if judged.IsTrue() {
		c.Botnet = byCount(c.Makeup)[0]
	}
	maps.Copy(c.Makeup, t.Makeup(judged.Hosts, truth.Benign))
	return c
}

// byCount returns the keys, the one with the highest count first.
func byCount(counts map[string]int) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
}

// countCases sets Found, Others, Level and Kind from the cases of the botnet.
func (b *Botnet) countCases(cases []truth.JudgedCase, t *truth.Truth) {
	var customers []netip.Addr
	most := 0
	for _, c := range cases {
		customers = append(customers, c.Counted...)
		if bots := t.Makeup(c.Hosts, truth.Bot)[b.Name]; bots > most {
			most = bots
			b.Level = c.Summary.Level
			b.Kind = c.Summary.Kind
		}
	}
	slices.SortFunc(customers, netip.Addr.Compare)
	customers = slices.Compact(customers)
	b.Found = t.Makeup(customers, truth.Bot)[b.Name]
	b.Others = len(customers) - b.Found
}
