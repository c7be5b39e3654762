package flowfile

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/internal/flow"
)

// SetSampling gives the sampling rates that the file leaves out, by exporter; the zero address
// stands for none. The rates apply to the records of routers, not to the logs of meters such as Zeek.
//
// A text file without rates may hold the sampled counts, or counts that nfdump has multiplied by the
// rate. The counts themselves tell which, and [File.Sampling] reports it. To decide, the file holds
// records back, so those of different exporters may change their order.
func (f *File) SetSampling(rates capture.Rates) { f.rates = rates }

// SetV5RawSampling sets [decode.Config.V5RawSampling] for export packets.
func (f *File) SetV5RawSampling(raw bool) { f.v5RawSampling = raw }

// rule returns the sampling rule of an exporter.
func (f *File) rule(from netip.Addr) decode.SamplingRule {
	if f.rates == nil {
		return decode.SamplingRule{}
	}
	return f.rates.Sampling(from)
}

// reading is how the counts of some records were read.
type reading struct {
	how  countsAre
	rate uint32
}

// countsAre is what the counts of a record are taken for.
type countsAre uint8

const (
	sampledCounts countsAre = iota
	multipliedCounts
	otherFactor
	unclearCounts
	ownRate
	unsampled
)

var readingTexts = [...]string{
	sampledCounts:    "%d flow records have sampled counts, which FlowHound multiplied by %d",
	multipliedCounts: "%d flow records have counts that are already multiplied by %d, as nfdump prints them: not multiplied again",
	otherFactor:      "%d flow records have counts that are already multiplied by %d, which is not the given rate: not multiplied again",
	unclearCounts:    "%d flow records among multiplied ones have counts that are no multiple of %d: their rate stays unknown",
	ownRate:          "%d flow records state their own rate, 1:%d, which FlowHound used",
	unsampled:        "%d flow records count as unsampled (1:%d)",
}

// Sampling says how the rates of [File.SetSampling] were applied, one sentence for each reading.
// It is empty if they applied to no record.
func (f *File) Sampling() []string {
	var sentences []string
	byKind := func(a, b reading) int { return cmp.Or(cmp.Compare(a.how, b.how), cmp.Compare(a.rate, b.rate)) }
	for _, r := range slices.SortedFunc(maps.Keys(f.readings), byKind) {
		sentences = append(sentences, fmt.Sprintf(readingTexts[r.how], f.readings[r], r.rate))
	}
	return sentences
}

// note counts a record that was read in some way.
func (f *File) note(how countsAre, rate uint32) {
	if f.readings == nil {
		f.readings = make(map[reading]int64)
	}
	if rate == 1 && how != ownRate {
		how = unsampled
	}
	f.readings[reading{how, rate}]++
}

// noteDecoded notes what the decoder did with an exporter's rule.
func (f *File) noteDecoded(from netip.Addr, records []flow.Record) {
	given := f.rule(from).Rate
	if given == 0 {
		return
	}
	for i := range records {
		if rate := records[i].Sampling; rate == given {
			f.note(sampledCounts, rate)
		} else {
			f.note(ownRate, rate)
		}
	}
}

// rateOf returns the rate of a line with a column for it, where stated is 0 for none. Programs that
// have such a column print the sampled counts.
func (f *File) rateOf(from netip.Addr, stated uint32) uint32 {
	rule := f.rule(from)
	switch {
	case f.program.biflow, rule.Rate == 0 && !rule.Force:
		return max(stated, 1)
	case stated == 0, rule.Force:
		f.note(sampledCounts, max(rule.Rate, 1))
		return max(rule.Rate, 1)
	}
	f.note(ownRate, stated)
	return stated
}
