package inbox

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
)

// file is one file of a folder. It does not change.
type file struct {
	name string // its path in the folder
	version
	*content
	problem string // why it, or a part of it, is not understood; "" if it is
	// isUnknown says that a read error has kept it from ever being read.
	isUnknown bool
	recheck   time.Time // when it is read again although it has not changed; zero for never
}

// content is what a file states.
type content struct {
	isRead          bool // else all of it is a problem, or mail without a report
	isMail          bool
	arrived         time.Time
	rows            []row          // that accuse, and are not too old
	skipped         map[string]int // rows that accuse nobody, by type
	invalid, tooOld int
	issue           uint32 // see [wire.Rows.Issues]; 0 unless it is a report about bots
}

// row is a row with a time: that of its file if it states none.
type row struct {
	abuse.Row
	isUndated bool
}

// isDue reports whether the file is to be read again.
func (f *file) isDue(v version, now time.Time) bool {
	return v != f.version || !f.recheck.IsZero() && !now.Before(f.recheck)
}

// readFile reads the file at path. known is what it stated before, and may be nil. So may the result.
func (r Reader) readFile(ctx context.Context, path string, e entry, isGrowing bool, known *file) *file {
	report, err := abuse.ReadFile(ctx, path, abuse.Options{Now: r.Now, Zone: r.Zone, IsGrowing: isGrowing})
	if err != nil {
		e.err = err
		if hasMoved := errors.Is(err, fs.ErrNotExist); hasMoved || ctx.Err() != nil {
			return known
		}
		return r.failed(e, known)
	}
	report = asInMailbox(r.Discredited.Check(report, r.Now), path, e.name, known)
	f := r.newFile(e.name, e.version, report).since(r.oldestRow())
	isDiscredited := errors.Is(report.Problem, abuse.ErrFuture)
	if isGrowing {
		f.recheck = e.modified().Add(r.Settle)
		if isIncomplete := !f.isRead && !isDiscredited; isIncomplete {
			return known
		}
	}
	// A file that is downloaded again is empty at first, and then has the beginning of its rows.
	rewriteEnds := e.modified().Add(rewriteLasts * r.Settle)
	switch {
	case report.Discarded > 0: // then somebody has deleted the rows that are missing
	case known == nil || isDiscredited || !f.isBeginningOf(known.since(r.oldestRow())):
	case errors.Is(report.Problem, abuse.ErrEmpty):
		f.content = known.content
	case r.Now.Before(rewriteEnds):
		f.content = known.content
		f.recheck = rewriteEnds
	}
	if !isGrowing {
		r.warnOf(path, report)
	}
	return f
}

// asInMailbox returns the report of a file without what is normal in a mailbox: discarded mail, ordinary mail as a
// problem, and an mbox that has been emptied. known may be nil.
func asInMailbox(report abuse.Report, path, name string, known *file) abuse.Report {
	isEmpty := errors.Is(report.Problem, abuse.ErrEmpty)
	wasMail := known != nil && known.isMail
	switch {
	case (report.IsMail || isEmpty) && isInDiscardFolder(name):
		return abuse.Report{IsMail: true}
	case isEmpty && (wasMail || isMbox(path)):
		return abuse.Report{IsMail: true}
	case errors.Is(report.Problem, abuse.ErrOrdinary):
		report.Problem = nil
	}
	return report
}

// failed returns a file that cannot be read now. That takes back none of its rows.
func (r Reader) failed(e entry, known *file) *file {
	cause := causeOf(e.err)
	f := &file{name: e.name, version: e.version, problem: cause.Error(), recheck: r.Now}
	if known != nil {
		f.content = known.content
		f.isUnknown = known.isUnknown
	} else {
		f.content = &content{arrived: r.Now}
		f.isUnknown = true
	}
	if known == nil || known.problem != f.problem {
		r.warnOf(e.name, abuse.Report{Problem: cause})
	}
	return f
}

func (r Reader) newFile(name string, v version, report abuse.Report) *file {
	c := &content{arrived: v.modified(), skipped: map[string]int{}, invalid: report.Invalid}
	c.isRead = report.IsRead()
	c.isMail = report.IsMail
	if report.Ordinary > 0 {
		c.skipped[wire.OrdinaryMail] = report.Ordinary
	}
	if report.IsAboutBots {
		c.rows = make([]row, 0, len(report.Rows))
	}
	written := uint32(max(1, min(v.modified().Unix(), r.Now.Unix())))
	for _, x := range report.Rows {
		if !x.Accuses {
			c.skipped[x.Type]++
			continue
		}
		isUndated := x.Time == 0
		x.Time = cmp.Or(x.Time, written)
		c.rows = append(c.rows, row{x, isUndated})
	}
	if report.IsAboutBots && report.Problem == nil { // the unread part may name a customer that the rest lacks
		c.issue = cmp.Or(beginOf(c.rows), written)
	}
	f := &file{name: name, version: v, content: c}
	if report.Problem != nil {
		f.problem = report.Problem.Error()
	}
	return f
}

// beginOf returns the time at which a report begins, 0 without rows. A file that only grows begins
// [wire.ReportLasts] before its newest row.
func beginOf(rows []row) (begin uint32) {
	for i := range rows {
		begin = max(begin, rows[i].Time)
	}
	earliest := int64(begin) - int64(wire.ReportLasts.Seconds())
	for i := range rows {
		if int64(rows[i].Time) >= earliest {
			begin = min(begin, rows[i].Time)
		}
	}
	return begin
}

// isBeginningOf reports whether the file has only some of the first rows of another one, or none.
func (f *file) isBeginningOf(other *file) bool {
	isSame := func(a, b row) bool { return a.Addr == b.Addr && (a.isUndated || a.Time == b.Time) }
	return len(f.rows) < len(other.rows) && slices.EqualFunc(f.rows, other.rows[:len(f.rows)], isSame)
}

// movedTo returns the file under the path that it has now.
func (f *file) movedTo(name string) *file {
	if f.name == name {
		return f
	}
	moved := *f
	moved.name = name
	return &moved
}

// since returns the file without the rows from before a time.
func (f *file) since(oldest time.Time) *file {
	isOld := func(r row) bool { return int64(r.Time) < oldest.Unix() }
	if !slices.ContainsFunc(f.rows, isOld) {
		return f
	}
	recent, rest := *f, *f.content
	recent.content = &rest
	rest.rows = nil
	for _, r := range f.rows {
		if isOld(r) {
			rest.tooOld++
		} else {
			rest.rows = append(rest.rows, r)
		}
	}
	return &recent
}
