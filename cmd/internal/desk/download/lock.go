package download

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// Each feed has a hidden lock file. It is empty unless the last download succeeded. Then it holds a stamp,
// and its time is that of the download. The time of the feed's own file is that of its newest entry.

func lockPath(f seeds.Feed) string {
	if f.Source != "" {
		return filepath.Join(f.Path, ".lock")
	}
	return filepath.Join(filepath.Dir(f.Path), "."+filepath.Base(f.Path)+".lock")
}

// lock waits until nobody else downloads a feed. Closing the file releases the lock.
func (u Updater) lock(ctx context.Context, f seeds.Feed) (*os.File, error) {
	file, err := os.OpenFile(lockPath(f), os.O_RDWR|os.O_CREATE|syscall.O_NOFOLLOW, 0o600)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, u.Timeout)
	defer cancel()
	if err := errors.Join(u.give(file), awaitLock(ctx, file)); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

func awaitLock(ctx context.Context, file *os.File) error {
	for {
		if err := atomicfile.TryLock(file); !errors.Is(err, syscall.EWOULDBLOCK) {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.New("another download of this feed is still running")
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// fileVersion tells the contents of a file apart. It is zero for a missing one.
type fileVersion struct{ size, modifiedNS int64 }

func versionOf(path string) fileVersion {
	info, err := os.Stat(path)
	if err != nil {
		return fileVersion{}
	}
	return fileVersion{info.Size(), info.ModTime().UnixNano()}
}

// subscription is all that decides what a download asks for.
type subscription struct {
	feed seeds.Feed
	key  fileVersion
}

func subscriptionOf(f seeds.Feed) subscription { return subscription{f, versionOf(f.KeyFile)} }

// stamp changes with the subscription, and with the feed's file or folder.
func (s subscription) stamp() string {
	return fmt.Sprintf("%x\n", sha256.Sum256(fmt.Append(nil, s, versionOf(s.feed.Path))))
}

// lastSuccess returns when a feed was downloaded. It is zero if that failed, or if anything has changed since.
func lastSuccess(f seeds.Feed) time.Time {
	stamp, _ := smallfile.Read(lockPath(f), 1<<10)
	if string(stamp) != subscriptionOf(f).stamp() {
		return time.Time{}
	}
	return time.Unix(0, versionOf(lockPath(f)).modifiedNS)
}
