package reveal

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
)

const cleanupsPath = "/api/v1/cleanups"

// cleanupCase stands in the audit line of a cleanup in place of a case.
const cleanupCase = "cleanup"

const cleanupReason = "record a cleanup"

// Cleanups serves POST /api/v1/cleanups. It replaces a customer's name or address with the pseudonym, and keeps
// the note, so that the detector gets none of them.
func (h *Handler) Cleanups(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxBody)
	answer, err := h.cleanup(r)
	if err != nil && api.LoginOf(r).Portal {
		err = h.forPortal(err)
	}
	write(w, answer, err)
}

// forPortal keeps the cause of a failure, such as the path of a file, for the program log. A portal may
// show its answer to anybody.
func (h *Handler) forPortal(err error) error {
	refusal := &route.Error{Status: http.StatusInternalServerError}
	errors.As(err, &refusal)
	if refusal.Status < http.StatusInternalServerError {
		return err
	}
	h.deps.Logger.Error("cannot record the cleanup of a portal", "err", err)
	return refuse(refusal.Status, "the cleanup cannot be recorded now: try again later")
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
	if asked.Note != "" {
		return h.cleanWithNote(r.Context(), asked)
	}
	err = route.Post(r.Context(), h.deps.Detector, cleanupsPath, asked, &recorded)
	return recorded, err
}

// checkCleanup refuses a request that its login may not make. The detector checks the role for a pseudonym.
func checkCleanup(login api.Login, asked api.CleanupRequest) error {
	switch {
	case asked.Customer != "" && asked.Pseudonym != "":
		return refuse(http.StatusBadRequest, "body: want either a customer or a pseudonym")
	case utf8.RuneCountInString(asked.Note) > maxNote:
		return refuse(http.StatusBadRequest, fmt.Sprintf("note: want at most %d characters", maxNote))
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
	c, err := h.begin(r, cleanupReason)
	if err != nil {
		return recorded, err
	}
	defer c.wipe()
	c.audit.Case = cleanupCase
	at, err := asked.TimeAt(c.Now)
	if err != nil {
		return recorded, refuse(http.StatusBadRequest, err.Error())
	}
	store := h.store(c.Keys)
	claim := cleanup.Claim{Customer: strings.TrimSpace(asked.Customer), Time: at, By: c.audit.User, Note: asked.Note, Accepted: c.Now}
	found, err := c.customer(store, claim)
	outcome := "cleanup refused: no such customer"
	if err == nil {
		outcome = "cleanup asked for: " + pseudonymsOf(found)
	}
	if err := cmp.Or(pseudonym.Note(h.deps.AuditFile, c.audit, outcome), err); err != nil {
		return recorded, err
	}
	h.cleaning.Lock()
	defer h.cleaning.Unlock()
	return api.Cleanup{Time: at}, h.settle(r.Context(), store, claim, found)
}

// customer returns whom a claim stands for, and refuses it unless that is one customer.
func (c *call) customer(store cleanup.Store, claim cleanup.Claim) (holder.Found, error) {
	found, err := store.Find(claim, c.Table, c.Now)
	switch {
	case err != nil:
		return found, refuse(http.StatusBadRequest, "customer: "+err.Error())
	case found.Several:
		return found, refuse(http.StatusBadRequest, "customer: want one address, not a network")
	case found.Unread != nil: // its text has the path of a file
		return found, refuse(http.StatusConflict, "customer: the holders of that time cannot be read: ask for the subscriber's name")
	case found.Doubt() != "":
		return found, refuse(http.StatusConflict, "customer: "+found.Doubt())
	}
	isCustomer, customersKnown := c.hasCustomer(found)
	isName := !found.Prefix.IsValid()
	if !isCustomer && (isName || customersKnown) {
		return found, refuse(http.StatusNotFound, "customer: no subscriber has this name, and no customer this address")
	}
	return found, nil
}
