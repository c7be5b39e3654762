package testbench

import (
	"io"
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/sampled"
)

// The epochs of a large graph repeat the groups of an earlier search, which has not seen the last flows.
func TestDeliverWaitsForTheSearchOfALargeGraph(t *testing.T) {
	peer.Slow(t, "runs an appliance")
	c := DefaultSampledDemoConfig()
	c.Customers = 1000
	c.Share = .08
	network, err := c.network()
	if err != nil {
		t.Fatal(err)
	}
	a, err := StartAppliance(t.Context(), io.Discard, ApplianceConfig{
		Slice:     time.Second,
		Flush:     100 * time.Millisecond,
		Customers: []netip.Prefix{sampled.Prefix},
		Configure: func(cfg *app.Config) {
			cfg.Window = time.Hour
			cfg.Detector.LargeLinks = 0
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := a.Stop(); err != nil {
			t.Error(err)
		}
	}()
	if err := a.AwaitEpoch(t.Context()); err != nil { // the first epoch searches the empty graph
		t.Fatal(err)
	}

	begun := time.Now()
	if _, err := deliver(t.Context(), a, lastDay(network, begun), uint32(c.Sampling), io.Discard); err != nil {
		t.Fatal(err)
	}

	first := flow.SliceOf(begun.UnixMilli(), a.slice.Milliseconds())
	if e, _ := a.Detector().Epoch(); e.SearchedAt < first {
		t.Errorf("got the search of slice %d, but the flows began in slice %d", e.SearchedAt, first)
	}
	var got SampledDemoResult
	got.judge(network, a)
	if !got.Found {
		t.Errorf("got %+v and benign %+v, want the first two botnets found", got.Botnets, got.Benign)
	}
}
