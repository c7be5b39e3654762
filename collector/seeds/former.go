package seeds

import (
	"context"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
)

// Read returns what is in the files now, and tells warn of what was skipped.
//
// Deprecated: use [Loader.Load], which also returns the feeds that can be read if one cannot.
func (f Feeds) Read(now time.Time, warn func(error)) (Lists, error) {
	loaded := Loader{Now: now, Warn: warn}.Load(f)
	if loaded.Err != nil {
		return nil, loaded.Err
	}
	return loaded.Lists, nil
}

// Read returns what is in the file now, and tells warn of what was skipped.
//
// Deprecated: use [Loader.Load].
func (f Feed) Read(now time.Time, warn func(error)) ([]Entry, error) {
	const name = "feed"
	loaded := Loader{Now: now, Warn: warn}.Load(Feeds{name: f})
	return loaded.Lists[name], loaded.Err
}

// Use makes some lists the seeds of the collector.
//
// Deprecated: use [Known.UseFeeds], which also reports the state of each feed.
func (k *Known) Use(ctx context.Context, lists Lists, p *pseudonym.Permuter, former ...*pseudonym.Permuter) error {
	return k.UseFeeds(ctx, Loaded{Lists: lists}, p, former...)
}
