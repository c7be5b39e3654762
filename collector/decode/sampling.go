package decode

import (
	"cmp"
	"math"
	"math/bits"

	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// SamplingRule is what the configuration says about an exporter's sampling.
type SamplingRule struct {
	Rate  uint32 // 1:Rate where the exporter tells none; 0 means 1
	Force bool   // use Rate even where the exporter tells another
}

// rate returns the rate that holds where the exporter tells one, 0 for none.
func (r SamplingRule) rate(told uint32) uint32 {
	if r.Force || told == 0 {
		return max(r.Rate, 1)
	}
	return told
}

// MaxRate is the largest sampling rate 1:n that is believed of an exporter: the default of
// Arista's sFlow. A larger one is counted in AbsurdRates, and taken as not told.
const MaxRate = 1 << 20

// believable returns a rate that the exporter told, or 0 for an absurd one.
func (m *message) believable(told uint32) uint32 {
	if told <= MaxRate {
		return told
	}
	if !m.exporter.rule.Force {
		m.stats.AbsurdRates++
		m.exporter.AbsurdRate, m.exporter.AbsurdRateMS = told, m.receivedMS
	}
	return 0
}

// undoSampling sets the sampling rate of each record of a chunk, and multiplies
// what was counted by it. Rates are looked for in this order: the rule where it
// is forced, the record, the record's sampler, its interface, the observation
// domain, the rule, 1.
func (s *dataSet) undoSampling(flows []flow.Record) {
	rule, told := s.exporter.rule, s.domain.Rate
	withRate, withSampler := s.template.HasRate(), s.template.Has(template.SamplerID)
	if told == 0 && s.domain.SamplerRate != 0 && !withSampler {
		// The exporter described a sampler. If its records never say which
		// one took them, it holds for all, and else for those alone that do.
		if told = s.domain.SamplerRate; s.domain.NamesSamplers() {
			told = 1
		}
	}
	withInterface := s.domain.HasInterfaces()
	if rule.Force || !withRate && !withSampler && !withInterface {
		s.exporter.Sampling = rule.rate(told)
		upscaleAll(flows, s.exporter.Sampling)
		return
	}
	for i := range flows {
		rate := uint32(0)
		if withRate {
			rate = s.ownRate(i)
		}
		if rate == 0 && withSampler {
			rate = s.samplerRate(s.value(template.SamplerID, i))
		}
		if rate == 0 && withInterface {
			rate = s.interfaceRate(&flows[i])
		}
		s.exporter.Sampling = rule.rate(cmp.Or(rate, told))
		upscale(&flows[i], s.exporter.Sampling)
	}
}

// samplerRate returns the rate of a sampler, 0 if it is not known. Sampler 0 is
// none, where others were described.
func (s *dataSet) samplerRate(id uint64) uint32 {
	d := s.domain
	switch rate := d.RateOf(id); {
	case rate != 0 || d.Rate != 0:
		return rate
	case id == 0 && d.SamplerRate != 0:
		return 1
	case id != 0 && d.SamplerRate == 0 && !d.HasInterfaces():
		// Cisco IOS XE sends its sampler table under another source ID than its flows.
		return d.RateInAnyDomain(id)
	}
	return 0
}

// interfaceRate returns the rate of the interface at which a flow was sampled, 0 if it is
// not known. A record that names none has the rate of all, unless the domain has its own.
func (s *dataSet) interfaceRate(r *flow.Record) uint32 {
	d := s.domain
	switch {
	case r.Direction == flow.Egress && r.OutIf != 0:
		return cmp.Or(d.InterfaceRate(template.Egress(r.OutIf)), d.InterfaceRate(template.Ingress(r.OutIf)))
	case r.InIf != 0 && r.Direction == flow.Ingress:
		return d.InterfaceRate(template.Ingress(r.InIf))
	}
	rate := d.InterfaceRate(template.Ingress(r.InIf))
	if rate == 0 {
		rate = d.InterfaceRate(template.Egress(r.OutIf))
	}
	if rate == 0 && r.InIf == 0 && d.Rate == 0 {
		return cmp.Or(d.InterfaceRate(template.Ingress(r.OutIf)), d.CommonRate())
	}
	return rate
}

// ownRate returns the rate that record i of the chunk brings itself, or 0. Where
// flows were sampled besides packets, one record stands for all of both.
func (s *dataSet) ownRate(i int) uint32 {
	packets := s.packetRate(i)
	if !s.template.HasFlowRate() {
		return s.believable(packets)
	}
	return s.believable(rateOf(uint64(max(packets, 1)) * uint64(s.flowRate(i))))
}

// flowRate returns the rate 1:n by which flows were sampled, 1 if they were not
// (RFC 7014 §8.2).
func (s *dataSet) flowRate(i int) uint32 {
	interval := max(s.value(template.FlowInterval, i), 1)
	all := max(s.value(template.FlowPopulation, i), interval+s.value(template.FlowSpace, i))
	return rateOf(all / interval)
}

// packetRate returns the rate by which packets were sampled, 0 if it is not told
// (RFC 5477 §8.2).
func (s *dataSet) packetRate(i int) uint32 {
	if p := probability(s.value(template.Probability, i)); p*math.MaxUint32 >= 1 && p <= 1 {
		return rateOf(uint64(math.Round(1 / p)))
	}
	size, population := s.value(template.Size, i), s.value(template.Population, i)
	if size != 0 && population != 0 {
		return rateOf(population / size)
	}
	interval, space := s.value(template.Interval, i), s.value(template.Space, i)
	if s.template.Swappable && s.swapped(interval) {
		interval = uint64(bits.ReverseBytes32(uint32(interval)))
	}
	if interval != 0 && space != 0 {
		return rateOf((interval + space) / interval)
	}
	// Without a space, exporters mean 1:interval, whatever RFC 5477 §8.2 says
	// about a run of packets.
	return rateOf(interval)
}

// swapped reports whether an interval has its lowest byte first, as in NetFlow v9 of
// MikroTik's RouterOS 6: read as it should be, it is a multiple of 65536. In IPFIX that is
// assumed only of one that is absurd else.
func (s *dataSet) swapped(interval uint64) bool {
	return interval&math.MaxUint16 == 0 && (s.version == template.V9 || interval > MaxRate)
}

// probability reads a floating-point number of 8 bytes, or of 4 (RFC 7011 §6.2),
// which as one of 8 would be next to nothing.
func probability(raw uint64) float64 {
	if raw <= math.MaxUint32 {
		return float64(math.Float32frombits(uint32(raw)))
	}
	return math.Float64frombits(raw)
}

func rateOf(n uint64) uint32 { return uint32(min(n, math.MaxUint32)) }

// readOptions reads what the n options records of a chunk tell of the exporter:
// its samplers, when its clock started, and its active timeout.
func (s *dataSet) readOptions(n int) {
	if s.template.Has(template.InitTime) {
		s.domain.initMS = int64(s.value(template.InitTime, n-1))
		s.exporter.initMS = s.domain.initMS
	}
	if s.template.Has(template.Timeout) {
		s.exporter.activeMS = int64(s.value(template.Timeout, n-1)&math.MaxUint16) * 1000
	}
	for i := range n {
		if rate := s.ownRate(i); rate != 0 && !s.keepRate(i, rate) {
			s.exporter.drop(SamplerLimit, 1)
		}
	}
	s.boundTemplates()
}

// keepRate keeps the rate of options record i of the chunk for its scope: a sampler, an
// interface, both, or else the domain. It returns false where there is no room.
func (s *dataSet) keepRate(i int, rate uint32) bool {
	in, out, kept := s.scratch[i].InIf, s.scratch[i].OutIf, true
	if in != 0 {
		kept = s.domain.SetInterface(template.Ingress(in), rate)
	} else if out != 0 {
		kept = s.domain.SetInterface(template.Egress(out), rate)
	}
	if s.template.Has(template.SamplerID) {
		return s.domain.SetSampler(s.value(template.SamplerID, i), rate) && kept
	}
	if in|out == 0 {
		s.domain.SetRate(rate)
	}
	return kept
}

func upscaleAll(flows []flow.Record, rate uint32) {
	if rate == 1 {
		return
	}
	for i := range flows {
		upscale(&flows[i], rate)
	}
}

// upscale multiplies what was counted of samples by 1:rate. Counters that do
// not fit stay at the maximum.
func upscale(r *flow.Record, rate uint32) {
	r.Sampling = rate
	r.Packets = flow.Multiply(r.Packets, rate)
	r.Bytes = flow.Multiply(r.Bytes, rate)
}

// single appends a record that stands alone. told is the sampling rate that the
// exporter tells for it, 0 for none.
func (m *message) single(r *flow.Record, told uint32) {
	if r.Src.IsZero() || r.Dst.IsZero() {
		m.exporter.drop(NoAddress, 1)
		return
	}
	rate := m.exporter.rule.rate(m.believable(told))
	m.exporter.Sampling = rate
	upscale(r, rate)
	m.exporter.Records++
	m.flows = append(m.flows, *r)
}
