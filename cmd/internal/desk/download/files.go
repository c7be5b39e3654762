package download

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// makeFolderOf makes the folder of a feed's files. Reports have subscribers' addresses; lists are public.
func (u Updater) makeFolderOf(f seeds.Feed) error {
	if f.Source == "" {
		return u.makeFolder(filepath.Dir(f.Path), 0o755)
	}
	return u.makeFolder(filepath.Clean(f.Path), 0o700)
}

// makeFolder makes a folder and those above it, as far as they are missing, whatever the umask is.
func (u Updater) makeFolder(path string, mode fs.FileMode) error {
	parent := filepath.Dir(path)
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) || parent == path {
		return err
	}
	if err := u.makeFolder(parent, 0o755); err != nil {
		return err
	}
	if path == filepath.Clean(u.StateDir) {
		mode = 0o700
	}
	if err := os.Mkdir(path, mode); err != nil && !errors.Is(err, fs.ErrExist) { // another feed may share it
		return err
	}
	folder, err := os.OpenFile(path, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	return errors.Join(folder.Chmod(mode), u.give(folder), folder.Close())
}

// give gives what root has made to the owner of its folder. If that is root too, the service's user gets it.
func (u Updater) give(file *os.File) error {
	for _, other := range []string{filepath.Dir(file.Name()), u.StateDir} {
		info, err := os.Stat(other)
		if err != nil {
			continue
		}
		if owner, ok := info.Sys().(*syscall.Stat_t); ok && owner.Uid != 0 {
			return atomicfile.Give(file, other)
		}
	}
	return nil
}

// replace replaces a file atomically by the temporary one that fill has written and checked.
func (u Updater) replace(path string, mode fs.FileMode, fill func(temp *os.File) error) error {
	name := path + atomicfile.TempSuffix
	_ = os.Remove(name) // left by a crash
	temp, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer os.Remove(name)
	defer temp.Close()
	if err := errors.Join(temp.Chmod(mode), u.give(temp)); err != nil {
		return err
	}
	if err := fill(temp); err != nil {
		return err
	}
	if err := temp.Sync(); err != nil {
		return err
	}
	return atomicfile.Rename(name, path)
}

// store copies a download of at most limit bytes, and returns its size.
func (u Updater) store(file *os.File, download io.Reader, limit int64) (size int64, err error) {
	const step = 1 << 20 // others write to the disk meanwhile
	for err == nil {
		if err := u.checkRoom(filepath.Dir(file.Name())); err != nil {
			return 0, err
		}
		var n int64
		n, err = io.CopyN(file, download, step)
		size += n
		if size > limit {
			return 0, fmt.Errorf("larger than the limit of %d MiB", limit>>20)
		}
	}
	if errors.Is(err, io.EOF) {
		return size, nil
	}
	return 0, err
}

// checkRoom keeps downloads from taking the space that the collection of flows needs.
func (u Updater) checkRoom(folder string) error {
	var disk syscall.Statfs_t
	isKnown := syscall.Statfs(folder, &disk) == nil && disk.Blocks > 0
	if free := int64(disk.Bavail) * int64(disk.Bsize); isKnown && free < u.reserve {
		return fmt.Errorf("the disk of %s is nearly full: downloads leave %d MiB free", folder, u.reserve>>20)
	}
	return nil
}
