package detector

import (
	"maps"

	"github.com/flowhound/flowhound/federation/wire"
)

// withVerdicts returns the seeds of all sources, with the entries of each verdict as one more source.
func withVerdicts(sources map[string][]wire.Seed, entries []wire.Seed) map[string][]wire.Seed {
	all := make(map[string][]wire.Seed, len(sources))
	maps.Copy(all, sources)
	for _, e := range entries {
		all[e.Feed] = append(all[e.Feed], e)
	}
	return all
}

// confirmedServers returns [wire.Close.Confirmed]. If there are too many, the least urgent ones are left out.
func (d *Detector) confirmedServers() []wire.Seed {
	servers := d.state.Log.Renamed.ByAllNames(map[string][]wire.Seed{"": d.Cases().Asked()})[""]
	return servers[:min(len(servers), wire.MaxServers)]
}
