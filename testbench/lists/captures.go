package lists

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// TruthFile names the captures of a directory and who was infected in them. It has tab-separated
// columns, which its first line names: file, address (or a network) and label (a family, or harmless).
const TruthFile = "truth.tsv"

const harmless = "harmless"

// truth is a line of the [TruthFile].
type truth struct {
	file, label string
	hosts       netip.Prefix
}

func readTruth(dir string) (all []truth, err error) {
	path := filepath.Join(dir, TruthFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	lines := strings.Split(strings.TrimRight(string(text), "\n"), "\n")
	columns := strings.Split(lines[0], "\t")
	file, address, label := slices.Index(columns, "file"), slices.Index(columns, "address"), slices.Index(columns, "label")
	if min(file, address, label) < 0 || len(lines) == 1 {
		return nil, fmt.Errorf("%s: want the columns file, address and label, and a line for each host", path)
	}
	for i, line := range lines[1:] {
		fields := strings.Split(line, "\t")
		if len(fields) <= max(file, address, label) {
			return nil, fmt.Errorf("%s:%d: %d columns, want %d", path, i+2, len(fields), len(columns))
		}
		hosts, err := netip.ParsePrefix(fields[address])
		if a, bad := netip.ParseAddr(fields[address]); bad == nil {
			hosts, err = netip.PrefixFrom(a, a.BitLen()), nil
		}
		if err != nil || !hosts.IsSingleIP() && fields[label] != harmless {
			return nil, fmt.Errorf("%s:%d: address %q: want an address, or a network that is harmless", path, i+2, fields[address])
		}
		all = append(all, truth{fields[file], fields[label], hosts})
	}
	return all, nil
}

// network is the first day of all captures, as the subscribers of one operator.
type network struct {
	hosts   []*watched // the nth has subscriber.Address(n)
	records []flow.Record
	feed    []seeds.Entry
}

// watched is a host whose truth is known.
type watched struct {
	name, label  string
	address      flow.Addr
	single       bool     // the truth names it, and not only its network
	fromMS, toMS int64    // of the first and the last packet that it sent
	sent         int      // records
	donor        *watched // the benign computer whose traffic is mixed into an infected host's
	records      []int    // all that it is an end of, by their place in the network's
}

func (w *watched) days() float64 {
	return float64(w.toMS-w.fromMS) / float64(24*time.Hour.Milliseconds())
}

// readNetwork reads the captures of a directory with a [TruthFile].
func readNetwork(dir string) (*network, error) {
	all, err := readTruth(dir)
	if err != nil {
		return nil, err
	}
	// Of a file's lines the most specific one counts.
	slices.SortStableFunc(all, func(a, b truth) int { return cmp.Or(cmp.Compare(a.file, b.file), b.hosts.Bits()-a.hosts.Bits()) })
	n := new(network)
	for len(all) > 0 {
		same := 1
		for same < len(all) && all[same].file == all[0].file {
			same++
		}
		records, err := readRecords(filepath.Join(dir, all[0].file))
		if err != nil {
			return nil, err
		}
		n.add(all[:same], records)
		all = all[same:]
	}
	if len(n.hosts) > subscriber.Addresses {
		return nil, fmt.Errorf("%s: %d watched hosts do not fit into %s", dir, len(n.hosts), subscriber.Network)
	}
	return n, nil
}

func readRecords(path string) (all []flow.Record, err error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	f, err := flowfile.New(in, path)
	if err != nil {
		return nil, err
	}
	err = f.Read(func(records []flow.Record) error { all = append(all, records...); return nil })
	return all, err
}

// add adds the first day of a capture, moved to the day that is measured.
func (n *network) add(truths []truth, records []flow.Record) {
	known := map[flow.Addr]*watched{}
	host := func(a flow.Addr) *watched {
		w, seen := known[a]
		if i := slices.IndexFunc(truths, func(t truth) bool { return t.hosts.Contains(a.NetIP()) }); !seen && i >= 0 {
			name, _, _ := strings.Cut(filepath.Base(truths[i].file), ".")
			w = &watched{
				name: name + " " + a.NetIP().String(), label: truths[i].label, single: truths[i].hosts.IsSingleIP(),
				address: flow.AddrFrom(subscriber.Address(len(n.hosts))), fromMS: math.MaxInt64,
			}
			n.hosts, known[a] = append(n.hosts, w), w
		}
		return w
	}
	records = slices.DeleteFunc(records, func(r flow.Record) bool {
		from, to := host(r.Src) != nil, host(r.Dst) != nil
		return !(from && isPublic(r.Dst) || to && isPublic(r.Src))
	})
	if len(records) == 0 {
		return
	}
	first := slices.MinFunc(records, func(a, b flow.Record) int { return cmp.Compare(a.StartMS, b.StartMS) })
	for _, r := range records {
		if !moveToDay(&r, begin.UnixMilli()-first.StartMS) {
			continue
		}
		if w := known[r.Dst]; w != nil {
			r.Dst, w.records = w.address, append(w.records, len(n.records))
		}
		if w := known[r.Src]; w != nil {
			r.Src, w.records = w.address, append(w.records, len(n.records))
			w.fromMS, w.toMS, w.sent = min(w.fromMS, r.StartMS), max(w.toMS, r.EndMS), w.sent+1
		}
		n.records = append(n.records, r)
	}
}

// isPublic reports whether packets to an address pass an operator's router.
func isPublic(a flow.Addr) bool {
	ip := a.NetIP()
	return ip.IsGlobalUnicast() && !ip.IsPrivate() && !subscriber.Network.Contains(ip)
}

// moveToDay shifts a record, cuts what is beyond the day, and reports whether some is left.
func moveToDay(r *flow.Record, shiftMS int64) bool {
	r.StartMS, r.EndMS = r.StartMS+shiftMS, r.EndMS+shiftMS
	endMS := end.UnixMilli()
	if r.StartMS < endMS && r.EndMS > endMS {
		share := float64(endMS-r.StartMS) / float64(r.EndMS-r.StartMS)
		packets := uint64(math.Ceil(share * float64(r.Packets)))
		r.Packets, r.Bytes = packets, r.Bytes*packets/max(1, r.Packets)
		r.EndMS, r.TCPFlags = endMS, r.TCPFlags&^(flow.TCPFin|flow.TCPRst)
	}
	return r.StartMS < endMS
}

// computers returns the benign hosts that somebody browses with: those that were watched for 3 hours
// or more, sent 1,000 flows and connected to 100 servers.
func (n *network) computers() (all []*watched) {
	for _, w := range n.hosts {
		servers := map[flow.Addr]bool{}
		for _, i := range w.records {
			if r := &n.records[i]; r.Src == w.address && r.Direction == flow.FromCaller {
				servers[r.Dst] = true
			}
		}
		if w.label == harmless && w.single && w.days() >= 3.0/24 && w.sent >= 1000 && len(servers) >= 100 {
			all = append(all, w)
		}
	}
	return all
}

// mixed returns the traffic of a benign computer for each infected address; the computers take turns.
// Each copy has peers of its own, or the copies would be a group of hosts that do the same.
func (n *network) mixed() (records []flow.Record) {
	computers, copies := n.computers(), 0
	for _, w := range n.hosts {
		if w.label == harmless || len(computers) == 0 {
			continue
		}
		computer := computers[copies%len(computers)]
		w.donor, copies = computer, copies+1
		for _, i := range computer.records {
			r := n.records[i]
			own, peer := &r.Src, &r.Dst
			if r.Dst == computer.address {
				own, peer = peer, own
			}
			*own = w.address
			peer[14] += byte(copies)
			records = append(records, r)
		}
	}
	return records
}
