package flowfile

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
	"github.com/flowhound/flowhound/internal/filetree"
	"github.com/flowhound/flowhound/internal/textfile"
)

var (
	// copySuffix matches what packers, editors, downloads and nfdump -J add to the name of a file.
	copySuffix = regexp.MustCompile(`(\.(gz|xz|zst|bz2|zip|bak|old|orig|part|tmp)|-tmp|~)+$`)
	// intervalName matches the part of a name that any copy keeps.
	intervalName = regexp.MustCompile(`nfcapd\.\d+`)
)

// headSize is how many bytes tell nfcapd's files apart: the header has the time of creation and the length,
// and the first records have their exporter and time of receipt.
const headSize = 4 << 10

// nfcapdHead returns the first bytes of one of nfcapd's files, unpacked, and nil for any other file.
func nfcapdHead(path string) []byte {
	if filetree.IsStream(path) {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	in, err := textfile.Open(file)
	if err != nil {
		return nil
	}
	head, _ := in.Peek(headSize) // an error comes again when the file is read
	if !nffile.Is(head) {
		return nil
	}
	return head
}

// copiesAmong returns the files that repeat another one. Beside the original, the name shows that, even if the
// copy is incomplete. Elsewhere the content must, because each router's directory has the same names.
func copiesAmong(files []string) (copies []string) {
	isListed := setOf(files)
	namesakes := map[string][]string{}
	for _, path := range files {
		original := copySuffix.ReplaceAllString(path, "")
		if original != path && isListed[original] {
			copies = append(copies, path)
			continue
		}
		interval := intervalName.FindString(filepath.Base(path))
		namesakes[interval] = append(namesakes[interval], path)
	}
	for _, paths := range namesakes {
		if len(paths) > 1 {
			copies = append(copies, repeatedAmong(paths)...)
		}
	}
	slices.Sort(copies)
	return copies
}

// repeatedAmong returns those of nfcapd's files that begin as an earlier one does.
func repeatedAmong(paths []string) (repeated []string) {
	seen := map[string]bool{}
	for _, path := range paths {
		head := nfcapdHead(path)
		if head != nil && seen[string(head)] {
			repeated = append(repeated, path)
		}
		seen[string(head)] = true
	}
	return repeated
}

// liveProfile is the profile into which NfSen collects. It fills the others by filtering this one.
const liveProfile = "live"

// profilesAmong returns the files of NfSen's other profiles, if those of its live profile are there too.
func profilesAmong(files []string) (filtered []string) {
	roots := map[string]bool{}
	for _, path := range files {
		if root, ok := nfsenRoot(absolute(path)); ok && hasFinishedName(path) {
			roots[root] = true
		}
	}
	for _, path := range files {
		for root := range roots {
			inside, isBelow := strings.CutPrefix(absolute(path), root+"/")
			if isBelow && !strings.HasPrefix(inside, liveProfile+"/") {
				filtered = append(filtered, path)
			}
		}
	}
	return filtered
}

// nfsenRoot returns NfSen's directory of profiles, if a file is in its live profile. Elsewhere, a directory
// beside "live" may be an archive or another router's.
func nfsenRoot(path string) (root string, ok bool) {
	at := strings.LastIndex(path, "/"+liveProfile+"/")
	if at < 0 {
		return "", false
	}
	root = path[:at]
	hasNfSensName := func(dir string) bool { return strings.HasPrefix(filepath.Base(dir), "profiles") }
	return root, hasNfSensName(root) || hasNfSensName(filetree.RealPath(root))
}

// absolute returns a path from the root, with slashes. It keeps links, as a profile may lie on another disk.
func absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		path = whole
	}
	return filepath.ToSlash(path)
}
