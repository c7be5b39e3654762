package api

import (
	"math"
	"sort"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
)

// clears says what would end a case whose hosts stay as they are: fewer links than
// make it more than chance, which means a gain above 0.
func clears(x *cases.Case) string {
	if x.Life == cases.Gone {
		return ""
	}
	if text := all.KindOf(x.Kind).Clears; text != "" {
		return text
	}
	surplus := func(links int) float64 {
		l := max(float64(links), x.Expected)
		return l*math.Log(l/x.Expected) - (l - x.Expected)
	}
	choices := surplus(x.Links) - x.Gain // what gain takes off the surplus
	if choices <= 0 {
		return "The case clears when its hosts are removed from the feeds."
	}
	least := sort.Search(x.Links, func(links int) bool { return surplus(links) > choices })
	return finding.English.Sprintf("The case has %d links. It clears after an hour with fewer than %d.", x.Links, least)
}
