package files

import (
	"errors"
	"fmt"
	"net/netip"
	"os"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/config"
)

// appliance is what detect takes from the file of --config.
type appliance struct {
	collector collector.Config
	exporters *exporters.List
}

// applyConfig reads an appliance's configuration, and applies it where the flags have set nothing.
func (f *graphFlags) applyConfig(cmd *cobra.Command, path string) error {
	if path == "" {
		return errors.New("--config: want a file")
	}
	cfg := app.DefaultConfig()
	defaultSlice := cfg.Slice
	// Validation wants some state directory, also from a user without a home directory.
	if app.DefaultStateDir() == "" {
		cfg.StateDir = os.DevNull
	}
	if err := config.Load(path, &cfg, onlyStateDir); err != nil {
		return err
	}
	list, err := exporters.NewList(cfg.Collector.Exporters)
	if err != nil {
		return err
	}
	f.appliance = &appliance{collector: cfg.Collector, exporters: list}

	for _, warning := range cfg.Warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), warning)
	}
	if bits := cfg.Collector.Keys.IPv6Prefix; bits != replay.HostBits {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s: collector.keys.ipv6_prefix %d is not applied: in files, an IPv6 /%d is one host\n", path, bits, replay.HostBits)
	}
	if len(f.customers) == 0 {
		f.customers = plainPrefixes(cfg.Collector.Customers)
	}
	if f.slice == 0 && cfg.Slice != defaultSlice { // with the default, short files keep their shorter slices
		f.slice = cfg.Slice
	}
	for kind, prefixes := range cfg.Collector.Harmless.Exempt {
		f.exempt[kind] = append(f.exempt[kind], prefixes...)
	}
	return nil
}

// onlyStateDir is the environment in which a configuration is read. The paths of feeds may follow the
// state directory, and the other variables are about a running appliance.
func onlyStateDir(name string) (value string, set bool) {
	if name != "FLOWHOUND_STATE_DIR" {
		return "", false
	}
	return os.LookupEnv(name)
}

func plainPrefixes(configured []config.Prefix) []netip.Prefix {
	var prefixes []netip.Prefix
	for _, p := range configured {
		prefixes = append(prefixes, p.Prefix)
	}
	return prefixes
}

// collector returns the collector's settings: those of --config, or else the defaults.
func (f *graphFlags) collector() collector.Config {
	if f.appliance == nil {
		return collector.DefaultConfig()
	}
	return f.appliance.collector
}

// readConfiguredFeeds adds the feeds of --config to lists. The error names the feeds that could not
// be read; the others are added nevertheless.
func (f *graphFlags) readConfiguredFeeds(cmd *cobra.Command, lists seeds.Lists) (missing error) {
	cfg := f.collector()
	loaded := f.loadFeeds(cmd, cfg.Seeds.With(cfg.Feeds))
	loaded.DoubtShared(lists) // those of the flags
	for name, entries := range loaded.Lists {
		lists[name] = append(entries, lists[name]...)
	}
	if loaded.Err != nil {
		return fmt.Errorf("not applied: %w", loaded.Err)
	}
	return nil
}

// replayConfig returns the settings of the replay.
func (f *graphFlags) replayConfig(feeds seeds.Lists) replay.Config {
	settings := f.collector()
	cfg := replay.Config{
		Customers: f.customers, Feeds: feeds, Exempt: f.exempt, Transition: f.transition, Slice: f.slice,
		Dedup: settings.Dedup, Ignore: plainPrefixes(settings.Ignore), KeepLoopback: settings.KeepLoopback, RatesGiven: f.sampling > 0,
		KeepVisits: settings.KeepVisits,
	}
	if f.appliance != nil {
		cfg.Exporters = f.appliance.exporters
	}
	return cfg
}
