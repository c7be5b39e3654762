package detector

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
)

// event is what happened to a case, and how the case stands after that epoch.
type event struct {
	api.CaseEvent
	api.Case
	alarmed bool // it has an alarm, perhaps that of a case which it took in
}

// happened returns what happened to the cases from one epoch to a later one: what
// their histories tell, that one grows, shrinks or has become steady, that one is more
// suspect than ever before, and that hosts joined a confirmed botnet.
func happened(e *epoch.Epoch, before, after *cases.Cases) (events []event) {
	for i := range after.All() {
		x := &after.All()[i]
		old := before.Find(x.Number)
		if old == nil {
			old = &cases.Case{Life: x.Life}
		}
		news := x.After(old)
		if x.Life != old.Life && x.Life != cases.Gone && old.Life != cases.Gone {
			news = append(slices.Clip(news), cases.Event{Slice: after.At, What: string(x.Life)})
		}
		if x.Open() && old.Surest != "" && x.Surest != old.Surest {
			news = append(slices.Clip(news), cases.Event{Slice: after.At, What: suspected, Reason: string(x.Surest)})
		}
		told := before.At
		if old.Verdict.Is != cases.Botnet {
			told = max(told, x.Verdict.Since) // who was there at the verdict is not new
		}
		if n := x.JoinedAfter(told); n > 0 && x.Verdict.Is == cases.Botnet {
			news = append(slices.Clip(news), cases.Event{Slice: after.At, What: joined, Reason: fmt.Sprintf("%d joined the confirmed botnet", n)})
		}
		for _, h := range news {
			events = append(events, event{api.NewCaseEvent(e, h), api.NewCase(e, x), x.Alarm.Raised()})
		}
	}
	return events
}

// writeEvents appends events to the events file in one write. The file is opened
// each time, so that it can be rotated at any moment.
func (d *Detector) writeEvents(events []event) error {
	path := d.cfg.Events
	if path == "" || len(events) == 0 {
		return nil
	}
	if !filepath.IsAbs(path) {
		path = filepath.Join(d.deps.Dir, path)
	}
	var b bytes.Buffer
	lines := json.NewEncoder(&b)
	for _, e := range events {
		if err := lines.Encode(newRecord(e)); err != nil {
			return err
		}
	}
	rotation := rotateEvents(path, d.cfg.EventsMaxBytes) // if it fails, the events are still written
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(b.Bytes())
	return errors.Join(err, f.Close(), rotation)
}

// keptEvents is how many rotated events files are kept.
const keptEvents = 4

// rotateEvents renames the events file to FILE.1 if it has limit bytes or more, as logrotate
// does: a shipper that has it open reads it to its end. A link, pipe or device stays.
func rotateEvents(path string, limit uint64) error {
	if info, err := os.Lstat(path); err != nil || limit == 0 || !info.Mode().IsRegular() || uint64(info.Size()) < limit {
		return nil
	}
	for n := keptEvents - 1; n > 0; n-- {
		err := os.Rename(fmt.Sprintf("%s.%d", path, n), fmt.Sprintf("%s.%d", path, n+1))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return os.Rename(path, path+".1")
}
