package output

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/httpconfig"
	"github.com/flowhound/flowhound/internal/smallfile"
)

const (
	defaultTimeout = 10 * time.Second
	minSecret      = 24       // bytes, as Standard Webhooks wants
	maxAnswer      = 64 << 10 // bytes that are read to keep the connection
	// maxRetryAfter bounds the pause that a receiver can ask for, so that one wrong header does not
	// hold the notices for days.
	maxRetryAfter = time.Hour
)

// Refusal is the error for an answer of a webhook whose status is not 2xx.
type Refusal struct {
	Status int
	// RetryAfter is the pause that the receiver asks for, at most an hour, or 0.
	RetryAfter time.Duration
}

func (r *Refusal) Error() string {
	return fmt.Sprintf("status %d %s, want 2xx", r.Status, http.StatusText(r.Status))
}

// Gone reports whether the receiver wants no more requests.
func (r *Refusal) Gone() bool { return r.Status == http.StatusGone }

// retryAfter reads the header Retry-After, which has seconds or a date (RFC 9110 §10.2.3). A date is
// compared with that of the answer, since the receiver's clock may differ from ours.
func retryAfter(h http.Header, now time.Time) time.Duration {
	value := h.Get("Retry-After")
	seconds, err := strconv.ParseUint(value, 10, 32)
	if err == nil || errors.Is(err, strconv.ErrRange) {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	until, err := http.ParseTime(value)
	if err != nil {
		return 0
	}
	if sent, err := http.ParseTime(h.Get("Date")); err == nil {
		now = sent
	}
	return min(max(until.Sub(now), 0), maxRetryAfter)
}

// webhook posts each message, with the headers of Standard Webhooks 1.0.0 (standardwebhooks.com).
type webhook struct {
	url    string
	secret []byte // nil: requests are not signed
	client *http.Client

	hasHTTPConfig bool
}

func newWebhook(c Config) (_ *webhook, err error) {
	w := &webhook{url: c.URL, hasHTTPConfig: c.HTTPConfig != ""}
	if c.SecretFile != "" {
		if w.secret, err = readSecret(c.SecretFile); err != nil {
			return nil, fmt.Errorf("secret_file: %w", err)
		}
	}
	if w.client, err = httpconfig.NewClient(c.HTTPConfig); err != nil {
		return nil, fmt.Errorf("http_config: %w", err)
	}
	w.client.Timeout = cmp.Or(c.Timeout, defaultTimeout)
	// A redirect would send addresses and secrets elsewhere, or turn the POST into a GET that succeeds.
	w.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return w, nil
}

func readSecret(path string) ([]byte, error) {
	text, err := smallfile.Read(path, smallfile.MaxSettings)
	if err != nil {
		return nil, err
	}
	secret, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(strings.TrimSpace(string(text)), "whsec_"))
	if err != nil || len(secret) < minSecret {
		return nil, fmt.Errorf("%s: want whsec_ and %d bytes or more in base64", path, minSecret)
	}
	return secret, nil
}

func (w *webhook) store(ctx context.Context, messages []message) (int, error) {
	for i, m := range messages {
		post := func(ctx context.Context) error { return w.post(ctx, m) }
		if err := withGrace(ctx, post); err != nil {
			return i, fmt.Errorf("post event %s: %w", m.id, err)
		}
	}
	return len(messages), nil
}

// post returns errors without the URL, which may have a token, and without the answer's text,
// which may quote the address.
func (w *webhook) post(ctx context.Context, m message) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, w.url, bytes.NewReader(m.body))
	if err != nil {
		return errors.Unwrap(err)
	}
	now := strconv.FormatInt(time.Now().Unix(), 10)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "flowhound")
	req.Header.Set("Webhook-Id", m.id)
	req.Header.Set("Webhook-Timestamp", now)
	if w.secret != nil {
		req.Header.Set("Webhook-Signature", sign(w.secret, m, now))
	}
	resp, err := w.client.Do(req)
	if failed := new(url.Error); errors.As(err, &failed) {
		return failed.Err
	} else if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, _ = io.CopyN(io.Discard, resp.Body, maxAnswer)
	if resp.StatusCode/100 != 2 {
		return &Refusal{Status: resp.StatusCode, RetryAfter: retryAfter(resp.Header, time.Now())}
	}
	return nil
}

func sign(secret []byte, m message, timestamp string) string {
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "%s.%s.%s", m.id, timestamp, m.body)
	return "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}
