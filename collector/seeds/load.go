package seeds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/internal/inbox"
	"github.com/flowhound/flowhound/collector/seeds/feed"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
)

// Lists are the entries of feeds, by their names.
type Lists map[string][]Entry

// maxEntries bounds the entries of all feeds together.
const maxEntries = 2 * feed.MaxEntries

// Loaded is the content of a collector's feeds. It does not change.
type Loaded struct {
	Lists  Lists       // of the feeds that list suspects
	States []wire.Feed // of all feeds, ordered by name
	// Err says which files could not be read, nil if all could.
	Err error
	// RowFaults is empty.
	//
	// Deprecated: [Loader.Warn] is told of them.
	RowFaults []error

	shared Lists // of the feeds with the role shared

	errs    map[string]error         // the parts of Err, by feed
	folders map[string]*inbox.Folder // of the feeds with the role infected
	anyAge  bool                     // see [Loader]
}

// Loader reads feeds.
type Loader struct {
	Now time.Time
	// Expiry is the date by which ended entries are forgotten; zero means Now.
	Expiry    time.Time
	Customers []netip.Prefix
	// Warn is told of lines that were skipped, and of entries that cannot be what the feed says.
	Warn func(error)
	// Previous has the entries that a feed keeps if its file cannot be read, and those that may have ended.
	Previous Loaded
	// Window is for how long the detector keeps traffic, and so needs an entry that has ended.
	Window time.Duration
	// IPv6Prefix is the number of leading bits that the addresses of one host share; 0 means all.
	IPv6Prefix int
	// Settle is for how long a file of an inbox must have been unchanged, or it may be incomplete.
	Settle time.Duration
	// AnyAge takes reports however old they are, for traffic from files.
	AnyAge bool
	// Names and Discredited are those of [inbox.Reader], and may be nil.
	Names       inbox.Names
	Discredited *inbox.Discredited
}

// Load returns what is in the files now. A file that cannot be read affects only its own feed.
func (l Loader) Load(feeds Feeds) Loaded {
	return l.load(feeds, func(name string) (revision, wire.Feed, error) { return l.read(name, feeds[name]) }, nil)
}

// load returns the feeds as read gives them. Those that stay are as they were in Previous.
func (l Loader) load(feeds Feeds, read func(name string) (revision, wire.Feed, error), stays map[string]bool) Loaded {
	loaded := Loaded{Lists: Lists{}, shared: Lists{}, errs: map[string]error{}, folders: map[string]*inbox.Folder{}, anyAge: l.AnyAge}
	names := slices.Sorted(maps.Keys(feeds))
	states := map[string]wire.Feed{}
	ended := Lists{}
	room := maxEntries
	for _, name := range names {
		if stays[name] {
			states[name] = loaded.keep(l.Previous, name, feeds[name])
			room -= len(loaded.Lists[name]) + len(loaded.shared[name])
		}
	}
	for _, name := range names {
		if stays[name] {
			continue
		}
		f := feeds[name]
		r, state, err := read(name)
		if err == nil {
			err = r.fit(room, f, &state)
		}
		entries := r.stated
		if err == nil {
			ended[name] = l.ended(name, f.Role, r)
		} else {
			err = f.explain(err)
			loaded.errs[name] = fmt.Errorf("feed %s: %w", name, err)
			entries, state = l.Previous.kept(name, f.Role)
			state.Problem = inbox.EndOf(err.Error())
			state.Inbox = l.isInbox(name, f)
			r.folder = l.Previous.folders[name]
		}
		if f.Role == wire.Infected {
			loaded.folders[name] = r.folder
		}
		states[name] = state
		room -= len(entries)
		if f.Role == wire.Shared {
			loaded.shared[name] = entries
		} else {
			loaded.Lists[name] = entries
		}
	}
	shared := tableOf(loaded.shared)
	for _, name := range names {
		state := states[name]
		state.Name = name
		state.Role = feeds[name].Role
		state.Downloaded = feeds[name].IsDownloaded()
		if !stays[name] {
			doubtShared(loaded.Lists[name], shared)
			count(&state, loaded.Lists[name], l.Now)
			count(&state, loaded.shared[name], l.Now)
		}
		loaded.States = append(loaded.States, state)
		loaded.Err = errors.Join(loaded.Err, loaded.errs[name])
		if kept := ended[name][:min(len(ended[name]), max(0, room))]; len(kept) > 0 {
			doubtShared(kept, shared)
			loaded.Lists[name] = append(loaded.Lists[name], kept...)
			room -= len(kept)
		}
	}
	return loaded
}

// keep takes a feed over from an earlier load, and returns its state.
func (l Loaded) keep(previous Loaded, name string, f Feed) wire.Feed {
	state := previous.state(name)
	if state.Role != f.Role { // it is a new inbox, which is read later
		l.Lists[name] = nil
		return wire.Feed{Inbox: true}
	}
	l.errs[name] = previous.errs[name]
	l.folders[name] = previous.folders[name]
	if f.Role == wire.Shared {
		l.shared[name] = previous.shared[name]
	} else {
		l.Lists[name] = previous.Lists[name]
	}
	return state
}

// state returns that of a feed, the zero value if there is no such feed.
func (l Loaded) state(name string) wire.Feed {
	if i := slices.IndexFunc(l.States, func(s wire.Feed) bool { return s.Name == name }); i >= 0 {
		return l.States[i]
	}
	return wire.Feed{}
}

// fit refuses a feed for which there is no room. An inbox only loses entries: their rows still name subscribers.
func (r *revision) fit(room int, f Feed, state *wire.Feed) error {
	excess := len(r.stated) - max(0, room)
	switch {
	case excess <= 0:
	case state.Inbox:
		state.SetAside["no-room"] = excess
		r.stated = r.stated[excess:]
	default:
		return fmt.Errorf("%s: more than %d addresses and networks in all feeds", f.Path, maxEntries)
	}
	return nil
}

// DoubtShared doubts the entries of other lists that are in the networks of the feeds with the role shared.
func (l Loaded) DoubtShared(others Lists) {
	shared := tableOf(l.shared)
	for _, entries := range others {
		doubtShared(entries, shared)
	}
}

// read returns the entries of a feed, and a state that counts only what was skipped.
func (l Loader) read(name string, f Feed) (revision, wire.Feed, error) {
	switch {
	case l.isInbox(name, f):
		folder, err := l.reader(f).Read(context.Background(), f.Path, l.Previous.folders[name])
		return l.ofFolder(folder, err)
	case f.Role == wire.Infected:
		return l.readInfected(name, f)
	}
	content, err := f.Content(l.Now)
	if err != nil {
		return revision{}, wire.Feed{}, err
	}
	r, state := l.ofList(f, content)
	l.dateEntries(f, r.stated, content.Mentions)
	return r, state, nil
}

// ofList is read for the content of a list.
func (l Loader) ofList(f Feed, content feed.Feed) (revision, wire.Feed) {
	for _, skipped := range content.Skipped {
		l.Warn(skipped)
	}
	if content.ErrorPage != nil && len(content.Entries) > 0 {
		l.Warn(fmt.Errorf("%s: it may be an error page, but its addresses are used: give a downloaded feed its url", f.Path))
	}
	state := wire.Feed{SetAside: map[string]int{}}
	entries := f.entries(content.Entries, state.SetAside, l.Warn)
	if content.UnusedPorts != nil && f.Role == wire.C2 {
		l.Warn(content.UnusedPorts)
	}
	l.checkOwnNetworks(f.Path, entries)
	if len(content.Entries) > 0 {
		state.Newest = cmp.Or(content.Newest, modified(f.Path, l.Now)).UTC().Truncate(time.Second)
	}
	return revision{stated: entries, revoked: content.Revoked, isDownload: f.URL != ""}, state
}

// modified returns when a file changed, at the latest now.
func modified(path string, now time.Time) time.Time {
	info, err := os.Stat(path)
	if err != nil || info.ModTime().After(now) {
		return now
	}
	return info.ModTime()
}

// checkOwnNetworks warns of C2 servers within the customer prefixes. One address may well be a
// customer's server. A whole network is a mistake that would accuse all its subscribers, and is doubted.
func (l Loader) checkOwnNetworks(path string, entries []Entry) {
	var own cidr.Set
	for _, p := range l.Customers {
		own.Insert(p)
	}
	var servers, networks int
	for i := range entries {
		e := &entries[i]
		switch {
		case e.Role != wire.C2 || !own.OverlapsPrefix(e.Prefix):
		case e.Prefix.IsSingleIP():
			servers++
		default:
			networks++
			e.Doubt = cmp.Or(e.Doubt, wire.OwnNetwork)
		}
	}
	if servers > 0 {
		l.Warn(fmt.Errorf("%s: a C2 server within your own customer prefixes: it and its clients are flagged (%d in all)", path, servers))
	}
	if networks > 0 {
		l.Warn(fmt.Errorf("%s: a network of C2 servers within your own customer prefixes: it gives only hints (%d in all)", path, networks))
	}
}

// kept returns a copy of the entries of a feed, and a state that counts only what was skipped.
func (l Loaded) kept(name string, role wire.Role) (entries []Entry, state wire.Feed) {
	state.SetAside = map[string]int{}
	before := l.state(name)
	state.Newest = before.Newest
	for _, o := range objections {
		if n := before.SetAside[o.reason]; n > 0 {
			state.SetAside[o.reason] = n
		}
	}
	if role != wire.Shared {
		return slices.Clone(l.Lists[name]), state
	}
	if entries, known := l.shared[name]; known {
		return entries, state
	}
	// The log has no shared networks. After a restart, it still tells which listed hosts were in one.
	for _, list := range l.Lists {
		for _, e := range list {
			if e.Doubt == wire.SharedServer {
				entries = append(entries, Entry{Prefix: e.Prefix, Role: wire.Shared})
			}
		}
	}
	return entries, state
}

func tableOf(lists Lists) *cidr.Set {
	table := new(cidr.Set)
	for _, list := range lists {
		for _, e := range list {
			table.Insert(e.Prefix)
		}
	}
	return table
}

// doubtShared doubts the entries in a shared network, built in or of a feed.
func doubtShared(entries []Entry, shared *cidr.Set) {
	for i := range entries {
		e := &entries[i]
		// A network of infected hosts accuses nobody of using a shared server within it.
		isInfectedNetwork := e.Role == wire.Infected && !e.Prefix.IsSingleIP()
		if e.Doubt == "" && !isInfectedNetwork && (builtinShared(e.Prefix) || shared.OverlapsPrefix(e.Prefix)) {
			e.Doubt = wire.SharedServer
		}
	}
}

// count adds entries to the state of their feed.
func count(state *wire.Feed, entries []Entry, now time.Time) {
	for _, e := range entries {
		switch s := e.seed("").At(now); {
		case s.Doubt != "":
			state.SetAside[string(s.Doubt)]++
		case s.Role == wire.C2:
			state.Entries.C2++
		case s.Role == wire.Infected:
			state.Entries.Infected++
		case s.Role == wire.Shared:
			state.Entries.Shared++
		default:
			state.Entries.None++
		}
	}
}
