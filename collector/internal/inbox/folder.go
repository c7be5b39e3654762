// Package inbox follows a folder in which abuse reports arrive, finds the subscriber of each row, and tells the
// contact log who is reported.
//
//	folder.go, list.go, file.go   which files there are, and when each is read
//	mailbox.go                    which of them a mail server keeps, and nobody means as reports
//	downloads.go                  which files there should be, if FlowHound downloads them
//	reports.go                    each row to its holder
//	reported.go                   the counts and the newest rows, for the log and for the report file
//	teller.go                     what has changed, into the log
package inbox

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/manifest"
)

// Folder has the files of one feed, as they were read last. It does not change. The nil Folder has no files.
type Folder struct {
	path  string
	zone  string
	files map[string]*file // by their keys, see [keyOf]
	// oldest is the time before which rows were dropped.
	oldest time.Time
	// changing says since when each file is being written, without having been read.
	changing map[string]time.Time
	// missing has the files that the last listing lacked for the first time.
	missing map[string]bool
	// manifest is nil unless FlowHound downloads the reports.
	manifest *manifest.Manifest
}

// Reader reads the reports of one feed.
type Reader struct {
	Now time.Time
	// Zone is that of the times in files that state none. nil means UTC.
	Zone *time.Location
	// Settle is for how long a file must have been unchanged to count as complete.
	Settle time.Duration
	// AnyAge takes reports however old they are, for traffic from files.
	AnyAge bool
	Warn   func(error)
	Names  Names
	// Discredited may be nil.
	Discredited *Discredited
	// HasManifest says that FlowHound downloads the reports, so that a missing one is not taken back.
	HasManifest bool
}

// Waiting times, in multiples of [Reader.Settle].
const (
	// growsAfter is when a file that keeps changing is read up to its last whole line.
	growsAfter = 3
	// rewriteLasts is for how long a file keeps the rows that it has lost: a download may have stalled.
	rewriteLasts = 60
)

// Read returns the folder at path. It reads only the files that have changed since previous. A file that
// cannot be read costs only itself, so the error is about the folder, or that of ctx.
func (r Reader) Read(ctx context.Context, path string, previous *Folder) (*Folder, error) {
	next := r.newFolder(path)
	isFirst := previous == nil || previous.path != next.path || previous.zone != next.zone
	if isFirst {
		previous = new(Folder)
	}
	wasClockAhead := next.oldest.Before(previous.oldest)
	listed, err := r.list(path)
	if err != nil {
		return nil, err
	}
	if r.HasManifest {
		published := manifest.Read(path) // after the listing, since it is written before its reports
		next.manifest = &published
		r.keepAwaited(next, previous, listed)
	}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		known, entry := previous.files[name], listed[name]
		since, wasChanging := previous.changing[name]
		if !wasChanging {
			since = r.Now
		}
		isGrowing := r.Now.Sub(entry.modified()).Abs() < r.Settle
		mayLackRows := wasClockAhead && known != nil && known.tooOld > 0
		switch {
		case entry.err != nil:
			known = r.failed(entry, known)
		case known != nil && !known.isDue(entry.version, r.Now) && !mayLackRows:
		case isGrowing && !isFirst && r.Now.Sub(since) < growsAfter*r.Settle:
			next.changing[name] = since
		default:
			known = r.readFile(ctx, filepath.Join(path, entry.name), entry, isGrowing, known)
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if known != nil {
			next.files[name] = known.since(r.oldestRow()).movedTo(entry.name)
		}
	}
	r.keepMissing(next, previous, listed)
	return next, nil
}

func (r Reader) newFolder(path string) *Folder {
	return &Folder{
		path: path, zone: r.Zone.String(), oldest: r.oldestRow(),
		files: map[string]*file{}, changing: map[string]time.Time{}, missing: map[string]bool{},
	}
}

// keepMissing keeps the files of a subfolder that cannot be listed. It keeps any other file for one more
// listing, since a mail that moves from new to cur can be in neither.
func (r Reader) keepMissing(next, previous *Folder, listed map[string]entry) {
	for name, known := range previous.files {
		if _, isListed := listed[name]; isListed {
			continue
		}
		isHidden := false
		for dir := filepath.Dir(known.name); dir != "."; dir = filepath.Dir(dir) {
			isHidden = isHidden || listed[dir].err != nil
		}
		mayHaveMoved := r.Settle > 0 && !previous.missing[name] && len(known.rows) > 0
		if isHidden || mayHaveMoved {
			next.files[name] = known.since(r.oldestRow())
			next.missing[name] = !isHidden
		}
	}
}

// Single returns the folder of a feed that is one file.
func (r Reader) Single(path string, modified time.Time, report abuse.Report) *Folder {
	f := r.newFolder(path)
	name := filepath.Base(path)
	r.warnOf(path, report)
	f.files[name] = r.newFile(name, version{modifiedNS: modified.UnixNano()}, report).since(r.oldestRow())
	return f
}

// oldestRow returns the time of the oldest rows that accuse. Rows age by the hour, or a folder would always change.
func (r Reader) oldestRow() time.Time {
	if r.AnyAge {
		return time.Time{}
	}
	return r.Now.Add(-wire.ReportLasts).Truncate(time.Hour)
}

// warnOf tells what is wrong with a file.
func (r Reader) warnOf(path string, report abuse.Report) {
	if report.Problem != nil {
		r.Warn(fmt.Errorf("%s: not read: %w", r.Names.Shown(path), report.Problem))
	}
	for _, warning := range report.Warnings {
		r.Warn(fmt.Errorf("%s: %w", r.Names.Shown(path), warning))
	}
}

// Same reports whether two folders have the same rows and problems.
func (f *Folder) Same(other *Folder) bool {
	if f == nil || other == nil {
		return f == other
	}
	if f.awaitsDownloads() != other.awaitsDownloads() || !f.published().Newest.Equal(other.published().Newest) {
		return false
	}
	return maps.EqualFunc(f.files, other.files, func(a, b *file) bool { return a.content == b.content && a.problem == b.problem })
}

// all returns the files, ordered by name.
func (f *Folder) all() []*file {
	if f == nil {
		return nil
	}
	return slices.SortedFunc(maps.Values(f.files), func(a, b *file) int { return strings.Compare(a.name, b.name) })
}

// HasRows reports whether any row accuses.
func (f *Folder) HasRows() bool {
	return slices.ContainsFunc(f.all(), func(x *file) bool { return len(x.rows) > 0 })
}

// Accused returns the newest row of each address that the files accuse. An undated one has the time of its file.
func (f *Folder) Accused() (rows []*abuse.Row) {
	places := map[netip.Addr]int{}
	for _, x := range f.all() {
		for i := range x.rows {
			r := &x.rows[i].Row
			switch place, isKnown := places[r.Addr]; {
			case !isKnown:
				places[r.Addr] = len(rows)
				rows = append(rows, r)
			case r.Time > rows[place].Time:
				rows[place] = r
			}
		}
	}
	return rows
}

// Newest returns when the last file arrived that could be read, zero if there is none.
func (f *Folder) Newest(now time.Time) (newest time.Time) {
	newest = f.published().Newest // a network without bots gets only reports that are not downloaded
	for _, x := range f.all() {
		if x.isRead && x.arrived.After(newest) {
			newest = x.arrived
		}
	}
	if newest.After(now) {
		newest = now
	}
	return newest.UTC().Truncate(time.Second)
}
