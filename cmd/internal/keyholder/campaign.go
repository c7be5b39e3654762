package keyholder

import (
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
)

// feedOutput is the format of a threat feed, which FlowHound reads with the role c2.
const feedOutput cli.Format = "feed"

// confirmedHosts returns the hosts of a campaign that an output for machines may have: the servers that its
// verdict lists, and the clients that these convict.
func (r *revealCall) confirmedHosts() ([]api.CaseMember, error) {
	servers := r.listedServers()
	if r.of.ListedServers == 0 {
		return nil, fmt.Errorf("case %d has no confirmed C2 server: --output %s needs the verdict botnet", r.of.Number, r.output)
	}
	isUnconvicted := func(m api.CaseMember) bool { return m.Server == "" }
	switch r.output {
	case feedOutput:
		return servers, nil
	case xarfOutput:
		return slices.DeleteFunc(slices.Concat(r.of.Members, r.of.Former), isUnconvicted), nil
	}
	// Who left may have got another address since.
	clients := slices.DeleteFunc(slices.Clone(r.of.Members), isUnconvicted)
	return append(clients, servers...), nil
}

// listedServers returns the servers that the verdict on a campaign lists, each once. Some may have left the
// case long ago. A request gets only the hosts that it asks for.
func (r *revealCall) listedServers() (servers []api.CaseMember) {
	ever := slices.Concat(r.of.Members, r.of.Former)
	for _, s := range r.of.Servers {
		isIt := func(m api.CaseMember) bool { return m.Pseudonym == s.Pseudonym }
		if s.ListedBy != r.of.Number || slices.ContainsFunc(servers, isIt) {
			continue
		}
		if i := slices.IndexFunc(ever, isIt); i >= 0 {
			servers = append(servers, ever[i])
		} else if r.request == "" {
			servers = append(servers, api.CaseMember{Pseudonym: s.Pseudonym, Since: s.Since, ActsAs: finding.Server})
		}
	}
	return servers
}

// serversOf returns the listed servers that some clients of a campaign are convicted for.
func (r *revealCall) serversOf(clients []api.CaseMember) []api.CaseMember {
	return slices.DeleteFunc(r.listedServers(), func(server api.CaseMember) bool {
		return !slices.ContainsFunc(clients, func(m api.CaseMember) bool { return m.Server == server.Pseudonym })
	})
}

// printFeed prints a line of CSV for each listed port of some servers.
func (r *revealCall) printFeed(w io.Writer, servers []revealedHost) error {
	lines := [][]string{{"ip", "port", "protocol", "malware", "first_seen", "expires"}}
	for _, h := range servers {
		for _, s := range r.of.Servers {
			if s.Pseudonym != h.Pseudonym || s.ListedBy != r.of.Number {
				continue
			}
			lines = append(lines, []string{
				h.address(), strconv.Itoa(int(s.Port)), finding.Service{Proto: s.Proto}.String(), r.of.Family,
				s.ListedSince.UTC().Format(time.RFC3339), s.ListedUntil.UTC().Format(time.RFC3339),
			})
		}
	}
	return csv.NewWriter(w).WriteAll(lines)
}
