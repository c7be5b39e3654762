package app

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/detector/api"
)

// RolesConfig says what each login may do. A login is the name of a password, or
// else the common name of a client certificate.
type RolesConfig struct {
	// Read lists the logins with read-only access to the console, the API and the metrics. A
	// reload (SIGHUP) applies changes to all six lists. Default: empty.
	Read []string `yaml:"read"`
	// Triage lists the logins that may also set verdicts on cases, dismiss findings and record cleanups. Default: empty.
	Triage []string `yaml:"triage"`
	// Admin lists the logins that may also upload lists of infected hosts (/api/v1/seeds) and drain
	// detectors. `flowhound keys rotate` and `flowhound league run` need this role. `flowhound
	// reveal` works without it, but then cannot add an entry to the case history. Default: empty.
	Admin []string `yaml:"admin"`
	// Reveal lists the logins that may search by address or subscriber, and see addresses and
	// subscribers' names, on a node with a collector. Each use is logged in the audit file. This is
	// a right beside the role: `admin` does not include it, and it changes nobody's role. `flowhound
	// login add --reveal` gives it too. Default: empty.
	Reveal []string `yaml:"reveal"`
	// Portal lists the logins that may only record the cleanup of a customer whom they name
	// (/api/v1/cleanups), and see nothing. It changes nobody else's role. Default: empty.
	Portal []string `yaml:"portal"`
	// Support lists the logins that may only search for a caller, see that customer's page with the
	// name, and record or undo the cleanup. It changes nobody else's role. `flowhound login add
	// --role support` needs no entry here. Default: empty.
	Support []string `yaml:"support"`
}

// logins returns those that have a role.
func (c RolesConfig) logins() []string { return slices.Concat(c.Read, c.Triage, c.Admin) }

// namesAnybody reports whether some list has a login.
func (c RolesConfig) namesAnybody() bool {
	return len(slices.Concat(c.logins(), c.Reveal, c.Portal, c.Support)) > 0
}

// check reports roles that would not mean what they say.
func (c RolesConfig) check() error {
	all := slices.Concat(c.logins(), c.Portal, c.Support)
	if slices.Contains(c.Reveal, "") {
		return errors.New("http.roles.reveal: want no empty name")
	}
	for i, name := range all {
		if name == "" || slices.Contains(all[:i], name) {
			return fmt.Errorf("http.roles: login %q: want each name once, and none empty", name)
		}
	}
	return nil
}

// of returns the role of a login; one that was not checked has the name "".
func (c RolesConfig) of(name string) string {
	switch {
	case slices.Contains(c.Portal, name):
		return login.PortalRole
	case slices.Contains(c.Support, name):
		return login.SupportRole
	case len(c.logins()) == 0 || slices.Contains(c.Admin, name):
		return api.Admin.String()
	case slices.Contains(c.Triage, name):
		return api.Triage.String()
	case slices.Contains(c.Read, name):
		return api.Read.String()
	}
	return api.NoRole.String()
}

// Grants returns the role of a login (admin, triage, read, support, portal or none), and whether Reveal has it.
func (c RolesConfig) Grants(name string) (role string, reveal bool) {
	return c.of(name), slices.Contains(c.Reveal, name)
}

// rights returns what a login may do now. A role that is stored with it overrides the configuration.
func (l *logins) rights(name string, known accounts) api.Login {
	who := api.Login{Name: name}
	switch cmp.Or(known.table[name].Role, l.roles.Load().of(name)) {
	case login.PortalRole:
		return api.Login{Name: name, Portal: true}
	case login.SupportRole:
		who.Role = api.Read // within [App.confineSupport]
		who.Support = true
	case api.Read.String():
		who.Role = api.Read
	case api.Triage.String():
		who.Role = api.Triage
	case api.Admin.String():
		who.Role = api.Admin
	}
	who.Withheld = l.whyNoReveal(who, known)
	who.Reveal = who.Withheld == ""
	return who
}
