package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

// wholeList is the longest page of the API.
const wholeList = 10_000

func (w *world) infected(c *call) error { return w.printList(c, false) }

func (w *world) watched(c *call) error { return w.printList(c, true) }

// printList prints the hosts of the infected list or the watch list by the kinds of their findings.
func (w *world) printList(c *call, watch bool) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	var list api.Infected
	if err := w.ask(&list, "infected?top=%d&watch=%t", wholeList, watch); err != nil {
		return err
	}
	r, hosts := w.register(), grouping{}
	for _, h := range list.Hosts {
		findings := h.Findings
		if !watch {
			findings = slices.DeleteFunc(findings, func(p score.Part) bool { return !p.Convicts() })
		}
		hosts.add(kindsOf(findings), r.name(h.Pseudonym))
	}
	w.printLines(hosts.lines())
	return nil
}

// kindsOf returns the kinds of some findings, such as "c2+scan".
func kindsOf(findings []score.Part) string {
	var kinds []string
	for _, p := range findings {
		kinds = append(kinds, p.Kind)
	}
	slices.Sort(kinds)
	return strings.Join(slices.Compact(kinds), "+")
}

// tickets prints the customers of flowhound report by the state of their tickets.
func (w *world) tickets(c *call) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	var page api.Tickets
	if err := w.ask(&page, "tickets?top=%d", wholeList); err != nil {
		return err
	}
	r, customers := w.register(), grouping{}
	for _, t := range page.Tickets {
		customers.add(t.State+" "+kindsOf(t.Findings), r.name(t.Pseudonym))
	}
	w.printLines(customers.lines())
	return nil
}

// cases prints each case with its kind, state and members.
func (w *world) cases(c *call) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	all, err := w.readCases()
	if err != nil {
		return err
	}
	r := w.register()
	for _, x := range all {
		var members []string
		for _, m := range x.Members {
			members = append(members, r.name(m.Pseudonym))
		}
		state := x.State
		if x.Rule != "" {
			state += fmt.Sprintf(" (%s)", x.Rule)
		}
		w.printf("case %d, %s, %s: %s", x.Number, x.Kind, state, fold(members))
	}
	return nil
}

// readCases returns all cases with their members, by number.
func (w *world) readCases() ([]api.CaseDetails, error) {
	var list api.Cases
	if err := w.ask(&list, "cases?top=%d", wholeList); err != nil {
		return nil, err
	}
	all := make([]api.CaseDetails, len(list.Cases))
	for i, x := range list.Cases {
		if err := w.ask(&all[i], "cases/%d?top=%d", x.Number, wholeList); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(all, func(a, b api.CaseDetails) int { return cmp.Compare(a.Number, b.Number) })
	return all, nil
}

func (w *world) printLines(lines []string) {
	for _, line := range lines {
		w.printf("%s", line)
	}
}
