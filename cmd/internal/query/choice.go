package query

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/escape"
)

// serverChange is what a person changes in the servers that a case proposes. Each is a pseudonym or its beginning.
type serverChange struct{ list, leaveOut []string }

func (s serverChange) isEmpty() bool { return len(s.list) == 0 && len(s.leaveOut) == 0 }

// check reports a change that does not go with a verdict on so many cases.
func (s serverChange) check(verdict string, numbers int) error {
	if !s.isEmpty() && (verdict != cases.Botnet || numbers != 1) {
		return errors.New("--list and --leave-out go with the verdict botnet on one case")
	}
	return nil
}

// apply sets the servers of the verdict on a case, unless nothing is changed.
func (s serverChange) apply(ctx context.Context, server *Client, number uint32, v *wire.Verdict) error {
	if s.isEmpty() {
		return nil
	}
	var c api.CaseDetails
	if err := server.Get(ctx, fmt.Sprintf("/api/v1/cases/%d?top=0", number), &c); err != nil {
		return err
	}
	added, err := findServers(&c, s.list)
	if err != nil {
		return fmt.Errorf("--list: %w", err)
	}
	removed, err := findServers(&c, s.leaveOut)
	if err != nil {
		return fmt.Errorf("--leave-out: %w", err)
	}
	choice, vouched := wire.Choice{}, wire.Choice{}
	for _, own := range c.Servers {
		if added[own.Pseudonym] && removed[own.Pseudonym] {
			return fmt.Errorf("server %s has both --list and --leave-out", own.Pseudonym)
		}
		var name wire.Name
		if err := name.UnmarshalText([]byte(own.Pseudonym)); err != nil {
			return err
		}
		isChosen := own.Proposed || own.ListedBy == c.Number || added[own.Pseudonym]
		if isChosen && !removed[own.Pseudonym] && !slices.Contains(choice, name) {
			choice = append(choice, name)
		}
		if added[own.Pseudonym] && own.Parent != "" {
			vouched = append(vouched, name)
			v.Vouched = &vouched
		}
	}
	v.Servers = &choice
	return nil
}

// findServers returns the pseudonyms of a case's servers that begin with some texts. Each must match exactly one.
func findServers(c *api.CaseDetails, texts []string) (map[string]bool, error) {
	found := map[string]bool{}
	for _, text := range texts {
		matching := map[string]bool{}
		for _, s := range c.Servers {
			if text != "" && strings.HasPrefix(s.Pseudonym, text) {
				matching[s.Pseudonym] = true
				found[s.Pseudonym] = true
			}
		}
		if len(matching) != 1 {
			return nil, fmt.Errorf("%.40q matches %d servers of case %d, want one: flowhound case %d shows their pseudonyms",
				text, len(matching), c.Number, c.Number)
		}
	}
	return found, nil
}

// warnOfServers says which of the servers that a verdict lists do not convict all their clients.
func warnOfServers(w io.Writer, c *api.CaseDetails) {
	isWarned := map[string]bool{}
	for _, s := range c.Servers {
		if s.ListedBy == c.Number && s.Warning != "" && !isWarned[s.Pseudonym] {
			isWarned[s.Pseudonym] = true
			fmt.Fprintln(w, escape.Line("warning: server "+shortName(s.Pseudonym)+": "+s.Warning))
		}
	}
}
