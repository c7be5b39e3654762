package api

import (
	"fmt"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// likeness says what a case has in common with a botnet with a family.
func likeness(known *cases.Case) string {
	common := "the same kind of group, mainly on the same port"
	if known.Period > 0 {
		common += ", and a beacon interval within 20 % of " + finding.Every(known.Period, known.Jitter)
	}
	return fmt.Sprintf("behaves like case %d of family %s: %s", known.Number, known.Verdict.Family, common)
}
