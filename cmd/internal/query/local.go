package query

import (
	"context"
	"net"
	"net/http"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
)

// Beside lets the client use the local socket of the appliance in a state directory, which needs no
// login, whenever that is the appliance that it asks. It returns c.
func (c *Client) Beside(stateDir string) *Client {
	c.stateDir = stateDir
	return c
}

type transportKey struct{}

// WithTransport returns a context under which all clients use a transport in place of sockets.
func WithTransport(ctx context.Context, transport http.RoundTripper) context.Context {
	return context.WithValue(ctx, transportKey{}, transport)
}

// send sends a request over the local socket or else over the network. It looks for the socket each
// time, because a service outlasts restarts of the appliance.
func (c *Client) send(req *http.Request) (*http.Response, error) {
	if transport, isSet := req.Context().Value(transportKey{}).(http.RoundTripper); isSet {
		return transport.RoundTrip(req)
	}
	hasOwnLogin := c.login != "" || req.URL.User != nil || req.URL.Scheme != "http"
	if c.stateDir == "" || hasOwnLogin {
		return c.http.Do(req)
	}
	local, found := login.FindLocal(req.Context(), c.stateDir)
	if !found || !local.Serves(req.URL.Host) {
		return c.http.Do(req)
	}
	req.SetBasicAuth(cli.UserName(), local.Token)
	socket := &http.Transport{
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return local.Dial(ctx) },
		DisableKeepAlives: true,
	}
	return (&http.Client{Transport: socket}).Do(req)
}
