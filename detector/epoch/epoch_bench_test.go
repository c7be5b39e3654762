package epoch

import (
	"encoding/binary"
	"flag"
	"runtime/debug"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/traffic"
)

var benchHosts = flag.Int("hosts", 500_000, "hosts of the benchmark's graph; BotCloud's operator had 16000000")

// BenchmarkEpoch computes the epoch of an ISP's traffic, with its file-sharing swarms and a
// Kademlia botnet on a thousandth of the hosts: groups take more time than ranks there.
func BenchmarkEpoch(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(20)) // as in a detector
	v := benchView(b)
	var e *Epoch
	for b.Loop() {
		var err error
		e, err = Compute(Window{Slice: 1, View: v, End: func(flow.Slice) time.Time { return time.Time{} }}, DefaultConfig(), time.Now)
		if err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(len(e.Groups)), "groups")
	b.ReportMetric(float64(e.Hosts), "hosts")
	b.ReportMetric(float64(e.Links), "links")
	b.ReportMetric(e.Took["rank"].Seconds(), "rank-s")
	b.ReportMetric(e.Took["group"].Seconds(), "group-s")
}

func benchView(b *testing.B) *graph.View {
	background, err := traffic.Background("isp", *benchHosts)
	if err != nil {
		b.Fatal(err)
	}
	n, err := traffic.Generate(background.Infect(botnet.Kademlia, .001), 1)
	if err != nil {
		b.Fatal(err)
	}
	g, table := graph.New(graph.DefaultConfig()), contact.New(contact.Config{IPv4: 1 << 16})
	var contacts []flow.Contact
	flush := func() {
		contacts = table.Drain(contacts[:0], mixed{})
		for i, c := range contacts {
			if c.Remote.Less(&c.Local) {
				contacts[i] = c.Flip()
			}
		}
		g.Apply(1, contacts)
	}
	for r := range n.Records(traffic.Span{FromMS: 300_000, ToMS: 599_999}) {
		if table.Add([]flow.Record{r}, []flow.Slice{1}); table.Full() {
			flush()
		}
	}
	flush()
	return g.Freeze()
}

// mixed gives IPv4 hosts names that look like pseudonyms.
type mixed struct{}

func (mixed) Name(h *flow.Host, a *flow.Addr) {
	name := binary.BigEndian.Uint64(a[8:]) * 0x9e3779b97f4a7c15
	*h = flow.Host{Shard: flow.Shard(name >> 24)}
	binary.BigEndian.PutUint64(h.Pseudonym[:], name)
}
