package story

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/query"
)

// flowhound runs a command, and prints its output and any exit status but 0.
func (w *world) flowhound(c *call) error {
	args := make([]string, len(c.words))
	for i, word := range c.words {
		args[i] = w.withPseudonyms(word)
	}
	if status := w.run(&w.out, args...); status != 0 {
		w.printf("exit status %d", status)
	}
	return nil
}

func (w *world) run(out io.Writer, args ...string) (status int) {
	w.reseed()
	return cli.Run(w.ctx, w.root(), args, strings.NewReader(""), out, out)
}

func (w *world) get(c *call) error { return w.request(c, http.MethodGet) }

func (w *world) post(c *call) error { return w.request(c, http.MethodPost) }

// request prints an answer of the HTTP port, and any status but 200. JSON gets a line for each field.
func (w *world) request(c *call, method string) error {
	words, err := c.rest("PATH")
	if err != nil {
		return err
	}
	status, body, err := w.fetch(method, w.withPseudonyms(words[0]), w.withPseudonyms(c.input))
	if err != nil {
		return err
	}
	if status != http.StatusOK {
		w.printf("status %d", status)
	}
	var indented bytes.Buffer
	if json.Indent(&indented, body, "", "") == nil {
		body = indented.Bytes()
	}
	w.printf("%s", body)
	return nil
}

func (w *world) fetch(method, path, body string) (status int, answer []byte, err error) {
	r, err := http.NewRequestWithContext(w.ctx, method, "http://"+defaults.HTTPAddress+path, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	response, err := w.appliance.RoundTrip(r)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	answer, err = io.ReadAll(response.Body)
	return response.StatusCode, answer, err
}

// client asks the appliance's API under the context of the world.
func client() *query.Client { return query.NewClient(defaults.HTTPAddress, "") }

// ask decodes an answer of the API.
func (w *world) ask(answer any, format string, args ...any) error {
	return client().Get(w.ctx, "/api/v1/"+fmt.Sprintf(format, args...), answer)
}
