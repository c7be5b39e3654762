//go:build !linux

package log

import "os"

// allocate reserves disk space for an empty file.
func allocate(f *os.File, size int64) error {
	_, err := f.Write(make([]byte, size))
	return err
}
