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
	"github.com/flowhound/flowhound/detector/roc"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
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

	customers []*Customer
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
	e, err := epoch.Compute(w, epoch.DefaultConfig(), time.Now)
	if err != nil {
		return nil, err
	}
	r := n.Judge(e)
	r.Replay, r.Epoch = replayed.Sub(began).Seconds(), time.Since(replayed).Seconds()
	return r, nil
}

// Judge compares an epoch of the network's window with the truth.
func (n *Network) Judge(e *epoch.Epoch) *Result { return n.JudgeAs(e, score.Compute(e, nil), n.Of) }

// JudgeAs is [Network.Judge] for an appliance, whose hosts have pseudonyms: of tells who they are.
func (n *Network) JudgeAs(e *epoch.Epoch, lists *score.Lists, of func(flow.Host) *Customer) *Result {
	r := &Result{Cell: n.Cell, Seed: n.Seed, Links: e.Links}
	for i := range e.Groups {
		r.Cases = append(r.Cases, caseOf(e, i, of))
	}
	if n.Bots > 0 {
		for _, p := range n.botnets() {
			r.Botnets = append(r.Botnets, botnetOf(&p, r.Cases))
		}
	}
	for i := range n.Truth {
		if x := &n.Truth[i]; !x.Listed {
			r.outcome(x.botnet()).Customers++
		}
	}
	for _, c := range r.Cases {
		if c.repeatsFeed() {
			continue
		}
		o := r.outcome(c.Botnet)
		if o.Cases++; c.Alerts {
			o.Alerts++
		}
	}
	r.countLists(lists, of)
	for i := range r.Botnets {
		r.Botnets[i].ByScore = n.curve(r.Botnets[i].Name, lists, of).TPRAt(.001)
	}
	return r
}

// curve returns how well the bot score tells a botnet's customers from the benign ones.
func (n *Network) curve(botnet string, lists *score.Lists, of func(flow.Host) *Customer) *roc.Curve {
	listed := map[*Customer]int{}
	for _, entry := range slices.Concat(lists.Infected, lists.Watch) {
		listed[of(entry.Host)] = entry.Score
	}
	var scores []float64
	var bot []bool
	for i := range n.Truth {
		if x := &n.Truth[i]; !x.Listed && (x.Botnet == nil || x.Botnet.Name == botnet) {
			scores, bot = append(scores, float64(listed[x])), append(bot, x.Botnet != nil)
		}
	}
	return roc.New(scores, bot)
}

// botnet returns the name of the customer's botnet, "" for none.
func (c *Customer) botnet() string {
	if c.Botnet == nil {
		return ""
	}
	return c.Botnet.Name
}

// outcome returns the counts of a botnet, or for "" those of the benign customers.
func (r *Result) outcome(botnet string) *Outcome {
	if i := slices.IndexFunc(r.Botnets, func(b Botnet) bool { return b.Name == botnet }); i >= 0 {
		return &r.Botnets[i].Outcome
	}
	return &r.Benign
}

func caseOf(e *epoch.Epoch, i int, of func(flow.Host) *Customer) Case {
	summary, members := e.Group(i+1).Summary, e.Groups[i].Members
	c := Case{
		Kind: summary.Kind, Level: summary.Level, Alerts: summary.Alarm() != finding.Harmless,
		Hosts: len(members), Makeup: map[string]int{}, Signs: summary.Signs,
	}
	bots, infected := map[string]int{}, 0
	for _, m := range members {
		x := of(m.Host)
		if x == nil {
			continue
		}
		c.customers = append(c.customers, x)
		if c.Makeup[x.Label()]++; x.Botnet != nil {
			bots[x.Botnet.Name]++
			infected++
		}
	}
	if 2*infected > len(c.customers) {
		c.Botnet = byCount(bots)[0]
	}
	return c
}

// repeatsFeed reports whether the case has customers, and all are in the feed.
func (c *Case) repeatsFeed() bool {
	return len(c.customers) > 0 && !slices.ContainsFunc(c.customers, func(x *Customer) bool { return !x.Listed })
}

// byCount returns the keys, the one with the highest count first.
func byCount(counts map[string]int) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
}

func botnetOf(p *Program, all []Case) Botnet {
	name := p.Name
	b, most, seen := Botnet{Name: name, Is: p.Is}, 0, map[*Customer]bool{}
	for _, c := range all {
		if c.Botnet != name || c.repeatsFeed() {
			continue
		}
		if c.Makeup[name] > most {
			most, b.Level, b.Kind = c.Makeup[name], c.Level, c.Kind
		}
		for _, x := range c.customers {
			switch {
			case seen[x] || x.Listed:
			case x.botnet() == name:
				b.Found++
			default:
				b.Others++
			}
			seen[x] = true
		}
	}
	return b
}

func (r *Result) countLists(lists *score.Lists, of func(flow.Host) *Customer) {
	for _, entry := range lists.Watch {
		if x := of(entry.Host); x != nil && !x.Listed {
			r.outcome(x.botnet()).Watch++
		}
	}
	for _, entry := range lists.Infected {
		x := of(entry.Host)
		if x == nil || x.Listed {
			continue
		}
		if r.outcome(x.botnet()).Infected++; x.Botnet == nil {
			h := Host{Label: x.Label()}
			for _, p := range entry.Parts {
				h.Findings = append(h.Findings, p.Kind+": "+p.Text)
			}
			r.Accused = append(r.Accused, h)
		}
	}
}
