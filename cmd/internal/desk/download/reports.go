package download

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/manifest"
)

const (
	day = 24 * time.Hour
	// reportKept is for how long after the start of its day a report has rows that accuse.
	reportKept = wire.ReportLasts + day

	maxReportBytes   = 256 << 20
	maxReportsPerDay = 500 // some 20 types are about bots, and an account may have several networks
)

// folder is one update of a folder of Shadowserver's reports.
type folder struct {
	Updater
	path     string
	api      shadowserver
	manifest manifest.Manifest
	failures []error
}

// updateReports downloads the reports about bots that a folder lacks, and deletes the expired ones.
func (u Updater) updateReports(ctx context.Context, feed seeds.Feed, now time.Time) error {
	f := folder{Updater: u, path: feed.Path, manifest: manifest.Read(feed.Path)}
	f.deleteExpired(now) // even without a key: they have subscribers' addresses
	var err error
	if f.api, err = newShadowserver(feed); err != nil {
		return err
	}
	reports := f.listDays(ctx, now)
	// The collector must know of all reports before it sees the first.
	if err := f.saveManifest(); err != nil {
		return err
	}
	for _, r := range reports {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := f.fetch(ctx, r); err != nil {
			f.fail("report "+seeds.BotReportType(r.File), f.manifest.Reports[r.File].Day, err)
		}
	}
	return f.outcome()
}

func (f *folder) fail(what string, date time.Time, err error) {
	f.failures = append(f.failures, fmt.Errorf("%s of %s: %w", what, date.Format(time.DateOnly), err))
}

// outcome returns one error for all failures, since they mostly have one cause.
func (f *folder) outcome() error {
	if len(f.failures) <= 1 {
		return errors.Join(f.failures...)
	}
	if first := f.failures[0]; errors.Is(first, ErrRefused) { // whatever the day
		return errors.Unwrap(first)
	}
	return fmt.Errorf("%w (and %d more failed)", f.failures[0], len(f.failures)-1)
}

// deleteExpired deletes only what the manifest names.
func (f *folder) deleteExpired(now time.Time) {
	for name, report := range f.manifest.Reports {
		path := filepath.Join(f.path, name)
		_ = os.Remove(path + atomicfile.TempSuffix) // left by a crash
		if now.Sub(report.Day) < reportKept {
			continue
		}
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			f.fail("expired report", report.Day, err)
			continue
		}
		delete(f.manifest.Reports, name)
	}
}

// listDays returns the reports that can still accuse, the newest first. Every day is asked for again,
// because some reports come late.
func (f *folder) listDays(ctx context.Context, now time.Time) (all []published) {
	hasGap := false
	for date := now.UTC().Truncate(day); now.Sub(date) < reportKept; date = date.Add(-day) {
		reports, err := f.listDay(ctx, date)
		if err != nil {
			f.fail("list", date, err)
			hasGap = true
		}
		all = append(all, reports...)
	}
	// A key that is not linked to its subscription gets empty lists.
	hasSubscription := !f.manifest.Newest.IsZero()
	f.manifest.IsComplete = hasSubscription && !hasGap
	return all
}

// listDay enters a day's reports about bots into the manifest, and returns them. With an error, some are lacking.
func (f *folder) listDay(ctx context.Context, date time.Time) (usable []published, err error) {
	ctx, cancel := context.WithTimeout(ctx, f.Timeout)
	defer cancel()
	reports, err := f.api.list(ctx, date)
	if err != nil {
		return nil, err
	}
	if end := date.Add(day); len(reports) > 0 && end.After(f.manifest.Newest) {
		f.manifest.Newest = end
	}
	// Most types are about vulnerable services. They accuse nobody, and are by far the largest.
	reports = slices.DeleteFunc(reports, func(r published) bool { return seeds.BotReportType(r.File) == "" })
	if len(reports) > maxReportsPerDay {
		return nil, fmt.Errorf("more than %d reports about bots", maxReportsPerDay)
	}
	// A report is awaited only as long as it is listed.
	maps.DeleteFunc(f.manifest.Reports, func(_ string, r manifest.Report) bool { return r.Day.Equal(date) && r.Size == 0 })
	for _, r := range reports {
		if !manifest.IsName(r.File) {
			err = errors.New("a file name that is not DATE-TYPE-NAME.csv")
			continue
		}
		if _, isKnown := f.manifest.Reports[r.File]; !isKnown {
			f.manifest.Reports[r.File] = manifest.Report{Day: date}
		}
		usable = append(usable, r)
	}
	return usable, err
}

// fetch downloads a report unless the folder has it.
func (f *folder) fetch(ctx context.Context, r published) error {
	path, entry := filepath.Join(f.path, r.File), f.manifest.Reports[r.File]
	if entry.Matches(versionOf(path).size) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, f.Timeout)
	defer cancel()
	return f.replace(path, 0o600, func(temp *os.File) error {
		err := f.api.download(ctx, r, func(b body) (err error) {
			entry.Size, err = f.store(temp, b, maxReportBytes)
			return err
		})
		if err != nil {
			return err
		}
		if err := checkReport(ctx, temp, entry.Size, r.File); err != nil {
			return err
		}
		f.manifest.Reports[r.File] = entry
		return f.saveManifest()
	})
}

func (f *folder) saveManifest() error {
	return f.replace(filepath.Join(f.path, manifest.File), 0o600, func(temp *os.File) error {
		return json.NewEncoder(temp).Encode(f.manifest)
	})
}

// reportHeader matches the start of every type of report. An inbox takes other formats too.
var reportHeader = regexp.MustCompile(`^` + byteOrderMark + `?[\w",]*timestamp`)

// checkReport returns an error unless a download is a whole report that the inbox understands.
func checkReport(ctx context.Context, file *os.File, size int64, name string) error {
	if size == 0 {
		return errors.New("the download is empty")
	}
	head, last := make([]byte, min(size, 1<<10)), make([]byte, 1)
	if _, err := file.ReadAt(head, 0); err != nil {
		return err
	}
	if _, err := file.ReadAt(last, size-1); err != nil {
		return err
	}
	switch {
	case !reportHeader.Match(head):
		return errors.New("the download is an error page")
	case last[0] != '\n':
		return errCutOff
	}
	return seeds.CheckReport(ctx, file, size, name, time.Now())
}
