package load

import (
	"fmt"
	"io"

	"github.com/flowhound/flowhound/testbench/report"
)

// Result is what was measured. Rates are per CPU-second.
type Result struct {
	Machine report.Machine `json:"machine"`

	// Nanoseconds of one thread per flow record, 24 records a packet (v5: 30),
	// and heap allocations per packet.
	DecodeV9     float64 `json:"decode_v9_ns_per_flow"`
	DecodeIPFIX  float64 `json:"decode_ipfix_ns_per_flow"`
	DecodeV5     float64 `json:"decode_v5_ns_per_flow"`
	DecodeAllocs float64 `json:"decode_allocs_per_packet"`

	// Millions of v9 records that one thread receives, decodes and collects
	// into contacts per second of its CPU time, by records a packet.
	Pipeline map[string]float64 `json:"pipeline_mflows_per_cpu_s"`
	// The same of packets that the kernel joined before it handed them over.
	Joined map[string]float64 `json:"pipeline_joined_mflows_per_cpu_s"`

	// Edge is what FlowHound and its fastest peer took of the traffic at an Internet edge, with
	// background scanning. Probes that FlowHound drops count as taken.
	Edge map[string]Receiver `json:"edge"`
	// Ordinary and Busy are what each collector that is there took of an ISP's
	// traffic, 24 v9 records a packet, by its name. Busy pairs of hosts have many
	// records a contact; ordinary ones have few.
	Ordinary map[string]Receiver `json:"ordinary"`
	Busy     map[string]Receiver `json:"busy"`

	Loss map[string]Loss `json:"loss,omitempty"` // by name
}

// Receiver is what one collector did with the traffic.
type Receiver struct {
	MFlows   float64 `json:"mflows_per_cpu_s"` // records taken per CPU-second of its processes
	Ratio    float64 `json:"ratio"`            // how many times more FlowHound took in the same turn
	Sent     uint64  `json:"flows_sent"`
	Taken    uint64  `json:"flows_taken"`        // of those, by its own account
	Contacts uint64  `json:"contacts,omitempty"` // that FlowHound made of them
}

func newResult() *Result {
	return &Result{
		Machine:  report.ThisMachine(),
		Pipeline: map[string]float64{}, Joined: map[string]float64{},
	}
}

// rows compares the result with its targets.
func (r Result) rows() []report.Row {
	const rates, mflows = "%.2f", " Mflows/CPU-s"
	decode := func(what string, ns, want float64) report.Row {
		x := report.AtLeast(what, 1e3/ns, want, "%.1f", mflows)
		x.Value += fmt.Sprintf(", %.1f ns/flow", ns)
		return x
	}
	rows := logRows("an Internet edge", r.Edge, map[string]float64{"nfcapd": 2})
	rows = append(rows, logRows("ordinary traffic", r.Ordinary, map[string]float64{"nfcapd": 1.3, "nfacctd": 10, "goflow2": 30})...)
	rows = append(rows, logRows("busy pairs of hosts", r.Busy, map[string]float64{"nfcapd": 1.8})...)
	rows = append(rows,
		decode("decode v9, 24 records a packet", r.DecodeV9, 40),
		decode("decode IPFIX, 24 records a packet", r.DecodeIPFIX, 40),
		decode("decode v5, 30 records a packet", r.DecodeV5, 200),
		report.AtMost("allocations of the decoder", r.DecodeAllocs, 0, "%.0f", " per packet"))
	for i, want := range []float64{8, 3.5, .85} {
		n := key(perPackets[i])
		x := report.AtLeast("receive + decode + contacts, "+n+" records a packet", r.Pipeline[n], want, rates, mflows)
		x.Value += fmt.Sprintf(", %.2f of joined packets", r.Joined[n])
		rows = append(rows, x)
	}
	return append(rows, lossRows(r.Loss)...)
}

// logRows compares what FlowHound took into its log with what its peers took.
func logRows(traffic string, all map[string]Receiver, targets map[string]float64) (rows []report.Row) {
	own, ok := all[ownName]
	if !ok {
		return nil
	}
	rows = append(rows, report.Row{What: fmt.Sprintf("into the log, %s, %.1f records a contact", traffic, float64(own.Taken)/float64(own.Contacts)),
		Value: fmt.Sprintf("%.2f Mflows/CPU-s", own.MFlows)})
	for _, p := range peers {
		peer, ok := all[p.name]
		if !ok {
			continue
		}
		x := report.AtLeast("… against "+p.name, peer.Ratio, targets[p.name], "%.2f", " ×")
		x.Value += fmt.Sprintf(", which took %.2f Mflows/CPU-s", peer.MFlows)
		if peer.Taken < peer.Sent {
			x.Value += fmt.Sprintf(" and lost %.1f %%", 100*float64(peer.Sent-peer.Taken)/float64(peer.Sent))
		}
		rows = append(rows, x)
	}
	return rows
}

// WriteTable writes the figures beside their targets, for a person.
func (r Result) WriteTable(w io.Writer) error {
	return report.Write(w, r.rows(), r.Machine.String()+"; all rates per CPU-second")
}
