package seeds

import (
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

// probe is for the releases that have no rows.
func probe(path, role string, now time.Time) found {
	entries, err := Feed{Path: path, Role: wire.Role(role)}.Read(now, func(error) {})
	return found{Entries: entries, IsUnread: err != nil}
}
