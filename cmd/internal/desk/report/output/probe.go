package output

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Probe returns what would keep an event from being delivered, as far as that shows without sending one.
func (o *Output) Probe(ctx context.Context) error {
	if m := o.mailer; m != nil {
		return m.client.Probe(ctx, m.From, m.Mail)
	}
	return o.sink.probe(ctx)
}

// probe only connects, because a receiver may take any request for an event.
func (w *webhook) probe(ctx context.Context) error {
	if w.hasHTTPConfig { // with a proxy or certificates that only a request uses
		return nil
	}
	u, _ := url.Parse(w.url) // it is valid
	address := u.Host
	if u.Port() == "" {
		address = net.JoinHostPort(u.Hostname(), u.Scheme)
	}
	dialer := &net.Dialer{Timeout: w.client.Timeout}
	dial := dialer.DialContext
	if u.Scheme == "https" {
		dial = (&tls.Dialer{NetDialer: dialer}).DialContext
	}
	conn, err := dial(ctx, "tcp", address)
	if err == nil {
		_ = conn.Close()
	}
	return err
}

func (path file) probe(context.Context) error {
	err := checkWritable(string(path))
	if errors.Is(err, fs.ErrNotExist) {
		return checkWritable(filepath.Dir(string(path)))
	}
	return err
}

func (dir directory) probe(context.Context) error { return checkWritable(string(dir)) }

func checkWritable(path string) error {
	if err := unix.Access(path, unix.W_OK); err != nil {
		return fmt.Errorf("write to %s: %w", path, err)
	}
	return nil
}
