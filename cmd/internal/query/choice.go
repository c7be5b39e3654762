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

// serverChange is what a person changes in the servers that a case proposes. Each is a pseudonym, its beginning, or
// the name of a pool.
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
	isInChoice := map[wire.Name]bool{}
	for _, own := range c.Servers {
		if added[own.Pseudonym] && removed[own.Pseudonym] {
			return fmt.Errorf("server %s has both --list and --leave-out", own.Pseudonym)
		}
		if added[own.Pool] && removed[own.Pool] {
			return fmt.Errorf("pool %s has both --list and --leave-out", own.Pool)
		}
		var name wire.Name
		if err := name.UnmarshalText([]byte(own.Pseudonym)); err != nil {
			return err
		}
		if isChosen(&c, own, added, removed) && !isInChoice[name] {
			isInChoice[name] = true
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

// isChosen reports whether a port puts its server into the verdict. What is said of the server outranks its pool.
func isChosen(c *api.CaseDetails, s api.CaseServer, added, removed map[string]bool) bool {
	switch {
	case added[s.Pseudonym]:
		return true
	case removed[s.Pseudonym], removed[s.Pool]:
		return false
	case added[s.Pool]:
		return s.Port != 0
	}
	return s.Proposed || s.ListedBy == c.Number
}

// findServers returns the pools that some texts name, and the pseudonyms that they begin. Each must match exactly one.
func findServers(c *api.CaseDetails, texts []string) (map[string]bool, error) {
	found := map[string]bool{}
	for _, text := range texts {
		if text != "" && slices.ContainsFunc(c.Servers, func(s api.CaseServer) bool { return s.Pool == text }) {
			found[text] = true
			continue
		}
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

// warnOfServers says which of the servers that a verdict lists do not convict all their clients, or that it lists none.
func warnOfServers(w io.Writer, c *api.CaseDetails) {
	if c.IsCampaign() && c.IsConfirmed() && c.ListedServers == 0 {
		fmt.Fprintf(w, "warning: the verdict confirms no server, so case %d will reopen: name one with --list, or judge it harmless\n", c.Number)
	}
	isWarned := map[string]bool{}
	for _, s := range c.Servers {
		name := "server " + shortName(s.Pseudonym)
		if s.Pool != "" {
			name = "a server of pool " + s.Pool
		}
		line := "warning: " + name + ": " + s.Warning
		if s.ListedBy == c.Number && s.Warning != "" && !isWarned[line] {
			isWarned[line] = true
			fmt.Fprintln(w, escape.Line(line))
		}
	}
}
