package files

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// sources applies collector.exporters and --sampling to the files. For each file, call configure,
// then admit for its records, then notes.
type sources struct {
	entries       []exporters.Config
	list          *exporters.List // nil without entries
	sampling      uint32          // of --sampling, 0 if not given
	v5RawSampling bool

	anyAdmitted, anyRefused bool // in all files

	refused        map[netip.Addr]bool // exporters of the current file that are not in the list
	refusedRecords int
}

func (f *graphFlags) newSources() *sources {
	cfg := f.collector()
	s := &sources{entries: cfg.Exporters, sampling: f.sampling, v5RawSampling: cfg.V5RawSampling}
	if len(s.entries) > 0 {
		s.list = f.appliance.exporters
	}
	return s
}

// configure gives the next file its settings.
func (s *sources) configure(file *flowfile.File) {
	s.refused = make(map[netip.Addr]bool)
	s.refusedRecords = 0
	file.SetV5RawSampling(s.v5RawSampling)
	if s.list != nil || s.sampling > 0 {
		file.SetSampling(s)
	}
	if len(s.entries) == 1 {
		file.SetDefaultExporter(addressOf(s.entries[0]))
	}
}

// addressOf returns an address that stands for an entry of the list.
func addressOf(entry exporters.Config) netip.Addr {
	address := entry.From[0].Addr()
	if address.IsUnspecified() { // as in 0.0.0.0/0
		return address.Next()
	}
	return address
}

// Sampling returns the rule of an exporter. --sampling replaces the configured rate.
func (s *sources) Sampling(exporter netip.Addr) decode.SamplingRule {
	var rule decode.SamplingRule
	if s.list != nil && exporter.IsValid() {
		rule = s.list.Sampling(exporter)
	}
	if s.sampling > 0 {
		rule.Rate = s.sampling
	}
	return rule
}

// admit reports whether the appliance would accept some records. Those without an exporter count.
func (s *sources) admit(exporter netip.Addr, records []flow.Record) bool {
	if s.list != nil && exporter.IsValid() && !s.list.Admits(exporter) {
		s.anyRefused = true
		s.refused[exporter] = true
		s.refusedRecords += len(records)
		return false
	}
	s.anyAdmitted = true
	return true
}

// notes says how the settings were applied to a file that has been read.
func (s *sources) notes(file *flowfile.File) []string {
	var notes []string
	if s.refusedRecords > 0 {
		addresses := slices.SortedFunc(maps.Keys(s.refused), netip.Addr.Compare)
		notes = append(notes, fmt.Sprintf("%d flow records were dropped, because collector.exporters does not list %s", s.refusedRecords, firstOf(addresses)))
	}
	switch unnamed := file.Unnamed(); {
	case unnamed == 0:
	case len(s.entries) == 1:
		notes = append(notes, fmt.Sprintf("%d flow records name no exporter: they count as %s, the only entry of collector.exporters", unnamed, s.entries[0].Name))
	case len(s.entries) > 1:
		notes = append(notes, fmt.Sprintf("%d flow records name no exporter: they are used without the settings of collector.exporters; add the router's address to the file", unnamed))
	}
	readings := file.Sampling()
	if len(readings) == 0 && s.sampling > 0 {
		readings = []string{"--sampling is not applied: the file has no router's flow records with counters"}
	}
	return append(notes, readings...)
}

// checkAdmitted returns an error if the list left no record of any file.
func (s *sources) checkAdmitted() error {
	if s.anyRefused && !s.anyAdmitted {
		return errors.New("--config: collector.exporters lists none of the exporters in the files: add their addresses to it")
	}
	return nil
}
