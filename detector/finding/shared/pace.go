package shared

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/graph"
)

// paceOf returns how a link is used. A few large flows are a held connection with its keepalives, but on a web port
// they may be two attacks.
func paceOf(l finding.Link) campaign.Pace {
	const steadySlices, keepaliveBytes = 6, 200 // the second for each slice
	span := uint32(l.Last() - l.First())
	comesBack := span > 1 // one visit may cross the end of a slice
	isWeb := l.Service().Layer() == graph.Web
	if l.Rate() > 0 {
		return sampledPace(l, comesBack, isWeb)
	}
	isHeld := !isWeb && l.Volume().AtLeast(keepaliveBytes*uint64(span)) == finding.AnswerYes
	switch {
	case span >= steadySlices && (isHeld || l.Flows() >= span):
		return campaign.Steady
	case comesBack:
		return campaign.Repeated
	}
	return campaign.Once
}

// sampledPace is paceOf for a sampled link. Several samples at once are a transfer or an attack. Else, sampling shows
// hardly any link that is not steady, except for the visits to web servers.
func sampledPace(l finding.Link, comesBack, isWeb bool) campaign.Pace {
	const transferSamples = 3
	isTransfer := !comesBack && l.SurePackets() > (transferSamples-1)*l.Rate().AtLeast()
	switch {
	case isTransfer:
		return campaign.Once
	case !isWeb:
		return campaign.Steady
	case comesBack:
		return campaign.Repeated
	}
	return campaign.UnknownPace
}

// paces counts links by their pace.
type paces [campaign.Paces]int

func (p *paces) sum() (n int) {
	for _, links := range p {
		n += links
	}
	return n
}

// median returns the lesser one of two.
func (p *paces) median() campaign.Pace {
	all, seen := p.sum(), 0
	for pace, links := range p {
		seen += links
		if 2*seen >= all {
			return campaign.Pace(pace)
		}
	}
	return campaign.UnknownPace
}
