package abuse

import (
	"errors"
	"time"
)

// ErrFuture occurs for a file with a row from the future. Its clock or its zone is wrong, and so are its other rows.
var ErrFuture = errors.New("a time in the future, so none of its times can be trusted: if they are local, give its reporter a feed with a timezone")

// newest returns the newest row, and whether it is newer than it can be.
func (r *reader) newest(rows []Row, texts []text) (row Row, isFuture bool) {
	const (
		clockSkew = 5 * time.Minute
		mostAhead = 14 * time.Hour // of all zones
	)
	var newest time.Time
	for i := range rows {
		at := time.Unix(int64(rows[i].Time), 0)
		if rows[i].IsDate {
			at = at.Add(-mostAhead)
		}
		if at.After(newest) {
			newest, row = at, rows[i]
		}
	}
	if newest.Sub(r.Now) > clockSkew {
		return row, true
	}
	// A file has no rows from after it was written, however late it is read. If they state their zone, or are ahead
	// by more than a zone can be, it is the time of the file that is wrong.
	for _, d := range texts {
		afterWriting := time.Unix(int64(d.newestUnzoned.Time), 0).Sub(r.Written)
		if d.newestUnzoned.Time != 0 && afterWriting > clockSkew && afterWriting <= mostAhead+clockSkew {
			return d.newestUnzoned, true
		}
	}
	return row, false
}
