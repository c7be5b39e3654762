package seeds

import (
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

// probe is for the release that has its rows in package seeds.
func probe(path, role string, now time.Time) found {
	loaded := Loader{Now: now, Warn: func(error) {}}.Load(Feeds{"f": {Path: path, Role: wire.Role(role)}})
	result := found{Entries: loaded.Lists["f"], IsUnread: loaded.Err != nil}
	for _, file := range loaded.inboxes["f"] {
		result.Rows = file.rows
		result.IsUnread = file.isBad
	}
	return result
}
