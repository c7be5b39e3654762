package report

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// index is what it takes to select tickets from one version of the state file. The tickets of a page
// are read from the file. An index does not change.
type index struct {
	file fs.FileInfo

	keys       string          // fingerprint of the key file
	generation flow.Generation // of all pseudonyms
	stopped    time.Time
	clock      clock
	seq        uint64
	queue      []uint64            // the sequence numbers of the queued events
	refused    map[string]int      // the mails that are set aside, by output
	refusedBy  map[string][]string // the outputs that have refused a mail, by its customer
	entries    []entry             // in the order of [api.Tickets]
	byCase     map[uint32][]*entry // in that order; all are under 0
	courses    []course
	garden     string              // the name of that output
	unsent     map[string][]unsent // by customer
	wordings   map[string]advice.Wording
}

// entry is a customer in an index.
type entry struct {
	name    string
	state   string
	since   int64 // Unix time
	cases   []uint32
	sources []string // pseudonyms of the addresses of a subscriber's flows
	queued  uint64   // sequence number of its newest queued event, or 0
	from    int64    // offset of the customer in the file, with the colon before it

	stage        string // see [stageOf]
	isWalled     bool
	probationEnd int64 // Unix time
}

func newIndex() *index {
	return &index{refused: map[string]int{}, refusedBy: map[string][]string{}, unsent: map[string][]unsent{}}
}

// isOf reports whether the index is that of a file. The service replaces the file, and never changes it.
func (x *index) isOf(file fs.FileInfo) bool {
	return os.SameFile(x.file, file) && x.file.Size() == file.Size() && x.file.ModTime().Equal(file.ModTime())
}

// readIndex reads a state file customer by customer, so that the state is never in memory whole.
func readIndex(r io.Reader, file fs.FileInfo) (*index, error) {
	x := newIndex()
	x.file = file
	d := json.NewDecoder(r)
	version := 0
	newest := map[string]uint64{}
	values := map[string]any{
		"version": &version, "keys": &x.keys, "stopped": &x.stopped, "clock": &x.clock, "seq": &x.seq,
		"garden": &x.garden, "wordings": &x.wordings,
	}
	err := readObject(d, func(key string) error {
		switch {
		case key == "customers":
			return readObject(d, func(name string) error { return x.readCustomer(d, name) })
		case key == "queue":
			return readElements(d, '[', func() error { return x.readEvent(d, newest) })
		case key == "set_aside":
			return readElements(d, '[', func() error { return x.readRefused(d) })
		case values[key] != nil:
			return d.Decode(values[key])
		}
		return d.Decode(new(json.RawMessage))
	})
	if err != nil {
		return nil, err
	}
	if err := checkVersion(version); err != nil {
		return nil, err
	}
	x.setQueued(newest)
	x.order()
	return x, nil
}

func (x *index) setQueued(newest map[string]uint64) {
	for i := range x.entries {
		x.entries[i].queued = newest[x.entries[i].name]
	}
}

// order completes an index that has all its entries.
func (x *index) order() {
	slices.SortFunc(x.entries, compareEntries)
	x.byCase = map[uint32][]*entry{}
	for i := range x.entries {
		e := &x.entries[i]
		x.byCase[0] = append(x.byCase[0], e)
		for _, number := range e.cases {
			if number != 0 {
				x.byCase[number] = append(x.byCase[number], e)
			}
		}
	}
	if len(x.entries) > 0 {
		_, x.generation, _ = flow.ParsePseudonym(x.entries[0].name)
	}
}

// readElements calls element for each one of the array or object that comes next. null has none.
func readElements(d *json.Decoder, opening json.Delim, element func() error) error {
	token, err := d.Token()
	if err != nil || token == nil {
		return err
	}
	if token != opening {
		return fmt.Errorf("byte %d: want %v", d.InputOffset(), opening)
	}
	for d.More() {
		if err := element(); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}

// readObject calls value after each key of the object that comes next.
func readObject(d *json.Decoder, value func(key string) error) error {
	return readElements(d, '{', func() error {
		token, err := d.Token()
		if err != nil {
			return err
		}
		key, _ := token.(string)
		return value(key)
	})
}

func (x *index) readCustomer(d *json.Decoder, name string) error {
	from := d.InputOffset()
	var c notice.Customer
	if err := d.Decode(&c); err != nil {
		return fmt.Errorf("customer %q: %w", name, err)
	}
	x.addCustomer(name, &c, from)
	return nil
}

func (x *index) addCustomer(name string, c *notice.Customer, from int64) {
	x.courses = append(x.courses, coursesOf(c.History())...)
	t := ticketOf(name, c)
	if t.State == "" {
		return
	}
	e := entry{name: name, state: t.State, since: t.Since.Unix(), from: from, stage: stageOf(c, &t)}
	if c.Garden != nil {
		e.isWalled = c.Garden.IsWalled()
		e.probationEnd = c.Garden.ProbationEnd.Unix()
	}
	for _, p := range t.Findings {
		if !slices.Contains(e.cases, p.Case) {
			e.cases = append(e.cases, p.Case)
		}
		if p.Flow != nil && p.Flow.Public != "" && !slices.Contains(e.sources, p.Flow.Public) {
			e.sources = append(e.sources, p.Flow.Public)
		}
	}
	x.entries = append(x.entries, e)
}

// readEvent reads a queued event, and notes it as its customer's newest.
func (x *index) readEvent(d *json.Decoder, newest map[string]uint64) error {
	var q unsent
	if err := d.Decode(&q); err != nil {
		return err
	}
	x.queue = append(x.queue, q.Seq)
	newest[q.Pseudonym] = q.Seq
	x.addUnsent(q)
	return nil
}

func (x *index) readRefused(d *json.Decoder) error {
	var q queued
	if err := d.Decode(&q); err != nil {
		return err
	}
	x.addRefused(&q)
	return nil
}

func (x *index) addRefused(q *queued) {
	u := unsentOf(q)
	u.isRefused = true
	x.addUnsent(u)
	x.refused[q.For]++
	x.refusedBy[q.Pseudonym] = append(x.refusedBy[q.Pseudonym], q.For)
}

// isLacking reports whether an output lacks an event of a customer, if all have got those up to delivered.
func (x *index) isLacking(e *entry, delivered uint64) bool {
	return e.queued > delivered || len(x.refusedBy[e.name]) > 0
}

func compareEntries(a, b entry) int {
	aWaits, bWaits := a.isInReviewQueue(), b.isInReviewQueue()
	byName := cmp.Compare(a.name, b.name)
	switch {
	case aWaits && bWaits:
		return cmp.Or(cmp.Compare(a.since, b.since), byName)
	case aWaits:
		return -1
	case bWaits:
		return 1
	}
	return cmp.Or(cmp.Compare(b.since, a.since), byName)
}

// isInReviewQueue is true of a released ticket too, which thus keeps its place until it is sent.
func (e *entry) isInReviewQueue() bool {
	return e.state == api.TicketReview || e.state == api.TicketReleased
}

// customer reads the entry's customer from the file that it was made of.
func (e *entry) customer(file io.ReaderAt) (*notice.Customer, error) {
	text := bufio.NewReader(io.NewSectionReader(file, e.from, math.MaxInt64))
	if _, err := text.ReadBytes(':'); err != nil {
		return nil, err
	}
	c := new(notice.Customer)
	return c, json.NewDecoder(text).Decode(c)
}

// ticket reads the entry's ticket from that file.
func (e *entry) ticket(file io.ReaderAt) (api.Ticket, error) {
	c, err := e.customer(file)
	if err != nil {
		return api.Ticket{}, err
	}
	t := ticketOf(e.name, c)
	t.History = c.History()
	return t, nil
}

// pending counts the queued events after a cursor.
func (x *index) pending(cursor uint64) int {
	delivered, _ := slices.BinarySearch(x.queue, cursor+1)
	return len(x.queue) - delivered
}
