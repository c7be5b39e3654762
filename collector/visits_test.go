package collector

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// None of the 40 visitors of a site is logged, and one contact says that it is no longer rare.
func TestKeepVisits(t *testing.T) {
	const page, data = 100_000, flow.TCPSyn | flow.TCPAck | flow.TCPPsh
	f := func(keep bool, wantContacts int, wantFolded float64) {
		synctest.Test(t, func(t *testing.T) {
			r := startRig(t, setup{config: func(c *Config) {
				c.Customers = []config.Prefix{{Prefix: netip.MustParsePrefix("100.64.0.0/10")}}
				c.KeepVisits = keep
			}})
			for _, server := range []string{"198.51.100.1", "198.51.100.2"} {
				for i := range byte(40) {
					customer := flowAddr(100, 64, 0, i+1)
					r.sources[0].feed(r.v5("192.0.2.1",
						record{src: customer, dst: server, sport: 40000, dport: 443, flags: data},
						record{src: server, dst: customer, sport: 443, dport: 40000, flags: data, bytes: page}))
				}
				time.Sleep(r.cfg.Flush + time.Second)
				synctest.Wait()
			}
			contacts, folded := len(paired(t, r.log.read(t).contacts)), r.metric("visit_records_total", "folded")
			if contacts != wantContacts || folded != wantFolded {
				t.Errorf("keep_visits %v: got %d contacts and %v folded records, want %d and %v", keep, contacts, folded, wantContacts, wantFolded)
			}
			r.stop()
			r.conserved()
		})
	}
	const firstVisits = 40 // these always pass
	f(true, firstVisits+40, 0)
	f(false, firstVisits+1, 2*40)
}

// A customer's first visit in a period passes, so that the customer stays in the detector's window.
func TestVisitsPassAgainInTheNextPeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) {
			c.Customers = []config.Prefix{{Prefix: netip.MustParsePrefix("100.64.0.0/10")}}
			c.Window = time.Hour
		}})
		defer r.stop()
		f := func(what, server string, wantKept float64) {
			t.Helper()
			const customer, page, data = "100.64.0.1", 100_000, flow.TCPSyn | flow.TCPAck | flow.TCPPsh
			r.sources[0].feed(r.v5("192.0.2.1",
				record{src: customer, dst: server, sport: 40000, dport: 443, flags: data},
				record{src: server, dst: customer, sport: 443, dport: 40000, flags: data, bytes: page}))
			time.Sleep(r.cfg.Flush + time.Second)
			synctest.Wait()
			if got := r.metric("visit_records_total", "kept"); got != wantKept {
				t.Errorf("%s: %v records were kept until now, want %v", what, got, wantKept)
			}
		}
		f("the first visit", "198.51.100.1", 2)
		f("the second one", "198.51.100.2", 2)
		time.Sleep(r.cfg.Window)
		f("a window later", "198.51.100.3", 4)
	})
}
