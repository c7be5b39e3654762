package accuracy

import (
	"context"
	"net/netip"

	"github.com/flowhound/flowhound/detector/finding/beacon"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// DayRow says what a common clock shows in a day of harmless subscribers.
type DayRow struct {
	Stars int `json:"stars"` // servers that look like a command server
	New   int `json:"new"`   // of these, that did not on an earlier day
	Fans  int `json:"fans"`  // subscribers that are taken for a bot with a list of C2 servers
	// Company counts the stars and fans that are an alarm although nothing about them is
	// new: mostly their callers also scan, or send mail to many servers.
	Company int `json:"bad_company"`
}

// cleanDays are measured. Each draws anew which subscriber has which program.
const cleanDays = 4

// MeasureClean judges days of so many harmless subscribers.
func MeasureClean(ctx context.Context, subscribers int) ([]DayRow, error) {
	rows, before := make([]DayRow, cleanDays), make(map[netip.Addr]bool)
	for day := range rows {
		w, err := window(ctx, traffic.Subscribers{Hosts: subscribers, Seed: uint64(day + 1)})
		if err != nil {
			return nil, err
		}
		said := judge(w, always)
		rows[day].Stars = len(said.BeaconServers)
		rows[day].Company = len(onClocks(said))
		for _, server := range said.BeaconServers {
			if !before[server] {
				rows[day].New++
			}
			before[server] = true
		}
		for _, c := range said.Cases {
			if c.Summary.Kind == beacon.Fan {
				rows[day].Fans++
			}
		}
	}
	return rows, nil
}

// CompanyRow says which share of the bots of each of [traffic.Families] is in a star.
type CompanyRow struct {
	Known bool      `json:"known"` // their servers are not new: only what bots do besides counts
	Found []float64 `json:"found"`
}

// MeasureCompany judges some days with so many bots of each family. Their servers are
// either new or were there before anybody looked.
func MeasureCompany(ctx context.Context, subscribers, bots int) ([]CompanyRow, error) {
	rows := []CompanyRow{{Known: false}, {Known: true}}
	for i := range rows {
		rows[i].Found = make([]float64, len(traffic.Families))
	}
	for day := range cleanDays {
		s := traffic.Subscribers{Hosts: subscribers, Seed: uint64(day + 1)}
		w, err := window(ctx, s)
		if err != nil {
			return nil, err
		}
		before := make(map[netip.Addr]bool)
		for _, server := range judge(w, always).BeaconServers {
			before[server] = true
		}
		s.Bots = bots
		if w, err = window(ctx, s); err != nil {
			return nil, err
		}
		for i, usual := range []func(flow.Host) bool{func(server flow.Host) bool { return before[truth.Replayed(server)] }, always} {
			in := make(map[netip.Addr]bool)
			for _, c := range onClocks(judge(w, usual)) {
				for _, host := range c.Hosts {
					in[host] = true
				}
			}
			for bot := range s.Len() - s.Hosts {
				if in[s.Addr(s.Hosts+bot)] {
					rows[i].Found[bot/bots] += 1 / float64(cleanDays*bots)
				}
			}
		}
	}
	return rows, nil
}
