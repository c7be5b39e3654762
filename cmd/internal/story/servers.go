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

// proposed is a server that a case asks the operator to list.
type proposed struct {
	pseudonym string
	address   netip.Addr
	family    string // whose C2 server it really is; "" if it is none
	isListed  bool   // by an earlier verdict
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

func (w *world) proposalOf(x api.CaseDetails) (p proposal) {
	r := w.register()
	for _, s := range x.Servers {
		if s.Proposed || s.Undecided {
			address := r.address(s.Pseudonym)
			p = append(p, proposed{pseudonym: s.Pseudonym, address: address, family: w.familyOfC2(address), isListed: s.ListedBy != 0})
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

// confirm gives the verdict botnet to the first open case that proposes a C2 server, whatever else it proposes.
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
		if x.State == cases.Open && slices.ContainsFunc(p, func(s proposed) bool { return s.address == server }) {
			w.printf("case %d proposes %s", x.Number, p)
			return w.giveVerdict(x, family, futureMembers)
		}
	}
	w.printf("no case proposes %s", server)
	return nil
}

// reviewServers decides a case of shared servers that asks for a verdict, server by server.
func (w *world) reviewServers(x api.CaseDetails) error {
	family, flags := x.Family, []string{futureMembers}
	unreviewed := w.proposalOf(x).unlisted()
	for _, s := range unreviewed {
		flag := "--leave-out="
		if s.isC2() {
			family = s.family
			flag = "--list="
		}
		flags = append(flags, flag+s.pseudonym)
	}
	w.printf("case %d, %s, proposes %s", x.Number, x.State, unreviewed)
	if family == "" {
		return w.giveVerdict(x, "")
	}
	return w.giveVerdict(x, family, flags...)
}
