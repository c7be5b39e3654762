package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Cleanup says when a customer has cleaned its devices. It is the answer of POST /api/v1/cleanups.
type Cleanup struct {
	Pseudonym string    `json:"pseudonym,omitempty"` // "" in the answer to a request that names a customer
	Time      time.Time `json:"time"`
	By        string    `json:"by,omitempty"`
	// UndoneBy is set in place of By if Undone is. Only [Host.PastCleanups] has the two.
	Undone   bool   `json:"undone,omitempty"`
	UndoneBy string `json:"undone_by,omitempty"`
	// Report is the customer's newest abuse report, if its row is from before the cleanup. Only [Infected] has it.
	Report *score.Part `json:"report,omitempty"`
}

// CleanupRequest is the body of POST /api/v1/cleanups. It has either a pseudonym or a customer.
type CleanupRequest struct {
	Pseudonym string `json:"pseudonym,omitempty"`
	// Customer is a subscriber's name or an address. The key holder replaces it with a pseudonym, and a
	// detector refuses it.
	Customer string    `json:"customer,omitempty"`
	Time     time.Time `json:"time,omitzero"` // zero for now
	// Note may be personal. The key holder keeps it, and a detector refuses it.
	Note string `json:"note,omitempty"`
}

// TimeAt returns the time that is recorded for a request which arrives now, or why its time is refused.
func (c CleanupRequest) TimeAt(now time.Time) (time.Time, error) {
	at := cmp.Or(c.Time, now)
	isFuture := at.After(now.Add(time.Minute)) // the asker's clock may be a little ahead
	if isFuture || now.Sub(at) > cases.CleanupDays*24*time.Hour {
		return time.Time{}, fmt.Errorf("time: want one of the last %d days", cases.CleanupDays)
	}
	return min(roster.At(at), roster.At(now)).UTC(), nil
}

// LaterTraffic is a [score.Traffic].
type LaterTraffic struct {
	Pseudonym string    `json:"pseudonym"`
	Kind      string    `json:"kind"`
	Time      time.Time `json:"time"`
}

func newCleanup(c cases.Cleanup) Cleanup {
	return Cleanup{Pseudonym: c.Host.Pseudonym.Text(c.Host.Generation), Time: roster.Time(c.Time).UTC(), By: c.By}
}

func (c customers) cleanups() (list []Cleanup) {
	for _, cleanup := range c.known.Cleanups {
		listed := newCleanup(cleanup)
		for _, p := range c.lists.BeforeCleanup(cleanup.Host.Pseudonym) {
			if p.Report != nil && p.Convicts() {
				listed.Report = &p
			}
		}
		list = append(list, listed)
	}
	return list
}

func (c customers) undoneCleanups() (list []Cleanup) {
	for _, past := range c.known.PastCleanups {
		if past.Undone {
			list = append(list, newCleanup(past.Cleanup))
		}
	}
	return list
}

func (c customers) pastCleanupsOf(p flow.Pseudonym) (list []Cleanup) {
	for _, past := range c.known.PastCleanupsOf(p) {
		listed := newCleanup(past.Cleanup)
		if past.Undone {
			listed = Cleanup{Pseudonym: listed.Pseudonym, Time: listed.Time, Undone: true, UndoneBy: past.By}
		}
		list = append(list, listed)
	}
	return list
}

// isCleanedSince reports whether a host has cleaned up, and a flow, which may be nil, is no newer.
func (c customers) isCleanedSince(p flow.Pseudonym, f *flow.Evidence) bool {
	cleanup, isCleaned := c.known.CleanupOf(p)
	isNewer := f != nil && f.Time.After(roster.Time(cleanup.Time).UTC())
	return isCleaned && !isNewer
}

func (c customers) laterTraffic() (list []LaterTraffic) {
	for _, t := range c.lists.Traffic {
		list = append(list, LaterTraffic{t.Customer.Pseudonym.Text(t.Customer.Generation), t.Kind, t.Time})
	}
	return list
}

// postCleanup writes a cleanup into the log. It takes one of any host, since a report about it may be on its way.
func (a *API) postCleanup(w http.ResponseWriter, r *http.Request) error {
	c, err := readCleanup(r, time.Now())
	if err != nil {
		return err
	}
	if e, _ := a.detector.Epoch(); e == nil {
		return errNoEpoch
	}
	all := a.decided()
	if subscriber, kinds := all.lists.ListedAs(c.Host.Pseudonym); kinds != nil {
		c.Host = subscriber
	}
	_, isKnown := all.known.CleanupOf(c.Host.Pseudonym)
	if !isKnown && len(all.known.Cleanups) >= cases.MaxCleanups {
		return &apiError{http.StatusConflict, fmt.Sprintf("%d customers have a cleanup of the last %d days, which is the limit", cases.MaxCleanups, cases.CleanupDays)}
	}
	if err := a.appendCleanup(r.Context(), c); err != nil {
		return err
	}
	return writeJSON(w, newCleanup(cases.Cleanup{Cleanup: c}))
}

func (a *API) appendCleanup(ctx context.Context, c wire.Cleanup) error {
	a.changeCleanups.Lock()
	defer a.changeCleanups.Unlock()
	last, err := a.log.Last(ctx, wire.CleanupKey)
	if err != nil {
		return err
	}
	return a.append(ctx, last.Seq, c, "another cleanup was recorded at the same time; try again")
}

// readCleanup returns the cleanup of a request. No error quotes the body, which may have a name or an address.
func readCleanup(r *http.Request, now time.Time) (c wire.Cleanup, err error) {
	var asked CleanupRequest
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if decoder.Decode(&asked) != nil {
		return c, &apiError{http.StatusBadRequest, `body: want {"pseudonym": "p1.…"}, with a "time" such as "2027-01-04T09:10:00Z" unless it is now`}
	}
	if asked.Customer != "" {
		return c, &apiError{http.StatusBadRequest, "customer: this node has no key: ask a node that runs a collector and a detector, or give the pseudonym"}
	}
	if asked.Note != "" {
		return c, &apiError{http.StatusBadRequest, "note: this node has no key: ask a node that runs a collector and a detector, or leave the note out"}
	}
	if c.Host.UnmarshalText([]byte(asked.Pseudonym)) != nil {
		return c, errNoPseudonym
	}
	at, err := asked.TimeAt(now)
	if err != nil {
		return c, &apiError{http.StatusBadRequest, err.Error()}
	}
	c.Time = uint32(roster.At(at))
	c.By = LoginOf(r).Name
	if err := c.Validate(); err != nil {
		return c, &apiError{http.StatusBadRequest, err.Error()}
	}
	return c, nil
}

// deleteCleanup writes the undo of a customer's latest cleanup into the log, and answers with that cleanup.
func (a *API) deleteCleanup(w http.ResponseWriter, r *http.Request) error {
	var host wire.Name
	if host.UnmarshalText([]byte(r.PathValue("pseudonym"))) != nil {
		return errNoPseudonym
	}
	if e, _ := a.detector.Epoch(); e == nil {
		return errNoEpoch
	}
	a.changeCleanups.Lock()
	defer a.changeCleanups.Unlock()
	if _, err := a.catchUp(r.Context(), wire.CleanupKey); err != nil {
		return err
	}
	last, err := a.catchUp(r.Context(), wire.CleanupUndoKey)
	if err != nil {
		return err
	}
	c, isCleaned := a.decided().cleanupToUndo(host.Pseudonym)
	if !isCleaned {
		return &apiError{http.StatusNotFound, "this host has no cleanup to undo"}
	}
	undo := wire.CleanupUndo{Host: c.Host, Time: c.Time, By: LoginOf(r).Name}
	if err := a.append(r.Context(), last, undo, "another cleanup was undone at the same time; try again"); err != nil {
		return err
	}
	return writeJSON(w, newCleanup(c))
}

// cleanupToUndo returns the cleanup of a host or of the subscriber that it is listed as, whichever was recorded last.
func (c customers) cleanupToUndo(p flow.Pseudonym) (cases.Cleanup, bool) {
	own, hasOwn := c.known.CleanupOf(p)
	if subscriber, kinds := c.lists.ListedAs(p); kinds != nil {
		if theirs, _ := c.known.CleanupOf(subscriber.Pseudonym); theirs.At > own.At {
			return theirs, true
		}
	}
	return own, hasOwn
}
