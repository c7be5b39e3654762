// Package smtp submits plain-text mails to one SMTP server (RFC 5321, RFC 6409). The text of its
// errors never has the password or the content of a mail.
package smtp

import (
	"cmp"
	"context"
	"time"
)

const defaultTimeout = 30 * time.Second

// Client sends mails over one connection, which it opens as needed. It is not safe for concurrent use.
type Client struct {
	server   Server
	security security
	session  *session // nil while there is no connection
}

// New returns a client. It checks the server's files, and contacts nobody.
func New(s Server) (*Client, error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	if _, err := s.readCredentials(); err != nil {
		return nil, err
	}
	s.Timeout = cmp.Or(s.Timeout, defaultTimeout)
	return &Client{server: s, security: s.security()}, nil
}

// Send returns nil once the server has accepted the mail, and a [*Rejection] if it never will.
// After any other error, the mail is to be sent again.
func (c *Client) Send(ctx context.Context, m Mail) error {
	msg, err := m.encode()
	if err != nil {
		return err
	}
	if err := c.begin(ctx, msg); err != nil {
		c.Close()
		return err
	}
	return c.session.sendData(ctx, msg)
}

// Probe takes the steps of [Client.Send] up to the recipient, on a connection of its own.
func (c *Client) Probe(ctx context.Context, from, to string) error {
	msg, err := Mail{From: from, To: to}.encode()
	if err != nil {
		return err
	}
	s, err := c.dial(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	return s.sendAddresses(ctx, msg)
}

// begin starts a mail transaction, on the open connection if that still works.
func (c *Client) begin(ctx context.Context, msg message) (err error) {
	if c.session != nil {
		if c.session.sendEnvelope(ctx, msg) == nil {
			return nil
		}
		// Servers close idle connections, and limit the mails on each. A real fault recurs on a
		// new connection, where the reply cannot quote an earlier mail.
		c.Close()
	}
	if c.session, err = c.dial(ctx); err != nil {
		return err
	}
	return c.session.sendEnvelope(ctx, msg)
}

// Close ends the connection, if there is one. The next Send opens another.
func (c *Client) Close() {
	if c.session != nil {
		c.session.close()
		c.session = nil
	}
}
