package campaigns

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

func TestSampledProxies(t *testing.T) {
	peer.Slow(t, "replays whole days")
	for _, d := range ProxyDesigns {
		t.Run(d.Name, func(t *testing.T) {
			if d.channel != subscriber.Tunnel {
				peer.OnlyForRelease(t, "each design takes seconds")
			}
			checkProxies(t, d, 1000, 24*time.Hour)
		})
	}
}

// checkProxies wants the botnet found in the flows of both directions. Outbound flows may find less, and must
// accuse nobody more.
func checkProxies(t *testing.T, d ProxyDesign, sampling uint32, length time.Duration) {
	measure := func(v subscriber.View) ProxyResult {
		const customers = 3000 // as on the accuracy page
		r, err := NewProxies(1, customers, d).Measure(v, length)
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%s: got %+v", v, r)
		if r.Sites+r.Others+r.Convicted > 0 {
			t.Errorf("%s: want no benign server proposed, and nobody convicted", v)
		}
		return r
	}
	both := measure(subscriber.View{Sampling: sampling})
	if 5*both.Found < 4*both.Quiet {
		t.Error("want four fifths of the quiet bots found")
	}
	sharesGateways := proxyBots*d.each > d.gateways
	if sharesGateways && both.Gateways == 0 {
		t.Error("want a gateway proposed")
	}
	outbound := measure(subscriber.View{Sampling: sampling, Outbound: true})
	if outbound.Watched > both.Watched {
		t.Error("want no more clean customers watched in outbound flows")
	}
}
