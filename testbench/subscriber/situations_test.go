package subscriber

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// A situation has a name of its own, and a finding if and only if its outcome needs one.
func TestSituationsAreComplete(t *testing.T) {
	seen := map[string]bool{}
	for _, k := range Situations {
		if seen[k.Name] {
			t.Errorf("%s: the name is used twice", k.Name)
		}
		seen[k.Name] = true
		needsFinding := k.IsBot() || k.Right == Watched
		if needsFinding != (k.Finding != "") {
			t.Errorf("%s: outcome %d with the finding %q", k.Name, k.Right, k.Finding)
		}
	}
}

// The records of a fixed story have one of its subscribers at one end, lie within the span, and are the same
// for the same seed.
func TestStories(t *testing.T) {
	from := time.Unix(1_800_000_000, 0)
	to := from.Add(Span)
	for _, k := range Situations {
		if k.Daily {
			continue
		}
		var group []netip.Addr
		for i := range k.Subscribers() {
			group = append(group, Address(i))
		}
		play := func() (records []flow.Record) {
			router := NewRouter(View{Sampling: 1}, 1, func(r *flow.Record) { records = append(records, *r) })
			k.ActTogether(router, group, from, to, 1)
			return records
		}
		records := play()
		if len(records) == 0 || !slices.Equal(records, play()) {
			t.Fatalf("%s, seed 1: %d records, or others the second time", k.Name, len(records))
		}
		for _, r := range records {
			ofGroup := slices.Contains(group, r.Src.NetIP()) || slices.Contains(group, r.Dst.NetIP())
			inSpan := from.UnixMilli() <= r.StartMS && r.StartMS <= r.EndMS && r.EndMS <= to.UnixMilli()+answerMS
			hasHeaders := r.Bytes >= 28*r.Packets
			if !ofGroup || !inSpan || !hasHeaders {
				t.Fatalf("%s, seed 1: record %+v", k.Name, r)
			}
		}
	}
}
