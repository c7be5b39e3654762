package lists

import (
	"slices"
	"testing"
)

// A situation counts once for a kind, with the worst that any export says of it.
func TestCountKinds(t *testing.T) {
	perfect := ExportCell{sightings: map[sighting]bool{
		{"mirai", "scan", true, true}: true, {"crawler", "scan", false, false}: true, {"vpn", "scan", false, false}: true,
		{"vpn", "dead-servers", false, false}: true,
	}}
	sampled := ExportCell{sightings: map[sighting]bool{
		{"mirai", "scan", true, false}: true, {"crawler", "scan", false, true}: true, {"vpn", "scan", false, false}: true,
	}}
	want := []KindCount{{Kind: "scan", Bots: 1, Convicted: 1, Hinted: 1}}
	if got := countKinds([]ExportCell{perfect, sampled}); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
