package flood

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// hasFixedSource reports whether a burst of UDP may come from one port, and may be asked for.
func (b *burst) hasFixedSource() bool {
	sourcesVary := b.manySockets() && b.Port != 0
	return b.Proto == finding.UDP && !sourcesVary && !b.isIgnored()
}

// Nearly all services that are abused for reflection have a port below highestService. The others are those of
// VxWorks, Call of Duty, Steam, FiveM, Lantronix, Plex, Jenkins and Dahua.
const highestService = 12_000

var highServices = []uint16{17185, 20800, 27015, 30120, 30718, 32414, 33848, 37810}

// mayReflect reports whether a burst may be the replies to forged requests: resets, ICMP that is no echo
// request, or those of an open service. A service keeps its port, while a bot gets another one for each attack.
func (b *burst) mayReflect() bool {
	switch b.Proto {
	case finding.TCP:
		return b.Flags&flow.TCPRst != 0 && !b.seesReplies()
	case finding.ICMP, finding.ICMP6:
		return !b.Opened
	}
	port := b.Flow.SrcPort
	isServicePort := port < highestService || slices.Contains(highServices, port) || b.company.sharesPort(b.sighting())
	return b.hasFixedSource() && isServicePort
}
