// Package download fetches threat feeds and Shadowserver's reports into the files that the collector reads.
// No error has a key, a secret, a URL or the ID of a report.
//
//	list.go                        a feed that is one file
//	shadowserver.go, reports.go    Shadowserver's API, and the folder of its reports
//	http.go, keys.go               requests, and why they fail
//	files.go, lock.go              owners, disk space, and one download of a feed at a time
//	service.go                     the schedule within the appliance
//	offers.go                      the free feeds that flowhound setup offers
package download

import (
	"context"
	"errors"
	"io"
	"regexp"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
)

// DefaultTimeout is the usual [Updater.Timeout].
const DefaultTimeout = 5 * time.Minute

// Errors that only a person can mend.
var (
	// ErrRefused occurs if the server has answered, and does not accept the key or its secret.
	ErrRefused = errors.New("the server refuses the key, which is wrong or has expired")
	// ErrKeyFile occurs if the key file is missing, unreadable or malformed.
	ErrKeyFile = errors.New("key_file")
	// ErrSuspect occurs for a download that only [Updater.Force] accepts.
	ErrSuspect = errors.New("if it is right, run flowhound feeds update once with --force")
)

// Updater replaces the files of feeds by downloads that can do no harm. It is safe for concurrent use,
// also by several processes.
type Updater struct {
	Timeout time.Duration // of each download
	Force   bool          // a download need not resemble the old file
	// StateDir belongs to the service's user, who gets what root writes into root's own folders.
	StateDir string

	// What a [Service] spares the collector in its process; 0 for nothing.
	reserve     int64         // bytes of the disk that downloads leave free
	longestRead time.Duration // of a list, which every start and reload reads again
}

// Update downloads one feed. What cannot be downloaded stays as it was.
func (u Updater) Update(ctx context.Context, f seeds.Feed) error {
	if err := u.makeFolderOf(f); err != nil {
		return err
	}
	lock, err := u.lock(ctx, f)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := lock.Truncate(0); err != nil {
		return err
	}
	asked := subscriptionOf(f) // before the key is read, for it may be replaced meanwhile
	if f.Source == seeds.Shadowserver {
		err = u.updateReports(ctx, f, time.Now())
	} else {
		err = u.updateList(ctx, f)
	}
	if err != nil {
		return err
	}
	_, err = io.WriteString(lock, asked.stamp())
	return err
}

// Probe asks a feed's server whether it accepts the key, within 15 seconds. It stores nothing, and needs
// no path. The error matches [ErrRefused] if the server has said no.
func Probe(ctx context.Context, f seeds.Feed) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	if f.Source != seeds.Shadowserver {
		return getList(ctx, f, checkNoRefusal)
	}
	api, err := newShadowserver(f)
	if err != nil {
		return err
	}
	_, err = api.list(ctx, time.Now().UTC().Add(-day))
	return err
}

var keyRefusal = regexp.MustCompile(`(?i)\A[^#\n]*(key|token)[^\n]*\s*\z`)

// checkNoRefusal finds a refusal that has the status 200: one short line about the key.
func checkNoRefusal(b body) error {
	const short = 512
	text, err := io.ReadAll(io.LimitReader(b, short))
	if len(text) < short && keyRefusal.Match(text) {
		return ErrRefused
	}
	return err
}
