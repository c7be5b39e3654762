package smtp

import (
	"mime"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
)

func deliver(t *testing.T, m Mail) smtptest.Mail {
	t.Helper()
	server, settings := start(t, smtptest.Options{})
	send(t, newClient(t, settings), m)
	return server.Mails()[0]
}

func TestHeaders(t *testing.T) {
	const injection = "ü\r\nBcc: other@isp.example\r\n\r\nbody"
	m := example
	m.Subject = injection
	m.InReplyTo = "1@isp.example"
	m.Date = time.Date(2026, 12, 17, 10, 3, 21, 0, time.UTC)
	m.Headers = map[string]string{"X-Event": "a\nBcc: other@isp.example"}
	want := map[string]string{
		"From":                      `"FlowHound" <flowhound@isp.example>`,
		"To":                        `"Desk" <abuse@isp.example>`,
		"Subject":                   injection,
		"Date":                      "Thu, 17 Dec 2026 10:03:21 +0000",
		"Message-ID":                "<2@isp.example>",
		"In-Reply-To":               "<1@isp.example>",
		"References":                "<1@isp.example>",
		"X-Event":                   m.Headers["X-Event"],
		"MIME-Version":              "1.0",
		"Content-Type":              "text/plain; charset=UTF-8",
		"Content-Transfer-Encoding": "quoted-printable",
	}

	got := deliver(t, m)
	if got.From != "flowhound@isp.example" || got.To != "abuse@isp.example" {
		t.Errorf("got the envelope %q to %q, want the bare addresses", got.From, got.To)
	}
	if len(got.Header) != len(want) {
		t.Errorf("want %d headers in:\n%s", len(want), got.Raw)
	}
	for name := range want {
		if value, _ := new(mime.WordDecoder).DecodeHeader(got.Header.Get(name)); value != want[name] {
			t.Errorf("%s: got %q, want %q", name, value, want[name])
		}
	}
}

// RFC 5321 §4.5.2 (dots) and §2.3.8 (no bare CR or LF), RFC 5322 §2.1.1 (line length).
func TestBodyStaysText(t *testing.T) {
	f := func(body, want string) {
		t.Helper()
		m := example
		m.Body = body
		got := deliver(t, m)
		if got.Body != want {
			t.Errorf("%q: got %q, want %q", body, got.Body, want)
		}
		for line := range strings.SplitSeq(got.Raw, "\r\n") {
			if len(line) > 78 || strings.ContainsAny(line, "\r\n\x00") {
				t.Errorf("%q: got the malformed line %q", body, line)
			}
		}
	}
	long := strings.Repeat("Мирай.=", 1000) + " \n"
	f(long, long)
	f(".\r\n.\nQUIT\r.\r..\n", ".\n.\nQUIT\n.\n..\n")
	f("\x00\xff", "\x00\uFFFD\n")
}
