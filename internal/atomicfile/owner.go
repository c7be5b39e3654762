package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
)

// Give gives a file that root wrote to the owner of another one: the service that reads it is
// another user.
func Give(file *os.File, other string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(other) // systemd's state directories are links
	if err != nil {
		return err
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return nil
	}
	err = file.Chown(int(owner.Uid), int(owner.Gid))
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EINVAL) {
		return nil // root of a container that may not, or does not know that user
	}
	return err
}

// Replaced returns what has the owner that a file at path shall have: the file that is there, or
// its folder.
func Replaced(path string) string {
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
		return path
	}
	return filepath.Dir(path)
}

// MakeDir makes a directory that only the owner of its folder can enter, unless it is there.
func MakeDir(path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return err
	}
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(Give(d, filepath.Dir(path)), d.Close())
}
