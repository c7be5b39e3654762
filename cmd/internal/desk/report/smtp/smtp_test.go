package smtp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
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

// wantError checks the text of an error, or that there is none if want is "".
func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestSetups(t *testing.T) {
	type options = smtptest.Options
	f := func(name string, o options, change func(*Server), want string) {
		t.Run(name, func(t *testing.T) {
			server, settings := start(t, o)
			change(&settings)
			c := newClient(t, settings)
			c.security.isImplicit = o.ImplicitTLS // a test cannot listen on port 465
			err := c.Send(t.Context(), example)
			wantError(t, err, want)
			if hasArrived := len(server.Mails()) == 1; hasArrived != (err == nil) {
				t.Errorf("got %d mails with the error %v", len(server.Mails()), err)
			}
			if _, ok := errors.AsType[*Rejection](err); ok {
				t.Error("got a rejection, which would drop the mail, for a fault of the setup")
			}
		})
	}
	_, other := start(t, options{})
	same := func(*Server) {}
	noCA := func(s *Server) { s.CAFile = "" }
	otherCA := func(s *Server) { s.CAFile = other.CAFile }
	noLogin := func(s *Server) { s.User, s.PasswordFile = "", "" }
	login := func(s *Server) { s.User, s.PasswordFile = other.User, other.PasswordFile }

	f("LOGIN", options{Mechanism: "LOGIN"}, same, "")
	f("implicit TLS", options{ImplicitTLS: true}, same, "")
	f("local relay without TLS", options{NoTLS: true}, same, "")
	f("local relay, self-signed", options{NoLogin: true}, noCA, "")
	f("self-signed with a login", options{}, noCA, "check ca_file")
	f("wrong authority", options{NoLogin: true}, otherCA, "check ca_file")
	f("wrong authority, implicit TLS", options{ImplicitTLS: true}, otherCA, "check ca_file")
	f("STARTTLS stripped", options{NoTLS: true}, otherCA, "TLS: the server offers no STARTTLS")
	f("login missing", options{}, noLogin, `sender: the server replied 530 "5.7.0 Authentication required"`)
	f("login not offered", options{NoLogin: true}, login, "login: the server offers no login")
	f("other mechanism", options{Mechanism: "GSSAPI"}, same, `offers "GSSAPI", want PLAIN or LOGIN`)
	f("sender", options{Unknown: "flowhound@isp.example"}, same, `Sender unknown"; check from`)
	f("recipient", options{Unknown: "abuse@isp.example"}, same, `recipient: the server replied 550 "5.1.1 Recipient unknown"; check mail`)
}

func TestSecurity(t *testing.T) {
	for address, want := range map[string]security{
		"mail.isp.example:587":     {host: "mail.isp.example"},
		"mail.isp.example:465":     {host: "mail.isp.example", isImplicit: true},
		"localhost.isp.example:25": {host: "localhost.isp.example"},
		"192.0.2.1:25":             {host: "192.0.2.1"},
		"localhost:25":             {host: "localhost", isOptional: true, isUnverified: true},
		"[::1]:25":                 {host: "::1", isOptional: true, isUnverified: true},
	} {
		if got := (Server{Address: address}).security(); got != want {
			t.Errorf("%s: got %+v, want %+v", address, got, want)
		}
	}
}

func TestCertificateMustNameTheHost(t *testing.T) {
	_, settings := start(t, smtptest.Options{})
	c := newClient(t, settings)
	c.security.host = "mail.isp.example"
	err := c.Send(t.Context(), example)
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); !ok {
		t.Errorf("got %v, want a failed verification", err)
	}
}

func TestPasswordIsReadForEachConnection(t *testing.T) {
	_, settings := start(t, smtptest.Options{})
	c := newClient(t, settings)
	f := func(content, want string) {
		t.Helper()
		if err := os.WriteFile(settings.PasswordFile, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		wantError(t, c.Send(t.Context(), example), want)
		c.Close()
	}
	f("wrong", `login: the server replied 535 "5.7.8 Authentication failed"; check user and password_file`)
	f(smtptest.Password, "")
	f("\uFEFF"+smtptest.Password+"\r\n", "")
	f("\n", "on one line")
	f("flowhound\n"+smtptest.Password, "on one line")
}

func TestNewChecksFiles(t *testing.T) {
	_, s := start(t, smtptest.Options{})
	_, err := New(Server{Address: s.Address, CAFile: s.PasswordFile})
	wantError(t, err, "want certificates in PEM format")
	_, err = New(Server{Address: s.Address, User: s.User, PasswordFile: s.PasswordFile + ".missing"})
	wantError(t, err, "password_file: open")
}

func TestRejectionBlocksNoOtherMail(t *testing.T) {
	server, settings := start(t, smtptest.Options{})
	c := newClient(t, settings)
	server.SetAnswer(func(smtptest.Mail) error { return smtptest.Reply(554, "5.7.1 spam") })
	got, _ := errors.AsType[*Rejection](c.Send(t.Context(), example))
	if want := (Rejection{Code: 554, Status: "5.7.1", Text: "spam"}); got == nil || *got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
	server.SetAnswer(nil)
	send(t, c, example)
}

func TestContextEndsAStalledSend(t *testing.T) {
	server, settings := start(t, smtptest.Options{})
	c := newClient(t, settings)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	server.SetAnswer(func(smtptest.Mail) error {
		cancel()
		<-t.Context().Done()
		return nil
	})
	if err := c.Send(ctx, example); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
	server.SetAnswer(nil)
	send(t, c, example)
}

// RFC 5321 §4.1.3.
func TestHelloName(t *testing.T) {
	f := func(hostname, local, want string) {
		t.Helper()
		if got := helloName(hostname, netip.MustParseAddr(local)); got != want {
			t.Errorf("%s at %s: got %s, want %s", hostname, local, got, want)
		}
	}
	f("hound.isp.example", "192.0.2.1", "hound.isp.example")
	f("hound", "::ffff:192.0.2.1", "[192.0.2.1]")
	f("hound", "2001:db8::1", "[IPv6:2001:db8::1]")
}
