package seeds

import (
	"context"
	"maps"
	"os"

	"github.com/flowhound/flowhound/collector/internal/inbox"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
)

// The rows of the feeds with the role infected.
type (
	// Network is whose rows a report can be about.
	Network = inbox.Network
	// Reports follows each row to its holder.
	Reports = inbox.Reports
	// Reported is what the rows come to.
	Reported = inbox.Reported
)

// NewReports returns the rows of some feeds, each once, and none of them named.
func NewReports(n Network, loads ...Loaded) *Reports {
	var feeds []inbox.Feed
	for _, loaded := range loads {
		for _, state := range loaded.States {
			if state.Role == wire.Infected {
				feeds = append(feeds, inbox.Feed{Name: state.Name, Folder: loaded.folders[state.Name], AnyAge: loaded.anyAge})
			}
		}
	}
	return inbox.NewReports(n, feeds)
}

// UseReports takes over who is reported, named by p, and returns that.
func (k *Known) UseReports(r *Reports, p *pseudonym.Permuter) wire.Reports {
	return k.UseReported(r.Reported(p.Host, p.Generation()))
}

// UseReported is UseReports for rows that are summed up already.
func (k *Known) UseReported(reported Reported) wire.Reports {
	reported.Collector = k.collector
	k.mu.Lock()
	defer k.mu.Unlock()
	k.stale = k.stale || !reported.NamesSame(&k.reported)
	k.reported = reported
	return reported.Reports
}

// isInbox reports whether a feed is a folder of reports, or was one until it went missing.
func (l Loader) isInbox(name string, f Feed) bool {
	if f.Role != wire.Infected {
		return false
	}
	if f.Source != "" {
		return true
	}
	info, err := os.Stat(f.Path)
	if err != nil {
		return l.Previous.state(name).Inbox
	}
	return info.IsDir()
}

func (l Loader) reader(f Feed) inbox.Reader {
	return inbox.Reader{
		Now: l.Now, Zone: f.zone(), Settle: l.Settle, AnyAge: l.AnyAge, Warn: l.Warn,
		Names: l.Names, Discredited: l.Discredited, HasManifest: f.Source != "",
	}
}

// LoadLists is [Loader.Load], but leaves the inboxes as they were. It takes no longer for what they hold.
func (l Loader) LoadLists(feeds Feeds) Loaded {
	stays := map[string]bool{}
	for name, f := range feeds {
		stays[name] = l.isInbox(name, f)
	}
	return l.load(feeds, func(name string) (revision, wire.Feed, error) { return l.read(name, feeds[name]) }, stays)
}

// LoadInboxes reads what has changed in the inboxes, and leaves all other feeds as they were. Without news, the
// result still has to be the next Previous: it knows which files are being written. If ctx ends, it is Previous.
func (l Loader) LoadInboxes(ctx context.Context, feeds Feeds) (loaded Loaded, hasNews bool) {
	folders, errs, stays := map[string]*inbox.Folder{}, map[string]error{}, map[string]bool{}
	for name, f := range feeds {
		stays[name] = true
		if !l.isInbox(name, f) {
			continue
		}
		previous := l.Previous.folders[name]
		folder, err := l.reader(f).Read(ctx, f.Path, previous)
		if ctx.Err() != nil {
			return l.Previous, false
		}
		folders[name], errs[name] = folder, err
		if problem := l.Previous.state(name).Problem; err != nil {
			stays[name] = problem == inbox.EndOf(f.explain(err).Error()) && l.Previous.errs[name] != nil
		} else {
			stays[name] = problem == "" && folder.Same(previous)
		}
		hasNews = hasNews || !stays[name]
	}
	if hasNews {
		loaded = l.load(feeds, func(name string) (revision, wire.Feed, error) { return l.ofFolder(folders[name], errs[name]) }, stays)
	} else {
		loaded = l.Previous
		loaded.folders = maps.Clone(loaded.folders)
	}
	for name, folder := range folders {
		if folder != nil {
			loaded.folders[name] = folder
		}
	}
	return loaded, hasNews
}

// HasNews reports whether the files of an inbox differ from those that were loaded before.
//
// Deprecated: use [Loader.LoadInboxes], which also returns what it has read.
func (l Loader) HasNews(feeds Feeds) bool {
	l.Warn = func(error) {}
	_, hasNews := l.LoadInboxes(context.Background(), feeds)
	return hasNews
}

// ofFolder is read for an inbox. What leaves it has ended, as in a download.
func (l Loader) ofFolder(folder *inbox.Folder, err error) (revision, wire.Feed, error) {
	if err != nil {
		return revision{}, wire.Feed{}, err
	}
	r, state := l.ofReports(folder)
	r.isDownload = true
	state.Inbox = true
	return r, state, nil
}

// ofReports returns an entry for each address that some reports accuse.
func (l Loader) ofReports(folder *inbox.Folder) (revision, wire.Feed) {
	var customers cidr.Set
	for _, p := range l.Customers {
		customers.Insert(p)
	}
	r := revision{folder: folder}
	for _, row := range folder.Accused() {
		e := Entry{Prefix: alone(row.Addr), Role: wire.Infected, Family: row.Family, Since: row.Time, IsReport: true}
		e.isOutside = len(l.Customers) > 0 && !customers.Contains(row.Addr)
		if !l.AnyAge {
			e.Until = row.Time + uint32(wire.ReportLasts.Seconds())
		}
		r.stated = append(r.stated, e)
	}
	return r, wire.Feed{SetAside: map[string]int{}, Newest: folder.Newest(l.Now)}
}
