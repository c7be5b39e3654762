package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// DefaultDismissalDays is how long a dismissal lasts unless its request says otherwise.
const DefaultDismissalDays = 30

// Dismissals is the answer of /api/v1/dismissals: those in force, the newest first. After a change it
// has only those of the host.
type Dismissals struct {
	Dismissals []Dismissal `json:"dismissals"`
}

// Dismissal says that one kind of finding does not count against one host.
type Dismissal struct {
	Pseudonym string    `json:"pseudonym"`
	Kind      string    `json:"kind"`
	Reason    string    `json:"reason"`
	By        string    `json:"by,omitempty"`
	Since     time.Time `json:"since"` // end of the slice before it
	Until     time.Time `json:"until"` // when the findings count again
}

// DismissalRequest is the body of POST /api/v1/dismissals.
type DismissalRequest struct {
	Pseudonym string `json:"pseudonym"`
	Kind      string `json:"kind"`
	Reason    string `json:"reason"`
	Days      *int   `json:"days,omitempty"` // nil means [DefaultDismissalDays]
	By        string `json:"by,omitempty"`   // the name of a login takes its place
}

// newDismissals returns dismissals as people read them, the newest first.
func newDismissals(e *epoch.Epoch, known *cases.Cases, inForce []cases.Dismissal) []Dismissal {
	inForce = slices.Clone(inForce)
	slices.SortFunc(inForce, func(a, b cases.Dismissal) int { return cmp.Compare(b.At, a.At) })
	list := make([]Dismissal, len(inForce))
	for i, d := range inForce {
		list[i] = Dismissal{
			Pseudonym: d.Host.Pseudonym.Text(d.Host.Generation), Kind: d.Kind, Reason: d.Reason, By: d.By,
			Since: e.End(d.Since), Until: e.End(known.Expiry(d)),
		}
	}
	return list
}

func (a *API) getDismissals(w http.ResponseWriter, _ *http.Request) error {
	e, _ := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	known := a.detector.Cases()
	return writeJSON(w, Dismissals{newDismissals(e, known, known.Dismissals)})
}

func (a *API) postDismissal(w http.ResponseWriter, r *http.Request) error {
	var asked DismissalRequest
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&asked); errors.As(err, new(*http.MaxBytesError)) {
		return err
	} else if err != nil {
		return &apiError{http.StatusBadRequest, `body: want {"pseudonym": "p1.…", "kind": "spam", "reason": "…"}: ` + err.Error()}
	}
	d := wire.Dismissal{Kind: asked.Kind, Days: DefaultDismissalDays, Reason: strings.TrimSpace(asked.Reason), By: asked.By}
	if asked.Days != nil {
		d.Days = *asked.Days
	}
	return a.changeDismissal(w, r, asked.Pseudonym, d)
}

func (a *API) deleteDismissal(w http.ResponseWriter, r *http.Request) error {
	return a.changeDismissal(w, r, r.PathValue("pseudonym"), wire.Dismissal{Kind: r.PathValue("kind"), Undo: true})
}

// changeDismissal writes the dismissal of a host into the log, from where the detector takes it, and
// answers with the host's dismissals.
func (a *API) changeDismissal(w http.ResponseWriter, r *http.Request, pseudonym string, d wire.Dismissal) error {
	if d.Host.UnmarshalText([]byte(pseudonym)) != nil { // its error would quote what may be an address
		return &apiError{http.StatusBadRequest, "pseudonym: want one such as p1.1.abcdefghijklmnopqrstuvwxya; for an address, use flowhound dismiss"}
	}
	d.By = cmp.Or(LoginOf(r).Name, d.By)
	if err := d.Validate(); err != nil {
		return &apiError{http.StatusBadRequest, err.Error()}
	}
	e, _ := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	a.changeDismissals.Lock()
	defer a.changeDismissals.Unlock()
	last, err := a.catchUp(r.Context(), wire.DismissalKey)
	if err != nil {
		return err
	}
	all := a.decided()
	d.Host = all.dismissee(d)
	if all.checkDismissal(d) != nil { // an undo may have brought the finding back since the lists were computed
		if err := a.customers().checkDismissal(d); err != nil {
			return err
		}
	}
	if err := a.append(r.Context(), last, d, "another dismissal was changed at the same time; try again"); err != nil {
		return err
	}
	known := a.decided().known
	return writeJSON(w, Dismissals{newDismissals(e, known, known.DismissalsOf(d.Host.Pseudonym))})
}

// dismissee returns whose dismissal is meant: the subscriber's, if the finding of an address is one's.
func (c customers) dismissee(d wire.Dismissal) wire.Name {
	isOfKind := func(old cases.Dismissal) bool { return old.Kind == d.Kind }
	undoesOwn := d.Undo && slices.ContainsFunc(c.known.DismissalsOf(d.Host.Pseudonym), isOfKind)
	if subscriber, ok := c.lists.SubscriberOf(d.Host.Pseudonym, d.Kind); ok && !undoesOwn {
		return subscriber
	}
	return d.Host
}

// dismissalsOf returns the dismissals of a host, with those of a subscriber that cover the findings of an address.
func (c customers) dismissalsOf(p flow.Pseudonym) []cases.Dismissal {
	inForce := slices.Clone(c.known.DismissalsOf(p))
	subscriber, kinds := c.lists.ListedAs(p)
	for _, d := range c.known.DismissalsOf(subscriber.Pseudonym) {
		if slices.Contains(kinds, d.Kind) {
			inForce = append(inForce, d)
		}
	}
	return inForce
}

// checkDismissal returns an error unless a dismissal would change something, and has room.
func (c customers) checkDismissal(d wire.Dismissal) error {
	var dismissed []string
	for _, old := range c.known.DismissalsOf(d.Host.Pseudonym) {
		dismissed = append(dismissed, old.Kind)
	}
	switch {
	case slices.Contains(dismissed, d.Kind):
		return nil
	case d.Undo:
		return lacksKind("dismissal", d.Kind, dismissed)
	case d.Kind == score.Rank:
		return &apiError{http.StatusBadRequest, "the rank is a part of the host's membership in a group: dismiss the kind of that group"}
	}
	if kinds := c.kindsAgainst(d.Host.Pseudonym); !slices.Contains(kinds, d.Kind) {
		return lacksKind("finding", d.Kind, kinds)
	}
	if len(c.known.Dismissals) >= cases.MaxDismissals {
		const advice = "undo some, or exempt the hosts with collector.harmless.exempt"
		return &apiError{http.StatusConflict, fmt.Sprintf("%d dismissals are in force, which is the limit: %s", cases.MaxDismissals, advice)}
	}
	return nil
}

// lacksKind is the answer for a host without a finding or a dismissal of a kind. has are the kinds that it has.
func lacksKind(what, kind string, has []string) error {
	if len(has) == 0 {
		return &apiError{http.StatusNotFound, "this host has no " + what + " of any kind"}
	}
	return &apiError{http.StatusNotFound, fmt.Sprintf("this host has no %s of the kind %q: it has %s", what, kind, strings.Join(has, ", "))}
}

// kindsAgainst returns the kinds that can be dismissed for a host, ascending: those of its findings,
// and of the cases that it was in lately, for which its ticket may still be open.
func (c customers) kindsAgainst(p flow.Pseudonym) []string {
	kinds := c.known.KindsAgainst(p)
	h := c.of(p)
	for _, part := range slices.Concat(h.Parts, c.lists.BeforeCleanup(h.Host.Pseudonym)) {
		if part.Kind != score.Rank {
			kinds = append(kinds, part.Kind)
		}
	}
	for _, part := range c.lists.WithdrawnOf(p) {
		kinds = append(kinds, part.Kind)
	}
	record, _ := c.known.Roster.Of(h.Host.Pseudonym)
	if x := c.known.Find(record.Case); x != nil {
		kinds = append(kinds, x.Kind)
	}
	if c.known.Roster.Board.HasReported(h.Host.Pseudonym) {
		kinds = append(kinds, c2.Listed.Name)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}
