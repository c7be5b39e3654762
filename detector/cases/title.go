package cases

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
)

// Judge says how sure it is that the case is a botnet, by the signs for and against.
func (x *Case) Judge() finding.Judgement {
	f := x.Facts
	f.CentreName = x.centreName()
	if !x.Delisted {
		return all.Judge(f)
	}
	f.Seeds = 0
	j := all.Judge(f)
	j.Level = finding.Unclear
	j.Confidence = "no longer in a feed"
	j.Looks = finding.Unknown
	j.Signs = []finding.Sign{}
	j.Says += " (closed: " + EntryGone + ")"
	return j
}

// namedLetters is how many letters of a pseudonym tell the centres of cases apart.
const namedLetters = 6

// centreName returns the beginning of the centre's pseudonym. It is "" if there is no centre, and for a
// customer, because the name becomes a label of metrics.
func (g *Group) centreName() string {
	if g.Centre == (flow.Pseudonym{}) {
		return ""
	}
	m, found := g.member(g.Centre)
	if !found || m.Customer {
		return ""
	}
	text := g.Centre.Text(m.Generation)
	return text[:len(text)-len(g.Centre.String())+namedLetters]
}
