package download

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/seeds/feed"
)

// maxFeedBytes is as much as a feed may have unpacked.
const maxFeedBytes = 1 << 30

var errCutOff = errors.New("the download looks cut off")

// updateList replaces the file of one feed. Everybody can read it: the collector may be another user.
func (u Updater) updateList(ctx context.Context, f seeds.Feed) error {
	ctx, cancel := context.WithTimeout(ctx, u.Timeout)
	defer cancel()
	return u.replace(f.Path, 0o644, func(temp *os.File) error {
		var delimited bool
		err := getList(ctx, f, func(b body) error {
			delimited = b.delimited
			_, err := u.store(temp, b, maxFeedBytes)
			return err
		})
		if err != nil {
			return err
		}
		return u.acceptList(f, temp.Name(), delimited)
	})
}

// getList passes the content at a feed's URL to read.
func getList(ctx context.Context, f seeds.Feed, read func(body) error) error {
	key, err := readURLKey(f.KeyFile)
	if err != nil {
		return err
	}
	err = get(ctx, strings.ReplaceAll(f.URL, seeds.KeyMark, key), read)
	status, _ := errors.AsType[statusError](err)
	switch {
	case errors.Is(err, ErrRefused):
		return ErrRefused
	case key != "" && status.isRefusal():
		return fmt.Errorf("%w: %w", ErrRefused, status)
	case key != "" && status == http.StatusNotFound: // the key is a part of the URL
		return fmt.Errorf("%w: the feed has moved, or %w", status, ErrRefused)
	}
	return redactError(err, key)
}

// acceptList readies the download at path to replace a feed's file, or returns why it must not.
func (u Updater) acceptList(f seeds.Feed, path string, delimited bool) error {
	now := time.Now()
	temp := f
	temp.Path = path
	content, err := temp.Content(now)
	if err != nil {
		return errors.New("the download, line " + strings.TrimPrefix(err.Error(), path+":"))
	}
	if u.longestRead > 0 && time.Since(now) > u.longestRead {
		return fmt.Errorf("the download is so large that reading it takes more than %v", u.longestRead)
	}
	next := version{content, delimited}
	old, _ := f.Content(now) // an old file that cannot be read is worth no more than none
	if err := next.checkAgainst(old); err != nil && !u.Force {
		return fmt.Errorf("%w; %w", err, ErrSuspect)
	}
	// For a feed without dates, the time of the file tells when it last gained an entry.
	if info, err := os.Stat(f.Path); err == nil && !next.addsTo(old) {
		return os.Chtimes(path, time.Time{}, info.ModTime())
	}
	return nil
}

// version is a downloaded feed.
type version struct {
	feed.Feed
	delimited bool // see [body]
}

// leastToCollapse is the size from which a feed does not lose half of its entries by chance.
const leastToCollapse = 10

// checkAgainst returns an error if the download looks like a part of a feed. old may be empty.
func (v version) checkAgainst(old feed.Feed) error {
	before, after := len(old.Entries), len(v.Entries)
	// The last line of a cut file can be another valid address: 203.0.113.14 of 203.0.113.149.
	endsMidLine := v.Ending == feed.MidLine && after > 0 && (before == 0 || old.Ending != feed.MidLine)
	lostItsEnd := after > 0 && after < before && v.Ending < old.Ending
	isBeginning := after < before && slices.EqualFunc(v.Entries, old.Entries[:after], func(a, b feed.Entry) bool { return a.Prefix == b.Prefix })
	endsInPartOfOld := endsMidLine && v.lastEntryIsCut(old)
	switch {
	case lostItsEnd || endsInPartOfOld || !v.delimited && (endsMidLine || isBeginning):
		return errCutOff
	case before >= leastToCollapse && 2*after <= before:
		return fmt.Errorf("the download has only %d entries, and the old file %d", after, before)
	}
	return nil
}

// lastEntryIsCut reports whether the last entry is new, and reads like the beginning of an old one.
func (v version) lastEntryIsCut(old feed.Feed) bool {
	text := func(e feed.Entry) string {
		if e.Port == 0 {
			return e.Prefix.Addr().String()
		}
		return netip.AddrPortFrom(e.Prefix.Addr(), e.Port).String()
	}
	last := text(v.Entries[len(v.Entries)-1])
	isKnown := slices.ContainsFunc(old.Entries, func(e feed.Entry) bool { return text(e) == last })
	return !isKnown && slices.ContainsFunc(old.Entries, func(e feed.Entry) bool { return strings.HasPrefix(text(e), last) })
}

// addsTo reports whether the download has an entry that the old file lacks.
func (v version) addsTo(old feed.Feed) bool {
	type key struct {
		prefix netip.Prefix
		port   uint16
	}
	known := make(map[key]bool, len(old.Entries))
	for _, e := range old.Entries {
		known[key{e.Prefix, e.Port}] = true
	}
	return slices.ContainsFunc(v.Entries, func(e feed.Entry) bool { return !known[key{e.Prefix, e.Port}] })
}
