package c2

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
)

func TestShowsProxies(t *testing.T) {
	isOneWay := false
	f := func(name string, uploaders int, sites func(i int) int, others map[int]int, want bool) {
		t.Helper()
		var all []uploader
		for i := range uploaders {
			all = append(all, uploader{finding.VolumeOf(uint64(1 + i)), 1001 + sites(i)})
		}
		r := reach{map[socket][]uploader{{}: all}, others}
		if got := r.showsProxies(socket{}, isOneWay); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
	homes := map[int]int{1000: 100}
	growing := func(i int) int { return i }
	equal := func(int) int { return 0 }
	f("sites grow with the volume", 50, growing, homes, true)
	f("too few to rule out chance", 15, growing, homes, false)
	f("a correlation of 1/3", 900, func(i int) int { return i % 300 }, homes, false)
	f("nobody to compare with", 50, growing, nil, false)
	f("far more than a busy household", 50, equal, map[int]int{300: 100}, true)
	f("most lines are idle", 50, equal, map[int]int{3: 80, 1000: 20}, false)

	loose := func(i int) int { return i%250 + i/9 }
	f("a correlation of 0.6", 1000, loose, homes, true)
	isOneWay = true
	f("a correlation of 0.6 in one direction", 1000, loose, homes, false)
}
