// Package route provides an HTTP multiplexer that can list its routes, so that tests can compare
// them with docs/openapi.yaml, and lets one part of a process ask the routes of another.
package route

import (
	"net/http"
	"slices"
)

// Mux is an [http.ServeMux] that records its patterns. The zero value is ready to use. It is safe
// for concurrent use once all routes are registered.
type Mux struct {
	mux      http.ServeMux
	patterns []string
}

// Handle registers the handler for a pattern, as [http.ServeMux.Handle] does.
func (m *Mux) Handle(pattern string, h http.Handler) {
	m.mux.Handle(pattern, h)
	m.patterns = append(m.patterns, pattern)
}

// HandleFunc registers the function for a pattern.
func (m *Mux) HandleFunc(pattern string, f http.HandlerFunc) { m.Handle(pattern, f) }

// ServeHTTP implements [http.Handler].
func (m *Mux) ServeHTTP(w http.ResponseWriter, r *http.Request) { m.mux.ServeHTTP(w, r) }

// Patterns returns the patterns in the order of their registration.
func (m *Mux) Patterns() []string { return slices.Clone(m.patterns) }
