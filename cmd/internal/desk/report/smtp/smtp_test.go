package smtp

import (
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
)

var example = Mail{From: "FlowHound <flowhound@isp.example>", To: "Desk <abuse@isp.example>", Subject: "Infected", ID: "2@isp.example", Body: "line-4711\n"}

// start returns a server, and the settings that fit it.
func start(t *testing.T, o smtptest.Options) (*smtptest.Server, Server) {
	s := smtptest.Start(t, o)
	return s, Server{Address: s.Address, User: s.User, PasswordFile: s.PasswordFile, CAFile: s.CAFile}
}

func newClient(t *testing.T, s Server) *Client {
	t.Helper()
	c, err := New(s)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func send(t *testing.T, c *Client, m Mail) {
	t.Helper()
	if err := c.Send(t.Context(), m); err != nil {
		t.Fatal(err)
	}
}

func TestConnections(t *testing.T) {
	f := func(name string, o smtptest.Options, afterEach func(*smtptest.Server, *Client), want int) {
		t.Run(name, func(t *testing.T) {
			server, settings := start(t, o)
			c := newClient(t, settings)
			for range 5 {
				send(t, c, example)
				afterEach(server, c)
			}
			if mails, got := len(server.Mails()), server.Connections(); mails != 5 || got != want {
				t.Errorf("got %d mails on %d connections, want 5 on %d", mails, got, want)
			}
		})
	}
	nothing := func(*smtptest.Server, *Client) {}
	f("kept", smtptest.Options{}, nothing, 1)
	f("limited", smtptest.Options{MaxMails: 2}, nothing, 3)
	f("closed by the server", smtptest.Options{}, func(s *smtptest.Server, _ *Client) { s.Disconnect() }, 5)
	f("closed by the client", smtptest.Options{}, func(_ *smtptest.Server, c *Client) { c.Close() }, 5)
}
