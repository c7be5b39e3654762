package detector

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// A graph above MaxLinks forgets its oldest slices when one is closed, says so
// under its reason, and has the same scores after a kill as without one.
func TestMaxLinks(t *testing.T) {
	full, dir := scenario(12), t.TempDir()
	d := boot(t, full, t.TempDir(), testConfig())
	settled(t, d)
	links, whole := d.newest.Load().View.Links(), d.Status()
	if whole.WindowIncomplete || whole.WindowLimited || d.Notice() != "" {
		t.Errorf("without a bound: got %+v, notice %q, want a complete window", whole, d.Notice())
	}
	stop(t, d)

	cfg := testConfig()
	cfg.MaxLinks, cfg.Patience = uint64(links)*5/6, time.Hour
	registry := prometheus.NewPedanticRegistry()
	d, err := New(cfg, Deps{Log: full, Registerer: registry, Dir: t.TempDir(), Now: frozen})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop(t, d) })
	settled(t, d)
	if got := d.newest.Load().View.Links(); got == 0 || got > int(cfg.MaxLinks) {
		t.Errorf("got %d links, want at most %d of %d", got, cfg.MaxLinks, links)
	}
	short := d.Status()
	if !short.WindowIncomplete || !short.WindowLimited || short.WindowHeldSeconds == 0 || short.WindowHeldSeconds >= whole.WindowHeldSeconds {
		t.Errorf("got %+v, want a limited window of less than %v s", short, whole.WindowHeldSeconds)
	}
	if want := fmt.Sprintf("holds %v of the window of %v", time.Duration(short.WindowHeldSeconds)*time.Second, cfg.Window); !strings.Contains(d.Notice(), want) {
		t.Errorf("got the notice %q, want %q in it", d.Notice(), want)
	}
	dropped := map[string]float64{}
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "flowhound_detector_contact_drops_total" {
			for _, m := range f.Metric {
				dropped[m.Label[0].GetValue()] = m.GetCounter().GetValue()
			}
		}
	}
	if len(dropped) != 11 || dropped["link_limit"] == 0 {
		t.Errorf("got drops %v, want some as link_limit, of 11 reasons", dropped)
	}
	for reason, n := range dropped {
		if reason != "link_limit" && reason != "self_link" && n > 0 {
			t.Errorf("got %v drops as %s", n, reason)
		}
	}
	want := scores(t, d)
	for _, control := range []int{full.controls() / 2, full.controls()} {
		d := boot(t, full.prefix(control), dir, cfg)
		settled(t, d)
		if got := scores(t, d); control == full.controls() && got != want {
			t.Errorf("killed halfway: got other scores")
		}
		stop(t, d)
	}
}

// A detector whose memory is far too small for its snapshot sets that aside and
// replays the log within its bounds. Memory that is a little too small only
// shortens the window.
func TestMemoryBound(t *testing.T) {
	full, dir := scenario(12), t.TempDir()
	d := boot(t, full, dir, testConfig())
	settled(t, d)
	before := d.state.Graph.Stats()
	stop(t, d)

	need := 200*before.Hosts + 100*before.Pairs // and some more
	f := func(memory, most uint64, aside int) {
		t.Helper()
		cfg := testConfig()
		cfg.Memory = memory
		d := boot(t, full, dir, cfg)
		settled(t, d)
		view := d.newest.Load().View
		if view.Links() == 0 || uint64(view.Links()) > most {
			t.Errorf("%d bytes: got %d links, want at most %d", memory, view.Links(), most)
		}
		stop(t, d)
		names, err := filepath.Glob(filepath.Join(dir, "snapshots", "*.unusable"))
		if err != nil || len(names) != aside {
			t.Errorf("%d bytes: %q set aside, error %v, want %d", memory, names, err, aside)
		}
	}
	f(need, before.Links, 0)
	f(need*2/3, before.Links*9/10, 0)
	f(need/5, before.Links*2/3, 2)
}
