package lists

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// TruthFile names the captures of a directory and who was infected in them. It has tab-separated
// columns, which its first line names: file, address (or a network) and label (a family, or harmless).
const TruthFile = truth.Table

const harmless = truth.Harmless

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
	captures, err := truth.Read(filepath.Join(dir, TruthFile))
	if err != nil {
		return nil, err
	}
	n := new(network)
	for _, file := range slices.Sorted(maps.Keys(captures)) {
		records, err := readRecords(filepath.Join(dir, file))
		if err != nil {
			return nil, err
		}
		name, _, _ := strings.Cut(filepath.Base(file), ".")
		n.add(name, captures[file], records)
	}
	if len(n.hosts) > subscriber.Addresses {
		return nil, fmt.Errorf("%s: %d watched hosts do not fit into %s", dir, len(n.hosts), subscriber.Network)
	}
	return n, nil
}

func readRecords(path string) (all []flow.Record, err error) {
	err = truth.ReadFlows(path, func(r *flow.Record) { all = append(all, *r) })
	return all, err
}

// add adds the first day of a capture, moved to the day that is measured.
func (n *network) add(name string, t *truth.Truth, records []flow.Record) {
	known := map[flow.Addr]*watched{}
	host := func(a flow.Addr) *watched {
		if w, seen := known[a]; seen {
			return w
		}
		label := t.Of(a.NetIP())
		if label.Class == truth.Unknown {
			return nil
		}
		w := &watched{
			name: name + " " + a.NetIP().String(), label: label.Name, single: t.Names(a.NetIP()),
			address: flow.AddrFrom(subscriber.Address(len(n.hosts))), fromMS: math.MaxInt64,
		}
		n.hosts = append(n.hosts, w)
		known[a] = w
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
