package inbox

import "github.com/flowhound/flowhound/internal/manifest"

// A person who deletes a report takes it back. A downloaded report that is missing or damaged, as after a
// restore, says nothing: its rows stay, and no customer counts as absent until the folder is whole again.

// keepAwaited takes the reports that are not as they were downloaded off a listing. They keep their rows.
func (r Reader) keepAwaited(next, previous *Folder, listed map[string]entry) {
	for name, report := range next.manifest.Reports {
		if e := listed[name]; e.err == nil && !report.Matches(e.size) {
			delete(listed, name)
		}
	}
	for name, known := range previous.files {
		if _, isListed := listed[name]; isListed || len(known.rows) == 0 {
			continue
		}
		if _, isAwaited := next.manifest.Reports[name]; isAwaited || !next.manifest.IsComplete {
			next.files[name] = known.since(r.oldestRow())
		}
	}
}

// awaitsDownloads reports whether the folder may lack the rows of a report that was published.
func (f *Folder) awaitsDownloads() bool {
	if f == nil || f.manifest == nil {
		return false
	}
	for name := range f.manifest.Reports {
		if x := f.files[name]; x == nil || !x.isRead {
			return true
		}
	}
	return !f.manifest.IsComplete
}

// published returns the folder's manifest, the zero value if it is not downloaded.
func (f *Folder) published() manifest.Manifest {
	if f == nil || f.manifest == nil {
		return manifest.Manifest{}
	}
	return *f.manifest
}
