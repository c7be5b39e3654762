package collector

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// router encodes records as v9 datagrams of one exporter.
func (r *rig) router(from string, records []flow.Record) {
	r.t.Helper()
	source := r.sources[int(from[len(from)-1])%len(r.sources)]
	for _, data := range encode(r.t, exporter.Config{Protocol: exporter.NetFlow9, BootMS: r.nowMS() - 1e7}, records, r.nowMS()) {
		source.feed(udp.Packet{From: netip.AddrPortFrom(netip.MustParseAddr(from), 9999), Data: data})
	}
}

// Two routers on the path of the same flows, one where they enter the network
// and one where they leave: the graph is the same in every mode, and the
// counters are those of one router unless dedup is off.
func TestDedup(t *testing.T) {
	type sum struct{ flows, packets, bytes uint64 }
	run := func(mode string, direction uint8) (total sum, graph map[topology]bool) {
		synctest.Test(t, func(t *testing.T) {
			keys := t.TempDir() + "/keys"
			r := startRig(t, setup{workers: 2, keys: keys, config: func(c *Config) { c.Dedup.Mode = mode }})
			var records []flow.Record
			for i := range 60 {
				x := flow.Record{Src: addrOf(flowAddr(10, 0, 0, byte(i%20))), Dst: addrOf(flowAddr(10, 1, 0, byte(i%7))),
					SrcPort: uint16(40000 + i), DstPort: 443, Proto: 17, Packets: 2, Bytes: 100, StartMS: r.nowMS() - 2000, EndMS: r.nowMS() - 1000}
				if i%3 == 0 {
					x.Src, x.Dst, x.SrcPort, x.DstPort = x.Dst, x.Src, x.DstPort, x.SrcPort
				}
				records = append(records, x)
			}
			r.router("192.0.2.1", records)
			for i := range records {
				records[i].Direction = direction
			}
			r.router("192.0.2.2", records)
			r.stop()
			r.conserved()
			graph = make(map[topology]bool)
			for _, c := range paired(t, r.log.read(t).contacts) {
				x := topologyOf(c)
				x.local, x.remote = flow.Host{}, flow.Host{} // the keys differ
				graph[x] = true
				for _, n := range []flow.Counters{c.Out, c.In} {
					total.flows += uint64(n.Flows)
					total.packets += n.Packets
					total.bytes += n.Bytes
				}
			}
		})
		return total, graph
	}
	once, twice := sum{60, 120, 6000}, sum{120, 240, 12000}
	var first map[topology]bool
	f := func(mode string, direction uint8, want sum) {
		t.Helper()
		got, graph := run(mode, direction)
		if got != want {
			t.Errorf("%s, second router %d: got %+v, want %+v", mode, direction, got, want)
		}
		if first == nil {
			first = graph
		}
		if fmt.Sprint(graph) != fmt.Sprint(first) {
			t.Errorf("%s, second router %d: the graph is %v, want %v", mode, direction, graph, first)
		}
	}
	f(dedupOff, flow.Egress, twice)
	f(dedupIngress, flow.Egress, once)
	f(dedupIngress, flow.Ingress, twice)
	f(dedupFirstCome, flow.Egress, once)
	f(dedupFirstCome, flow.Ingress, once)
}

func addrOf(s string) flow.Addr { return flow.AddrFrom(netip.MustParseAddr(s)) }
