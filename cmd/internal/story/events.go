package story

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/score"
)

// event is what a ticket system gets in the format flowhound.
type event struct {
	Incident    string
	Type        notice.Type
	Reason      notice.Reason
	Created     time.Time
	Time        time.Time // of the evidence flow
	Address     string
	Subscriber  string
	Session     string
	Attribution string
	Server      string // the C2 server, if a finding has one
	Findings    []score.Part

	fields    map[string]any // all of them, by their names
	delivered time.Time      // later than Created after an outage
}

// eventFile follows an output of flowhound report.
type eventFile struct {
	path    string
	offset  int64 // of the first event that is not in all
	all     []event
	printed int // how many of all

	isDown    bool
	recovered time.Time // when the last outage ended
}

// read adds the events that were sent since the last call.
func (f *eventFile) read() error {
	if f.isDown {
		return nil
	}
	text, err := readFrom(f.path, f.offset)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	text = text[:bytes.LastIndexByte(text, '\n')+1] // in real time, the last line may be half written
	for line := range bytes.Lines(text) {
		var e event
		if err := cmp.Or(json.Unmarshal(line, &e), json.Unmarshal(line, &e.fields)); err != nil {
			return fmt.Errorf("event %d: %w", len(f.all)+1, err)
		}
		e.delivered = e.Created
		if e.Created.Before(f.recovered) {
			e.delivered = f.recovered
		}
		f.all = append(f.all, e)
	}
	f.offset += int64(len(text))
	return nil
}

// readFrom returns a file from an offset on.
func readFrom(path string, offset int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if _, err := file.Seek(offset, io.SeekStart); err != nil {
		return nil, err
	}
	return io.ReadAll(file)
}

// customer returns whom an event names.
func (e *event) customer() string { return cmp.Or(e.Subscriber, e.Address) }

// says returns the event without its customer, such as "retracted (feed) c2".
func (e *event) says() string {
	text := string(e.Type)
	if e.Reason != "" {
		text += fmt.Sprintf(" (%s)", e.Reason)
	}
	text += " " + kindsOf(e.Findings)
	if e.Attribution == string(holder.Unconfirmed) {
		text += ", " + e.Attribution
	}
	return text
}

// printNewEvents prints one line for the events of a poll that say the same.
func (w *world) printNewEvents() error {
	var events []event
	for _, f := range []*eventFile{&w.events, &w.garden.events} {
		if err := f.read(); err != nil {
			return err
		}
		events = append(events, f.all[f.printed:]...)
		f.printed = len(f.all)
	}
	slices.SortStableFunc(events, func(a, b event) int { return a.Created.Compare(b.Created) })
	for len(events) > 0 {
		poll, customers := events[0].Created, grouping{}
		for len(events) > 0 && events[0].Created.Equal(poll) {
			customers.add(clock(poll)+" "+events[0].says(), events[0].customer())
			events = events[1:]
		}
		w.printLines(customers.lines())
	}
	return nil
}

// allEvents prints some fields of each event so far. Those of one poll are sorted by customer.
func (w *world) allEvents(c *call) error {
	if len(c.words) == 0 {
		return errors.New("want events FIELD..., such as events type address subscriber")
	}
	events := slices.Concat(w.events.all, w.garden.events.all)
	slices.SortStableFunc(events, func(a, b event) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.customer(), b.customer()))
	})
	for _, e := range events {
		var values []string
		for _, name := range c.words {
			values = append(values, fmt.Sprint(cmp.Or[any](e.fields[name], "-")))
		}
		w.printf("%s", strings.Join(values, " "))
	}
	return nil
}
