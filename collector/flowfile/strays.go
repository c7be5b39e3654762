package flowfile

import (
	"bufio"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
	"github.com/flowhound/flowhound/internal/filetree"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/textfile"
)

// finishedName matches what nfcapd calls a file that it has closed: the time, with -Z also the zone. A
// packer may have added its suffix.
var finishedName = regexp.MustCompile(`^nfcapd\.\d+([+-]\d{4})?(\.(gz|xz|zst|bz2|zip))?$`)

// hasFinishedName reports whether a file must be nfcapd's, so that any other content is damage.
func hasFinishedName(path string) bool { return finishedName.MatchString(filepath.Base(path)) }

// isUnfinished reports whether nfcapd still writes a file, or was killed while it did.
func isUnfinished(path string) bool { return strings.HasPrefix(filepath.Base(path), "nfcapd.current") }

// mayBeNfcapds reports whether a file has the name or the content of one of nfcapd's.
func mayBeNfcapds(path string) bool {
	if hasFinishedName(path) {
		return true
	}
	isNfcapds := false
	withContent(path, func(in *bufio.Reader) {
		begin, _ := in.Peek(2) // an error comes again when the file is read
		isNfcapds = nffile.Is(begin)
	})
	return isNfcapds
}

// withContent calls use with the unpacked content of a file, unless that cannot be opened or is a pipe.
func withContent(path string, use func(*bufio.Reader)) {
	if filetree.IsStream(path) {
		return
	}
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer file.Close()
	if in, err := textfile.Open(file); err == nil {
		use(in)
	}
}

// straysAmong returns the arguments without flows that a shell's pattern has brought along with nfcapd's files.
func straysAmong(arguments []string) (strays []string) {
	siblings := map[string][]string{}
	for _, path := range arguments {
		parent := filepath.Dir(filepath.Clean(path))
		siblings[parent] = append(siblings[parent], path)
	}
	for parent, paths := range siblings {
		if !isPatternOverNfcapd(parent, paths) {
			continue
		}
		for _, path := range paths {
			if isStray(path) {
				strays = append(strays, path)
			}
		}
	}
	slices.Sort(strays)
	return strays
}

// isPatternOverNfcapd reports whether some entries of one directory are what nfcapd.* or * gives in nfcapd's tree.
func isPatternOverNfcapd(parent string, paths []string) bool {
	if slices.ContainsFunc(paths, hasFinishedName) {
		return true
	}
	// A file beside a directory was named on purpose, unless all entries are named.
	entries, err := os.ReadDir(parent)
	visible := slices.DeleteFunc(entries, func(e os.DirEntry) bool { return filetree.IsHidden(e.Name()) })
	if err != nil || len(paths) < len(visible) {
		return false
	}
	return slices.ContainsFunc(paths, func(path string) bool { return slices.ContainsFunc(storedAt(path), hasFinishedName) })
}

// isStray reports whether an argument has no finished flows, and is no damaged file of nfcapd.
func isStray(path string) bool {
	switch {
	case path == "-", filetree.IsStream(path), hasFinishedName(path):
		return false
	case isUnfinished(path), filepath.Base(path) == "lost+found":
		return true
	case filetree.IsDir(path):
		files, err := filesBelow(path)
		return err == nil && !slices.ContainsFunc(files, mayBeNfcapds)
	}
	return hasNoFlows(path)
}

// hasNoFlows reports whether a file is empty or no flow file. It reads up to the first flows.
func hasNoFlows(path string) bool {
	in, err := os.Open(path)
	if err != nil {
		return false
	}
	defer in.Close()
	file, err := New(in, path)
	if err != nil {
		return false
	}
	if len(file.Begin()) == 0 {
		return true
	}
	if textfile.IsTar(file.Begin()) { // it may have the only copy of some flows
		return false
	}
	err = file.Read(func([]flow.Record) error { return errors.New("it has flows") })
	header := &file.search.nearest
	lacksColumns := header.has[source] || header.has[destination]
	return errors.Is(err, ErrFormat) && !lacksColumns
}
