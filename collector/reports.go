package collector

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/collector/internal/inbox"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// listedKind is the kind of finding that a report gives.
const listedKind = "listed"

// reports is the state of the outside reports.
type reports struct {
	reloaded     chan struct{} // asks for the inboxes to be read now
	listsChanged atomic.Bool   // asks for the other feeds to be read too
	names        inbox.Names

	mu          sync.Mutex // guards the next five, and is held while feeds are loaded
	cfg         Config     // with which they were loaded last
	rows        *seeds.Reports
	recalled    []wire.Report // from before the start; see [inbox.Reported.Keep]
	discredited inbox.Discredited
	file        reportfile.Writer

	telling sync.Mutex    // guards what follows
	message *wire.Reports // nil until the inboxes were read: the log keeps what it has
	teller  inbox.Teller
}

// wake ends the pause of followReports.
func (r *reports) wake() {
	select {
	case r.reloaded <- struct{}{}:
	default:
	}
}

// openReports recalls what the log and the report file have from before the start. It reads no inbox.
func (c *Collector) openReports(ctx context.Context, keys *pseudonym.Keys) (err error) {
	r := &c.reports
	r.reloaded = make(chan struct{}, 1)
	r.names = func(text string) bool { return c.holders.Name(c.holders.Subscriber(text)) != "" }
	r.teller.Log = c.deps.Log
	r.file = reportfile.Writer{Path: reportfile.Path(c.cfg.Subscribers.File), Generation: c.permuter.Generation()}
	if r.file.Cipher, err = keys.Cipher(r.file.Generation); err != nil {
		return err
	}
	kept, err := reportfile.Read(r.file.Path, keys)
	if err != nil {
		c.deps.Logger.Warn("cannot read the report file, making it anew", "err", err)
	}
	r.discredited.Rows = kept.Discredited
	told, err := r.teller.Recall(ctx, c.cfg.Name)
	r.recalled = told.Hosts
	return err
}

// loader returns what reads the feeds of cfg. The caller holds the lock of the reports.
func (c *Collector) loader(cfg Config, previous seeds.Loaded) seeds.Loader {
	// By a clock that is behind, every report would be from the future, and refused for good.
	expiry, latest := c.holders.Dates()
	loader := cfg.loader(latest, previous, c.warnOfFeed)
	loader.Expiry = expiry
	c.reports.discredited.Expiry = expiry
	loader.Settle = c.cfg.Flush
	loader.Names = c.reports.names
	loader.Discredited = &c.reports.discredited
	return loader
}

// useReports follows the rows of the feeds in force from now on. The caller holds the lock of the reports.
func (c *Collector) useReports() {
	cfg := c.reports.cfg
	network := seeds.Network{Customers: plainPrefixes(cfg.Customers), Exempt: plainPrefixes(cfg.Harmless.Exempt.Prefixes(listedKind))}
	network.Ignored = plainPrefixes(c.cfg.Ignore)
	network.Names = c.reports.names
	if c.cfg.Subscribers.Configured() {
		network.Table = c.holders.Table
	}
	c.reports.rows = seeds.NewReports(network, *c.feeds.Load())
	c.nameReports()
}

// nameReports looks for the holders of the rows. The caller holds the lock of the reports.
func (c *Collector) nameReports() {
	r, now := &c.reports, c.deps.Now()
	if err := r.rows.Name(now); err != nil {
		c.deps.Logger.Warn("cannot read former holders, so some reported rows name nobody", "err", err)
	}
	p := c.permuter.Clone()
	reported := r.rows.Reported(p.Host, p.Generation())
	r.recalled = reported.Keep(r.recalled, now)
	isOtherFeed := func(f wire.Feed) bool { return !f.Inbox }
	states := c.feeds.Load().States
	reported.Inboxes = slices.DeleteFunc(slices.Clone(states[:min(len(states), wire.MaxFeeds)]), isOtherFeed)

	// The report file comes first, so that it has the details of each notice.
	reported.Private.Discredited = r.discredited.Rows
	if err := r.file.Write(&reported.Private); err != nil {
		c.deps.Logger.Warn("cannot write the report file, so notices lack the reported device", "err", err)
	}
	reported.Private = reportfile.Content{}
	message := c.known.UseReported(reported)
	r.telling.Lock()
	defer r.telling.Unlock()
	r.message = &message
}

// tellReports writes into the log who is reported, as far as that has changed.
func (c *Collector) tellReports(ctx context.Context) {
	bounded, cancel := context.WithTimeout(ctx, seedsTime)
	defer cancel()
	c.reports.telling.Lock()
	defer c.reports.telling.Unlock()
	if c.reports.message == nil {
		return
	}
	if err := c.reports.teller.Tell(bounded, c.reports.message, c.deps.Now()); err != nil && ctx.Err() == nil {
		c.deps.Logger.Warn("cannot write the reported customers to the contact log, retrying in the next slice", "err", err)
	}
}

// followReports reads the files that arrive in an inbox, and names rows whose accounting comes late.
func (c *Collector) followReports(ctx context.Context) {
	const idlePerBusy = 20 // an inbox that changes all the time takes 5 % of a core at most
	var namedAt time.Time
	for ctx.Err() == nil {
		begin := time.Now()
		if c.refreshReports(ctx, begin.Sub(namedAt) >= c.cfg.Slice) {
			namedAt = begin
		}
		pause := time.NewTimer(min(max(c.cfg.Flush, idlePerBusy*time.Since(begin)), c.cfg.Slice))
		select {
		case <-pause.C:
		case <-c.reports.reloaded:
		case <-ctx.Done():
		}
		pause.Stop()
		c.refreshLists(ctx)
	}
}

// refreshReports reports whether it has named the rows.
func (c *Collector) refreshReports(ctx context.Context, isDue bool) bool {
	c.reports.mu.Lock()
	defer c.reports.mu.Unlock()
	cfg, previous := c.reports.cfg, *c.feeds.Load()
	loaded, hasNews := c.loader(cfg, previous).LoadInboxes(ctx, cfg.Seeds.With(cfg.Feeds))
	if ctx.Err() != nil {
		return false
	}
	c.feeds.Store(&loaded)
	switch {
	case hasNews || c.reports.rows == nil:
		if loaded.Unreadable() != nil && (previous.Err == nil || loaded.Err.Error() != previous.Err.Error()) {
			c.deps.Logger.Error("cannot read an inbox: it keeps its previous rows", "err", loaded.Err)
		}
		c.useReports()
		if hasNews {
			c.known.UseInboxes(loaded, c.permuter.Clone())
		}
		c.tellReports(ctx)
	case isDue:
		c.nameReports()
	default:
		return false
	}
	return true
}
