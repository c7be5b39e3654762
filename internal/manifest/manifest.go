// Package manifest describes a folder of downloaded abuse reports. By it the downloader knows its own
// files, and the collector tells a report that is missing from one that was never published.
package manifest

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"regexp"
	"time"

	"github.com/flowhound/flowhound/internal/smallfile"
)

// File is the manifest's name in its folder. An inbox ignores hidden files.
const File = ".manifest.json"

// Manifest lists the reports that a folder should have.
type Manifest struct {
	Reports map[string]Report `json:"reports"` // by file name
	// IsComplete says that the publisher has no other reports of these days.
	IsComplete bool `json:"complete"`
	// Newest is the end of the last day with a report of any type, zero if there was none.
	Newest time.Time `json:"newest,omitzero"`
}

// Report is one file that the publisher has listed.
type Report struct {
	Day  time.Time `json:"day"`  // midnight UTC
	Size int64     `json:"size"` // in bytes, 0 until it is downloaded
}

// Matches reports whether a file of some size is the downloaded report.
func (r Report) Matches(size int64) bool { return r.Size > 0 && r.Size == size }

var fileName = regexp.MustCompile(`^\d{4}-\d\d-\d\d-[^/\\\pC]+\.csv$`)

// IsName reports whether a report may have a name. Such a file is within its folder, and not hidden.
func IsName(name string) bool {
	const longest = 240 // leaves room for the suffix of a temporary file
	return len(name) <= longest && fileName.MatchString(name)
}

// Read returns the manifest of a folder. One that is missing or damaged is empty, and so not complete.
func Read(folder string) Manifest {
	var m Manifest
	text, err := smallfile.Read(filepath.Join(folder, File), 16<<20)
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	if err != nil || m.Reports == nil {
		return Manifest{Reports: map[string]Report{}}
	}
	maps.DeleteFunc(m.Reports, func(name string, _ Report) bool { return !IsName(name) })
	return m
}
