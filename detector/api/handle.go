package api

import "net/http"

// Handle returns a route of the API that the appliance serves without a detector. It answers the
// logins that have a role with the value of f, or with its error.
func Handle(role Role, f func(*http.Request) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := need(r, role); err != nil {
			writeError(w, err)
			return
		}
		answer, err := f(r)
		if err != nil {
			writeError(w, err)
			return
		}
		_ = writeJSON(w, answer)
	})
}

// WithStatus gives an error the status code that [Handle] answers with, instead of 500.
func WithStatus(code int, err error) error { return &apiError{code, err.Error()} }
