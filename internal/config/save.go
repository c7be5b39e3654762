package config

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/flowhound/flowhound/internal/atomicfile"
)

// Save replaces a configuration file, and leaves the old text in PATH.bak. It keeps the file's owner and
// mode, and a symbolic link to it. A new file gets the given mode.
func Save(path string, text []byte, mode fs.FileMode) error {
	old, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return writeFile(path, text, mode)
	}
	if err != nil {
		return err
	}
	if err := writeFile(path+".bak", old, 0o600); err != nil {
		return err
	}
	if path, err = filepath.EvalSymlinks(path); err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	return writeFile(path, text, info.Mode().Perm())
}

func writeFile(path string, text []byte, mode fs.FileMode) error {
	write := func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	}
	return atomicfile.WriteIf(path, write, func() error { return os.Chmod(path+atomicfile.TempSuffix, mode) })
}
