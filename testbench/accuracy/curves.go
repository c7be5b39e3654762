package accuracy

import (
	"math"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/roc"
)

// Curves are ROC curves: the share of the bots found at each of [FalsePositives], if
// hosts are taken in the order of a score. Known bots do not count.
type Curves struct {
	Client   []float64 `json:"client_rank"` // of BotCloud, from the seeds if there are any
	Server   []float64 `json:"server_rank"`
	Detector []float64 `json:"detector"` // its order of suspects
}

// FalsePositives are the shares of harmless hosts at which [Curves] are told: from
// 1:100,000 to all, ten for each power of ten.
var FalsePositives = func() (at []float64) {
	for tenths := -50; tenths <= 0; tenths++ {
		at = append(at, math.Pow(10, float64(tenths)/10))
	}
	return at
}()

// curves judges the hosts of a graph one by one.
func (n *network) curves(in group.Input, bots roc.Hosts) (*Curves, error) {
	e, err := epoch.Compute(epoch.Window{View: in.View, Seeds: in.Seeds}, epoch.DefaultConfig(), time.Now)
	if err != nil {
		return nil, err
	}
	var hosts []graph.Vertex
	for x := range graph.Vertex(n.hosts) {
		if n.local(x) && !e.IsSeed(x) {
			hosts = append(hosts, x)
		}
	}
	slices.SortFunc(hosts, e.Compare)
	truth, place := make([]bool, len(hosts)), make([]float64, len(hosts))
	for i, x := range hosts {
		truth[i], place[i] = bots[x], -float64(i)
	}
	curve := func(score []float64) (found []float64) {
		c := roc.New(score, truth)
		for _, at := range FalsePositives {
			found = append(found, math.Round(1e4*c.TPRAt(at))/1e4)
		}
		return found
	}
	of := func(rank []float64) []float64 {
		score := make([]float64, len(hosts))
		for i, x := range hosts {
			score[i] = rank[x]
		}
		return curve(score)
	}
	ranks := e.Ranks
	if len(e.Seeds) > 0 {
		ranks = e.Seeded()
	}
	return &Curves{Client: of(ranks.Client), Server: of(ranks.Server), Detector: curve(place)}, nil
}
