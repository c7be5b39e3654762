package words

import (
	"slices"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
)

// Pools returns the lines about the pools among a campaign's servers, in their order.
func Pools(servers []api.CaseServer) (lines []string) {
	var names []string
	pools := map[string][]api.CaseServer{}
	for _, s := range servers {
		if s.Pool != "" && pools[s.Pool] == nil {
			names = append(names, s.Pool)
		}
		pools[s.Pool] = append(pools[s.Pool], s)
	}
	for _, name := range names {
		lines = append(lines, "pool "+name+": "+poolSize(pools[name]))
		lines = append(lines, poolNotes(pools[name])...)
	}
	return lines
}

// poolSize returns "360 servers on 1 port, each with up to 15 clients and 4 known bots".
func poolSize(pool []api.CaseServer) string {
	hosts, ports := map[string]bool{}, map[uint16]bool{}
	clients, bots := 0, 0
	for _, s := range pool {
		hosts[s.Pseudonym] = true
		ports[s.Port] = true
		clients = max(clients, s.Clients)
		bots = max(bots, s.KnownBots)
	}
	return finding.English.Sprintf("%s on %s, each with up to %s and %s", finding.Plural(len(hosts), "server"),
		finding.Plural(len(ports), "port"), finding.Plural(clients, "client"), finding.Plural(bots, "known bot"))
}

// poolNotes counts the ports of a pool that are left out or warned of, by the reason.
func poolNotes(pool []api.CaseServer) (lines []string) {
	counts := map[string]int{}
	for _, s := range pool {
		switch {
		case s.LeftOut != "":
			counts["left out, each because "+s.LeftOut]++
		case s.Warning != "":
			counts["with a warning: "+s.Warning]++
		}
	}
	for note, n := range counts {
		lines = append(lines, finding.English.Sprintf("  %d %s", n, note))
	}
	slices.Sort(lines)
	return lines
}
