package smtp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/wneessen/go-mail/smtp"
)

// dial returns a session that is ready for a mail.
func (c *Client) dial(ctx context.Context) (*session, error) {
	creds, err := c.server.readCredentials()
	if err != nil {
		return nil, err
	}
	dialer := net.Dialer{Timeout: c.server.Timeout}
	conn, err := dialer.DialContext(ctx, "tcp", c.server.Address)
	if err != nil {
		return nil, connectStep.explain(err)
	}
	s := &session{conn: conn, timeout: c.server.Timeout}
	config := &tls.Config{ServerName: c.security.host, RootCAs: creds.roots, InsecureSkipVerify: c.security.isUnverified}
	if c.security.isImplicit {
		err = s.openWithTLS(ctx, config)
	} else {
		err = s.openWithSTARTTLS(ctx, config, c.security.isOptional)
	}
	if err == nil && c.server.User != "" {
		err = s.run(ctx, loginStep, func() error { return s.logIn(c.server.User, creds.password, c.security) })
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *session) openWithTLS(ctx context.Context, config *tls.Config) error {
	conn := tls.Client(s.conn, config)
	if err := s.run(ctx, tlsStep, conn.Handshake); err != nil {
		return err
	}
	return s.run(ctx, greetingStep, func() error { return s.greet(conn, config.ServerName) })
}

func (s *session) openWithSTARTTLS(ctx context.Context, config *tls.Config, isOptional bool) error {
	if err := s.run(ctx, greetingStep, func() error { return s.greet(s.conn, config.ServerName) }); err != nil {
		return err
	}
	if isOffered, _ := s.client.Extension("STARTTLS"); isOffered {
		return s.run(ctx, tlsStep, func() error { return s.client.StartTLS(config) })
	}
	if isOptional {
		return nil
	}
	return errors.New("TLS: the server offers no STARTTLS; check the port in smtp, which is usually 587 or 465")
}

func (s *session) greet(conn net.Conn, host string) (err error) {
	if s.client, err = smtp.NewClient(conn, host); err != nil {
		return err
	}
	hostname, _ := os.Hostname()
	local := conn.LocalAddr().(*net.TCPAddr).AddrPort()
	return s.client.Hello(helloName(hostname, local.Addr()))
}

// helloName returns a qualified name or an address literal, as strict servers demand (RFC 5321 §4.1.4).
func helloName(hostname string, local netip.Addr) string {
	local = local.Unmap().WithZone("")
	switch {
	case strings.Contains(hostname, "."):
		return hostname
	case local.Is4():
		return fmt.Sprintf("[%s]", local)
	default:
		return fmt.Sprintf("[IPv6:%s]", local)
	}
}

func (s *session) logIn(user, password string, sec security) error {
	_, offer := s.client.Extension("AUTH")
	mechanisms := strings.Fields(strings.ToUpper(offer))
	var auth smtp.Auth
	switch {
	case slices.Contains(mechanisms, "PLAIN"):
		auth = smtp.PlainAuth("", user, password, sec.host, sec.isOptional)
	case slices.Contains(mechanisms, "LOGIN"):
		auth = smtp.LoginAuth(user, password, sec.host, sec.isOptional)
	case len(mechanisms) == 0:
		return errors.New("the server offers no login on this port")
	default:
		return fmt.Errorf("the server offers %q, want PLAIN or LOGIN", offer)
	}
	return withoutPassword(s.client.Auth(auth), user, password)
}
