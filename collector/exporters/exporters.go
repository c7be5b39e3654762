// Package exporters knows the routers: whose packets are accepted, what the
// configuration says about each, and what became of the packets that they sent.
package exporters

import (
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/quality"
	"github.com/flowhound/flowhound/internal/config"
)

// Config is one exporter, or a group that needs no telling apart.
type Config struct {
	// Name identifies the exporter in metrics and tables: 1 to 64 letters, digits, dots, dashes
	// and underscores.
	Name string `yaml:"name"`
	// From lists the exporter's source IP addresses or prefixes. If several exporters match a
	// packet, the longest prefix wins.
	From []config.Prefix `yaml:"from"`
	// Sampling sets the sampling rate for an exporter that reports no rate or a wrong one.
	Sampling Sampling `yaml:"sampling"`
	// NewContacts overrides `collector.new_contacts` for this exporter. The limit applies to each
	// source IP separately. 0 means no override. Default: 0.
	NewContacts int `yaml:"new_contacts"`
	// Uplinks lists the interfaces towards the Internet, by SNMP index (ifIndex). A flow record that
	// enters there with a customer's source address is spoofed, and is dropped and counted.
	// `flowhound exporters` proposes the interfaces. Default: empty.
	Uplinks []uint32 `yaml:"uplinks"`
	// TCPFlags says which packets of a flow its TCP flags cover: "all", "first" or "none". With "none",
	// any flags are ignored. Empty means that the collector learns it from the records. Default: empty.
	TCPFlags quality.Flags `yaml:"tcp_flags"`
	// ICMPTypes says whether ICMP records have the message type: "all" or "none". With "none", any
	// type is ignored. Empty means that the collector learns it from the records. Default: empty.
	ICMPTypes quality.ICMPTypes `yaml:"icmp_types"`
	// Directions says which traffic the exporter reports: "both", "outbound" (sent by customers) or
	// "inbound". Empty means that the collector learns it from the records. Default: empty.
	Directions Direction `yaml:"directions"`
}

// Sampling is what the configuration says about an exporter's sampling.
type Sampling struct {
	// Default is the sampling rate to use if the exporter reports none, such as 1000 for 1:1000. 0
	// means unsampled. Default: 0.
	Default uint32 `yaml:"default"`
	// Force uses the default rate even if the exporter reports another rate. Default: false.
	Force bool `yaml:"force"`
}

// sampleEvery is the least time between two samples of the exporters' rates.
const sampleEvery = 5 * time.Second

// Registry has the list of exporters that are accepted, and what is known about
// all that send. Its methods are safe for concurrent use.
type Registry struct {
	list     atomic.Pointer[List]
	refused  refusedSources
	reverse  *reverse
	profiles profiles
	silences silences
	coverage atomic.Pointer[coverage] // nil without subscribers
	// ratesGiven is set before the registry is used, see [Registry.TrustRates].
	ratesGiven bool

	mu          sync.Mutex // guards all below
	samples     map[netip.Addr]sample
	sampledMS   int64
	rates       rateLog
	window      time.Duration
	saturations map[int]saturation // by worker
}

// sample is what an exporter had sent at the last sample.
type sample struct {
	records        uint64
	contradictions uint64
	rate           float64 // records per second since the sample before
	loss           loss
}

// New returns a registry of the exporters in list.
func New(list *List) *Registry {
	r := &Registry{reverse: newReverse(), window: day, saturations: map[int]saturation{}}
	r.silences.heard = map[netip.Addr]*Heard{}
	r.list.Store(list)
	return r
}

// List returns the list in force.
func (r *Registry) List() *List { return r.list.Load() }

// Use puts another list in force.
func (r *Registry) Use(list *List) { r.list.Store(list) }

// SetWindow says how long the detector's window is, which is a day otherwise.
func (r *Registry) SetWindow(window time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.window = window
}

// Refuse notes a datagram that was not accepted, with the reason that metrics
// count it by.
func (r *Registry) Refuse(from netip.Addr, datagram []byte, reason string, nowMS int64) {
	r.refused.add(from, datagram, reason, nowMS)
}

// Sample measures each exporter's rate since the last sample. It returns those
// that contradicted themselves meanwhile: somebody forges their packets, or two
// exporters hide behind one address. Calls in quick succession do nothing.
func (r *Registry) Sample(known []decode.Exporter, nowMS int64) (contradicting []decode.Exporter) {
	r.mu.Lock()
	defer r.mu.Unlock()
	tookMS := nowMS - r.sampledMS
	if tookMS >= 0 && tookMS < sampleEvery.Milliseconds() {
		return nil
	}
	total := 0.0
	samples := make(map[netip.Addr]sample, len(known))
	for _, e := range known {
		last, seen := r.samples[e.Address]
		s := sample{records: e.Records, contradictions: e.TemplateContests + e.Forks}
		if s.contradictions > last.contradictions {
			contradicting = append(contradicting, e)
		}
		if seen && e.Records >= last.records && tookMS > 0 {
			s.rate = float64(e.Records-last.records) / (float64(tookMS) / 1000)
		}
		s.loss = last.loss.next(e, tookMS)
		samples[e.Address] = s
		total += s.rate
	}
	if len(r.samples) > 0 { // else no rate is known yet
		r.rates.add(total, time.Duration(tookMS)*time.Millisecond)
	}
	r.samples, r.sampledMS = samples, nowMS
	return contradicting
}

// Merge returns the exporters that several decoders know, each once: where the
// kernel cannot steer, the packets of one exporter reach several workers.
func Merge(all []decode.Exporter) []decode.Exporter {
	slices.SortStableFunc(all, func(a, b decode.Exporter) int { return a.Address.Compare(b.Address) })
	merged := all[:0]
	for _, e := range all {
		if n := len(merged); n > 0 && merged[n-1].Address == e.Address {
			merged[n-1] = sum(merged[n-1], e)
			continue
		}
		merged = append(merged, e)
	}
	return merged
}

// sum adds the counts of two decoders. The rest is of the one that heard the
// exporter last.
func sum(a, b decode.Exporter) decode.Exporter {
	if b.LastSeenMS > a.LastSeenMS {
		a, b = b, a
	}
	if b.AbsurdRateMS > a.AbsurdRateMS {
		a.AbsurdRate, a.AbsurdRateMS = b.AbsurdRate, b.AbsurdRateMS
	}
	a.Packets += b.Packets
	a.Records += b.Records
	a.NATEvents += b.NATEvents
	a.Untimed += b.Untimed
	a.Clock.AddCounts(&b.Clock)
	a.Options += b.Options
	a.Dropped += b.Dropped
	a.Held += b.Held
	a.Lost += b.Lost
	a.Arrived += b.Arrived
	a.Reordered += b.Reordered
	a.Duplicates += b.Duplicates
	a.Resets += b.Resets
	a.Templates += b.Templates
	a.TemplateChanges += b.TemplateChanges
	a.TemplateContests += b.TemplateContests
	a.Forks += b.Forks
	a.Versions = append(slices.Clone(a.Versions), b.Versions...)
	slices.Sort(a.Versions)
	a.Versions = slices.Compact(a.Versions)
	return a
}
