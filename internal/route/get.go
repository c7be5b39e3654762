package route

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
)

// Error is an answer with another status than 200.
type Error struct {
	Status int
	Text   string // the field error of its JSON body, or else the name of the status
}

func (e *Error) Error() string { return e.Text }

// Get asks a handler of this process, and decodes its JSON answer into v. A refusal is an [*Error].
func Get(ctx context.Context, h http.Handler, path string, v any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, path, nil)
	if err != nil {
		return err
	}
	return Ask(h, r, v)
}

// Post is [Get] for a route that takes a body in JSON.
func Post(ctx context.Context, h http.Handler, path string, body, v any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	return Ask(h, r, v)
}

// Ask is [Get] for any request.
func Ask(h http.Handler, r *http.Request, v any) error {
	a := &answer{header: http.Header{}, status: http.StatusOK}
	h.ServeHTTP(a, r)
	if a.status == http.StatusOK {
		return json.Unmarshal(a.Bytes(), v)
	}
	var no struct{ Error string }
	if json.Unmarshal(a.Bytes(), &no) != nil || no.Error == "" {
		no.Error = http.StatusText(a.status)
	}
	return &Error{a.status, no.Error}
}

// answer keeps what a handler answers.
type answer struct {
	header http.Header
	status int
	bytes.Buffer
}

func (a *answer) Header() http.Header    { return a.header }
func (a *answer) WriteHeader(status int) { a.status = status }
