// Package smallfile reads files that are held in memory whole, and refuses those that are too large.
package smallfile

import (
	"fmt"
	"io"
	"os"

	"github.com/flowhound/flowhound/internal/textfile"
)

// MaxSettings bounds a file of settings or credentials, in bytes.
const MaxSettings = 1 << 20

// Read returns the bytes of a file, and an error with its path if they are more than limit.
func Read(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(textfile.Limit(f, limit))
	if err != nil && int64(len(b)) == limit {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return b, err
}

// CheckSize refuses files of more than [MaxSettings] before a library reads them whole. What else
// is wrong with them, that library says.
func CheckSize(paths ...string) error {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && info.Size() > MaxSettings {
			return fmt.Errorf("%s: larger than the limit of %d MiB", path, MaxSettings>>20)
		}
	}
	return nil
}
