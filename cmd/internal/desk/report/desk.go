package report

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// ErrNotWaiting is returned by [Desk.Send] if there is nothing to release.
var ErrNotWaiting = errors.New("no such finding of this customer waits for review")

// Desk shows the tickets of a store to another process than the service, and releases notices. It is
// safe for concurrent use.
type Desk struct {
	store        Store
	keyFile      string
	isConfigured atomic.Bool
	texts        atomic.Pointer[advice.Texts]

	mu sync.Mutex // guards indexes
	// indexes has the newest first. The other serves until the file of the newest is in place.
	indexes [2]*index
}

// NewDesk returns the desk of a store, which need not exist. keyFile is "" in a process that must
// not read the key. It then finds a ticket only by the pseudonym that the service has.
func NewDesk(cfg Config, store Store, keyFile string) *Desk {
	d := &Desk{store: store, keyFile: keyFile}
	d.Reload(cfg)
	return d
}

// Reload takes over whether the service has outputs, and the texts for subscribers.
func (d *Desk) Reload(cfg Config) {
	d.isConfigured.Store(len(cfg.Outputs) > 0)
	d.reloadTexts(cfg)
}

// Selection says which tickets are wanted. An empty filter selects all.
type Selection struct {
	States      []string
	Pseudonyms  []string
	Case        uint32
	Stage       string // one of [api.Stages]
	Offset, Top int
	WithIndex   bool // see [api.Tickets.Index]
}

// Tickets returns a page of tickets. It does not wait for the store's lock.
func (d *Desk) Tickets(s Selection) (api.Tickets, error) {
	page := api.Tickets{Counts: map[string]int{}, Stages: census{}.byStage(), Offset: s.Offset, Tickets: []api.Ticket{}}
	for _, state := range api.TicketStates {
		page.Counts[state] = 0
	}
	file, err := os.Open(d.store.path(stateName))
	if errors.Is(err, fs.ErrNotExist) {
		page.Service = d.withoutState()
		return page, nil
	}
	if err != nil {
		return page, err
	}
	defer file.Close()
	x, err := d.indexOf(file)
	if err != nil {
		return page, fmt.Errorf("%s: %w", file.Name(), err)
	}

	h := d.store.health()
	cursors := map[string]uint64{}
	for name := range h.Outputs {
		cursors[name] = d.store.cursor(name, x.seq)
	}
	page.Service = h.describe(x.stopped, x.clock, time.Now())
	page.Service.Garden = x.garden
	page.Service.Outputs = h.outputs(func(name string) int { return x.pending(cursors[name]) })
	for i, o := range page.Service.Outputs {
		page.Service.Outputs[i].Refused = x.refused[o.Name]
	}

	asked := d.translate(s.Pseudonyms, x.keys, x.generation)
	for _, e := range x.choose(s, asked, cursors, &page) {
		t, err := e.ticket(file)
		if err != nil {
			return page, fmt.Errorf("%s: %w", file.Name(), err)
		}
		for _, o := range page.Service.Outputs {
			if e.queued > cursors[o.Name] || slices.Contains(x.refusedBy[e.name], o.Name) {
				t.Undelivered = append(t.Undelivered, o.Name)
			}
		}
		t.State = withDelivery(t.State, len(t.Undelivered) > 0)
		t.Matches = asked[e.name]
		if len(s.Pseudonyms) == 0 {
			t.History = nil
		}
		x.markUndelivered(&t, page.Service, cursors)
		for _, source := range e.sources {
			t.SourceOf = append(t.SourceOf, asked[source]...)
		}
		page.Tickets = append(page.Tickets, t)
	}
	return page, nil
}

// Outcomes returns what became of the tickets of the last 7 and 30 days, nil if the service has never run here.
func (d *Desk) Outcomes(now time.Time) ([]api.TicketOutcomes, error) {
	file, err := os.Open(d.store.path(stateName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	x, err := d.indexOf(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file.Name(), err)
	}
	return []api.TicketOutcomes{outcomesOf(x.courses, 7, now), outcomesOf(x.courses, 30, now)}, nil
}

// withoutState describes a service that has never run here.
func (d *Desk) withoutState() api.ReportService {
	s := api.ReportService{Outputs: []api.ReportOutput{}}
	s.State = api.ReportNotSetUp
	s.Says = "flowhound report is not set up on this node. If it runs on another node, that node's console has the tickets."
	if d.isConfigured.Load() {
		s.State = api.ReportNotRunning
		s.Says = "flowhound report has outputs, but has never run on this node, so no notices are sent."
	}
	if h := d.store.health(); h.InAppliance {
		s.Says = h.describe(time.Time{}, clock{}, time.Now()).Says
	}
	return s
}

func (d *Desk) indexOf(file *os.File) (*index, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range d.indexes {
		if x != nil && x.isOf(info) {
			return x, nil
		}
	}
	x, err := readIndex(file, info)
	if err != nil {
		return nil, err
	}
	d.remember(x)
	return x, nil
}

// remember needs the lock.
func (d *Desk) remember(x *index) { d.indexes = [2]*index{x, d.indexes[0]} }

// choose returns the entries of a page, and sets its counts. asked is what translate returned.
func (x *index) choose(s Selection, asked map[string][]string, cursors map[string]uint64, page *api.Tickets) (chosen []*entry) {
	delivered := x.seq // to all outputs
	for _, cursor := range cursors {
		delivered = min(delivered, cursor)
	}
	now := time.Now()
	standings := census{}
	isAsked := func(name string) bool { return len(asked[name]) > 0 }
	for _, e := range x.byCase[s.Case] {
		fitsName := len(s.Pseudonyms) == 0 || isAsked(e.name) || slices.ContainsFunc(e.sources, isAsked)
		if !fitsName {
			continue
		}
		isLacking := x.isLacking(e, delivered)
		stands := e.standingAt(now, isLacking)
		standings[stands]++
		if s.Stage != "" && !stands.isIn(s.Stage) {
			continue
		}
		state := withDelivery(e.state, isLacking)
		page.Counts[state]++
		if len(s.States) > 0 && !slices.Contains(s.States, state) {
			continue
		}
		page.Total++
		if s.WithIndex {
			page.Index = append(page.Index, api.IndexedTicket{
				Pseudonym: e.name, State: state, Stage: stands.stage, Walled: e.isWalled, Cases: e.cases, Sources: e.sources,
			})
		}
		if page.Total > s.Offset && len(chosen) < s.Top {
			chosen = append(chosen, e)
		}
	}
	page.Stages = standings.byStage()
	return chosen
}

// translate returns pseudonyms by their names in a generation of the key with a fingerprint. After a
// rotation, the detector and the service change to the new pseudonyms at different times.
func (d *Desk) translate(names []string, fingerprint string, to flow.Generation) map[string][]string {
	isForeign := func(name string) bool {
		_, g, _ := flow.ParsePseudonym(name)
		return g != to
	}
	rename := func(name string) string { return name }
	if d.keyFile != "" && to != 0 && slices.ContainsFunc(names, isForeign) {
		// The service may have its key elsewhere. Then only the same pseudonyms match.
		if keys, err := openKeyring(d.keyFile); err == nil {
			defer keys.Wipe()
			if keys.Fingerprint() == fingerprint {
				rename = func(name string) string { return keys.inGeneration(name, to) }
			}
		}
	}
	translated := map[string][]string{}
	for _, name := range names {
		there := rename(name)
		translated[there] = append(translated[there], name)
	}
	return translated
}

// inGeneration returns a host's pseudonym in a generation, or name if the file lacks either key.
func (k *keyring) inGeneration(name string, g flow.Generation) string {
	a := k.address(name)
	if !a.IsValid() || k.permuters[g] == nil {
		return name
	}
	return k.permuters[g].Host(flow.AddrFrom(a)).Pseudonym.Text(g)
}

// Send is [Desk.SendAll] for one ticket, whose failure is [ErrNotWaiting].
func (d *Desk) Send(ctx context.Context, name string, kinds []string, user string) (api.Ticket, error) {
	results, err := d.SendAll(ctx, []api.TicketToSend{{Pseudonym: name, SendRequest: api.SendRequest{Kinds: kinds}}}, user)
	if err != nil {
		return api.Ticket{}, err
	}
	if results[0].Ticket == nil {
		return api.Ticket{}, ErrNotWaiting
	}
	return *results[0].Ticket, nil
}

// SendAll releases findings from the review queue in one write, with a line for each ticket in the
// service's audit file. The service sends the notices at its next poll. After an error nothing is released.
func (d *Desk) SendAll(ctx context.Context, tickets []api.TicketToSend, user string) ([]api.SendResult, error) {
	results := make([]api.SendResult, len(tickets))
	for i, t := range tickets {
		results[i] = api.SendResult{Pseudonym: t.Pseudonym, Error: ErrNotWaiting.Error()}
	}
	if d.store.exists() != nil {
		return results, nil
	}
	_, err := d.store.updateContext(ctx, func(st *state) error {
		st.desk = d
		var outcomes []string
		for i, asked := range tickets {
			name := asked.Pseudonym
			released := waitingKinds(st, name, asked.Kinds)
			if len(released) == 0 {
				continue
			}
			st.Release(name, released)
			t := ticketOf(name, st.Customers[name])
			results[i] = api.SendResult{Pseudonym: name, Ticket: &t}
			outcomes = append(outcomes, fmt.Sprintf("released from review: %s (%s)", name, strings.Join(released, ", ")))
		}
		if len(outcomes) > 0 {
			st.audit = func() error { return d.auditReleases(user, outcomes) }
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return results, nil
}

func (d *Desk) auditReleases(user string, outcomes []string) error {
	file := d.store.health().AuditFile
	if file == "" {
		return errors.New("the audit file is not known until the sender of notices has started: see flowhound status")
	}
	r := pseudonym.Request{Time: time.Now(), User: user, Case: auditCase, Reason: "send notice"}
	return pseudonym.NoteEach(file, r, outcomes)
}

// waitingKinds returns those of some kinds that a customer has in the review queue.
func waitingKinds(st *state, name string, kinds []string) (waiting []string) {
	c := st.Customers[name]
	if c == nil {
		return nil
	}
	for _, p := range notice.Findings(c.At(notice.Review)) {
		if slices.Contains(kinds, p.Kind) && !slices.Contains(waiting, p.Kind) {
			waiting = append(waiting, p.Kind)
		}
	}
	return waiting
}
