package seeds

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
)

// Shadowserver is the [Feed.Source] of the Shadowserver Foundation's daily reports.
const Shadowserver = "shadowserver"

// ErrNotDownloaded occurs for a downloaded feed whose file or folder is not there, as at the first start
// or after a restore. The feed keeps its previous entries.
var ErrNotDownloaded = errors.New("not downloaded yet")

// IsDownloaded reports whether the feed has a URL or a source.
func (f Feed) IsDownloaded() bool { return f.URL != "" || f.Source != "" }

// validateSource reports a source, a key file and a URL that do not go together.
func (f Feed) validateSource() error {
	hasMark, hasKey := strings.Contains(f.URL, KeyMark), f.KeyFile != ""
	switch {
	case f.Source == "" && hasMark != hasKey:
		return fmt.Errorf("want both key_file and %s in url, or neither", KeyMark)
	case f.Source == "":
		return nil
	case f.Source != Shadowserver:
		return fmt.Errorf("source %q: want %s", f.Source, Shadowserver)
	case f.Role != wire.Infected:
		return fmt.Errorf("source %s: want the role %s", f.Source, wire.Infected)
	case !hasKey:
		return fmt.Errorf("source %s: want a key_file with the API key and its secret", f.Source)
	case hasMark:
		return fmt.Errorf("source %s: want no %s in url", f.Source, KeyMark)
	}
	return nil
}

// explain returns an error of reading the feed, as [ErrNotDownloaded] if that is its cause.
func (f Feed) explain(err error) error {
	if f.IsDownloaded() && errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: %w", f.Path, ErrNotDownloaded)
	}
	return err
}

// ErrOf returns the part of [Loaded.Err] that is about one feed.
func (l Loaded) ErrOf(name string) error { return l.errs[name] }

// Unreadable is [Loaded.Err] without the feeds that only wait for their download.
func (l Loaded) Unreadable() (err error) {
	for _, state := range l.States {
		if !errors.Is(l.errs[state.Name], ErrNotDownloaded) {
			err = errors.Join(err, l.errs[state.Name])
		}
	}
	return err
}

// BotReportType returns the type of Shadowserver's report that a file name states, "" unless its rows
// can accuse.
func BotReportType(name string) string { return abuse.NamedBotType(name) }

// CheckReport returns why an inbox would not read a file of some size and name. The error does not quote it.
func CheckReport(ctx context.Context, file io.ReaderAt, size int64, name string, now time.Time) error {
	report, err := abuse.Read(ctx, file, size, name, abuse.Options{Now: now})
	return errors.Join(err, report.Problem)
}
