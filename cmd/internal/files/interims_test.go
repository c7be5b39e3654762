package files

import (
	"fmt"
	"testing"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/internal/flow"
)

// A small graph is searched each hour, and a large one each sixth hour.
func TestInterimSearches(t *testing.T) {
	f := func(links int, want string) {
		var epochs interims
		var got []bool
		cfg := replay.Config{Interim: func(r *replay.Result) {
			e, err := epochs.compute(r.Window)
			if err != nil {
				t.Error(err)
				return
			}
			got = append(got, e.Searched.At == r.Slice)
		}}
		_, err := replay.Run(cfg, replay.Emitted(func(emit func(*flow.Record)) {
			r := flow.Record{Proto: 17, SrcPort: 40000, DstPort: 4000, Packets: 1, Bytes: 100, Sampling: 1}
			r.StartMS = 1000 * midnight
			r.EndMS = r.StartMS
			for i := range links {
				r.Src = flow.Addr4{10, 0, byte(i % 250), byte(i / 250 % 20)}.Addr()
				r.Dst = flow.Addr4{23, 0, byte(i / 5000), byte(i % 7)}.Addr()
				emit(&r)
			}
			for range 9 {
				r.StartMS += 1000 * hour
				r.EndMS = r.StartMS
				emit(&r)
			}
		}))
		if err != nil || fmt.Sprint(got) != want {
			t.Errorf("%d links: got the searches %v and %v, want %s", links, got, err, want)
		}
	}
	f(100, "[true true true true true true true true]")
	f(largeLinks, "[true false false false false false true false]")
}
