package lists

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// RealCampaign is what FlowHound made of the bots of one real botnet, of which a third is known.
type RealCampaign struct {
	Known, Quiet int // bots
	// HasC2 says that a case which alerts has a C2 server as a candidate. The other counts are of these cases.
	HasC2         bool
	Found, Benign int // quiet bots, and other customers
	// Others are the servers that are not labelled as C2 servers, and OtherCandidates those that are candidates.
	Others, OtherCandidates int
}

// leastKnown is the number of known bots that the search for shared servers needs.
const leastKnown = 3

// campaignTruth has the labels of one campaign.
type campaignTruth struct {
	Bots []netip.Addr `json:"bots"`
	C2   []netip.Addr `json:"c2"`
}

// WithCampaign adds the flows of a real campaign and of generated households to the network of CTU-13's campus.
// dir has them as NAME.csv.xz, and their labels in truth.json. With quiet, the bots that are not known keep only
// their flows with the C2 servers.
func (n *Perfect) WithCampaign(dir, name string, quiet bool) (RealCampaign, error) {
	all, err := readCampaignTruths(dir)
	if err != nil {
		return RealCampaign{}, err
	}
	labels := all[name]
	if len(labels.Bots) < leastKnown {
		return RealCampaign{}, fmt.Errorf("%s: want three bots of %q", dir, name)
	}
	records, err := readRecords(filepath.Join(dir, name+".csv.xz"))
	if err != nil {
		return RealCampaign{}, err
	}
	rng := rand.New(rand.NewPCG(1, 1))
	rng.Shuffle(len(labels.Bots), func(i, j int) { labels.Bots[i], labels.Bots[j] = labels.Bots[j], labels.Bots[i] })
	known := labels.known()
	if quiet {
		records = slices.DeleteFunc(records, func(r flow.Record) bool { return has(&r, labels.Bots[known:]) && !has(&r, labels.C2) })
	}
	records = append(records, browsingHouseholds(rng)...)
	delay(records, n.records[0].StartMS)
	var list []seeds.Entry
	for _, a := range labels.Bots[:known] {
		list = append(list, seeds.Entry{Prefix: netip.PrefixFrom(a, a.BitLen()), Role: wire.Infected})
	}
	cfg := replay.Config{Customers: n.customers, Feeds: seeds.Lists{"known": list}}
	replayed, err := replay.Run(cfg, func(add func([]flow.Record) error) error { return add(append(records, n.records...)) })
	if err != nil {
		return RealCampaign{}, err
	}
	said, err := truth.Analyse(replayed.Window, truth.Replayed)
	if err != nil {
		return RealCampaign{}, err
	}
	return labels.judge(said.Cases, known), nil
}

// readCampaignTruths returns the labels of the campaigns of a folder, by name.
func readCampaignTruths(dir string) (all map[string]campaignTruth, err error) {
	path := filepath.Join(dir, "truth.json")
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &all); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

// known returns how many of the bots the operator knows: a third, but enough for a search.
func (t campaignTruth) known() int {
	third := (len(t.Bots) + 2) / 3
	return min(max(leastKnown, third), len(t.Bots))
}

// delay moves records to a later time.
func delay(records []flow.Record, ms int64) {
	for i := range records {
		records[i].StartMS += ms
		records[i].EndMS += ms
	}
}

// has reports whether one end of a record is among some hosts.
func has(r *flow.Record, hosts []netip.Addr) bool {
	return slices.Contains(hosts, r.Src.NetIP()) || slices.Contains(hosts, r.Dst.NetIP())
}

// browsingHouseholds returns two hours of browsing, with times from 0. Three known bots cannot stand out among the few
// hundred hosts of the campus.
func browsingHouseholds(rng *rand.Rand) (records []flow.Record) {
	const count, visits, sites, tcp = 5000, 10, 5000, 6
	for i := range count * visits {
		site := int(math.Pow(sites, rng.Float64()))
		r := flow.Record{SrcPort: uint16(30_000 + i%30_000), DstPort: 443, Proto: tcp, Packets: 30, Bytes: 3600, Sampling: 1}
		r.Src = flow.AddrFrom(netip.AddrFrom4([4]byte{147, 32, byte(100 + i/visits/250), byte(1 + i/visits%250)}))
		r.Dst = flow.AddrFrom(netip.AddrFrom4([4]byte{23, 1, byte(site / 250), byte(1 + site%250)}))
		r.TCPFlags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin
		r.StartMS = rng.Int64N(7_000_000)
		r.EndMS = r.StartMS + 1000
		r.Direction = flow.FromCaller
		reply := r
		reply.Src, reply.Dst, reply.SrcPort, reply.DstPort = r.Dst, r.Src, r.DstPort, r.SrcPort
		reply.Packets, reply.Bytes, reply.Direction = 40, 52_000, flow.ToCaller
		records = append(records, r, reply)
	}
	return records
}

// judge weighs the cases of a network in which the first bots are known.
func (t campaignTruth) judge(cases []truth.Case, known int) RealCampaign {
	r := RealCampaign{Known: known, Quiet: len(t.Bots) - known}
	for _, c := range cases {
		isCandidate := func(a netip.Addr) bool {
			class, isServer := c.Servers[a]
			return isServer && class == group.Candidate
		}
		if !c.Alerts() || !slices.ContainsFunc(t.C2, isCandidate) {
			continue
		}
		r.HasC2 = true
		for _, a := range c.Hosts {
			_, isServer := c.Servers[a]
			switch {
			case slices.Contains(t.C2, a), slices.Contains(t.Bots[:known], a):
			case slices.Contains(t.Bots, a):
				r.Found++
			case !isServer:
				r.Benign++
			case isCandidate(a):
				r.Others++
				r.OtherCandidates++
			default:
				r.Others++
			}
		}
	}
	return r
}
