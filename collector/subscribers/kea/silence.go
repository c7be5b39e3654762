package kea

import "time"

// A file is silent when it has had no new row for shortestSilence, and for missedRows times its mean pause.
const (
	shortestSilence = time.Hour
	missedRows      = 20
)

// activity is what the rows of a file say of how busy its server is.
type activity struct {
	rows           int
	oldest, newest time.Time
}

// note counts a row that is newer than those of the earlier polls. A server that cleans its file repeats old ones.
func (a *activity) note(at, newestBefore time.Time) {
	if !at.After(newestBefore) {
		return
	}
	if a.rows == 0 || at.Before(a.oldest) {
		a.oldest = at
	}
	if at.After(a.newest) {
		a.newest = at
	}
	a.rows++
}

func (a *activity) isSilent(now time.Time) bool {
	if a.rows < missedRows {
		return false
	}
	// The pause is part of the mean, or a few clients that begin together would seem to be a busy network.
	meanPause := now.Sub(a.oldest) / time.Duration(a.rows)
	return now.Sub(a.newest) > max(shortestSilence, missedRows*meanPause)
}

// Silent returns the files that have had no new row for too long to be chance.
func (f *Follower) Silent(now time.Time) (paths []string) {
	for _, t := range f.tails {
		if t.activity.isSilent(now) {
			paths = append(paths, t.path)
		}
	}
	return paths
}
