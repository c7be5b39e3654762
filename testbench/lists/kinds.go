package lists

import (
	"fmt"
	"maps"
	"slices"
)

// sighting says that a subscriber of a situation has a kind of finding.
type sighting struct {
	situation, kind string
	isBot, convicts bool
}

func (n *Perfect) sightings(j judgement) map[sighting]bool {
	seen := map[sighting]bool{}
	for _, c := range n.casts {
		for _, address := range c.subscribers {
			for _, p := range j.Entries[address].Parts {
				seen[sighting{c.Name, p.Kind, c.IsBot(), p.Convicts()}] = true
			}
		}
	}
	return seen
}

// KindCount counts the situations that have a kind of finding under any export.
type KindCount struct {
	Kind      string `json:"kind"`
	Bots      int    `json:"bots_convicted"`
	Convicted int    `json:"benign_convicted"`
	Hinted    int    `json:"benign_hinted"` // and never convicted
}

// countKinds returns the kinds that convict in some situation, ordered by name.
func countKinds(cells []ExportCell) []KindCount {
	seen := map[sighting]bool{}
	for _, cell := range cells {
		maps.Copy(seen, cell.sightings)
	}
	counts := map[string]KindCount{}
	for s := range seen {
		count := counts[s.kind]
		count.Kind = s.kind
		switch {
		case s.isBot && s.convicts:
			count.Bots++
		case s.convicts:
			count.Convicted++
		case !s.isBot && !seen[sighting{s.situation, s.kind, false, true}]:
			count.Hinted++
		}
		counts[s.kind] = count
	}
	kinds := []KindCount{}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if count := counts[name]; count.Bots+count.Convicted > 0 {
			kinds = append(kinds, count)
		}
	}
	return kinds
}

func kindRows(kinds []KindCount) [][]string {
	rows := [][]string{{"kind", "bots convicted", "benign convicted", "benign with a hint"}}
	for _, k := range kinds {
		rows = append(rows, []string{k.Kind, fmt.Sprint(k.Bots), fmt.Sprint(k.Convicted), fmt.Sprint(k.Hinted)})
	}
	return rows
}
