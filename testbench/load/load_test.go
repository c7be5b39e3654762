package load

import (
	"context"
	"fmt"
	"math"
	"net/netip"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// TestMain lets the test program be the receiver in a process of its own.
func TestMain(m *testing.M) {
	if len(os.Args) == 4 && os.Args[1] == "receive" {
		ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer cancel()
		if err := Receive(ctx, os.Args[2], os.Args[3], os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// TestRun measures on a tiny scale: every figure is there and positive, whatever it is,
// and FlowHound's log has every record that was sent.
func TestRun(t *testing.T) {
	if testing.Short() {
		t.Skip("loads a collector for some seconds")
	}
	c := DefaultConfig()
	c.Repetitions, c.Packets, c.Hosts, c.Dir = 1, 256, 2000, t.TempDir()
	c.Self, c.Peers, c.Loss = []string{os.Args[0], "receive"}, false, 200*time.Millisecond
	r, err := Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	positive := func(name string, v float64) {
		if v <= 0 || math.IsInf(v, 0) {
			t.Errorf("%s: got %v, want a positive number", name, v)
		}
	}
	positive("decode v9", r.DecodeV9)
	positive("decode IPFIX", r.DecodeIPFIX)
	positive("decode v5", r.DecodeV5)
	for _, n := range []string{"24", "5", "1"} {
		positive("pipeline "+n, r.Pipeline[n])
	}
	for name, x := range map[string]Receiver{"edge": r.Edge[ownName], "ordinary": r.Ordinary[ownName], "busy": r.Busy[ownName]} {
		positive(name, x.MFlows)
		if x.Taken != x.Sent || x.Contacts == 0 || x.Contacts > x.Taken {
			t.Errorf("%s: %d of %d flows taken, in %d contacts", name, x.Taken, x.Sent, x.Contacts)
		}
	}
	if l := r.Loss[ownName]; l.Sent == 0 || l.Taken+24*l.Dropped < l.Sent {
		t.Errorf("of %d flows %d were taken and %d packets dropped", l.Sent, l.Taken, l.Dropped)
	}
	var table strings.Builder
	if err := r.WriteTable(&table); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"into the log, ordinary traffic", "decode IPFIX", "lost by flowhound"} {
		if !strings.Contains(table.String(), want) {
			t.Errorf("no %q in the table\n%s", want, &table)
		}
	}
}

// TestCompare: a peer's ratio is that of its turns with FlowHound, and the table has it.
func TestCompare(t *testing.T) {
	all := map[string]Receiver{ownName: {MFlows: 3, Taken: 34, Contacts: 10}, "nfcapd": {MFlows: 2, Ratio: 1.5, Sent: 100, Taken: 90}}
	rows := logRows("traffic", all, map[string]float64{"nfcapd": 1.3})
	if len(rows) != 2 || !strings.Contains(rows[0].What, "3.4 records a contact") || rows[1].Met != "yes" ||
		!strings.Contains(rows[1].Value, "1.50 ×") || !strings.Contains(rows[1].Value, "lost 10.0 %") {
		t.Errorf("got %+v", rows)
	}
	turns := []Receiver{{Ratio: 1.1}, {Ratio: 1.9}, {Ratio: 1.2}}
	if got := median(turns).Ratio; got != 1.2 {
		t.Errorf("median ratio: got %v, want 1.2", got)
	}
}

// TestEncode compares what the decoder makes of the packets with the records
// that they were made of.
func TestEncode(t *testing.T) {
	const nowMS = 1_700_000_000_123
	records, err := drawRecords(2000, 3, 240)
	if err != nil {
		t.Fatal(err)
	}
	records = records[:240]
	for _, protocol := range []exporter.Protocol{exporter.NetFlow9, exporter.IPFIX, exporter.NetFlow5} {
		for _, n := range perPackets {
			p, err := encode(protocol, records, n, nowMS)
			if err != nil {
				t.Fatal(err)
			}
			d := decode.New(decode.Config{})
			from := netip.MustParseAddr("192.0.2.1")
			if p.template != nil {
				d.Decode(nil, from, p.template, nowMS)
			}
			var got []flow.Record
			for _, b := range p.data {
				if len(b) > 1508 {
					t.Fatalf("%s: a packet of %d bytes", protocol, len(b))
				}
				got = d.Decode(got, from, b, nowMS)
			}
			for i, g := range got {
				want := records[i]
				want.StartMS += nowMS - 60_000
				want.EndMS += nowMS - 60_000
				if g.Src != want.Src || g.Dst != want.Dst || g.SrcPort != want.SrcPort || g.DstPort != want.DstPort ||
					g.Packets != want.Packets || g.Bytes != want.Bytes || g.Proto != want.Proto || g.TCPFlags != want.TCPFlags ||
					g.StartMS != want.StartMS || g.EndMS != want.EndMS || g.InIf != want.InIf || g.OutIf != want.OutIf {
					t.Fatalf("%s, %d a packet, record %d: got %+v, want %+v", protocol, n, i, g, want)
				}
			}
			if want := len(records) / n * n; len(got) != want {
				t.Errorf("%s, %d a packet: %d records, want %d", protocol, n, len(got), want)
			}
		}
	}
}

// TestMove decodes packets before and after their hosts were moved.
func TestMove(t *testing.T) {
	const nowMS = 1_700_000_000_000
	records, err := drawRecords(2000, 3, 48)
	if err != nil {
		t.Fatal(err)
	}
	p, err := encode(exporter.NetFlow9, records[:48], 24, nowMS)
	if err != nil {
		t.Fatal(err)
	}
	p.move(5)
	d := decode.New(decode.Config{})
	d.Decode(nil, netip.MustParseAddr("192.0.2.1"), p.template, nowMS)
	for i, b := range p.data {
		for k, r := range d.Decode(nil, netip.MustParseAddr("192.0.2.1"), b, nowMS) {
			want := records[24*i+k]
			want.Src[13] ^= 5
			want.Dst[13] ^= 5
			if r.Src != want.Src || r.Dst != want.Dst || r.Bytes != want.Bytes {
				t.Fatalf("packet %d record %d: got %v, want %v", i, k, r, want)
			}
		}
	}
}

func TestMedian(t *testing.T) {
	if got := middle([]float64{3, 1, 2, 9}); got != 2 {
		t.Errorf("median of 3 1 2 9: got %v, want 2", got)
	}
}
