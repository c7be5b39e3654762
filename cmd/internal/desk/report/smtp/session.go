package smtp

import (
	"cmp"
	"context"
	"io"
	"net"
	"time"

	"github.com/wneessen/go-mail/smtp"
)

const (
	// dataTimeoutFactor extends the wait for the reply to a mail's data, where giving up makes a
	// duplicate. The default timeout becomes the 10 minutes of RFC 5321 §4.5.3.2.6.
	dataTimeoutFactor = 20
	// quitTimeout is short, since nothing depends on the reply.
	quitTimeout = time.Second
)

// session is one connection to the server.
type session struct {
	conn    net.Conn // below TLS, so that closing it never blocks
	timeout time.Duration
	client  *smtp.Client   // nil until the server has greeted
	data    io.WriteCloser // from sendEnvelope for sendData
}

// sendAddresses begins a transaction, which may still be given up.
func (s *session) sendAddresses(ctx context.Context, msg message) error {
	// A mail that asks for SMTPUTF8 can bounce at a later relay that lacks it.
	s.client.SkipSMTPUTF8(!msg.needsUTF8())
	if err := s.run(ctx, senderStep, func() error { return s.client.Mail(msg.sender) }); err != nil {
		return err
	}
	return s.run(ctx, recipientStep, func() error { return s.client.Rcpt(msg.recipient) })
}

// sendEnvelope begins a transaction, up to where the server waits for the data.
func (s *session) sendEnvelope(ctx context.Context, msg message) error {
	if err := s.sendAddresses(ctx, msg); err != nil {
		return err
	}
	return s.run(ctx, dataStep, func() (err error) {
		s.data, err = s.client.Data()
		return err
	})
}

// sendData ends the transaction.
func (s *session) sendData(ctx context.Context, msg message) error {
	err := s.exchange(ctx, dataTimeoutFactor*s.timeout, func() error {
		if _, err := s.data.Write(msg.data); err != nil {
			return err
		}
		return s.data.Close()
	})
	if err != nil {
		return dataError(err)
	}
	return nil
}

// run takes one step before the data, and explains its failure.
func (s *session) run(ctx context.Context, st step, talk func() error) error {
	if err := s.exchange(ctx, s.timeout, talk); err != nil {
		return st.explain(err)
	}
	return nil
}

// exchange calls talk, and interrupts it after the timeout or when ctx ends.
func (s *session) exchange(ctx context.Context, timeout time.Duration, talk func() error) error {
	stop := context.AfterFunc(ctx, func() { s.conn.Close() })
	defer stop()

	err := cmp.Or(ctx.Err(), s.conn.SetDeadline(time.Now().Add(timeout)))
	if err == nil {
		err = talk()
	}
	if err == nil || isRefusal(err) {
		return err
	}
	s.conn.Close() // a late reply must not pass for that of the next command
	return cmp.Or(ctx.Err(), err)
}

func (s *session) close() {
	if s.client != nil {
		_ = s.exchange(context.Background(), quitTimeout, s.client.Quit)
	}
	s.conn.Close()
}
