package api

import "time"

// TicketGarden says where a subscriber stands with the walled garden.
type TicketGarden struct {
	State string    `json:"state"`          // one of the constants Garden…
	Since time.Time `json:"since,omitzero"` // when the line was last walled or released
	// Until is the end of the warning time or of the probation. It is zero while the notice is not delivered.
	Until time.Time `json:"until,omitzero"`
	// Claimed is the time of the newest cleanup that the state takes into account.
	Claimed time.Time `json:"claimed,omitzero"`
	// ClaimsLeft is how many more cleanups would free the line.
	ClaimsLeft int    `json:"claims_left"`
	Says       string `json:"says,omitempty"` // [Tickets.Describe] sets it
}

// The states of a [TicketGarden].
const (
	GardenWarned    = "warned"
	GardenWalled    = "walled"
	GardenProbation = "probation"
	GardenFree      = "free" // until its bot is active
)

func (g *TicketGarden) say() string {
	switch {
	case g.State == GardenWalled && g.ClaimsLeft == 0:
		return "The line is in the walled garden. After repeated false claims, a cleanup no longer frees it at once."
	case g.State == GardenWalled:
		return "The line is in the walled garden. A cleanup frees it."
	case g.State == GardenProbation:
		return "The line is on probation, and is walled if its bot is active after " + toTheMinute(g.Until) + "."
	case g.State == GardenFree:
		return "The line is free, and is walled only for new activity of a kind that the garden takes."
	case g.Until.IsZero():
		return "The warning time before the walled garden begins when the notice is delivered."
	}
	return "The line is walled if its bot is active after " + toTheMinute(g.Until) + "."
}

func toTheMinute(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
