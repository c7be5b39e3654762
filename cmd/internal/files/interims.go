package files

import (
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
)

// A graph of at least largeLinks is searched for groups in only one of searchEvery interim epochs. A search
// costs several times as much as the rest of an epoch.
const (
	largeLinks  = 100_000
	searchEvery = 6
)

// interims computes the epochs of a growing window, which tell the scoreboard when each host is first found.
// All of them apply the rules. The zero value is ready.
type interims struct {
	searched  *epoch.Searched // the last search
	described *epoch.Described
	uses      int // epochs that have had its groups
}

// compute returns the next epoch.
func (in *interims) compute(w epoch.Window) (*epoch.Epoch, error) {
	// The period is longer than any replay, so that only an epoch without an earlier search makes one.
	cadence := epoch.Cadence{Every: 1 << 20, Large: largeLinks}
	if in.searched != nil && in.uses < searchEvery {
		w.Earlier = []*epoch.Searched{in.searched}
		w.LastDescribed = in.described
	}
	e, _, err := epoch.ComputeAt(cadence, w, epoch.DefaultConfig(), time.Now)
	if err != nil {
		return nil, err
	}
	if !cadence.Applies(e.Links) {
		return e, nil
	}
	if hasSearched := e.Searched.At == w.Slice; hasSearched {
		in.uses = 0
	}
	in.uses++
	in.searched = e.Searched
	in.described = e.Described
	return e, nil
}
