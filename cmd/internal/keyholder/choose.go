package keyholder

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/shared"
)

// Values of --only.
const (
	onlyCustomers = "customers"
	onlyOutside   = "outside"
)

// checkFilters reads the flags that leave hosts out.
func (r *revealCall) checkFilters(now time.Time) (err error) {
	if r.only != "" && r.only != onlyCustomers && r.only != onlyOutside {
		return fmt.Errorf("--only %q: want %s or %s", r.only, onlyCustomers, onlyOutside)
	}
	if r.joined, err = parseSince("--since", r.since, now); err != nil {
		return err
	}
	r.sent, err = parseSince("--active", r.active, now)
	return err
}

// sayFilters says what the flags ask of a host, to be read after "no host".
func (r *revealCall) sayFilters() string {
	var asked []string
	if r.since != "" {
		asked = append(asked, "joined since "+r.joined.Format(time.RFC3339))
	}
	if r.active != "" {
		asked = append(asked, "sent since "+r.sent.Format(time.RFC3339))
	}
	if r.only != "" {
		asked = append(asked, map[string]string{onlyCustomers: "is a customer", onlyOutside: "is an outside host"}[r.only])
	}
	if len(asked) == 0 {
		return "is in the case"
	}
	return strings.Join(asked, " and ")
}

// filter returns the members that the flags ask for.
func (r *revealCall) filter(members []api.CaseMember) []api.CaseMember {
	return slices.DeleteFunc(slices.Clone(members), func(m api.CaseMember) bool {
		silent := r.active != "" && (m.Flow == nil || m.Flow.Time.Before(r.sent))
		return m.Since.Before(r.joined) || silent || r.only != "" && m.Customer != (r.only == onlyCustomers)
	})
}

// wanted returns the hosts of the case that the output is to have.
func (r *revealCall) wanted() ([]api.CaseMember, error) {
	if err := r.getHosts(); err != nil {
		return nil, err
	}
	members, err := r.eligible()
	if err == nil {
		err = r.checkOnly()
	}
	if err != nil {
		return nil, err
	}
	members, err = r.spare(r.filter(members), "dismissed", "see flowhound dismiss --list", func(m api.CaseMember) bool { return m.Dismissed })
	if err != nil {
		return nil, err
	}
	members, err = r.spare(members, "cleaned", "no evidence is newer than the cleanup", func(m api.CaseMember) bool { return m.Cleaned })
	if err != nil {
		return nil, err
	}
	if r.output == xarfOutput && r.of.IsCampaign() {
		return append(members, r.serversOf(members)...), nil // reports name them
	}
	if r.output == xarfOutput && len(members) > 0 {
		for _, m := range r.of.Members {
			if m.Role != "" && r.of.RoleOf(m) == finding.Server {
				return append(members, m), nil // reports name it
			}
		}
	}
	return members, nil
}

// spare leaves out the members that are dismissed or cleaned, for any output may become a notice. One that is named
// is revealed, but gets no route.
func (r *revealCall) spare(members []api.CaseMember, state, advice string, isSpared func(api.CaseMember) bool) ([]api.CaseMember, error) {
	others := slices.DeleteFunc(slices.Clone(members), isSpared)
	spared := len(members) - len(others)
	switch {
	case spared == 0:
		return members, nil
	case len(r.named) == 0:
		r.warnings = append(r.warnings, "left out "+finding.Plural(spared, state+" host")+": "+advice)
		return others, nil
	case isRoutes(r.output):
		return nil, fmt.Errorf("%s is %s in case %s: --output %s is for bots", r.named[0], state, r.number, r.output)
	}
	return members, nil
}

// getHosts gets the case with all its members, or with the one that is named. Whoever names a
// host may be far from any appliance, and then gets the address alone.
func (r *revealCall) getHosts() (err error) {
	switch {
	case r.of != nil:
		return nil
	case len(r.named) == 0:
		r.of, err = getCase(r.cmd.Context(), r.ask(), r.number)
		return err
	}
	r.of = &api.CaseDetails{Members: []api.CaseMember{{Pseudonym: r.named[0]}}}
	if !ofAppliance(r.number) || r.output == cli.Table && r.database+r.only+r.active+r.since == "" {
		return nil
	}
	if c, err := getCase(r.cmd.Context(), r.ask(), r.number); err == nil {
		for _, m := range slices.Concat(c.Members, c.Former) {
			if m.Pseudonym == r.named[0] {
				m.ActsAs = c.RoleOf(m)
				r.of.Members[0], r.of.Customers = m, c.Customers
			}
		}
	}
	return nil
}

// eligible returns the hosts that the output may have.
func (r *revealCall) eligible() ([]api.CaseMember, error) {
	ever, kind := slices.Concat(r.of.Members, r.of.Former), all.KindOf(r.of.Kind)
	switch {
	case r.output == feedOutput && !r.of.IsCampaign():
		return nil, errors.New("--output feed prints the servers of a whole case of the kind " + shared.Servers)
	case r.output != xarfOutput && r.output != feedOutput && !isRoutes(r.output):
		return ever, nil
	case r.of.State == cases.Harmless:
		return nil, fmt.Errorf("case %d is harmless: --output %s is for bots", r.of.Number, r.output)
	case len(r.named) == 1:
		if r.of.Members[0].ActsAs == finding.Victim {
			return nil, fmt.Errorf("%s is the victim of case %s: --output %s is for bots", r.named[0], r.number, r.output)
		}
	case r.of.IsCampaign():
		return r.confirmedHosts()
	case kind.Others == "":
		return nil, fmt.Errorf("case %d: this release does not know the kind %q, nor which of its hosts are bots: upgrade flowhound", r.of.Number, r.of.Kind)
	case r.of.SharesServers():
		return botsOf(r.of, r.of.Members)
	case r.output == xarfOutput:
		return botsOf(r.of, ever)
	case kind.Others != finding.Bot || kind.Centre.Role == finding.Victim:
		return botsOf(r.of, r.of.Members) // a route must cut off neither a victim nor whomever a bot calls
	}
	return r.of.Members, nil // who left may have got another address since
}

// botsOf returns the bots among members of a case.
func botsOf(c *api.CaseDetails, members []api.CaseMember) ([]api.CaseMember, error) {
	hasCentre := slices.ContainsFunc(members, func(m api.CaseMember) bool { return m.Role != "" })
	if all.KindOf(c.Kind).Centre.Role != "" && c.Key != finding.Others && len(members) > 1 && !hasCentre {
		return nil, fmt.Errorf("case %d: the appliance does not identify the server, which must not be reported: upgrade the appliance", c.Number)
	}
	bots := slices.DeleteFunc(slices.Clone(members), func(m api.CaseMember) bool { return c.RoleOf(m) != finding.Bot })
	if len(bots) == 0 {
		return nil, fmt.Errorf("case %d: none of these hosts can be reported: they are servers or victims, not bots", c.Number)
	}
	return bots, nil
}

// checkOnly refuses --only where nobody knows who is a customer, and routes without it where somebody does.
func (r *revealCall) checkOnly() error {
	known := r.of.Customers != nil
	switch {
	case r.only != "" && !known:
		return fmt.Errorf("--only %s: it is not known which of these hosts are customers; the case must have been seen with collector.customers set", r.only)
	case r.only != "" || !isRoutes(r.output):
		return nil
	case known:
		return fmt.Errorf("--output %s needs a choice: --only customers blocks your own subscribers, --only outside blocks hosts of other networks", r.output)
	case len(r.named) > 0 || r.request != "":
		return nil
	}
	list, err := query.Page{Top: 1}.Get(r.cmd.Context(), r.ask())
	if err == nil && list.CustomersKnown {
		return fmt.Errorf("case %s was last seen before collector.customers was set: routes would not distinguish customers from outside hosts", r.number)
	}
	return query.IgnoreMissing(err) // an earlier release has no such list
}
