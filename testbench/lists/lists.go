// Package lists measures which subscribers end up on the infected list and on the watch list: real
// hosts of which it is known who was infected, and generated bots and look-alikes. The records take
// the steps of a collector and a detector, in this process.
package lists

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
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
	List     string   `json:"list"`     // "infected", "watch" or ""
	Findings []string `json:"findings"` // "kind: text"
}

// hostOf returns a host with its list and its findings.
func hostOf(r *truth.Report, address netip.Addr, name, label string) Host {
	return Host{Name: name, Label: label, List: r.List(address), Findings: r.Findings(address)}
}

// Count counts hosts by list.
type Count = truth.Count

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

// judge runs the records that traffic emits through collector and detector.
func judge(feed []seeds.Entry, traffic func(emit func(*flow.Record))) (*truth.Report, error) {
	r, err := replay.Run(replay.Config{Customers: []netip.Prefix{subscriber.Network}, Feeds: seeds.Lists{"feed": feed}}, replay.Emitted(traffic))
	if err != nil {
		return nil, err
	}
	return truth.Analyse(r.Window, truth.Replayed)
}

// hostRows returns a table's rows for some hosts of one view.
func hostRows(view string, hosts []Host) (rows [][]string) {
	for _, h := range hosts {
		rows = append(rows, []string{view, h.Name, h.Label, h.List, strings.Join(h.Findings, "; ")})
	}
	return rows
}

var hostColumns = []string{"view", "host", "label", "list", "findings"}
