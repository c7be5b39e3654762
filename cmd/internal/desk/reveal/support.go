package reveal

import (
	"net/http"
	"slices"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// countSearch charges a search to the budget of a support login. Other logins have no limit.
func (h *Handler) countSearch(login api.Login, reason string) error {
	if !login.Support {
		return nil
	}
	if err := h.ledger.Search(login.Name, reason, h.deps.Now()); err != nil {
		return refuse(http.StatusTooManyRequests, err.Error())
	}
	return nil
}

// forSupport returns an answer without the hosts that cannot be the caller.
func forSupport(answer Lookup) Lookup {
	if slices.Contains([]Result{Outside, Uncertain, UnknownName}, answer.Result) {
		answer.Hosts = []Match{}
	}
	answer.Hosts = slices.DeleteFunc(answer.Hosts, func(m Match) bool { return m.isAnothers })
	if answer.Result == Found && len(answer.Hosts) == 0 {
		answer.Result = Uncertain
		answer.Says = "It is not known who has this address now. Ask for the subscriber's name."
	}
	return answer
}

// grant lets a support login reach the hosts of an answer, if its budget has room for them.
func (h *Handler) grant(c *call, hosts []Match) error {
	var customers []flow.Addr
	for _, m := range hosts {
		customer, err := customerOf(c.Keys, m.Pseudonym)
		if err != nil {
			return err
		}
		customers = append(customers, customer)
	}
	if err := h.ledger.Grant(c.audit.User, customers, h.deps.Now()); err != nil {
		return refuse(http.StatusTooManyRequests, err.Error())
	}
	return nil
}
