package collector

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// customersIn returns how often contacts mark each host as a customer.
func customersIn(pairs []flow.Contact) map[flow.Host]int {
	marked := map[flow.Host]int{}
	for _, c := range pairs {
		for _, c := range []flow.Contact{c, c.Flip()} {
			if c.Bits&flow.BitCustomer != 0 {
				marked[c.Local]++
			}
		}
	}
	return marked
}

// Probes are logged until a reload brings the customers' prefixes, and counted from then on.
func TestReloadTakesCustomers(t *testing.T) {
	const customer, data = "100.64.0.1", flow.TCPSyn | flow.TCPAck | flow.TCPPsh
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		send := func() {
			r.sources[0].feed(r.v5("192.0.2.1",
				record{src: customer, dst: "198.51.100.1", sport: 40000, dport: 443, flags: data},
				record{src: "198.51.100.1", dst: customer, sport: 443, dport: 40000, flags: data},
				record{src: "203.0.113.1", dst: customer, sport: 40000, dport: 23, flags: flow.TCPSyn},
				record{src: "203.0.113.2", dst: customer, sport: 40000, dport: 23, flags: flow.TCPAck},
				record{src: "198.51.100.1", dst: "198.51.100.2", sport: 40000, dport: 443, flags: data}))
			time.Sleep(r.cfg.Flush + time.Second)
			synctest.Wait()
		}
		send()
		cfg := r.cfg
		cfg.Customers = []config.Prefix{{Prefix: netip.MustParsePrefix("100.64.0.0/10")}}
		if err := r.Reload(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		send()
		pairs := paired(t, r.log.read(t).contacts)
		if marked := customersIn(pairs); len(pairs) != 4+2 || len(marked) != 1 || marked[r.host(customer)] != 1 {
			t.Errorf("got %d contacts with the customers %v, want 6, one of them with the customer", len(pairs), marked)
		}
		if syn, ack := r.metric("probes_dropped_total", "syn"), r.metric("probes_dropped_total", "unsolicited"); syn != 1 || ack != 1 {
			t.Errorf("got %v SYN and %v unsolicited probes, want 1 each", syn, ack)
		}
		if s := r.Status(); s.CustomerPrefixes != 1 || s.Probes != 2 || s.NoCustomer != 0.2 {
			t.Errorf("got status %+v, want 1 prefix, 2 probes, and a fifth without a customer", s)
		}
		r.stop()
		r.conserved()
	})
}

// A host behind a known port block is a customer although no prefix has it.
func TestBehindNATIsCustomer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) { c.Exporters = []exporters.Config{anExporter("all", "0.0.0.0/0")} }})
		r.sources[0].feed(natPackets(t)...)
		r.sources[0].feed(r.v5("192.0.2.1", record{src: "203.0.113.7", dst: "198.51.100.9", sport: 1024, dport: 443}))
		r.stop()
		if marked := customersIn(paired(t, r.log.read(t).contacts)); len(marked) != 1 || marked[r.host("100.64.0.1")] != 1 {
			t.Errorf("got the customers %v, want the host behind the NAT", marked)
		}
	})
}
