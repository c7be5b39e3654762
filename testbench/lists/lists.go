// Package lists measures which subscribers end up on the infected list and on the watch list: real
// hosts of which it is known who was infected, and generated bots and look-alikes. The records take
// the steps of a collector and a detector, in this process.
package lists

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// begin and end bound the day that is measured. Any date gives the same results.
var (
	begin = time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)
	end   = begin.Add(24 * time.Hour)
)

// Host is a subscriber with its truth, and what FlowHound says of it.
type Host struct {
	Name     string   `json:"name"`
	Label    string   `json:"label"`
	List     string   `json:"list"`     // [score.Infected], [score.Watch] or ""
	Findings []string `json:"findings"` // "kind: text"

	parts []score.Part // what Findings describes
}

// Count counts hosts by list.
type Count struct {
	Hosts    int `json:"hosts"`
	Infected int `json:"infected"`
	Watch    int `json:"watch"`
}

func (c *Count) add(list string) {
	c.Hosts++
	switch list {
	case score.Infected:
		c.Infected++
	case score.Watch:
		c.Watch++
	}
}

// ParseView reads a view as "1000" or "1000-outbound".
func ParseView(text string) (subscriber.View, error) {
	rate, outbound := strings.CutSuffix(text, "-outbound")
	n, err := strconv.ParseUint(rate, 10, 32)
	if err != nil || n == 0 {
		return subscriber.View{}, fmt.Errorf("view %q: want a sampling rate such as 1000, or 1000-outbound", text)
	}
	return subscriber.View{Sampling: uint32(n), Outbound: outbound}, nil
}

// feedOf returns a feed of C2 servers.
func feedOf(servers []netip.AddrPort) (feed []seeds.Entry) {
	for _, server := range servers {
		feed = append(feed, seeds.Entry{Prefix: netip.PrefixFrom(server.Addr(), server.Addr().BitLen()), Role: wire.C2, Port: server.Port()})
	}
	return feed
}

// readFeed reads a file as a collector reads a C2 feed. No path means no feed.
func readFeed(path string) ([]seeds.Entry, error) {
	if path == "" {
		return nil, nil
	}
	loaded := seeds.Loader{Now: time.Now(), Warn: func(error) {}}.Load(seeds.Feeds{"feed": {Path: path, Role: wire.C2}})
	return loaded.Lists["feed"], loaded.Err
}

// alert is a case that raises one.
type alert struct {
	says  string
	hosts []netip.Addr
}

// judge runs the records that traffic emits through collector and detector. It returns the List and
// the Findings of the listed hosts, and the alerts.
func judge(feed []seeds.Entry, traffic func(emit func(*flow.Record))) (map[netip.Addr]Host, []alert, error) {
	r, err := replay.Run(replay.Config{Customers: []netip.Prefix{subscriber.Network}, Feeds: seeds.Lists{"feed": feed}}, replay.Emitted(traffic))
	if err != nil {
		return nil, nil, err
	}
	return judgeWindow(r)
}

// judgeWindow is the second half of judge.
func judgeWindow(r replay.Result) (map[netip.Addr]Host, []alert, error) {
	cfg := epoch.DefaultConfig()
	cfg.MaxSuspects = max(1, r.View.Len())
	e, err := epoch.Compute(r.Window, cfg, time.Now)
	if err != nil {
		return nil, nil, err
	}
	listed, scores := map[netip.Addr]Host{}, score.Compute(e, nil)
	for _, entry := range slices.Concat(scores.Infected, scores.Watch) {
		h := Host{List: entry.List(), parts: entry.Parts}
		for _, p := range entry.Parts {
			h.Findings = append(h.Findings, p.Kind+": "+p.Text)
		}
		listed[replay.Addr(entry.Host).NetIP()] = h
	}
	return listed, alerts(e), nil
}

func alerts(e *epoch.Epoch) (all []alert) {
	for i, g := range e.Groups {
		if s := e.Group(i + 1).Summary; s.Alarm() != finding.Harmless {
			a := alert{says: s.Says}
			for _, m := range g.Members {
				a.hosts = append(a.hosts, replay.Addr(m.Host).NetIP())
			}
			all = append(all, a)
		}
	}
	return all
}

// hostRows returns a table's rows for some hosts of one view.
func hostRows(view string, hosts []Host) (rows [][]string) {
	for _, h := range hosts {
		rows = append(rows, []string{view, h.Name, h.Label, h.List, strings.Join(h.Findings, "; ")})
	}
	return rows
}

var hostColumns = []string{"view", "host", "label", "list", "findings"}
