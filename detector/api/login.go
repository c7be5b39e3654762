package api

import (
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
	Triage             // may also judge cases
	Admin              // may also set seeds, drain detectors, and speak for the key holder
)

func (r Role) String() string { return [...]string{"none", "read", "triage", "admin"}[r] }

// Login is who sent a request, as the server has checked it.
type Login struct {
	Name string // "" if nobody asks who comes
	Role Role
}

type loginKey struct{}

// WithLogin returns a request that was sent by a login.
func WithLogin(r *http.Request, l Login) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), loginKey{}, l))
}

// LoginOf returns what [WithLogin] said of a request. Without that, nobody asks who comes, and
// whoever does may do everything.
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

// getLogin tells the name that a verdict will have, and the role.
func getLogin(w http.ResponseWriter, r *http.Request) error {
	l := LoginOf(r)
	return writeJSON(w, map[string]string{"name": l.Name, "role": l.Role.String()})
}
