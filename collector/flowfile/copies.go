package flowfile

import (
	"bufio"
	"cmp"
	"errors"
	"math"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
)

var (
	// copySuffix matches what packers, editors, downloads and nfdump -J add to the name of a file.
	copySuffix = regexp.MustCompile(`(\.(gz|xz|zst|bz2|zip|bak|old|orig|part|tmp)|-tmp|~)+$`)
	// intervalName matches the part of a name that any copy keeps.
	intervalName = regexp.MustCompile(`nfcapd\.\d+`)
)

// intervalOf returns the nfcapd.TIME in the name of a file, "" if it has none.
func intervalOf(path string) string { return intervalName.FindString(filepath.Base(path)) }

// opening is the first flows of one of nfcapd's files. They have their exporter and time of receipt, so they tell
// files apart, however these are named or compressed.
type opening [16]nffile.Flow

// copiesAmong returns the files that repeat another one. Of those that begin with the same flows, the longest counts.
func copiesAmong(files []string) (copies []string) {
	isListed := setOf(files)
	alike := map[opening][]string{}
	var reader nffile.Reader
	for _, path := range withNamesakes(files) {
		found := readFlows(&reader, path, len(opening{}))
		original := copySuffix.ReplaceAllString(path, "")
		switch {
		case found.flows > 0:
			alike[found.opening] = append(alike[found.opening], path)
		case original != path && isListed[original]: // it was cut off early
			copies = append(copies, path)
		}
	}
	for _, paths := range alike {
		if len(paths) > 1 {
			copies = append(copies, allButLongest(&reader, paths)...)
		}
	}
	slices.Sort(copies)
	return copies
}

func allButLongest(reader *nffile.Reader, paths []string) []string {
	lengths := map[string]int{}
	for _, path := range paths {
		lengths[path] = readFlows(reader, path, math.MaxInt).length()
	}
	longest := slices.MaxFunc(paths, func(a, b string) int { return cmp.Compare(lengths[a], lengths[b]) })
	return slices.DeleteFunc(paths, func(path string) bool { return path == longest })
}

// isRenamed reports whether a file has nfcapd's format, and a name without its interval.
func isRenamed(path string) bool { return intervalOf(path) == "" && mayBeNfcapds(path) }

// extractsAmong returns the files that nfdump may have filtered or merged from the others.
func extractsAmong(files []string) []string {
	if !slices.ContainsFunc(files, hasFinishedName) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(files), func(path string) bool { return !isRenamed(path) })
}

// withNamesakes returns the files that may have a copy, so that those of a single router are opened only once.
func withNamesakes(files []string) []string {
	if slices.ContainsFunc(files, isRenamed) { // it can repeat any other
		return files
	}
	count := map[string]int{}
	for _, path := range files {
		count[intervalOf(path)]++
	}
	return slices.DeleteFunc(slices.Clone(files), func(path string) bool { return count[intervalOf(path)] == 1 })
}

// extent is what could be read of one of nfcapd's files.
type extent struct {
	opening opening
	flows   int
	isWhole bool
}

// length counts the end of a file too, so that a damaged one is shorter than its copy.
func (e extent) length() int {
	if e.isWhole {
		return e.flows + 1
	}
	return e.flows
}

// readFlows reads up to a number of flows of a file. Its errors come again if the file is selected.
func readFlows(reader *nffile.Reader, path string, most int) (e extent) {
	withContent(path, func(in *bufio.Reader) {
		err := reader.Read(in, func(f *nffile.Flow) error {
			if e.flows == most {
				return errors.New("enough flows")
			}
			if e.flows < len(e.opening) {
				e.opening[e.flows] = *f
			}
			e.flows++
			return nil
		})
		e.isWhole = err == nil
	})
	return e
}
