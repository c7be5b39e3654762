package seeds

import (
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// probe is for the releases that have their rows in package inbox.
func probe(path, role string, now time.Time) found {
	loaded := Loader{Now: now, Warn: func(error) {}}.Load(Feeds{"f": {Path: path, Role: wire.Role(role)}})
	result := found{Entries: loaded.Lists["f"], Rows: loaded.folders["f"].Accused(), IsUnread: loaded.Err != nil}
	anyHost := func(flow.Addr) flow.Host { return flow.Host{} }
	for _, counts := range NewReports(Network{}, loaded).Reported(anyHost, 0).Feeds {
		result.IsUnread = result.IsUnread || counts.BadFiles > 0
	}
	return result
}
