package files

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/roc"
	"github.com/flowhound/flowhound/detector/score"
)

// labelReport says how well the bots that labels name were found. Every other host
// counts as harmless, also those of which no label tells.
type labelReport struct {
	Bots    int `json:"bots"`
	Hosts   int `json:"hosts"`   // all but known bots
	Grouped int `json:"grouped"` // bots in any group
	Listed  int `json:"listed"`  // the former name of Grouped
	// Infected and Watch count the bots on each list, Accused the other hosts on the infected list.
	Infected int `json:"infected"`
	Watch    int `json:"watch"`
	Accused  int `json:"accused"`
	roc.Match
	// Precision is the share of bots among the most suspect hosts, as many as there are
	// bots: with the share of bots that the files really have.
	Precision float64 `json:"precision"`
	AUC       float64 `json:"auc"`
	Curve     []point `json:"roc"`
}

// point is one of the ROC curve.
type point struct {
	FalsePositives float64 `json:"false_positives"` // share of the harmless hosts
	Found          float64 `json:"found"`           // share of the bots
}

// newLabelReport returns nil if no label names a bot. Known bots do not count.
func newLabelReport(g *loadedGraph, e *epoch.Epoch) *labelReport {
	bots := slices.DeleteFunc(slices.Clone(g.bots), e.IsSeed)
	if len(bots) == 0 {
		return nil
	}
	isBot := roc.NewHosts(g.view.Len(), g.bots)
	var order []graph.Vertex
	for x := range graph.Vertex(g.view.Len()) {
		if !e.IsSeed(x) {
			order = append(order, x)
		}
	}
	slices.SortFunc(order, e.Compare)
	place, truth := make([]float64, len(order)), make([]bool, len(order))
	for i, x := range order {
		place[i], truth[i] = -float64(i), isBot[x]
	}
	curve := roc.New(place, truth)
	r := &labelReport{
		Bots: len(bots), Hosts: len(order), Match: roc.BestMatch(byVertices(e), isBot, bots),
		Precision: curve.PrecisionAt(len(bots)), AUC: curve.AUC(),
	}
	for _, x := range bots {
		if e.Score(x) > 0 {
			r.Grouped++
			r.Listed = r.Grouped
		}
	}
	r.countLists(g, e, isBot)
	for _, share := range []float64{0, 0.0001, 0.001, 0.01, 0.1} {
		r.Curve = append(r.Curve, point{share, curve.TPRAt(share)})
	}
	return r
}

// countLists counts the hosts of the lists by their labels.
func (r *labelReport) countLists(g *loadedGraph, e *epoch.Epoch, isBot roc.Hosts) {
	lists := score.Compute(e, g.cases)
	for _, h := range slices.Concat(lists.Infected, lists.Watch) {
		switch x, ok := g.view.Find(h.Host); {
		case !ok || e.IsSeed(x):
		case isBot[x] && h.List() == score.Infected:
			r.Infected++
		case isBot[x]:
			r.Watch++
		case h.List() == score.Infected:
			r.Accused++
		}
	}
}

// String returns the report as people read it.
func (r *labelReport) String() string {
	text := fmt.Sprintf("\nThe labels mark %d of %d hosts as bots; all others count as benign.\n  groups     %d of the bots are in groups", r.Bots, r.Hosts, r.Grouped)
	if r.Place > 0 {
		text += fmt.Sprintf("; group %d has %s %% of the bots, and %s %% of its hosts are bots", r.Place, tenths(r.Found), tenths(r.Pure))
	}
	text += fmt.Sprintf("\n  lists      bots: %d infected, %d on the watch list; other hosts: %d infected", r.Infected, r.Watch, r.Accused)
	text += fmt.Sprintf("\n  precision  of the %d highest-ranked hosts, %s %% are bots\n  ROC        area %.3f; bots found, by false positive rate:", r.Bots, tenths(r.Precision), r.AUC)
	for i, p := range r.Curve {
		if i > 0 {
			text += ","
		}
		text += fmt.Sprintf(" %s %% at %g %%", tenths(p.Found), 100*p.FalsePositives)
	}
	return text + "\n"
}

// tenths returns a share in percent: nearly all is not all.
func tenths(share float64) string {
	return strconv.FormatFloat(math.Floor(1000*share+1e-9)/10, 'f', -1, 64)
}

// byVertices returns the groups of an epoch with nothing but their vertices.
func byVertices(e *epoch.Epoch) []group.Group {
	groups := make([]group.Group, len(e.Groups))
	for i := range groups {
		groups[i].Hosts = e.Vertices(&e.Groups[i])
	}
	return groups
}
