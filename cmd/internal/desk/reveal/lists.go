package reveal

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/route"
)

// maxList is the most pseudonyms of one request.
const maxList = 1000

// checkList does not quote a text that is no pseudonym: it may be an address.
func checkList(field string, names []string) error {
	if len(names) > maxList {
		return refuse(http.StatusBadRequest, field+": want at most "+strconv.Itoa(maxList))
	}
	for _, name := range names {
		if _, _, err := flow.ParsePseudonym(name); err != nil {
			return refuse(http.StatusBadRequest, field+": want p1.GENERATION.LETTERS")
		}
	}
	return nil
}

// revealTickets reveals customers with the findings of their tickets, which the detector may no longer
// have, and with the notices that wait. A pseudonym without a ticket is left out.
func (h *Handler) revealTickets(ctx context.Context, c *call, names []string) (Revealed, error) {
	page, err := h.deps.Desk.Tickets(report.Selection{Pseudonyms: names, Top: 10 * maxList}) // an address can have had several subscribers
	if err != nil {
		return Revealed{}, err
	}
	var hosts []api.Host
	for _, t := range page.Tickets {
		for _, name := range t.Matches {
			hosts = append(hosts, api.Host{Pseudonym: name, Findings: t.Findings})
		}
	}
	answer, err := h.identify(ctx, c, hosts)
	if err != nil {
		return answer, err
	}
	notices, err := h.deps.Desk.Notices(c.Register, h.deps.SubscribersFile, names, func(shown []string) error { return h.auditOthers(c, shown, hosts) })
	for i := range answer.Hosts {
		answer.Hosts[i].Notice = notices[answer.Hosts[i].Pseudonym]
	}
	return answer, err
}

// auditOthers writes the lines of the pseudonyms that did not get one when some hosts were identified.
func (h *Handler) auditOthers(c *call, names []string, identified []api.Host) error {
	hasLine := map[string]bool{}
	for _, host := range identified {
		hasLine[host.Pseudonym] = true
		for _, p := range host.Findings {
			if p.Flow != nil {
				hasLine[p.Flow.Public] = true
			}
		}
	}
	r := c.audit
	r.Pseudonyms = slices.DeleteFunc(names, func(name string) bool { return hasLine[name] })
	if len(r.Pseudonyms) == 0 {
		return nil
	}
	_, err := pseudonym.Reveal(c.Keys, h.deps.AuditFile, r)
	return err
}

// victims returns the pseudonyms of the hosts that some hosts attack, by case.
func (h *Handler) victims(ctx context.Context, hosts []api.Host) (map[uint32]string, error) {
	if h.deps.Detector == nil {
		return nil, nil
	}
	attacks := map[uint32]bool{}
	for _, host := range hosts {
		for _, p := range host.Findings {
			if p.Case > 0 && p.HasFlow() && hasVictim(p.Kind) {
				attacks[p.Case] = true
			}
		}
	}
	victims := map[uint32]string{}
	for number := range attacks {
		var details api.CaseDetails // whose first member is the one with a role
		err := route.Get(ctx, h.deps.Detector, "/api/v1/cases/"+strconv.Itoa(int(number))+"?top=1", &details)
		if err != nil && !isMissing(err) {
			return nil, err
		}
		if len(details.Members) > 0 && details.RoleOf(details.Members[0]) == finding.Victim {
			victims[number] = details.Members[0].Pseudonym
		}
	}
	return victims, nil
}

func hasVictim(kind string) bool {
	for _, rule := range all.Rules {
		if rule.Name == kind {
			return rule.Target == finding.Victim
		}
	}
	return false
}

// isMissing reports whether the detector has answered that it does not know a host or a case.
func isMissing(err error) bool {
	var refusal *route.Error
	return errors.As(err, &refusal) && refusal.Status == http.StatusNotFound
}
