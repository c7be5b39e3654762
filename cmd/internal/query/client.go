// Package query holds the commands that ask a running appliance over its HTTP API, and the
// client that they share with the key holder's tools.
package query

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/httpconfig"
	"github.com/flowhound/flowhound/internal/textfile"
)

// MaxAnswer bounds what is read of one API answer, in bytes. The longest one lists two
// million hosts of cases, of 35 bytes each.
const MaxAnswer = 128 << 20

// Client asks a running appliance over its HTTP API.
type Client struct {
	base  string       // http://host:port, without a slash at the end
	login string       // file that says how to come in, "" for none
	http  *http.Client // once the file is read

	stateDir string // see [Client.Beside]
}

// AddServerFlag gives cmd the flags that say which appliance to ask, and how to come in.
func AddServerFlag(cmd *cobra.Command) func() *Client {
	address := cmd.Flags().String("server", cmp.Or(os.Getenv(defaults.HTTPVariable), defaults.HTTPAddress), "`address` of the appliance's HTTP port, host:port or URL")
	login := cmd.Flags().String("http-config", os.Getenv("FLOWHOUND_HTTP_CONFIG"), "`file` with the login and TLS settings for --server, in promtool's format")
	cli.Bind(cmd, "server", cli.Server)
	return func() *Client {
		stateDir := cmp.Or(cli.Configured(cmd, cli.StateDir), filepath.Dir(defaults.KeyFile()))
		return NewClient(*address, *login).Beside(stateDir)
	}
}

// NewClient returns a client of the appliance at host:port or at a URL. The file login
// is Prometheus' HTTP client configuration.
func NewClient(address, login string) *Client {
	base := strings.TrimRight(address, "/")
	if !strings.Contains(base, "://") {
		base = "http://" + base
	}
	return &Client{base: base, login: login}
}

// connect reads the file that says how to come in.
func (c *Client) connect() error {
	if c.http != nil {
		return nil
	}
	connected, err := httpconfig.NewClient(c.login)
	if err != nil {
		return fmt.Errorf("--http-config %w", err)
	}
	c.http = connected
	return nil
}

// Get fetches path and decodes its JSON answer into v.
func (c *Client) Get(ctx context.Context, path string, v any) error {
	return c.do(ctx, http.MethodGet, path, nil, v)
}

// Post sends a body as JSON to path, and decodes the answer into v.
func (c *Client) Post(ctx context.Context, path string, body, v any) error {
	b, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return c.do(ctx, http.MethodPost, path, bytes.NewReader(b), v)
}

// Delete removes what is at path, and decodes the answer into v.
func (c *Client) Delete(ctx context.Context, path string, v any) error {
	return c.do(ctx, http.MethodDelete, path, nil, v)
}

// refusal is an appliance's error answer, with its HTTP status.
type refusal struct {
	status int
	text   string
}

func (r *refusal) Error() string { return r.text }

// Is lets packages that do not know this one recognise status 404.
func (r *refusal) Is(target error) bool {
	return target == fs.ErrNotExist && r.status == http.StatusNotFound
}

// IsMissing reports whether the appliance answered that it does not know what was asked for.
func IsMissing(err error) bool {
	no := new(refusal)
	return errors.As(err, &no) && no.status == http.StatusNotFound
}

// IgnoreMissing returns any other error.
func IgnoreMissing(err error) error {
	if IsMissing(err) {
		return nil
	}
	return err
}

// do sends a request and decodes the answer into v.
func (c *Client) do(ctx context.Context, method, path string, body io.Reader, v any) error {
	answer, err := c.Open(ctx, method, path, body)
	if err != nil {
		return err
	}
	defer answer.Close()
	b, err := io.ReadAll(textfile.Limit(answer, MaxAnswer))
	if err != nil {
		return fmt.Errorf("query %s%s: %w", c.base, path, err)
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("query %s%s: answer: %w", c.base, path, err)
	}
	return nil
}

// Open sends a request and returns the answer, which the caller closes. An error answer
// of the appliance becomes a [refusal].
func (c *Client) Open(ctx context.Context, method, path string, body io.Reader) (io.ReadCloser, error) {
	if err := c.connect(); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancelCause(ctx)
	silent := time.AfterFunc(patience, func() { stop(errSilent) })
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, body)
	if err != nil {
		return nil, fmt.Errorf("query %s: %w", c.base, err)
	}
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	resp, err := c.send(req)
	if unknown := new(x509.UnknownAuthorityError); errors.As(err, unknown) {
		return nil, fmt.Errorf("%s: %w; set ca_file in the --http-config file to the CA certificate", c.base, unknown)
	}
	if err != nil {
		return nil, fmt.Errorf("no appliance answers at %s; is `flowhound run` up, and is --server right? (%w)", c.base, err)
	}
	answer := &patient{resp.Body, silent, stop}
	if resp.StatusCode != http.StatusOK {
		defer answer.Close()
		return nil, c.refused(path, resp.StatusCode, answer)
	}
	return answer, nil
}

// refused returns the error that an error answer tells.
func (c *Client) refused(path string, status int, answer io.Reader) error {
	if status == http.StatusUnauthorized {
		return fmt.Errorf("%s requires a user name and password: on its machine, run the command as root or as its user, with -c if you set state_dir; elsewhere, pass a file that contains them with --http-config or FLOWHOUND_HTTP_CONFIG", c.base)
	}
	text, err := io.ReadAll(io.LimitReader(answer, MaxAnswer))
	if err != nil {
		return fmt.Errorf("query %s%s: %w", c.base, path, err)
	}
	if status == http.StatusBadRequest && bytes.Contains(text, []byte("HTTP request to an HTTPS server")) { // net/http says so
		return fmt.Errorf("%s uses HTTPS: pass --server https://NAME:PORT with the name in its certificate, and --http-config FILE or FLOWHOUND_HTTP_CONFIG if it requires a login", c.base)
	}
	var why struct {
		Error string `json:"error"`
	}
	if json.Unmarshal(text, &why) == nil && why.Error != "" {
		return &refusal{status, why.Error}
	}
	return fmt.Errorf("query %s%s: %d %s: %.200q", c.base, path, status, http.StatusText(status), bytes.TrimSpace(text))
}

// patience is how long an appliance may say nothing. A whole answer may take longer.
const patience = 30 * time.Second

var errSilent = fmt.Errorf("no response for %v", patience)

// patient is an answer whose request ends when the appliance falls silent.
type patient struct {
	io.ReadCloser
	silent *time.Timer // ends the request
	stop   context.CancelCauseFunc
}

func (p *patient) Read(b []byte) (int, error) {
	p.silent.Reset(patience)
	defer p.silent.Stop() // what is done with the answer takes its own time
	return p.ReadCloser.Read(b)
}

func (p *patient) Close() error {
	p.silent.Stop()
	defer p.stop(nil)
	return p.ReadCloser.Close()
}
