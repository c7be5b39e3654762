package story

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
)

// futureMembers makes a verdict cover the customers that join its case later.
const futureMembers = "--future-members"

// proposed is a server that the verdict botnet on its case lists.
type proposed struct {
	address  netip.Addr
	family   string // whose C2 server it really is; "" if it is none
	isListed bool   // by an earlier verdict
}

func (s proposed) isC2() bool { return s.family != "" }

// proposal is some of the servers that a case proposes, by address.
type proposal []proposed

// String returns a list such as "46.0.0.1 (C2), 47.0.0.1".
func (p proposal) String() string {
	if len(p) == 0 {
		return "no server"
	}
	var names []string
	for _, s := range p {
		name := s.address.String()
		if s.isC2() {
			name += " (C2)"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}

func (p proposal) unlisted() proposal {
	return slices.DeleteFunc(slices.Clone(p), func(s proposed) bool { return s.isListed })
}

func (p proposal) hasOnlyC2() bool {
	return len(p) > 0 && !slices.ContainsFunc(p, func(s proposed) bool { return !s.isC2() })
}

func (w *world) proposalOf(x api.CaseDetails) (p proposal) {
	r := w.register()
	for _, s := range x.Servers {
		if s.Proposed {
			address := r.address(s.Pseudonym)
			p = append(p, proposed{address: address, family: w.familyOfC2(address), isListed: s.ListedBy != 0})
		}
	}
	slices.SortFunc(p, func(a, b proposed) int { return a.address.Compare(b.address) })
	return p
}

// familyOfC2 returns "" unless only malware has used a server. So a public pool is no C2 server, and
// neither is an address that has a new tenant.
func (w *world) familyOfC2(server netip.Addr) string {
	isBenignUse := func(a *activity) bool { return a.malware == "" && a.server.Addr() == server }
	if slices.ContainsFunc(w.traffic.activities, isBenignUse) {
		return ""
	}
	return w.malwareAt(server)
}

// confirm gives the verdict botnet to the first case that proposes a C2 server, whatever else it proposes.
func (w *world) confirm(c *call) error {
	words, err := c.rest("ADDRESS")
	if err != nil {
		return err
	}
	server, err := netip.ParseAddr(words[0])
	if err != nil {
		return err
	}
	family := w.familyOfC2(server)
	if family == "" {
		return fmt.Errorf("%s is no C2 server", server)
	}
	all, err := w.readCases()
	if err != nil {
		return err
	}
	for _, x := range all {
		p := w.proposalOf(x)
		if slices.ContainsFunc(p, func(s proposed) bool { return s.address == server }) {
			w.printf("case %d proposes %s", x.Number, p)
			return w.giveVerdict(x, family, futureMembers)
		}
	}
	w.printf("no case proposes %s", server)
	return nil
}

// reviewServers decides a case of shared servers that asks for a verdict. A verdict lists all that the
// case proposes, so the operator gives none if that would list a benign server beside a C2 server.
func (w *world) reviewServers(x api.CaseDetails) error {
	all := w.proposalOf(x)
	unreviewed := all.unlisted()
	isOpen := x.State == cases.Open
	if isOpen && len(unreviewed) == 0 {
		unreviewed = all
	}
	isMistake := isOpen && x.ListedServers == 0 && !slices.ContainsFunc(all, proposed.isC2)
	switch {
	case unreviewed.hasOnlyC2():
		w.printf("case %d, %s, proposes %s", x.Number, x.State, unreviewed)
		return w.giveVerdict(x, unreviewed[0].family, futureMembers)
	case isMistake:
		w.printf("case %d, %s, proposes %s", x.Number, x.State, unreviewed)
		return w.giveVerdict(x, "")
	}
	w.decline(x, unreviewed)
	return nil
}

// decline leaves a case as it is. That is one decision, unless the operator has declined all these servers before.
func (w *world) decline(x api.CaseDetails, servers proposal) {
	hasNewServer := false
	for _, s := range servers {
		hasNewServer = hasNewServer || !w.declined[s.address]
		w.declined[s.address] = true
	}
	switch {
	case hasNewServer:
		w.decisions++
		w.printf("case %d, %s, proposes %s: declined", x.Number, x.State, servers)
	case len(servers) == 0:
		w.printf("case %d, %s, asks for a verdict and proposes no new server", x.Number, x.State)
	}
}
