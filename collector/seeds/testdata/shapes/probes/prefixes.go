package seeds

import "time"

// probe is for the releases whose feeds have no role.
func probe(path, _ string, _ time.Time) found {
	prefixes, err := ReadFile(path)
	var entries []any
	for _, p := range prefixes {
		entries = append(entries, map[string]any{"Prefix": p})
	}
	return found{Entries: entries, IsUnread: err != nil}
}
