package flood

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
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

// mayReflect reports whether a burst may be the replies of an open service to forged requests. A service keeps
// its port, while a bot gets another one for each attack.
func (b *burst) mayReflect() bool {
	port := b.Flow.SrcPort
	isServicePort := port < highestService || slices.Contains(highServices, port) || b.company.sharesPort(b.sighting())
	return b.hasFixedSource() && isServicePort
}
