package files

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// infected are the flow records of a small network with a botnet: of each call, and
// behind it of its answer.
func infected(t *testing.T) []flow.Record {
	t.Helper()
	cfg, err := traffic.Background("isp", 3000)
	if err != nil {
		t.Fatal(err)
	}
	n, err := traffic.Generate(cfg.Infect(botnet.Kademlia, 0.02), 7)
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now().UnixMilli()
	return slices.Collect(n.Records(traffic.Span{FromMS: now - 60_000, ToMS: now}))
}

// searched is a group that one of detect's searches found.
type searched struct {
	level finding.Level
	hosts []string
}

// differences counts the hosts that are in only one of two groups.
func (g searched) differences(other searched) int {
	both := 0
	for _, h := range g.hosts {
		if slices.Contains(other.hosts, h) {
			both++
		}
	}
	return len(g.hosts) + len(other.hosts) - 2*both
}

// groupsOf returns the groups that detect's searches find in a file, the smallest first. It says nothing else
// but said, and weaknesses. Rules are left out: they need TCP flags, which not all formats have.
func groupsOf(t *testing.T, path, said string) (groups []searched) {
	t.Helper()
	var out, log strings.Builder
	code := cli.Run(t.Context(), newRoot(), []string{"detect", path, "--output", "json"}, nil, &out, &log)
	if faults, _, _ := strings.Cut(log.String(), "warning: "); code != 0 || faults != said {
		t.Fatalf("%s: exit status %d, %s", path, code, log.String())
	}
	var found struct {
		Groups []struct {
			Key     string
			Level   finding.Level
			Members []any
		}
	}
	d := json.NewDecoder(strings.NewReader(out.String()))
	d.UseNumber()
	if err := d.Decode(&found); err != nil {
		t.Fatal(err)
	}
	for _, g := range found.Groups {
		if g.Key != "" {
			continue
		}
		group := searched{level: g.Level}
		for _, m := range g.Members {
			if id, ok := m.(json.Number); ok { // of an edge list, whose ids are addresses here
				n, _ := id.Int64()
				m = netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, uint32(n))))
			}
			group.hosts = append(group.hosts, fmt.Sprint(m))
		}
		groups = append(groups, group)
	}
	slices.SortFunc(groups, func(a, b searched) int { return len(a.hosts) - len(b.hosts) })
	return groups
}

// The same traffic has the same groups, whoever wrote it down: as packets, as real
// programs export and list it, and in the columns that Zeek and Argus document.
func TestGroupsOfAllFormats(t *testing.T) {
	records := infected(t)
	dir := t.TempDir()
	packets := filepath.Join(dir, "traffic.pcap")
	if _, err := exporter.WriteTraffic(packets, records, 1); err != nil {
		t.Fatal(err)
	}
	want := groupsOf(t, packets, "")
	if len(want) != 2 || len(want[0].hosts) != 60 {
		t.Fatalf("got %v in the packets, want the 60 bots and a swarm of file sharers", want)
	}
	bots, swarm := want[0], want[1]
	sameGroups := func(path string) []searched {
		t.Helper()
		got := groupsOf(t, path, "")
		// TCP flags decide which links are probes, and a single link decides about a host at a swarm's rim.
		if len(got) != 2 || got[0].differences(bots) > 0 || got[1].differences(swarm) > 1 {
			t.Fatalf("%s: got groups\n%v\nwant\n%v", path, got, want)
		}
		return got
	}
	f := func(name, content string) []searched {
		t.Helper()
		return sameGroups(writeFile(t, name, content))
	}
	// The capture has one packet of each flow. Only the logs show that the swarm transfers files.
	withVolumes := func(name, content string) {
		t.Helper()
		if got := f(name, content); got[0].level != finding.Likely || got[1].level != finding.Harmless {
			t.Errorf("%s: the bots are %q and the swarm %q", name, got[0].level, got[1].level)
		}
	}
	zeek, zeekJSON, argus, edges := written(records)
	links := filepath.Join(dir, "links.txt")
	if err := os.WriteFile(links, []byte(edges), 0o600); err != nil {
		t.Fatal(err)
	}
	// Without services two of the 60 bots may look like others.
	if got := groupsOf(t, links, noPorts+"\n"); len(got) != 1 || got[0].differences(bots) > 2 {
		t.Errorf("%s: got groups\n%v\nwant\n%v", links, got, bots)
	}
	withVolumes("conn.log", zeek)
	withVolumes("conn.json", zeekJSON)
	withVolumes("a.binetflow", argus)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(zeek))
	_ = w.Close()
	withVolumes("conn.log.gz", packed.String())
	export := softflowdExport(t, packets, len(records))
	f("softflowd.ipfix", string(export))
	stored := nfcapdFiles(t, export)
	sameGroups(stored)
	f("nfdump.csv", nfdumpListing(t, stored, len(records)))
}

// written returns the records as Zeek, Argus and edge lists have them, with a line for
// each call and its answer.
func written(records []flow.Record) (zeek, zeekJSON, argus, edges string) {
	var z, j, a, e strings.Builder
	z.WriteString("#separator \\x09\n#fields\tts\tuid\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tservice\tduration\t" +
		"orig_bytes\tresp_bytes\tconn_state\tlocal_orig\tlocal_resp\tmissed_bytes\thistory\torig_pkts\torig_ip_bytes\tresp_pkts\tresp_ip_bytes\ttunnel_parents\n")
	a.WriteString("StartTime,Dur,Proto,SrcAddr,Sport,Dir,DstAddr,Dport,State,sTos,dTos,TotPkts,TotBytes,SrcBytes,Label\n")
	for i := 0; i < len(records); i++ {
		r, answer := records[i], flow.Record{}
		if i+1 < len(records) && records[i+1].Src == r.Dst && records[i+1].Dst == r.Src && records[i+1].DstPort == r.SrcPort {
			i++
			answer = records[i]
		}
		src, dst, proto := r.Src.NetIP(), r.Dst.NetIP(), map[uint8]string{6: "tcp", 17: "udp"}[r.Proto]
		begin, took := time.UnixMilli(r.StartMS).UTC(), float64(r.EndMS-r.StartMS)/1000
		seconds := float64(r.StartMS) / 1000
		fmt.Fprintf(&z, "%f\tCx\t%v\t%d\t%v\t%d\t%s\t-\t%f\t0\t0\tSF\t-\t-\t0\tDd\t%d\t%d\t%d\t%d\t(empty)\n",
			seconds, src, r.SrcPort, dst, r.DstPort, proto, took, r.Packets, r.Bytes, answer.Packets, answer.Bytes)
		fmt.Fprintf(&j, `{"ts":%f,"uid":"Cx","id.orig_h":"%v","id.orig_p":%d,"id.resp_h":"%v","id.resp_p":%d,"proto":"%s","tunnel_parents":["a,}","b"],"orig_ip_bytes":%d,"resp_ip_bytes":%d}`+"\n",
			seconds, src, r.SrcPort, dst, r.DstPort, proto, r.Bytes, answer.Bytes)
		fmt.Fprintf(&a, "%s,%f,%s,%v,%d,  <->,%v,%d,CON,0,0,%d,%d,%d,flow=Background\n",
			begin.Format("2006/01/02 15:04:05.000000"), took, proto, src, r.SrcPort, dst, r.DstPort, r.Packets+answer.Packets, r.Bytes+answer.Bytes, r.Bytes)
		fmt.Fprintln(&e, binary.BigEndian.Uint32(r.Src[12:]), binary.BigEndian.Uint32(r.Dst[12:]))
		if answer.Packets > 0 {
			fmt.Fprintln(&e, binary.BigEndian.Uint32(r.Dst[12:]), binary.BigEndian.Uint32(r.Src[12:]))
		}
	}
	return z.String(), j.String(), a.String(), e.String()
}

// A file that many processors share gives the same bytes as one that a single one reads.
func TestDetectOnAllProcessors(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	file := []byte("StartTime,Dur,Proto,SrcAddr,Sport,Dir,DstAddr,Dport,State,sTos,dTos,TotPkts,TotBytes,SrcBytes,Label\n")
	for i := range 1 << 15 {
		from, to := rng.IntN(200), rng.IntN(200) // most pairs recur, in either direction
		at := time.UnixMilli(1_790_000_000_000 + int64(i)*1000).UTC().Format("2006/01/02 15:04:05.000000")
		file = fmt.Appendf(file, "%s,%d,%s,10.0.0.%d,%d,%s,10.0.1.%d,%d,CON,0,0,%d,%d,%d,\n", at, rng.IntN(90), []string{"tcp", "udp"}[i%2],
			from, 1024+rng.IntN(9), []string{"<->", " ->", "<?>"}[rng.IntN(3)], to, []int{53, 443, 6881}[rng.IntN(3)], 2+rng.IntN(9), 2000, 1000)
	}
	path := filepath.Join(t.TempDir(), "flows.binetflow")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	var first []byte
	for _, processors := range []int{1, 2, 5} {
		runtime.GOMAXPROCS(processors)
		var out, said bytes.Buffer
		if code := cli.Run(t.Context(), newRoot(), []string{"detect", path, "--output", "json"}, nil, &out, &said); code != 0 {
			t.Fatalf("%d processors: exit %d: %s", processors, code, said.String())
		}
		if first == nil {
			first = out.Bytes()
		}
		if !bytes.Equal(out.Bytes(), first) || len(first) < 10_000 {
			t.Errorf("%d processors: %d bytes, want the %d of one: %.300s", processors, out.Len(), len(first), out.String())
		}
	}
}
