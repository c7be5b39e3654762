package story

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"
)

// output makes the deliveries to the desk or the garden fail, lets them succeed again, or redirects them.
func (w *world) output(c *call) error {
	words, err := c.rest("desk|garden", "down|up|new")
	if err != nil {
		return err
	}
	name, state := words[0], words[1]
	f := map[string]*eventFile{"desk": &w.events, "garden": &w.garden.events}[name]
	switch {
	case f == nil:
		return fmt.Errorf("output %q: want desk or garden", name)
	case state == "down" && !f.isDown:
		return f.obstruct()
	case state == "up" && f.isDown:
		return w.endOutage(f)
	case state == "new" && !f.isDown:
		w.redirect(f)
		return nil
	}
	return fmt.Errorf("%q: want down and up in turn", state)
}

// redirect gives an output another file from the next start on.
func (w *world) redirect(f *eventFile) {
	former := f.path
	f.path += ".new"
	f.offset = 0
	for name, out := range w.appliance.outputs {
		if out.File == former {
			out.File = f.path
			w.appliance.outputs[name] = out
		}
	}
}

// obstruct puts a folder in the place of the file, whose events have all been read.
func (f *eventFile) obstruct() error {
	if err := os.Remove(f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f.offset = 0
	f.isDown = true
	return os.Mkdir(f.path, 0o700)
}

// endOutage takes two minutes. The next attempt to deliver comes at a random time within a minute. So the
// output recovers just after a poll, and is read only after the next one: the results are always the same.
func (w *world) endOutage(f *eventFile) error {
	time.Sleep(time.Until(thisMinute().Add(reportPhase + time.Millisecond)))
	if err := os.Remove(f.path); err != nil {
		return err
	}
	f.recovered = time.Now()
	if err := w.finishMinute(); err != nil {
		return err
	}
	f.isDown = false
	return w.finishMinute()
}
