package collector

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/federation/wire"
)

// Notice returns what an operator should know although the collector works, "" if there
// is nothing.
func (c *Collector) Notice() string {
	unread := c.seedsUnread()
	if unread != "" {
		unread = "a threat feed cannot be read, so it keeps its previous entries: " + unread
	}
	return cmp.Or(c.subscribersNotice(), unread, c.stepNotice(), c.softwireNotice(), c.exemptNotice())
}

// exemptNotice says that not all exempt hosts are exempt, "" if they are.
func (c *Collector) exemptNotice() string {
	if c.known.TooManyExempt() {
		return "collector.harmless.exempt covers too many active hosts: only those seen last are exempt"
	}
	return ""
}

// softwireNotice says that recent records do not tell the customers of DS-Lite apart, "" if
// they do.
func (c *Collector) softwireNotice() string {
	for _, w := range c.workers() {
		if w.read().unresolved.Often() {
			return "flow records " + transition.Unresolved
		}
	}
	return ""
}

// LoadFeeds reads the feeds of the configuration. A feed whose file cannot be read keeps its entries
// in previous, which may be empty. warn is told of skipped lines and of suspect entries.
func (c Config) LoadFeeds(now time.Time, previous seeds.Loaded, warn func(error)) seeds.Loaded {
	return c.loader(now, previous, warn).Load(c.Seeds.With(c.Feeds))
}

func (c Config) loader(now time.Time, previous seeds.Loaded, warn func(error)) seeds.Loader {
	loader := seeds.Loader{Now: now, Customers: plainPrefixes(c.Customers), Previous: previous, Warn: warn}
	loader.Window = cmp.Or(c.Window, 24*time.Hour)
	loader.IPv6Prefix = c.Keys.IPv6Prefix
	return loader
}

// useFeeds reads the feeds and puts them into force. Feeds come from elsewhere, so a file that cannot
// be read is no error: its feed keeps the entries from before, and log, metric and status say so. The
// inboxes are read apart from that, so that no report delays the start.
func (c *Collector) useFeeds(ctx context.Context, cfg Config) error {
	c.reports.mu.Lock()
	defer c.reports.mu.Unlock()
	defer c.reports.wake()
	previous, err := c.previousFeeds(ctx)
	if err != nil {
		return err
	}
	return c.useLoaded(ctx, cfg, c.loader(cfg, previous).LoadLists(cfg.Seeds.With(cfg.Feeds)))
}

// ReloadFeeds asks a running collector to read the files of its feeds again, with the configuration in
// force. It does not wait for that.
func (c *Collector) ReloadFeeds() {
	c.reports.listsChanged.Store(true)
	c.reports.wake()
}

// refreshLists does what [Collector.ReloadFeeds] has asked for.
func (c *Collector) refreshLists(ctx context.Context) {
	if !c.reports.listsChanged.Swap(false) {
		return
	}
	c.reports.mu.Lock()
	defer c.reports.mu.Unlock()
	cfg := c.reports.cfg
	loader := c.loader(cfg, *c.feeds.Load())
	read := make(chan seeds.Loaded, 1)
	go func() { read <- loader.LoadLists(cfg.Seeds.With(cfg.Feeds)) }()
	select {
	case <-ctx.Done(): // a large feed takes seconds, for which the last flush must not wait
	case loaded := <-read:
		if err := c.useLoaded(ctx, cfg, loaded); err != nil && ctx.Err() == nil {
			c.deps.Logger.Warn("cannot write the downloaded feeds to the contact log, retrying", "err", err)
			c.reports.listsChanged.Store(true)
		}
	}
}

// useLoaded puts the feeds of cfg into force. The caller holds the lock of the reports.
func (c *Collector) useLoaded(ctx context.Context, cfg Config, loaded seeds.Loaded) error {
	if err := loaded.Unreadable(); err != nil {
		c.deps.Logger.Error("cannot read a threat feed: it keeps its previous entries until a reload", "err", err)
	}
	c.feeds.Store(&loaded)
	c.reports.cfg = cfg
	if isReload := c.reports.rows != nil; isReload {
		c.useReports()
		c.tellReports(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, seedsTime)
	defer cancel()
	return c.known.UseFeeds(ctx, loaded, c.permuter.Clone(), c.formerPermuters()...)
}

func (c *Collector) warnOfFeed(warning error) {
	c.deps.Logger.Warn("lines of a threat feed skipped", "err", warning)
}

// previousFeeds returns the feeds in force, or at the start those in the log.
func (c *Collector) previousFeeds(ctx context.Context) (seeds.Loaded, error) {
	if loaded := c.feeds.Load(); loaded != nil {
		return *loaded, nil
	}
	return c.known.Recall(ctx, c.permuter.Clone(), c.formerPermuters()...)
}

// seedsUnread says which feeds have their entries from before and why, "" if none has.
func (c *Collector) seedsUnread() string {
	if loaded := c.feeds.Load(); loaded != nil && loaded.Err != nil {
		return strings.ReplaceAll(loaded.Err.Error(), "\n", "; ")
	}
	return ""
}

// seedsTime bounds the writing of seeds.
const seedsTime = 10 * time.Second

// tellSeen writes the listed hosts that were seen into the log. The publisher calls it before a
// commit that ends a slice, so the epoch of that slice knows them.
func (c *Collector) tellSeen(ctx context.Context) {
	bounded, cancel := context.WithTimeout(ctx, seedsTime)
	defer cancel()
	if err := c.known.Tell(bounded); err != nil && ctx.Err() == nil {
		c.deps.Logger.Warn("cannot write the feeds' hosts to the contact log, retrying in the next slice", "err", err)
	}
}

// useClose takes over the C2 servers that verdicts list, and the questions, from the newest Close of the log.
func (c *Collector) useClose(newest wire.Entry) {
	if c.deps.NewestClose != nil {
		newest = c.deps.NewestClose()
	}
	if newest.Seq == 0 || newest.Seq == c.closeAt {
		return
	}
	c.closeAt = newest.Seq
	control, _ := wire.ReadControl(newest.Message) // detectors skip an unreadable one, too
	if closed, ok := control.(wire.Close); ok {
		c.questions = closed.Questions
		c.known.UseConfirmed(closed.Confirmed, c.permuter.Clone(), c.formerPermuters()...)
	}
}

// formerPermuters returns a clone of the permuter of the generation before the one in use, if the
// key file has one.
func (c *Collector) formerPermuters() []*pseudonym.Permuter {
	if c.former == nil {
		return nil
	}
	return []*pseudonym.Permuter{c.former.Clone()}
}

// CheckFiles reads the feeds and the certificates of sessions, and returns what is wrong with them. It
// tells warn of skipped lines.
//
// Deprecated: use [Config.LoadFeeds], which also returns the state of each feed.
func (c Config) CheckFiles(warn func(error)) error {
	if err := c.LoadFeeds(time.Now(), seeds.Loaded{}, warn).Err; err != nil {
		return err
	}
	return c.Sessions.TLS.Check()
}
