package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/internal/route"
)

// The logins of the story's people.
const (
	specialist = "abuse-desk"
	agent      = "support-1"
)

// giveVerdict is the step "verdict KINDS MEMBER FAMILY NOTE [DAYS]". It confirms a case as that is proposed.
func (d *Demo) giveVerdict(words []string) error {
	c, err := d.caseOf(words[0], words[1])
	if err != nil {
		return err
	}
	verdict := map[string]any{"is": cases.Botnet, "family": words[2], "note": words[3]}
	if len(words) > 4 {
		verdict["days"] = json.Number(words[4])
	}
	return d.post(specialist, fmt.Sprintf("cases/%d/verdict", c.Number), verdict, new(any))
}

// recordCleanups is the step "call WHO NOTE": customers tell support that they have cleaned up.
func (d *Demo) recordCleanups(words []string) error {
	callers, err := d.stage.Pseudonyms(words[0])
	if err != nil {
		return err
	}
	for _, caller := range callers {
		if err := d.post(agent, "cleanups", api.CleanupRequest{Pseudonym: caller, Note: words[1]}, new(any)); err != nil {
			return err
		}
	}
	return nil
}

// dismiss is the step "dismiss NAME KIND REASON".
func (d *Demo) dismiss(words []string) error {
	dismissal := api.DismissalRequest{Pseudonym: d.stage.Pseudonym(words[0]), Kind: words[1], Reason: words[2]}
	return d.post(specialist, "dismissals", dismissal, new(any))
}

// caseOf returns the case of some kinds, with commas, that has a subscriber or an address.
func (d *Demo) caseOf(kinds, member string) (api.CaseDetails, error) {
	list, err := get[api.Cases](d, "cases?top=1000")
	if err != nil {
		return api.CaseDetails{}, err
	}
	pseudonym := d.stage.Pseudonym(member)
	isMember := func(m api.CaseMember) bool { return m.Pseudonym == pseudonym }
	for _, c := range list.Cases {
		if !slices.Contains(strings.Split(kinds, ","), c.Kind) {
			continue
		}
		details, err := get[api.CaseDetails](d, "cases/%d?top=1000", c.Number)
		if err != nil || slices.ContainsFunc(details.Members, isMember) {
			return details, err
		}
	}
	return api.CaseDetails{}, fmt.Errorf("no case of the kind %s has %s", kinds, member)
}

// server is one of the shared servers of a case.
type server struct {
	api.CaseServer
	of   api.CaseDetails
	host reveal.Host
}

// String returns "203.0.113.90 (Example Colo, AS64509)".
func (s server) String() string {
	return fmt.Sprintf("%s (%s, AS%d)", s.host.Address, s.host.Owner, s.host.ASN)
}

func (d *Demo) serverAt(address string) (server, error) {
	c, err := d.caseOf("shared-servers", address)
	if err != nil {
		return server{}, err
	}
	return d.serverIn(c, address)
}

func (d *Demo) serverIn(c api.CaseDetails, address string) (server, error) {
	pseudonym := d.stage.Pseudonym(address)
	i := slices.IndexFunc(c.Servers, func(s api.CaseServer) bool { return s.Pseudonym == pseudonym })
	if i < 0 {
		return server{}, fmt.Errorf("%s is no server of case %d", address, c.Number)
	}
	var revealed reveal.Revealed
	if err := d.post(specialist, "reveal", reveal.Request{Pseudonym: pseudonym, Reason: "demo"}, &revealed); err != nil {
		return server{}, err
	}
	if len(revealed.Hosts) == 0 || revealed.Hosts[0].Owner == "" {
		return server{}, fmt.Errorf("%s has no owner", address)
	}
	return server{CaseServer: c.Servers[i], of: c, host: revealed.Hosts[0]}, nil
}

func (d *Demo) ticketOf(name string) (*api.Ticket, error) {
	page, err := get[api.Tickets](d, "tickets?host=%s", d.stage.Pseudonym(name))
	if err != nil {
		return nil, err
	}
	if page.Host.Ticket == nil {
		return nil, fmt.Errorf("%s has no ticket", name)
	}
	return page.Host.Ticket, nil
}

// ticketInGarden returns the ticket of a line, which must have a state in the garden.
func (d *Demo) ticketInGarden(name, state string) (*api.Ticket, error) {
	t, err := d.ticketOf(name)
	if err != nil {
		return nil, err
	}
	if t.Garden == nil || t.Garden.State != state {
		return nil, fmt.Errorf("garden of %s: got %+v, want %s", name, t.Garden, state)
	}
	return t, nil
}

func get[T any](d *Demo, format string, args ...any) (answer T, err error) {
	err = route.Get(context.Background(), d.stage.API(specialist), "/api/v1/"+fmt.Sprintf(format, args...), &answer)
	return answer, err
}

func (d *Demo) post(login, path string, body, answer any) error {
	return route.Post(context.Background(), d.stage.API(login), "/api/v1/"+path, body, answer)
}
