package reveal

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
)

const cleanupsPath = "/api/v1/cleanups"

// cleanupCase stands in the audit line of a cleanup in place of a case.
const cleanupCase = "cleanup"

// Cleanups serves POST /api/v1/cleanups. It replaces a customer's name or address with the pseudonym, so that
// the detector gets neither.
func (h *Handler) Cleanups(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxBody)
	answer, err := h.cleanup(r)
	write(w, answer, err)
}

func (h *Handler) cleanup(r *http.Request) (recorded api.Cleanup, err error) {
	var asked api.CleanupRequest
	if err := decode(r, &asked, `{"customer": "NAME", "time": "2027-01-04T09:10:00Z"}`); err != nil {
		return recorded, err
	}
	if err := checkCleanup(api.LoginOf(r), asked); err != nil {
		return recorded, err
	}
	if asked.Customer != "" {
		return h.cleanCustomer(r, asked)
	}
	err = route.Post(r.Context(), h.deps.Detector, cleanupsPath, asked, &recorded)
	return recorded, err
}

// checkCleanup refuses a request that its login may not make. The detector checks the role for a pseudonym.
func checkCleanup(login api.Login, asked api.CleanupRequest) error {
	switch {
	case asked.Customer != "" && asked.Pseudonym != "":
		return refuse(http.StatusBadRequest, "body: want either a customer or a pseudonym")
	case login.Portal && asked.Customer == "":
		return refuse(http.StatusBadRequest, "customer: want a subscriber's name or an address")
	case login.Portal || asked.Customer == "":
		return nil
	case login.Role < api.Triage || !login.Reveal:
		return refuse(http.StatusForbidden, "customer: this needs a login in http.roles.portal, or the role triage and the right reveal")
	}
	return nil
}

// cleanCustomer returns only the time, so that the answer is the same whether or not the customer is infected.
func (h *Handler) cleanCustomer(r *http.Request, asked api.CleanupRequest) (recorded api.Cleanup, err error) {
	c, err := h.begin(r, "record a cleanup")
	if err != nil {
		return recorded, err
	}
	defer c.wipe()
	c.audit.Case = cleanupCase
	if asked.Time.Before(c.Now) { // an address stands for its holder at the time of the cleanup
		c.Now = cmp.Or(asked.Time, c.Now)
	}
	names, err := c.customer(strings.TrimSpace(asked.Customer))
	outcome := "cleanup asked for: " + strings.Join(names, ", ")
	if err != nil {
		outcome = "cleanup refused: no such customer"
	}
	if err := cmp.Or(pseudonym.Note(h.deps.AuditFile, c.audit, outcome), err); err != nil {
		return recorded, err
	}
	r = api.WithLogin(r, api.Login{Name: api.LoginOf(r).Name, Role: api.Triage})
	for _, name := range names {
		renamed := api.CleanupRequest{Pseudonym: name, Time: asked.Time}
		if err := route.Post(r.Context(), h.deps.Detector, cleanupsPath, renamed, &recorded); err != nil {
			return recorded, err
		}
	}
	return api.Cleanup{Time: recorded.Time}, nil
}

// customer returns the pseudonyms of the one customer that a text stands for, in each generation of the keys.
func (c *call) customer(text string) (names []string, err error) {
	found, err := c.Find(text)
	if err != nil {
		return nil, refuse(http.StatusBadRequest, "customer: "+err.Error())
	}
	if found.Several {
		return nil, refuse(http.StatusBadRequest, "customer: want one address, not a network")
	}
	if found.Doubt() != "" {
		return nil, refuse(http.StatusConflict, "customer: "+found.Doubt())
	}
	isCustomer, customersKnown := c.hasCustomer(found)
	isName := !found.Prefix.IsValid()
	if !isCustomer && (isName || customersKnown) {
		return nil, refuse(http.StatusNotFound, "customer: no subscriber has this name, and no customer this address")
	}
	// Of an address and its holder, the holder has cleaned up. The address may still have the findings of another.
	chosen := found.Matches[max(0, slices.IndexFunc(found.Matches, c.isSubscriber))]
	for _, m := range slices.DeleteFunc(found.Matches, func(m holder.Match) bool { return m.Addr != chosen.Addr }) {
		names = append(names, m.Pseudonym)
	}
	return names, nil
}
