package console

import (
	"bytes"
	"compress/gzip"
	"io/fs"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/peer"
)

// All of the console is small enough for a phone on a bad line.
func TestSize(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	err := fs.WalkDir(web, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := web.ReadFile(path)
		_, _ = z.Write(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if z.Close(); packed.Len() > 120_000 {
		t.Errorf("%d bytes compressed, want at most 120,000", packed.Len())
	}
}

// someCases returns a list of n cases, all open, in all their lives.
func someCases(n int) api.Cases {
	r := rand.New(rand.NewPCG(1, 1))
	end := time.Date(2026, 12, 17, 3, 10, 0, 0, time.UTC)
	list := api.Cases{Epoch: epoch.Summary{End: end, Hosts: 16_000_000}, Open: n, Total: n, Confirmed: []api.ListedCase{}}
	lives := []cases.Life{cases.Fresh, cases.Growing, cases.Steady, cases.Shrinking}
	for i := range n {
		c := api.ListedCase{Hourly: make([]int, 25), Ports: []api.CasePort{{Port: 6881, Proto: 17, Share: r.Float64()}}}
		c.Number, c.Kind, c.State, c.Life = uint32(i+1), "overlay", cases.Open, lives[i%len(lives)]
		c.Hosts, c.Gain, c.Since = 10+r.IntN(3000), 1e5/float64(i+1), end.Add(-time.Duration(r.IntN(1e6))*time.Second)
		c.Level, c.Partners, c.Bytes = finding.Levels[i%3], 1+r.IntN(200), 1000+r.Uint64N(1e6)
		for h := range c.Hourly {
			c.Hourly[h] = c.Hosts * (10 + h*(i%3-1)) / 34
		}
		list.Cases = append(list.Cases, c)
	}
	return list
}

// A page of a thousand cases is there soon, also on a phone whose processor is four times
// slower, and so is each other view of them. The times are printed, not judged: the machine
// may have other things to do.
func TestThousandCases(t *testing.T) {
	b := peer.Browse(t)
	list := someCases(1000)
	list.Cases[776].Says = "30 hosts call one server on TCP 8443 every 5 minutes"
	url := serve(t, map[string]any{"status": well, "cases": list})
	b.Screen(390, 844, "light")
	b.Call("Performance.enable", nil, nil)
	b.Call("Emulation.setCPUThrottlingRate", map[string]any{"rate": 4}, nil)
	for _, view := range []struct {
		what, address string
		rows, first   float64
	}{
		{"first cases", "/cases", 50, 1}, {"last cases", "/cases?from=950", 50, 951}, {"smallest number", "/cases?sort=case", 50, 1}, {"one of them", "/cases?search=server+8443", 1, 777},
	} {
		before := busy(b)
		b.Open(url + view.address)
		if rows, first := b.Eval("document.querySelectorAll('tbody tr').length"), b.Eval("Number(document.querySelector('td a').id.slice(5))"); rows != view.rows || first != view.first {
			t.Errorf("%s: %v rows, the first is case %v; want %v and %v", view.address, rows, first, view.rows, view.first)
		}
		painted := b.Eval("performance.getEntriesByName('first-contentful-paint')[0]?.startTime ?? new Promise((done) => new PerformanceObserver((list) => done(list.getEntries()[0].startTime)).observe({type: 'paint', buffered: true}))")
		kilobytes := b.Eval("performance.getEntriesByType('navigation')[0].transferSize / 1000")
		t.Logf("%s: painted after %.0f ms, %.0f kB, the page was at work for %.0f ms", view.what, painted, kilobytes, busy(b)-before)
	}
	if len(b.Faults) > 0 {
		t.Errorf("the page has faults: %q", b.Faults)
	}
}

// busy returns the processor time that a page has taken, in ms.
func busy(b *peer.Browser) float64 {
	var answer struct {
		Metrics []struct {
			Name  string
			Value float64
		}
	}
	b.Call("Performance.getMetrics", nil, &answer)
	for _, m := range answer.Metrics {
		if m.Name == "ThreadTime" {
			return 1000 * m.Value
		}
	}
	return 0
}
