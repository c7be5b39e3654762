package flood

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// hasFixedSource reports whether a burst of UDP may come from one port, and may be asked for.
func (b *burst) hasFixedSource() bool {
	sourcesVary := b.manySockets() && b.Port != 0
	return b.Proto == finding.UDP && !sourcesVary && !b.isIgnored()
}

// mayReflect reports whether a burst may be the replies to forged requests: resets, ICMP that is no echo
// request, or those of an open service. A service keeps its port, while a bot gets another one for each attack.
func (b *burst) mayReflect() bool {
	switch b.Proto {
	case finding.TCP:
		return b.Flags&flow.TCPRst != 0 && !b.seesReplies()
	case finding.ICMP, finding.ICMP6:
		return !b.Opened
	}
	isServicePort := flow.IsReflectorPort(b.Flow.SrcPort) || b.company.sharesPort(b.sighting())
	return b.hasFixedSource() && isServicePort
}
