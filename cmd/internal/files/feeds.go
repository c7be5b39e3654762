package files

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/federation/wire"
)

// readC2 reads the feeds of --c2.
func (f *graphFlags) readC2(cmd *cobra.Command) (seeds.Lists, error) {
	lists := seeds.Lists{}
	for _, path := range f.c2 {
		if path == "" {
			return nil, errors.New("--c2: want a file")
		}
		if _, err := f.readFeed(cmd, lists, seeds.Feed{Path: path, Role: wire.C2}); err != nil {
			return nil, err
		}
	}
	return lists, nil
}

// readFeed adds a feed to lists, unless it has no path, and returns the number of its entries.
func (f *graphFlags) readFeed(cmd *cobra.Command, lists seeds.Lists, feed seeds.Feed) (int, error) {
	if feed.Path == "" {
		return 0, nil
	}
	name := feedName(feed.Path)
	loaded := f.loadFeeds(cmd, seeds.Feeds{name: feed})
	if aside := api.SetAside(loaded.States[0]); aside != "" {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s: set aside: %s\n", feed.Path, aside)
	}
	lists[name] = append(loaded.Lists[name], lists[name]...) // in this order a large feed is not copied
	return len(loaded.Lists[name]), loaded.Err
}

func (f *graphFlags) loadFeeds(cmd *cobra.Command, feeds seeds.Feeds) seeds.Loaded {
	warn := func(warning error) { fmt.Fprintln(cmd.ErrOrStderr(), warning) }
	loaded := seeds.Loader{Now: time.Now(), Customers: f.customers, Warn: warn, AnyAge: true}.Load(feeds)
	f.loaded = append(f.loaded, loaded)
	return loaded
}

// feedName returns the name that evidence has for a file: "feodo-tracker" for Feodo_Tracker.csv.gz.
func feedName(path string) string {
	base, _, _ := strings.Cut(filepath.Base(path), ".")
	return cmp.Or(wire.NameOf(base), "feed")
}

// setExempt takes the values of --exempt.
func (f *graphFlags) setExempt(values []string) error {
	f.exempt = seeds.Exempt{}
	for _, value := range values {
		kind, list, ok := strings.Cut(value, "=")
		if !ok {
			return fmt.Errorf("--exempt %q: want KIND=PREFIX[,PREFIX]", value)
		}
		if err := all.CheckExemption(kind); err != nil {
			return fmt.Errorf("--exempt: %w", err)
		}
		for text := range strings.SplitSeq(list, ",") {
			if err := f.exempt.Add(kind, strings.TrimSpace(text)); err != nil {
				return fmt.Errorf("--exempt %s: %w", kind, err)
			}
		}
	}
	return nil
}

// checkEdgeList refuses the flags that need flow records.
func (f *graphFlags) checkEdgeList() error {
	switch {
	case f.appliance != nil:
		return errors.New("--config: its settings need flow records, not an edge list")
	case f.sampling > 0:
		return errors.New("--sampling: an edge list has no packet counts")
	case len(f.customers) > 0:
		return errors.New("--customers: an edge list has no addresses")
	case len(f.c2) > 0:
		return errors.New("--c2: an edge list does not show which host opened a connection")
	case len(f.reports) > 0:
		return errors.New("--reports: an edge list has no times")
	case len(f.subscribers) > 0:
		return errors.New("--subscribers: an edge list has no times")
	case len(f.exempt) > 0:
		return errors.New("--exempt: an edge list has no data on host behaviour")
	}
	return nil
}
