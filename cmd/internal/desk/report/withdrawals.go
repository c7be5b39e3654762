package report

import (
	"context"
	"errors"
	"io/fs"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// withdrawals reads what can take a notice back into a view. It runs after the infected list was read,
// so that it is no older.
type withdrawals struct {
	Appliance
	keys *keyring
	view *notice.View
}

func (w withdrawals) read(ctx context.Context, st *notice.State) error {
	if err := w.readCases(ctx); err != nil {
		return err
	}
	if err := w.readWithdrawn(ctx); err != nil {
		return err
	}
	if st.HasLapsed(w.view, func(notice.Claim) bool { return true }) {
		if err := w.readHints(ctx); err != nil {
			return err
		}
	}
	if st.HasLapsed(w.view, func(cl notice.Claim) bool { return cl.Server != "" }) {
		return w.readServers(ctx)
	}
	return nil
}

func (w withdrawals) readCases(ctx context.Context) error {
	var all api.Cases
	if err := getLong(ctx, w, "/api/v1/cases?top=1000000", &all); err != nil {
		return err
	}
	w.view.Harmless = map[uint32]bool{}
	w.view.Cases = map[uint32]notice.Case{}
	for _, c := range all.Cases {
		if c.State == cases.Harmless {
			w.view.Harmless[c.Number] = true
		}
		known := notice.Case{Botnet: c.IsConfirmed(), Active: all.Active(c), Lost: c.ListingLost, Ended: c.ListingEnded}
		if len(c.Feeds) > 0 { // else its known bots are those that rules convict
			known.ListedHosts = c.Seeds
		}
		w.view.Cases[c.Number] = known
	}
	return nil
}

var reasons = map[string]notice.Reason{
	api.ByVerdict:   notice.ByVerdict,
	api.ByDismissal: notice.ByDismissal,
	api.ByExemption: notice.ByExemption,
}

func (w withdrawals) readWithdrawn(ctx context.Context) error {
	var all api.Withdrawals
	err := getLong(ctx, w, "/api/v1/withdrawn", &all)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // a detector of release 0.4.0 has no such list
		return err
	}
	w.view.Withdrawn = map[notice.Subject]notice.Reason{}
	for _, x := range all.Withdrawn {
		subject := notice.Subject{Pseudonym: w.keys.newestIfKnown(x.Pseudonym), Kind: x.Kind}
		// A verdict covers one case, and the other reasons all findings of the kind.
		coversLess := x.By == api.ByVerdict && w.view.Withdrawn[subject] != ""
		if subject.Pseudonym != "" && !coversLess {
			w.view.Withdrawn[subject] = reasons[x.By]
		}
	}
	return nil
}

// readHints reads the watch list.
func (w withdrawals) readHints(ctx context.Context) error {
	list, err := readList(ctx, w, watchList)
	if err != nil {
		return err
	}
	w.addHints(list.Hosts)
	return nil
}

// addHints notes the findings of some hosts that do not convict.
func (w withdrawals) addHints(hosts []api.ListedHost) {
	if w.view.Hints == nil {
		w.view.Hints = map[string][]score.Part{}
	}
	for _, h := range hosts {
		name := w.keys.newestIfKnown(h.Pseudonym)
		for _, p := range h.Findings {
			// The server's entry tells whether it was withdrawn. A bot goes on calling a server that has ended.
			isAboutEntry := p.Kind == c2.Rule.Name
			if name == "" || p.Convicts() || isAboutEntry {
				continue
			}
			if p.Server != "" {
				p.Server = w.keys.newestIfKnown(p.Server)
			}
			w.view.Hints[name] = append(w.view.Hints[name], p)
		}
	}
}

func (w withdrawals) readServers(ctx context.Context) error {
	var all struct {
		Seeds []api.Seed `json:"seeds"`
	}
	if err := getLong(ctx, w, "/api/v1/seeds", &all); err != nil {
		return err
	}
	w.view.Servers = map[notice.Socket]bool{}
	for _, s := range all.Seeds {
		hasEnded := s.Doubt == wire.Outdated && s.Until.After(w.view.WindowStart) // it holds for the flows from before
		if s.Role == wire.C2 && (s.Doubt == "" || hasEnded) {
			w.view.Servers[notice.Socket{Pseudonym: w.keys.newestIfKnown(s.Pseudonym), Port: s.Port}] = true
		}
	}
	return nil
}
