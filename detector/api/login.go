package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
)

// Role says what a login may do. Each includes those before it.
type Role uint8

// The roles.
const (
	NoRole Role = iota // may do nothing
	Read               // may read everything, and change nothing
	Triage             // may also judge cases and dismiss findings
	Admin              // may also set seeds, drain detectors, and speak for the key holder
)

func (r Role) String() string { return [...]string{"none", "read", "triage", "admin"}[r] }

// Login is who sent a request, as the server has checked it.
type Login struct {
	Name string // "" if nobody asks who comes
	Role Role
	// Reveal says that it may use the key holder's routes, which this package does not serve. No role
	// includes that. Withheld says why it may not.
	Reveal   bool
	Withheld string
	// Portal says that it may record the cleanup of a customer whom it names. It has no role.
	Portal bool
	// Support says that it may find a caller and record a cleanup, and reaches no list of customers.
	Support bool
	// Session tells a login at the console's login page from earlier ones. It is no secret, and is ""
	// for basic authentication and client certificates.
	Session string
	// Reason is why the console shows names without asking. Only the demo has one.
	Reason string
}

// WhyNoReveal says why the login may not see addresses, "" if it may.
func (l Login) WhyNoReveal() string {
	if l.Reveal {
		return ""
	}
	return cmp.Or(l.Withheld, "addresses need a login that is in http.roles.reveal")
}

type loginKey struct{}

// WithLogin returns a request that was sent by a login.
func WithLogin(r *http.Request, l Login) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), loginKey{}, l))
}

// LoginOf returns what [WithLogin] said of a request. Without that, nobody asks who comes, and
// whoever does has the role admin.
func LoginOf(r *http.Request) Login {
	if l, ok := r.Context().Value(loginKey{}).(Login); ok {
		return l
	}
	return Login{Role: Admin}
}

// need returns an error unless the login of a request has a role.
func need(r *http.Request, role Role) error {
	if l := LoginOf(r); l.Role < role {
		return &apiError{http.StatusForbidden, fmt.Sprintf("this needs the role %s, and login %q has the role %s: see http.roles", role, l.Name, l.Role)}
	}
	return nil
}

// getLogin tells the name that a verdict will have, the role, and whether the login may see addresses.
func getLogin(w http.ResponseWriter, r *http.Request) error {
	l := LoginOf(r)
	role := l.Role.String()
	if l.Support {
		role = "support"
	}
	return writeJSON(w, struct {
		Name   string `json:"name"`
		Role   string `json:"role"`
		Reveal bool   `json:"reveal"`
		WhyNot string `json:"why_no_reveal,omitempty"`
	}{l.Name, role, l.Reveal, l.WhyNoReveal()})
}
