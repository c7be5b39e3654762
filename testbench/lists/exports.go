package lists

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/report"
)

// ExportCell is what became of the customers of one network under one export.
type ExportCell struct {
	Network string `json:"network"`
	Export  string `json:"export"`
	// Accused are the benign customers that are on the infected list, and not with a perfect export.
	Accused []Host `json:"accused"`
	// Bots counts the infected customers by label.
	Bots       map[string]Count `json:"bots"`
	Weaknesses []string         `json:"weaknesses"` // the kinds that the collector reports
	// Wrong are the situations of a generated network that do not get what is right.
	Wrong []Mistake `json:"wrong,omitempty"`

	sightings map[sighting]bool
}

// ExportTable has a row of cells for each export, with a cell for each network.
type ExportTable [][]ExportCell

// MeasureExports judges each network under each export. It calls done with the number of finished cells.
func MeasureExports(ctx context.Context, networks []*Perfect, exports []degrade.Export, seed uint64, done func(int)) (ExportTable, error) {
	table := make(ExportTable, len(exports))
	for i, n := range networks {
		for j, e := range exports {
			cell, err := n.Measure(e, seed)
			if err = cmp.Or(err, ctx.Err()); err != nil {
				return nil, fmt.Errorf("%s, %s: %w", n.name, e, err)
			}
			table[j] = append(table[j], cell)
			done(i*len(exports) + j + 1)
		}
	}
	return table, nil
}

// Measure judges the network under an export. The seed chooses the sampled packets.
func (n *Perfect) Measure(e degrade.Export, seed uint64) (ExportCell, error) {
	cell := ExportCell{Network: n.name, Export: e.String(), Accused: []Host{}, Bots: map[string]Count{}}
	j, err := n.judgeOnce(e, seed)
	if err != nil {
		return cell, err
	}
	cell.Weaknesses = j.weaknesses
	cell.Wrong = n.mistakes(e, j)
	cell.sightings = n.sightings(j)
	s := n.truth.Score(j.Report)
	cell.Bots = s.Families
	slices.SortFunc(s.Accused, netip.Addr.Compare)
	for _, address := range s.Accused {
		cell.Accused = append(cell.Accused, hostOf(j.Report, address, address.String(), n.truth.Of(address).Name))
	}
	return cell, nil
}

// judgement is what FlowHound says of a network under one export.
type judgement struct {
	*truth.Report
	weaknesses []string // their kinds
}

// judgeOnce is judge, but does not judge the perfect export again.
func (n *Perfect) judgeOnce(e degrade.Export, seed uint64) (judgement, error) {
	if e == (degrade.Export{}) {
		return n.perfect, nil
	}
	return n.judge(e, seed)
}

// judge runs an export of the network through collector and detector.
func (n *Perfect) judge(e degrade.Export, seed uint64) (j judgement, err error) {
	cfg := replay.Config{Customers: n.customers, Feeds: seeds.Lists{"feed": n.c2}, Late: degrade.Late}
	r, err := replay.RunExports(cfg, e.Of(n.records, n.isCustomer, seed))
	if err != nil {
		return j, err
	}
	for _, all := range r.Weaknesses {
		for _, w := range all {
			j.weaknesses = append(j.weaknesses, w.Kind)
		}
	}
	slices.Sort(j.weaknesses)
	j.weaknesses = slices.Compact(j.weaknesses)
	j.Report, err = truth.Analyse(r.Window, truth.Replayed)
	return j, err
}

// WriteTable writes the accused customers, if there are any, and a row for each export.
func (t ExportTable) WriteTable(w io.Writer) error {
	if len(t) == 0 {
		return nil
	}
	hosts, rows := [][]string{hostColumns}, [][]string{{"export", "benign customers added"}}
	for _, cell := range t[0] {
		for _, label := range slices.Sorted(maps.Keys(cell.Bots)) {
			rows[0] = append(rows[0], fmt.Sprintf("%s: %s of %d", cell.Network, label, cell.Bots[label].Hosts))
		}
	}
	rows[0] = append(rows[0], "weaknesses reported")
	for _, cells := range t {
		var found []string
		accused := 0
		for _, cell := range cells {
			accused += len(cell.Accused)
			hosts = append(hosts, hostRows(cell.Network+": "+cell.Export, cell.Accused)...)
			for _, label := range slices.Sorted(maps.Keys(cell.Bots)) {
				found = append(found, onLists(cell.Bots[label]))
			}
		}
		rows = append(rows, slices.Concat([]string{cells[0].Export, fmt.Sprint(accused)}, found, []string{strings.Join(cells[0].Weaknesses, ", ")}))
	}
	if len(hosts) == 1 {
		return report.Markdown(w, rows)
	}
	return report.Markdown(w, hosts, rows)
}

// onLists returns the hosts on the infected list, and in brackets those on the watch list.
func onLists(c Count) string {
	return strings.TrimSuffix(fmt.Sprintf("%d (%d)", c.Infected, c.Watch), " (0)")
}
