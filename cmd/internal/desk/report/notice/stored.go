package notice

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/flowhound/flowhound/detector/score"
)

var errDamaged = errors.New("a customer is damaged")

// UnmarshalJSON reads a customer of any version of the state, and refuses one that cannot be stepped.
func (c *Customer) UnmarshalJSON(text []byte) error {
	type current Customer // without this method
	var stored struct {
		current
		legacyCustomer
	}
	if err := json.Unmarshal(text, &stored); err != nil {
		return err
	}
	*c = Customer(stored.current)
	if c.Incidents == nil {
		if !stored.isWhole() {
			return errDamaged
		}
		c.Incidents = stored.migrate()
	}
	if slices.ContainsFunc(c.Incidents, (*Incident).isDamaged) || c.Garden.isDamaged() {
		return errDamaged
	}
	for _, in := range c.Incidents {
		in.recoverHistory()
		in.recoverKinds()
	}
	return nil
}

func (in *Incident) isDamaged() bool {
	if in == nil || in.Last != nil && !HasFlows(in.Last.Findings) {
		return true
	}
	if slices.Contains(in.Paces, nil) || in.Last == nil && in.History != nil {
		return true
	}
	return slices.ContainsFunc(in.Claims, func(cl *Claim) bool {
		if cl == nil {
			return true
		}
		if cl.Stage == Sent {
			return in.Last == nil
		}
		lacksFlow := !cl.Finding.HasFlow() && cl.Stage != Discarded
		return lacksFlow || cl.Withdrawn != ""
	})
}

func (g *Garden) isDamaged() bool {
	if g == nil {
		return false
	}
	lacksFlow := g.Last != nil && !HasFlows(g.Last.Findings)
	return lacksFlow || slices.ContainsFunc(g.Warnings, (*Warning).isDamaged)
}

func (w *Warning) isDamaged() bool {
	return w == nil || w.Evidence != nil && !w.Evidence.Finding.HasFlow()
}

// HasFlows reports whether there are findings, and each has an evidence flow, as in an [Event].
func HasFlows(findings []score.Part) bool {
	return len(findings) > 0 && !slices.ContainsFunc(findings, func(p score.Part) bool { return !p.HasFlow() })
}
