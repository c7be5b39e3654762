package collector

import (
	"encoding/binary"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// The evidence flow in the log has the true time, or there is none and the collector says why.
func TestEvidenceTimes(t *testing.T) {
	type situation struct{ routerAhead, ownStep, waited time.Duration }
	f := func(name string, s situation, fault string) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t, setup{})
				r.flusher.clock.stepped = func(time.Time) time.Duration { return time.Duration(r.clock.Load()) }
				if err := r.Start(t.Context()); err != nil {
					t.Fatal(err)
				}
				sent := time.Now()
				p := r.v5("127.0.0.1", record{src: "10.0.0.1", dst: "10.0.0.2", sport: 40000, dport: 23, flags: 2})
				binary.BigEndian.PutUint32(p.Data[8:], uint32(sent.Add(s.routerAhead).Unix()))
				time.Sleep(s.waited)
				p.Waited = s.waited
				r.clock.Store(int64(s.ownStep))
				r.sources[0].feed(p)

				status := r.Exporters()[0]
				if status.TimeFault != fault || strings.Contains(status.Advice, "Notices are held") != (fault != "") {
					t.Errorf("got the fault %q and the advice %q, want the fault %q", status.TimeFault, status.Advice, fault)
				}
				want := uint32(sent.Unix())
				if fault != "" {
					want = 0
					if n := r.metric("exporter_untrusted_times_total", fault); n != 1 {
						t.Errorf("%v records are counted as %s, want 1", n, fault)
					}
				}
				r.stop()
				pairs := paired(t, r.log.read(t).contacts)
				if len(pairs) != 1 || max(pairs[0].OutFlow.Second, pairs[0].InFlow.Second) != want {
					t.Errorf("got %+v, want one contact with an evidence flow at %d", pairs, want)
				}
			})
		})
	}
	f("right", situation{}, "")
	f("router an hour behind", situation{routerAhead: -time.Hour}, "")
	f("router a day behind", situation{routerAhead: -24 * time.Hour}, "")
	f("router 4 minutes ahead", situation{routerAhead: 4 * time.Minute}, "")
	f("router a day ahead", situation{routerAhead: 24 * time.Hour}, "")
	f("replay of last week", situation{routerAhead: -7 * 24 * time.Hour}, "too_far")
	f("waited over a restart", situation{waited: time.Minute}, "queued")
	f("own clock behind", situation{ownStep: -2 * time.Hour}, "own_clock")
	f("own clock ahead", situation{ownStep: 48 * time.Hour}, "own_clock")
}
