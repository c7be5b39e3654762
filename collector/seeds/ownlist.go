package seeds

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/collector/seeds/feed"
	"github.com/flowhound/flowhound/federation/wire"
)

// A list has entries, which list addresses, and rows, which open tickets. An undated entry also lists the present
// holder of its address, and an undated row names a static line. A line with a time must give neither.

var (
	errUnusedTimes = errors.New("a time that cannot be used, so the address is listed, but opens no ticket: " +
		"want columns named ip and timestamp, with YYYY-MM-DD hh:mm:ss and a zone that is not ambiguous")
	errCoarseTimes = errors.New("a time that only dates its entry, so that no later holder of the address is listed: " +
		"for tickets with that time, use the role infected or --reports, and columns named ip and timestamp")
)

// ofOwnList is read for a list. Its rows name static lines, and with a time of day any subscriber.
func (l Loader) ofOwnList(f Feed, file infectedFile, changed time.Time) (revision, wire.Feed, error) {
	if file.list.ErrorPage != nil && f.URL != "" {
		return revision{}, wire.Feed{}, file.list.ErrorPage
	}
	r, state := l.ofList(f, *file.list)
	var rows abuse.Report
	if file.hasTimes() {
		file.leaveHoldersToRows(r.stated)
		rows = file.datedRows(r.stated, l.Now)
	} else {
		rows.Rows = file.undatedRows(r.stated, l.Now)
	}
	l.dateEntries(f, r.stated, file.list.Mentions)
	if isDownload := f.URL != ""; isDownload && rows.Problem != nil { // nobody here can correct it
		l.Warn(fmt.Errorf("%s: %w", f.Path, rows.Problem))
		rows.Problem = nil
	}
	rows.IsAboutBots = slices.ContainsFunc(rows.Rows, func(row abuse.Row) bool { return row.Accuses })
	r.folder = l.reader(f).Single(f.Path, changed, rows)
	return r, state, nil
}

// hasTimes reports whether the file may say when some host was seen.
func (file infectedFile) hasTimes() bool {
	for _, m := range file.list.Mentions {
		if !m.IsNote {
			return true
		}
	}
	return file.report.HasTimes
}

// isDated reports whether the line of an entry may say when its host was seen.
func (file infectedFile) isDated(e Entry) bool {
	if isTimeOutside := len(file.list.Mentions) == 0; isTimeOutside { // such as in an outer object
		return true
	}
	m, ok := file.list.Mentions[e.Prefix]
	return ok && !m.IsNote
}

// leaveHoldersToRows keeps the entries of single addresses from listing a subscriber: an entry does not know the
// zone of its time. A day is the same in all zones, see [holderAt].
func (file infectedFile) leaveHoldersToRows(entries []Entry) {
	hasTimeOfDay := slices.ContainsFunc(file.report.Rows, func(row abuse.Row) bool { return row.Time != 0 && !row.IsDate })
	for i, e := range entries {
		isDay := e.Since != 0 && e.Since%secondsPerDay == 0
		if hasTimeOfDay || file.isDated(e) && !isDay {
			entries[i].IsReport = e.Prefix.IsSingleIP()
		}
	}
}

const secondsPerDay = 24 * 60 * 60

// datedRows returns the rows of a list with times, and as its problem the times that no row has.
func (file infectedFile) datedRows(entries []Entry, now time.Time) abuse.Report {
	report := file.report
	report.Rows = slices.DeleteFunc(slices.Clone(report.Rows), func(row abuse.Row) bool {
		m, ok := file.list.Mentions[alone(row.Addr)]
		return row.Time == 0 && ok && !m.IsNote
	})
	hasRow := map[netip.Prefix]bool{}
	for _, row := range report.Rows {
		hasRow[alone(row.Addr)] = true
	}
	var undated []Entry
	unused := 0
	for _, e := range entries {
		switch {
		case hasRow[e.Prefix], !e.Prefix.IsSingleIP():
		case file.isDated(e):
			unused++
		default:
			undated = append(undated, e)
		}
	}
	report.Rows = append(report.Rows, file.undatedRows(undated, now)...)
	switch isExplained := report.Invalid > 0 || report.HasTimes && report.Problem != nil; {
	case unused == 0:
		report.Problem = nil
	case !isExplained:
		report.Problem = fmt.Errorf("%w (%d in all)", errUnusedTimes, unused)
	}
	return report
}

// undatedRows returns a row for each single address that some entries list without a doubt.
func (file infectedFile) undatedRows(entries []Entry, now time.Time) (rows []abuse.Row) {
	families := map[netip.Addr]string{} // a report knows more names for their column
	for _, row := range file.report.Rows {
		families[row.Addr] = row.Family
	}
	for _, e := range entries {
		if e.Prefix.IsSingleIP() && e.seed("").At(now).Doubt == "" {
			family := cmp.Or(e.Family, families[e.Prefix.Addr()])
			rows = append(rows, abuse.Row{Addr: e.Prefix.Addr(), Family: family, Type: abuse.ListType, Accuses: true})
		}
	}
	return rows
}

// dateEntries gives the undated entries that would list a subscriber the day that their line mentions.
func (l Loader) dateEntries(f Feed, entries []Entry, mentions map[netip.Prefix]feed.Mention) {
	count := 0
	for i := range entries {
		e := &entries[i]
		m, ok := mentions[e.Prefix]
		if isUsed := e.Since != 0 && !m.IsNote; !ok || isUsed || e.IsReport || e.Role == wire.C2 {
			continue
		}
		count++
		switch {
		case e.Since != 0:
		case m.Day.Unix() <= 0:
			e.IsReport = true
		case l.Now.Sub(m.Day) > 24*time.Hour: // else all holders since then are known, see [soleHolders]
			e.Since = uint32(m.Day.Unix())
		}
	}
	if count > 0 {
		l.Warn(fmt.Errorf("%s: %w (%d in all)", f.Path, errCoarseTimes, count))
	}
}
