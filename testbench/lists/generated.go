package lists

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// GeneratedViews are the columns of the table about generated subscribers.
var GeneratedViews = []string{"1", "1-outbound", "1000", "1000-outbound"}

// mostDays bounds the subscribers of a network, and mostWindow the days of each.
const mostDays, mostWindow = 100_000, 27

// GeneratedConfig says what [MeasureGenerated] measures. Each kind in each view is one network, with
// a subscriber for each day.
type GeneratedConfig struct {
	Kinds []subscriber.Kind
	Views []subscriber.View
	// Records is the number of flow records from which a network gets no more subscribers, once it
	// has LeastDays. One of bots gets BotDays at most.
	Records, LeastDays, BotDays int
	// Window is for how many days each subscriber acts, with other peers each day; 0 means 1. The
	// counts are then of such windows.
	Window int
	Seed   uint64
	Hosts  bool // name the bots that are missed, and the look-alikes that are listed
}

// Cell is what became of the subscribers of one kind in one view. A bot that is on the infected list
// counts as found, whatever its findings.
type Cell struct {
	Kind string `json:"kind"`
	Bot  bool   `json:"bot"`
	subscriber.View
	Count
	Records int    `json:"records"`
	Wrong   []Host `json:"wrong,omitempty"`
}

// Generated are the cells of all views of each kind.
type Generated [][]Cell

// MeasureGenerated generates and judges the networks, with a feed that lists the C2 servers. It calls
// done with the number of networks that it has judged.
func MeasureGenerated(ctx context.Context, c GeneratedConfig, done func(int)) (Generated, error) {
	if c.Records < 0 || c.LeastDays < 1 || c.BotDays < c.LeastDays || c.BotDays > mostDays {
		return nil, fmt.Errorf("%d records, %d to %d days: want no negative number of records, and from 1 to %d days", c.Records, c.LeastDays, c.BotDays, mostDays)
	}
	if c.Window < 0 || c.Window > mostWindow {
		return nil, fmt.Errorf("window of %d days: want 1 to %d", c.Window, mostWindow)
	}
	all := make(Generated, len(c.Kinds))
	for i, k := range c.Kinds {
		for j, v := range c.Views {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			cell, err := c.measure(k, v)
			if err != nil {
				return nil, fmt.Errorf("%s at %s: %w", k.Name, v, err)
			}
			all[i] = append(all[i], cell)
			done(i*len(c.Views) + j + 1)
		}
	}
	return all, nil
}

// c2Feed returns the C2 servers, every second one without its port: feeds of both forms exist.
func c2Feed() []netip.AddrPort {
	feed := subscriber.C2Servers()
	for i := 0; i < len(feed); i += 2 {
		feed[i] = netip.AddrPortFrom(feed[i].Addr(), 0)
	}
	return feed
}

func (c GeneratedConfig) measure(k subscriber.Kind, v subscriber.View) (Cell, error) {
	cell, days, most := Cell{Kind: k.Name, Bot: k.IsBot(), View: v}, 0, mostDays
	if cell.Bot {
		most = c.BotDays
	}
	said, err := judge(feedOf(c2Feed()), func(emit func(*flow.Record)) {
		router := subscriber.NewRouter(v, c.Seed, func(r *flow.Record) { cell.Records++; emit(r) })
		for ; days < c.LeastDays || days < most && cell.Records < c.Records; days++ {
			for i := range max(1, c.Window) {
				k.Play(router, subscriber.Address(days), begin.AddDate(0, 0, i), end.AddDate(0, 0, i), c.Seed<<32+uint64(i*mostDays+days))
			}
		}
	})
	if err != nil {
		return cell, err
	}
	t := truth.New()
	for day := range days {
		address := subscriber.Address(day)
		t.Set(address, labelOf(k))
		isMissed := cell.Bot && said.List(address) != score.Infected
		isSuspected := !cell.Bot && said.List(address) != ""
		if c.Hosts && (isMissed || isSuspected) {
			cell.Wrong = append(cell.Wrong, hostOf(said, address, fmt.Sprint("day ", day), k.Name))
		}
	}
	s := t.Score(said)
	cell.Count = s.Benign
	if cell.Bot {
		cell.Count = s.Bots
	}
	return cell, nil
}

// WriteTable writes the hosts, if they were asked for, a table of bots and one of look-alikes.
func (g Generated) WriteTable(w io.Writer) error {
	hosts := [][]string{hostColumns}
	for _, cell := range slices.Concat(g...) {
		hosts = append(hosts, hostRows(cell.String(), cell.Wrong)...)
	}
	bots := g.table(true, "bots: found of subscriber-days", func(c Count) string { return fmt.Sprintf("%d of %d", c.Infected, c.Hosts) })
	benign := g.table(false, "look-alikes: accused of subscriber-days (watch list)", func(c Count) string {
		return strings.TrimSuffix(fmt.Sprintf("%d of %d (%d)", c.Infected, c.Hosts, c.Watch), " (0)")
	})
	return report.Markdown(w, slices.DeleteFunc([][][]string{hosts, bots, benign}, func(t [][]string) bool { return len(t) < 2 })...)
}

// table returns a row for each kind of bot or of look-alike, and their sum.
func (g Generated) table(bots bool, title string, text func(Count) string) [][]string {
	rows, sums := [][]string{{title}}, []Count(nil)
	for _, cells := range g {
		if len(cells) == 0 || cells[0].Bot != bots {
			continue
		}
		row := []string{cells[0].Kind}
		for i, c := range cells {
			if i == len(sums) {
				rows[0], sums = append(rows[0], c.String()), append(sums, Count{})
			}
			sums[i] = Count{Hosts: sums[i].Hosts + c.Hosts, Infected: sums[i].Infected + c.Infected, Watch: sums[i].Watch + c.Watch}
			row = append(row, text(c.Count))
		}
		rows = append(rows, row)
	}
	if len(rows) <= 2 {
		return rows
	}
	row := []string{"all"}
	for _, c := range sums {
		row = append(row, text(c))
	}
	return append(rows, row)
}
