package reveal

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/route"
)

var errNoCaller = refuse(http.StatusForbidden, "Search for the caller's name or address first. A support login sees only the customers that it has just searched for.")

// Callers serves a support login the routes about one customer, if its own search has found that customer.
// It builds each request anew from what it has checked, so that no other parameter gets through.
type Callers struct {
	*Handler
	routes http.Handler
}

// Callers returns the guard of an appliance's routes. Its methods are for [Serve].
func (h *Handler) Callers(routes http.Handler) Callers { return Callers{h, routes} }

// Host answers GET /api/v1/hosts/{pseudonym}, without the peers.
func (c Callers) Host(r *http.Request) (any, error) {
	name := r.PathValue("pseudonym")
	if err := c.needFound(r, name); err != nil {
		return nil, err
	}
	var host json.RawMessage
	err := route.Get(r.Context(), c.routes, "/api/v1/hosts/"+name+"?peers=0", &host)
	return host, err
}

// Tickets answers GET /api/v1/tickets?host=, without the tickets of others who had the address.
func (c Callers) Tickets(r *http.Request) (any, error) {
	name := r.URL.Query().Get("host")
	if err := c.needFound(r, name); err != nil {
		return nil, err
	}
	var page api.Tickets
	if err := route.Get(r.Context(), c.routes, "/api/v1/tickets?host="+name, &page); err != nil {
		return nil, err
	}
	page.Tickets = slices.DeleteFunc(page.Tickets, func(t api.Ticket) bool { return len(t.Matches) == 0 })
	page.Total = len(page.Tickets)
	if page.Host.Status == api.HoldersTicket {
		page.Host.Ticket = nil
		page.Host.Says = "A subscriber who had this address has a ticket. Search for the caller's name to see whether it is theirs."
	}
	return page, nil
}

// Reveal answers POST /api/v1/reveal. A list loses the hosts that the login has not found, such as servers.
func (c Callers) Reveal(r *http.Request) (any, error) {
	var asked Request
	if err := decode(r, &asked, `{"pseudonym": "p1.1.…", "reason": "ticket 117"}`); err != nil {
		return nil, err
	}
	if err := asked.check(); err != nil {
		return nil, err
	}
	allowed, err := c.narrow(r, asked)
	if err != nil {
		return nil, err
	}
	// A reason is refused if it has a subscriber's name, so a new one is as good as a search.
	if login := api.LoginOf(r); asked.Reason != c.ledger.LastReason(login.Name) {
		if err := c.countSearch(login, asked.Reason); err != nil {
			return nil, err
		}
	}
	answer := Revealed{Hosts: []Host{}}
	if isEmpty := allowed.check() != nil; isEmpty {
		return answer, c.checkReason(r, asked.Reason)
	}
	err = route.Post(r.Context(), c.routes, "/api/v1/reveal", allowed, &answer)
	for i := range answer.Hosts {
		answer.Hosts[i].hideOthers()
	}
	return answer, err
}

// checkReason is for a request that reveals nobody: the browser stores any reason that was accepted.
func (c Callers) checkReason(r *http.Request, reason string) error {
	checked, err := c.begin(r, reason)
	if err != nil {
		return err
	}
	checked.wipe()
	return nil
}

// narrow returns the part of a request that is about the login's callers.
func (c Callers) narrow(r *http.Request, asked Request) (allowed Request, err error) {
	allowed.Reason = asked.Reason
	switch {
	case len(asked.Pseudonyms) > 0:
		allowed.Pseudonyms, err = c.onlyFound(r, asked.Pseudonyms)
	case len(asked.Tickets) > 0:
		allowed.Tickets, err = c.onlyFound(r, asked.Tickets)
	default:
		allowed.Pseudonym = asked.Pseudonym
		err = c.needFound(r, asked.Pseudonym)
	}
	return allowed, err
}

// hideOthers removes victims, other holders of the host's address, and the waiting notice, which names servers.
func (h *Host) hideOthers() {
	h.Notice = nil
	for i := range h.Flows {
		f := &h.Flows[i]
		f.Victim = ""
		if isAddress := h.Subscriber == ""; isAddress {
			f.Subscriber, f.Session = "", ""
		}
	}
}

// Cleanup answers POST /api/v1/cleanups. It takes no name or address, which would be a search without a limit.
func (c Callers) Cleanup(r *http.Request) (any, error) {
	var asked api.CleanupRequest
	if err := decode(r, &asked, `{"pseudonym": "p1.1.…", "note": "camera reset"}`); err != nil {
		return nil, err
	}
	if asked.Customer != "" {
		return nil, errNoCaller
	}
	if err := c.needOwnCleanups(r, asked.Pseudonym); err != nil {
		return nil, err
	}
	var recorded json.RawMessage
	err := route.Post(asTriage(r).Context(), c.routes, cleanupsPath, asked, &recorded)
	return recorded, err
}

// Undo answers DELETE /api/v1/cleanups/{pseudonym}.
func (c Callers) Undo(r *http.Request) (any, error) {
	name := r.PathValue("pseudonym")
	if err := c.needOwnCleanups(r, name); err != nil {
		return nil, err
	}
	undo, err := http.NewRequestWithContext(asTriage(r).Context(), http.MethodDelete, cleanupsPath+"/"+name, http.NoBody)
	if err != nil {
		return nil, err
	}
	var undone json.RawMessage
	err = route.Ask(c.routes, undo, &undone)
	return undone, err
}

// asTriage gives one request the role that the detector wants for a cleanup.
func asTriage(r *http.Request) *http.Request {
	login := api.LoginOf(r)
	login.Role = api.Triage
	return api.WithLogin(r, login)
}

// needFound refuses any text but the pseudonym of a customer whom the login has found.
func (c Callers) needFound(r *http.Request, name string) error {
	found, err := c.onlyFound(r, []string{name})
	if err == nil && len(found) == 0 {
		return errNoCaller
	}
	return err
}

// needOwnCleanups is needFound, and also refuses an address whose cleanups the detector gives to a subscriber.
func (c Callers) needOwnCleanups(r *http.Request, name string) error {
	if err := c.needFound(r, name); err != nil {
		return err
	}
	host, err := c.host(r.Context(), name)
	if host != nil && host.ListedAs != "" {
		return refuse(http.StatusForbidden, "What was seen at this address belongs to a subscriber. Search for the caller's name.")
	}
	return err
}

// onlyFound returns those of some pseudonyms whose customers the login has found, under any generation of the keys.
func (c Callers) onlyFound(r *http.Request, names []string) (found []string, err error) {
	keys, err := pseudonym.ReadKeyFile(c.deps.KeyFile)
	if err != nil {
		return nil, err
	}
	defer keys.Wipe()
	for _, name := range names {
		customer, err := customerOf(keys.Keys, name)
		if err == nil && c.ledger.HasFound(api.LoginOf(r).Name, customer, c.deps.Now()) {
			found = append(found, name)
		}
	}
	return found, nil
}

// customerOf returns what a pseudonym stands for. That has no audit line, and must not be shown.
func customerOf(keys *pseudonym.Keys, name string) (flow.Addr, error) {
	p, generation, err := flow.ParsePseudonym(name)
	if err != nil {
		return flow.Addr{}, err
	}
	address, err := keys.Reveal(p, generation)
	if err != nil {
		return flow.Addr{}, err
	}
	return flow.AddrFrom(address), nil
}
