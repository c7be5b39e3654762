package report

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/remark"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// Preview is what the service would do now.
type Preview struct {
	Events  []notice.Event `json:"events"`  // that it would deliver
	Held    []notice.Event `json:"held"`    // notices that the limit would hold back
	Skipped map[string]int `json:"skipped"` // listed hosts without a notice, by reason
	Review  []api.Ticket   `json:"review"`  // customers who would wait for a person
	// Recaps counts, by output, the open incidents and the ends that it has missed and would get.
	Recaps map[string]int `json:"recaps,omitempty"`
	// Revealed has the events of all three lists, if a reason was given.
	Revealed []RevealedEvent `json:"revealed,omitempty"`
}

// RevealedEvent is an event with its addresses and its subscriber.
type RevealedEvent struct {
	Waits   string                     `json:"waits,omitempty"` // [api.TicketHeld] or [api.TicketReview]
	Event   json.RawMessage            `json:"event"`           // in the format flowhound
	Outputs map[string]json.RawMessage `json:"outputs"`         // what each output would get
}

// DryRun reads the list once. It changes no file, and reveals no address.
func DryRun(ctx context.Context, cfg Config, deps Deps) (*Preview, error) {
	return DryRunFor(ctx, cfg, deps, "")
}

// DryRunFor is [DryRun] that also reveals the events, unless the reason is "". It writes only their audit lines.
func DryRunFor(ctx context.Context, cfg Config, deps Deps, reason string) (*Preview, error) {
	if len(deps.Customers) == 0 {
		return nil, ErrNoCustomers
	}
	texts, err := cfg.LoadTexts()
	if err != nil {
		return nil, err
	}
	keys, err := openKeyring(deps.KeyFile)
	if err != nil {
		return nil, err
	}
	defer keys.Wipe()
	st, err := deps.Store.loadFor(keys)
	if err != nil {
		return nil, err
	}
	keys.useReportFile(deps.SubscribersFile)
	lines := subscribers.NewReader(deps.SubscribersFile)
	p, err := advance(ctx, st, keys, cfg, deps, lines, true)
	if err != nil {
		return nil, err
	}
	preview := &Preview{Skipped: p.skipped, Review: reviewQueue(st)}
	preview.Events = append([]notice.Event{}, p.events...)
	preview.Held = append([]notice.Event{}, st.Held()...)
	if preview.Recaps, err = deps.Store.countRecaps(st, cfg, p); err != nil {
		return nil, err
	}
	if reason == "" {
		return preview, nil
	}
	table, err := lines.Read(keys.Keys)
	if err != nil {
		return nil, err
	}
	if err := remark.Check(table, reason); err != nil {
		return nil, fmt.Errorf("reason: %w", err)
	}
	events, waits := preview.drafts(st, keys, table)
	revealed, err := keys.disclose(events, func(names []string) error {
		r := pseudonym.Request{Time: time.Now(), User: deps.User, Case: auditCase, Reason: reason, Pseudonyms: names}
		_, err := pseudonym.Reveal(keys.Keys, deps.AuditFile, r)
		return err
	})
	if err != nil {
		return nil, err
	}
	output.Advise(revealed, texts)
	for i := range revealed {
		e, err := encodeForAll(&revealed[i], cfg)
		if err != nil {
			return nil, err
		}
		e.Waits = waits[i]
		preview.Revealed = append(preview.Revealed, e)
	}
	return preview, nil
}

// loadFor returns the state with the newest pseudonyms. It does not wait for the store's lock.
func (s Store) loadFor(keys *keyring) (*state, error) {
	st, _, err := s.load()
	if err != nil {
		return nil, err
	}
	_, err = keys.adopt(st)
	return st, err
}

// drafts returns the sealed events of a preview, and what each of them waits for.
func (p *Preview) drafts(st *state, keys *keyring, table *subscribers.Table) (events []notice.Event, waits []string) {
	now := time.Now()
	events = slices.Clone(p.Events)
	waits = make([]string, len(events))
	for _, e := range p.Held {
		e.Account = holders{keys, table, now}.Seal(&e, nil)
		events = append(events, e)
		waits = append(waits, api.TicketHeld)
	}
	for _, t := range p.Review {
		if e, ok := draft(st, t.Pseudonym, keys, table, now); ok {
			events = append(events, e)
			waits = append(waits, api.TicketReview)
		}
	}
	return events, waits
}

func encodeForAll(e *output.Event, cfg Config) (r RevealedEvent, err error) {
	r.Outputs = map[string]json.RawMessage{}
	for name, out := range cfg.Outputs {
		if r.Outputs[name], err = out.Encode(e); err != nil {
			return r, err
		}
	}
	if e.Type.IsForGarden() {
		r.Event = r.Outputs[cfg.garden()]
		return r, nil
	}
	r.Event, err = output.Native.Encode(e)
	return r, err
}

// disclose returns events with their addresses, once audit has accepted the pseudonyms of all that they show.
func (k *keyring) disclose(events []notice.Event, audit func(pseudonyms []string) error) ([]output.Event, error) {
	var names []string
	queue := make([]queued, len(events))
	for i, e := range events {
		queue[i].Event = e
		names = append(names, e.Pseudonyms()...)
		if inside := k.open(e.Account).Inside; inside.IsValid() {
			names = append(names, k.name(flow.AddrFrom(inside)))
		}
	}
	slices.Sort(names)
	if err := audit(slices.Compact(names)); err != nil {
		return nil, err
	}
	return k.reveal(queue)
}

// Notices returns the notices that some customers get once their findings are released, in the format
// flowhound and by the given pseudonyms. It returns none unless audit accepts the pseudonyms that they reveal.
func (d *Desk) Notices(g holder.Register, subscribersFile string, names []string, audit func(pseudonyms []string) error) (map[string]json.RawMessage, error) {
	keys, err := newKeyring(g.Keys)
	if err != nil {
		return nil, err
	}
	keys.useReportFile(subscribersFile)
	st, err := d.excerpt(keys, names)
	if err != nil {
		return nil, err
	}
	var drafts []notice.Event
	var waiting []string
	for _, name := range names {
		if e, ok := draft(st, keys.newestIfKnown(name), keys, g.Table, g.Now); ok {
			drafts = append(drafts, e)
			waiting = append(waiting, name)
		}
	}
	events, err := keys.disclose(drafts, audit)
	if err != nil {
		return nil, err
	}
	output.Advise(events, d.texts.Load())
	notices := map[string]json.RawMessage{}
	for i, name := range waiting {
		if notices[name], err = output.Native.Encode(&events[i]); err != nil {
			return nil, err
		}
	}
	return notices, nil
}
