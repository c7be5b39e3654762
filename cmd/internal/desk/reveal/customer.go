package reveal

import (
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
)

// addForCall gives the only host of an answer what it takes to help that customer on the phone.
func (h *Handler) addForCall(c *call, answer *Revealed, host api.Host) error {
	answer.Hosts[0].Tenure = c.tenureOf(answer.Hosts[0])
	if err := h.addNotes(c, answer, host); err != nil {
		return err
	}
	return h.addAdvice(c, answer)
}

// tenureOf returns since when a subscriber has its address, nil for any other host.
func (c *call) tenureOf(host Host) *holder.Tenure {
	if host.Subscriber == "" || host.Address == "" {
		return nil
	}
	first, _, _ := strings.Cut(host.Address, "/") // of a delegated prefix
	found, err := c.Find(first)
	if err != nil {
		return nil
	}
	for _, m := range found.Matches {
		if m.Pseudonym == host.Pseudonym {
			return m.Tenure(c.Now)
		}
	}
	return nil
}

// addAdvice gives the only host of an answer the text of its newest notice.
func (h *Handler) addAdvice(c *call, answer *Revealed) error {
	host := &answer.Hosts[0]
	sent, err := h.deps.Desk.SentAdvice(c.Keys, host.Pseudonym)
	if err != nil { // the desk still needs the address
		answer.Warning = "The text of the notice cannot be read: " + err.Error()
	}
	if sent == nil {
		return nil
	}
	host.Advice = sent
	return pseudonym.Note(h.deps.AuditFile, c.audit, "showed the text of the notice to "+host.Pseudonym)
}
