package story

import (
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
)

// portal records the cleanup of a name or an address with a login of the role portal, and prints a refusal.
func (w *world) portal(c *call) error {
	words, err := c.rest("CUSTOMER")
	if err != nil {
		return err
	}
	if w.appliance.api == nil {
		return errNotRunning
	}
	asked := api.CleanupRequest{Customer: words[0], Note: c.input}
	if err := route.Post(w.ctx, w.appliance.portal, "/api/v1/cleanups", asked, new(api.Cleanup)); err != nil {
		w.printf("refused: %v", err)
	}
	return nil
}
