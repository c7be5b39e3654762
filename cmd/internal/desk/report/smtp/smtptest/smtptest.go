// Package smtptest runs an SMTP server on the loopback interface, for tests.
package smtptest

import (
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/mail"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/emersion/go-smtp"
)

// Password is the one that a server accepts.
const Password = "correct horse"

// Options change a server. By default it demands STARTTLS and a login by PLAIN.
type Options struct {
	NoTLS       bool
	ImplicitTLS bool
	NoLogin     bool
	Mechanism   string // the one that is offered; PLAIN and LOGIN work
	MaxMails    int    // per connection; 0 means no limit
	Unknown     string // an address that is refused as sender and as recipient
}

// Mail is a mail as the server got it.
type Mail struct {
	From, To string // of the envelope, without <>
	Header   mail.Header
	Body     string // decoded, with \n as line ending
	Raw      string // header and body as they were sent
}

// Server is a running server. It is safe for concurrent use.
type Server struct {
	Address            string // host:port
	CAFile             string // "" with NoTLS
	User, PasswordFile string // "" with NoLogin

	options Options

	mu     sync.Mutex // guards the rest
	mails  []Mail
	answer func(Mail) error
	conns  map[*smtp.Conn]net.Conn // all so far
}

// Start starts a server, which ends with the test.
func Start(t testing.TB, o Options) *Server {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Address: listener.Addr().String(), options: o, conns: map[*smtp.Conn]net.Conn{}}
	server := smtp.NewServer(smtp.BackendFunc(s.newSession))
	server.ErrorLog = log.New(io.Discard, "", 0)
	server.AllowInsecureAuth = o.NoTLS
	if !o.NoTLS {
		server.TLSConfig, s.CAFile = selfSigned(t)
	}
	if o.ImplicitTLS {
		listener = tls.NewListener(listener, server.TLSConfig)
	}
	if !o.NoLogin {
		s.User = "flowhound"
		s.PasswordFile = writeFile(t, "smtp.password", []byte(Password+"\n"))
	}

	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
		server.Close()
	})
	return s
}

// Mails returns the accepted mails, in order.
func (s *Server) Mails() []Mail {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.mails)
}

// SetAnswer lets answer decide on each mail's data: it returns nil to accept the mail, or a [Reply].
// It may block, and call the server's methods. A nil function accepts all mails.
func (s *Server) SetAnswer(answer func(Mail) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.answer = answer
}

// Reply returns a refusal, such as Reply(554, "5.7.1 spam").
func Reply(code int, text string) error {
	return &smtp.SMTPError{Code: code, EnhancedCode: smtp.NoEnhancedCode, Message: text}
}

// Connections returns how many connections have said EHLO so far.
func (s *Server) Connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.conns)
}

// Disconnect closes all connections without a reply.
func (s *Server) Disconnect() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, conn := range s.conns {
		conn.Close()
	}
}

func (s *Server) newSession(c *smtp.Conn) (smtp.Session, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conns[c] = c.Conn()
	return &session{server: s, maySend: s.options.NoLogin}, nil
}

func (s *Server) receive(m Mail) error {
	s.mu.Lock()
	answer := s.answer
	s.mu.Unlock()
	if answer != nil {
		if err := answer(m); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mails = append(s.mails, m)
	return nil
}

func writeFile(t testing.TB, name string, content []byte) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
