package output

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/internal/atomicfile"
)

// fileMode lets the group read, which is how a shipper gets at the events.
const fileMode = 0o640

func appendLines(b []byte, messages []message) []byte {
	for _, m := range messages {
		b = append(append(b, m.body...), '\n')
	}
	return b
}

// file is the path of a file of JSON lines. It is opened for each batch, so it can be rotated.
type file string

func (path file) store(_ context.Context, messages []message) (int, error) {
	f, err := os.OpenFile(string(path), os.O_RDWR|os.O_CREATE|os.O_APPEND, fileMode)
	if err != nil {
		return 0, err
	}
	if err := errors.Join(appendTo(f, messages), f.Close()); err != nil {
		return 0, err
	}
	return len(messages), nil
}

func appendTo(f *os.File, messages []message) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s: want a regular file", f.Name())
	}
	var text []byte
	var last [1]byte
	if n, _ := f.ReadAt(last[:], info.Size()-1); n == 1 && last[0] != '\n' {
		text = []byte("\n") // a crash left half a line, which must not spoil the next one
	}
	if _, err := f.Write(appendLines(text, messages)); err != nil {
		return errors.Join(err, f.Truncate(info.Size()))
	}
	if err := f.Sync(); err != nil || info.Size() > 0 {
		return err
	}
	dir, err := os.Open(filepath.Dir(f.Name())) // a new file's name must be on disk too
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// prepareFile returns the file for an [Example], which is path unless root would lock the service out of
// it. Root creates a missing file for the directory's owner. If others may write there too, the
// service's user is unknown, and the example goes to a file beside path.
func prepareFile(path string) (string, error) {
	_, err := os.Stat(path)
	isMissing := errors.Is(err, fs.ErrNotExist)
	if !isMissing || os.Geteuid() != 0 {
		return path, nil
	}
	dir := filepath.Dir(path)
	info, err := os.Stat(dir)
	if err != nil {
		return "", err
	}
	if isShared := info.Mode()&0o022 != 0; isShared {
		return path + ".example", nil
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fileMode)
	if err != nil {
		return "", err
	}
	return path, errors.Join(atomicfile.Give(f, dir), f.Close())
}

// directory is the path of a spool directory. A file appears whole, and names sort by time.
type directory string

func (dir directory) store(_ context.Context, messages []message) (int, error) {
	// The name is the same for each attempt, so that failures leave one file at most.
	temp := filepath.Join(string(dir), "."+messages[0].id+atomicfile.TempSuffix)
	f, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_TRUNC|syscall.O_NOFOLLOW, fileMode)
	if err != nil {
		return 0, err
	}
	_, err = f.Write(appendLines(nil, messages))
	_ = atomicfile.Give(f, string(dir)) // for a consumer that cannot read a file of root; not every file system allows it
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		name := time.Now().UTC().Format("20060102T150405.000000Z") + "-" + messages[0].id + ".jsonl"
		err = atomicfile.Rename(temp, filepath.Join(string(dir), name))
	}
	if err != nil {
		return 0, err
	}
	return len(messages), nil
}
