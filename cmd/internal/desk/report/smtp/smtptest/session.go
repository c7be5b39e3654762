package smtptest

import (
	"bytes"
	"cmp"
	"io"
	"mime/quotedprintable"
	"net/mail"
	"strings"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// session implements [smtp.AuthSession] for one connection.
type session struct {
	server   *Server
	maySend  bool
	mails    int // begun so far
	from, to string
}

func (s *session) AuthMechanisms() []string {
	if s.server.options.NoLogin {
		return nil
	}
	return []string{cmp.Or(s.server.options.Mechanism, sasl.Plain)}
}

func (s *session) Auth(string) (sasl.Server, error) {
	if s.server.options.Mechanism == sasl.Login {
		return &loginServer{logIn: s.logIn}, nil
	}
	return sasl.NewPlainServer(s.logIn), nil
}

func (s *session) logIn(_, user, password string) error {
	if user != s.server.User || password != Password {
		return smtp.ErrAuthFailed
	}
	s.maySend = true
	return nil
}

func (s *session) Mail(from string, _ *smtp.MailOptions) error {
	limit := s.server.options.MaxMails
	switch {
	case !s.maySend:
		return Reply(530, "5.7.0 Authentication required")
	case limit > 0 && s.mails == limit:
		return Reply(421, "4.7.0 Too many mails on this connection")
	case from == s.server.options.Unknown:
		return Reply(553, "5.7.1 Sender unknown")
	}
	s.mails++
	s.from = from
	return nil
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	if to == s.server.options.Unknown {
		return Reply(550, "5.1.1 Recipient unknown")
	}
	s.to = to
	return nil
}

func (s *session) Data(r io.Reader) error {
	raw, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	msg, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return err
	}
	if msg.Header.Get("Content-Transfer-Encoding") == "quoted-printable" {
		msg.Body = quotedprintable.NewReader(msg.Body)
	}
	decoded, err := io.ReadAll(msg.Body)
	if err != nil {
		return err
	}
	body := strings.ReplaceAll(string(decoded), "\r\n", "\n")
	return s.server.receive(Mail{From: s.from, To: s.to, Header: msg.Header, Body: body, Raw: string(raw)})
}

func (s *session) Reset() { s.from, s.to = "", "" }

func (s *session) Logout() error { return nil }

// loginServer implements the mechanism LOGIN, for which go-sasl has only a client.
type loginServer struct {
	logIn sasl.PlainAuthenticator
	user  string
}

func (l *loginServer) Next(response []byte) (challenge []byte, done bool, err error) {
	switch {
	case response == nil:
		return []byte("Username:"), false, nil
	case l.user == "":
		l.user = string(response)
		return []byte("Password:"), false, nil
	default:
		return nil, true, l.logIn("", l.user, string(response))
	}
}
