package collector

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/quality"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// The interfaces of a router.
const uplink, access = 1, 10

// startEdge starts a collector with customers and the exporter "edge", and returns a function that
// changes the exporter's settings by a reload.
func startEdge(t *testing.T) (*rig, func(change func(*exporters.Config))) {
	r := startRig(t, setup{config: func(c *Config) {
		c.Customers = []config.Prefix{{Prefix: netip.MustParsePrefix("100.64.0.0/10")}}
		c.Exporters = []exporters.Config{anExporter("edge", "192.0.2.1/32")}
	}})
	return r, func(change func(*exporters.Config)) {
		cfg := r.cfg
		cfg.Exporters = slices.Clone(cfg.Exporters)
		change(&cfg.Exporters[0])
		if err := r.Reload(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
	}
}

// pageViews returns both directions of 200 connections, with the flags of the client and of the server.
func (r *rig) pageViews(client, server uint8) (records []flow.Record) {
	for i := range byte(200) {
		request := flow.Record{
			Src: addrOf(flowAddr(100, 64, 0, i)), Dst: addrOf(flowAddr(198, 51, 100, i)), SrcPort: 40000, DstPort: 443, Proto: 6,
			TCPFlags: client, Packets: 12, Bytes: 1351, InIf: access, StartMS: r.nowMS() - 2000, EndMS: r.nowMS() - 1000,
		}
		reply := request
		reply.Src, reply.Dst = request.Dst, request.Src
		reply.SrcPort, reply.DstPort = request.DstPort, request.SrcPort
		reply.TCPFlags = server
		reply.InIf = uplink
		records = append(records, request, reply)
	}
	return records
}

// A weakness is advice and raises the metric, until a setting accepts it.
func TestWeaknessIsReported(t *testing.T) {
	f := func(kind string, flags quality.Flags, client, server uint8) {
		t.Run(kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, set := startEdge(t)
				defer r.stop()
				r.router("192.0.2.1", r.pageViews(client, server))
				s := r.Exporters()[0]
				if s.TCPFlags != flags || len(s.Weaknesses) != 1 || s.Advice != s.Weaknesses[0].String() || r.metric("exporter_weakness", kind) != 1 {
					t.Fatalf("got %+v, want the weakness as advice and in the metric", s)
				}
				set(func(c *exporters.Config) { c.TCPFlags = flags })
				s = r.Exporters()[0]
				if s.Advice != "" || !slices.Contains(s.Notes, s.Weaknesses[0].String()) || r.metric("exporter_weakness", kind) != 0 {
					t.Errorf("accepted: got %+v, want only a note", s)
				}
				set(func(c *exporters.Config) { c.TCPFlags = quality.AllFlags })
				if s = r.Exporters()[0]; s.TCPFlags != quality.AllFlags || len(s.Weaknesses) > 0 {
					t.Errorf("overridden: got %+v, want no weakness", s)
				}
			})
		})
	}
	f("first_packet_tcp_flags", quality.FirstFlags, flow.TCPSyn, flow.TCPSyn|flow.TCPAck)
	f("no_tcp_flags", quality.NoFlags, 0, 0)
}

// 40 SYNs with a customer's source address arrive from the Internet.
func TestSpoofedFromUplink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const whole = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin
		r, set := startEdge(t)
		spoofed := func(victim string) (records []flow.Record) {
			for i := range byte(40) {
				records = append(records, flow.Record{
					Src: addrOf(victim), Dst: addrOf(flowAddr(100, 64, 9, i)), SrcPort: 40000, DstPort: 23, Proto: 6,
					TCPFlags: flow.TCPSyn, Packets: 1, Bytes: 40, InIf: uplink, StartMS: r.nowMS() - 1000, EndMS: r.nowMS() - 1000,
				})
			}
			return records
		}
		r.router("192.0.2.1", r.pageViews(whole, whole))
		if s := r.Exporters()[0]; !slices.Equal(s.ProposedUplinks, []uint32{uplink}) || s.Advice != "" || !strings.Contains(s.Notes[0], "uplinks: [1]") {
			t.Errorf("got %+v, want a note that proposes interface 1", s)
		}
		r.router("192.0.2.1", spoofed("100.64.1.1"))
		if s := r.Exporters()[0]; !strings.Contains(s.Advice, "uplinks: [1]") || r.metric("exporter_weakness", "spoofed_sources") != 1 {
			t.Errorf("spoofed: got %+v, want advice that proposes interface 1", s)
		}

		set(func(c *exporters.Config) { c.Uplinks = []uint32{uplink} })
		r.router("192.0.2.1", slices.Concat(spoofed("100.64.1.2"), r.pageViews(whole, whole)))
		if s := r.Exporters()[0]; s.Spoofed != 40 || s.Advice != "" || r.metric("records_filtered_total", "spoofed") != 40 {
			t.Errorf("with uplinks: got %+v, want 40 records dropped", s)
		}
		r.stop()
		r.conserved()
		victim := r.host("100.64.1.2")
		if slices.ContainsFunc(r.log.read(t).contacts, func(c flow.Contact) bool { return c.Local == victim || c.Remote == victim }) {
			t.Error("a spoofed record reached the log")
		}
	})
}

func TestQualitySettingsAreChecked(t *testing.T) {
	for want, change := range map[string]func(*exporters.Config){
		`exporters[0].tcp_flags: "last"`:  func(c *exporters.Config) { c.TCPFlags = "last" },
		`exporters[0].icmp_types: "some"`: func(c *exporters.Config) { c.ICMPTypes = "some" },
		`exporters[0].directions: "up"`:   func(c *exporters.Config) { c.Directions = "up" },
		`exporters[0].uplinks: 0`:         func(c *exporters.Config) { c.Uplinks = []uint32{3, 0} },
	} {
		cfg := DefaultConfig()
		cfg.Exporters = []exporters.Config{anExporter("edge", "192.0.2.1/32")}
		change(&cfg.Exporters[0])
		if err := cfg.Validate(); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
