package seeds

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/collector/seeds/feed"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/textfile"
)

// A single file with the role infected is an abuse report, whose rows are judged as in an inbox. Or it is a list
// that the operator has written or subscribed to, and then the role is the operator's word on all its addresses.

// infectedFile is the content of such a file.
type infectedFile struct {
	report abuse.Report
	list   *feed.Feed // nil unless it is a list
}

// readInfectedFile returns an error if the file cannot be read, or is an invalid list.
func (f Feed) readInfectedFile(now time.Time) (infectedFile, error) {
	file, err := os.Open(f.Path)
	if err != nil {
		return infectedFile{}, err
	}
	defer file.Close()
	content, written, err := seekable(file)
	if err != nil {
		return infectedFile{}, fmt.Errorf("%s: %w", f.Path, err)
	}
	readRows := func(isVouched bool) (abuse.Report, error) {
		options := abuse.Options{Now: now, Written: written, Zone: f.zone(), IsVouched: isVouched}
		return abuse.Read(context.Background(), content, content.Size(), filepath.Base(f.Path), options)
	}
	report, err := readRows(false)
	if err != nil || report.IsKnown {
		return infectedFile{report: report}, err
	}
	list, listErr := feed.Read(content, f.Path, now)
	if listErr == nil && list.IsKnown {
		return infectedFile{list: &list}, nil
	}
	vouched, err := readRows(true)
	// A doubt about the rows without a claim must not cost those that have one.
	if len(vouched.Rows) == 0 && len(report.Rows) > 0 && !vouched.IsKnown {
		vouched = report
	}
	own := infectedFile{vouched, &list}
	isDownload := f.URL != ""
	isLog := report.IsLog && vouched.IsLog && !isDownload // vouched, it may have a header that was not known
	// A published list, or one without times, may have any words in its comments and its further columns.
	mayHaveAnyWords := isDownload || !own.hasTimes()
	hasInnocents := report.HasInnocents || vouched.HasInnocents && !mayHaveAnyWords
	hasWrongTimes := vouched.IsKnown
	switch {
	case err != nil:
		return infectedFile{}, err
	case isLog, hasInnocents, hasWrongTimes:
		return infectedFile{report: vouched}, nil
	case listErr != nil && len(vouched.Rows) > 0:
		return infectedFile{report: vouched}, nil
	}
	return own, listErr
}

// seekable returns the content of a file, which may be a pipe, and when it was written.
func seekable(file *os.File) (*io.SectionReader, time.Time, error) {
	const largestPipe = 1 << 30
	info, err := file.Stat()
	if err != nil {
		return nil, time.Time{}, err
	}
	if info.Mode().IsRegular() {
		return io.NewSectionReader(file, 0, info.Size()), info.ModTime(), nil
	}
	content, err := io.ReadAll(textfile.Limit(file, largestPipe))
	return io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content))), time.Time{}, err
}

// readAccused returns the entries of a list, or one for each row of a report that accuses.
func (f Feed) readAccused(_ string, now time.Time) (feed.Feed, error) {
	file, err := f.readInfectedFile(now)
	switch {
	case err != nil:
		return feed.Feed{}, err
	case file.list != nil:
		return *file.list, nil
	case file.report.Problem != nil && len(file.report.Rows) == 0:
		return feed.Feed{}, fmt.Errorf("%s:1: %w", f.Path, file.report.Problem)
	}
	content := feed.Feed{Ending: feed.Footer}
	for _, row := range file.report.Rows {
		if row.Accuses {
			content.Entries = append(content.Entries, feed.Entry{Prefix: alone(row.Addr), Family: row.Family, Since: row.Time})
		}
	}
	return content, nil
}

// readInfected is read for a single file with the role infected.
func (l Loader) readInfected(name string, f Feed) (revision, wire.Feed, error) {
	file, err := f.readInfectedFile(l.Now)
	if err != nil {
		return revision{}, wire.Feed{}, err
	}
	report, changed := l.Discredited.Check(file.report, l.Now), modified(f.Path, l.Now)
	isDiscredited := errors.Is(report.Problem, abuse.ErrFuture)
	if file.list != nil && !isDiscredited {
		return l.ofOwnList(f, file, changed)
	}
	if isUnread := report.Problem != nil && len(report.Rows) == 0; isUnread && !isDiscredited && l.Previous.folders[name].HasRows() {
		return revision{}, wire.Feed{}, fmt.Errorf("%s: %w", f.Path, report.Problem) // so that the feed keeps its rows
	}
	r, state := l.ofReports(l.reader(f).Single(f.Path, changed, report))
	r.isDownload = f.URL != ""
	return r, state, nil
}
