package collector

import (
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/internal/flow"
)

// natPackets are what carrier-grade NATs told; see cgnat.py beside the capture.
func natPackets(t *testing.T) (packets []udp.Packet) {
	t.Helper()
	f, err := os.Open("decode/capture/testdata/cgnat.pcap")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	err = capture.Frames(f, f.Name(), func(link packet.Link, b []byte, _ int64) error {
		h, _ := packet.Parse(link, b, 0)
		data := packet.Payload(h.Body)
		packets = append(packets, udp.Packet{From: netip.AddrPortFrom(h.Src.NetIP(), 9999), Data: append(make([]byte, 0, len(data)+udp.Slack), data...)})
		return nil
	})
	if err != nil || len(packets) != 3 {
		t.Fatalf("%d packets, %v", len(packets), err)
	}
	return packets
}

// Customers behind one address are a host each, in both directions, whichever worker
// hears the NAT, and after a restart too. Whom the configuration does not name cannot
// say whose an address is.
func TestCustomersBehindNAT(t *testing.T) {
	const shared, anna, ben, server = "203.0.113.7", "100.64.0.1", "100.64.0.2", "198.51.100.9"
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		start := func(named string) *rig {
			return startRig(t, setup{workers: 2, keys: filepath.Join(dir, "keys"), config: func(c *Config) {
				c.Templates.File = filepath.Join(dir, "templates")
				c.Subscribers.File = filepath.Join(dir, "subscribers")
				c.Exporters = []exporters.Config{anExporter("all", named)}
			}})
		}
		// told returns the hosts that talked with the server according to a router
		// outside of the NAT, and flows of each.
		told := func(r *rig) map[flow.Host]uint64 {
			t.Helper()
			r.sources[1].feed(r.v5("192.0.2.1",
				record{src: shared, dst: server, sport: 1024, dport: 443},
				record{src: server, dst: shared, sport: 443, dport: 1024},
				record{src: server, dst: shared, sport: 443, dport: 2500},
				record{src: shared, dst: server, sport: 9999, dport: 443}))
			time.Sleep(r.cfg.Flush + time.Second)
			synctest.Wait()
			hosts := map[flow.Host]uint64{}
			for _, c := range paired(t, r.log.read(t).contacts) {
				if c.Remote != r.host(server) {
					c = c.Flip()
				}
				hosts[c.Local] += uint64(c.Out.Flows + c.In.Flows)
			}
			return hosts
		}
		f := func(what string, r *rig, want map[string]uint64) {
			t.Helper()
			got := told(r)
			for a, n := range want {
				if got[r.host(a)] != n {
					t.Errorf("%s: %d flows of %s, want %d", what, got[r.host(a)], a, n)
				}
			}
			if len(got) != len(want) {
				t.Errorf("%s: %d hosts, want %d", what, len(got), len(want))
			}
			r.stop()
			r.conserved()
		}
		first := start("192.0.2.0/24")
		first.sources[0].feed(natPackets(t)...)
		// One of anna's flows is the session that the NAT logged.
		f("NAT heard", first, map[string]uint64{anna: 3, ben: 1, shared: 1})
		// ben has given his block back by now.
		f("after a restart", start("192.0.2.0/24"), map[string]uint64{anna: 2, shared: 2})
		saved, err := os.ReadFile(filepath.Join(dir, "subscribers"))
		if err != nil {
			t.Fatal(err)
		}
		for _, leak := range leaks("the file of port blocks", saved, shared, anna, ben) {
			t.Error(leak)
		}
	})
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		r.sources[0].feed(natPackets(t)...)
		if n := r.metric("port_blocks"); n != 0 {
			t.Errorf("%v blocks of a NAT that nobody named, want none", n)
		}
		for _, e := range r.Exporters() {
			if e.NATEvents == 0 || e.Problem == "" {
				t.Errorf("exporter %s: got %d events and the problem %q", e.Name, e.NATEvents, e.Problem)
			}
		}
		r.stop()
		r.conserved()
	})
}
