package detector

import (
	"slices"

	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// questions returns [wire.Close.Questions] for the Close of a slice: who held the addresses that the newest
// epoch accuses, and those that are known to have had a holder within the window.
func (d *Detector) questions(s flow.Slice) wire.Questions {
	m := d.state.Log
	oldest := d.cfg.end(m.Clock.FromLog(s)).Add(-d.cfg.Window).Unix()
	known := slices.DeleteFunc(m.Tenures(), func(t wire.Tenure) bool { return int64(t.At) < oldest })
	newest := new(result.Result)
	if e := d.newest.Load(); e != nil {
		newest = &e.Result
	}
	return newest.Questions(known)
}
