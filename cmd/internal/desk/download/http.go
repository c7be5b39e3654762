package download

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
)

const maxRedirects = 5

// body is the content of a response.
type body struct {
	io.Reader
	// delimited says that HTTP marks the end of the body, so that a broken connection is an error.
	delimited bool
}

// statusError is an HTTP status other than 200.
type statusError int

func (s statusError) Error() string {
	return fmt.Sprintf("HTTP status %d %s", int(s), http.StatusText(int(s)))
}

func (s statusError) isRefusal() bool {
	return s == http.StatusUnauthorized || s == http.StatusForbidden
}

// get passes the content at an address to read.
func get(ctx context.Context, address string, read func(body) error) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return explain(err)
	}
	response, err := send(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return statusError(response.StatusCode)
	}
	isChunked := len(response.TransferEncoding) > 0
	delimited := response.ContentLength >= 0 || isChunked || response.Uncompressed || response.ProtoMajor >= 2
	return explain(read(body{response.Body, delimited}))
}

func send(request *http.Request) (*http.Response, error) {
	request.Header.Set("User-Agent", "flowhound")
	request.Close = true
	response, err := (&http.Client{CheckRedirect: checkRedirect}).Do(request)
	return response, explain(err)
}

// checkRedirect keeps a download on HTTPS, for whoever can change a feed can accuse customers.
func checkRedirect(next *http.Request, before []*http.Request) error {
	next.Header.Del("Referer") // it has the key
	switch {
	case len(before) > maxRedirects:
		return fmt.Errorf("more than %d redirects", maxRedirects)
	case before[len(before)-1].URL.Scheme == "https" && next.URL.Scheme != "https":
		return errors.New("redirected from HTTPS to HTTP")
	case next.Method == http.MethodPost && next.URL.Host != before[0].URL.Host:
		return errors.New("redirected to another host, which must not get the key")
	}
	return nil
}

// explain returns the error of a request without its URL, and with its cause first.
func explain(err error) error {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return fmt.Errorf("DNS does not resolve %s: %s", dns.Name, dns.Err)
	}
	if certificate, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("the server's TLS certificate is not trusted: %w", certificate.Err)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return fmt.Errorf("cannot connect to the server (check the firewall, or set HTTPS_PROXY): %w", err)
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("the server is too slow: %w", err)
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return fmt.Errorf("the connection broke: %w", err)
	}
	return err
}
