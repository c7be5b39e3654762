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

	anyAdmitted, anyRefused bool     // in all files
	unnamedIn               []string // the files that have records without an exporter

	// Of the current file:
	path           string
	refused        map[netip.Addr]bool // exporters that are not in the list
	refusedRecords int
	hasInput       map[string]bool // by the name of each entry with uplinks: whether a record has an input interface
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
func (s *sources) configure(file *flowfile.File, path string) {
	s.path = path
	s.hasInput = make(map[string]bool)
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
	entry := s.entryOf(exporter)
	switch {
	case !exporter.IsValid():
		if n := len(s.unnamedIn); n == 0 || s.unnamedIn[n-1] != s.path {
			s.unnamedIn = append(s.unnamedIn, s.path)
		}
	case entry == nil && s.list != nil:
		s.anyRefused = true
		s.refused[exporter] = true
		s.refusedRecords += len(records)
		return false
	case entry != nil && len(entry.Uplinks) > 0 && !s.hasInput[entry.Name]:
		s.hasInput[entry.Name] = slices.ContainsFunc(records, func(r flow.Record) bool { return r.InIf != 0 })
	}
	s.anyAdmitted = true
	return true
}

// entryOf returns the entry of an exporter, nil for none.
func (s *sources) entryOf(exporter netip.Addr) *exporters.Config {
	if s.list == nil || !exporter.IsValid() {
		return nil
	}
	return s.list.Find(exporter)
}

// nameOf returns what the operator calls an exporter.
func (s *sources) nameOf(exporter netip.Addr) string {
	if entry := s.entryOf(exporter); entry != nil {
		return entry.Name
	}
	return exporter.String()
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
	for _, name := range slices.Sorted(maps.Keys(s.hasInput)) {
		if !s.hasInput[name] {
			notes = append(notes, "the uplinks of "+name+" are not applied, so spoofed flows count: add the input interface to the file")
		}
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
