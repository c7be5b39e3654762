package flowfile

import (
	"path/filepath"
	"strings"

	"github.com/flowhound/flowhound/internal/filetree"
)

// liveProfile is the profile into which NfSen collects. It fills the others by filtering this one.
const liveProfile = "live"

// profilesAmong returns the files of NfSen's other profiles whose interval is in its live profile too. The live
// profile often expires first.
func profilesAmong(files []string) (filtered []string) {
	intervals := map[string]map[string]bool{} // of the live profile, by its root
	for _, path := range files {
		root, ok := nfsenRoot(absolute(path))
		if !ok || !hasFinishedName(path) {
			continue
		}
		if intervals[root] == nil {
			intervals[root] = map[string]bool{}
		}
		intervals[root][intervalOf(path)] = true
	}
	for _, path := range files {
		for root, isLive := range intervals {
			inside, isBelow := strings.CutPrefix(absolute(path), root+"/")
			isOfOtherProfile := isBelow && !strings.HasPrefix(inside, liveProfile+"/")
			if isOfOtherProfile && isLive[intervalOf(path)] {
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
