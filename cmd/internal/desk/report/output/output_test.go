package output

import (
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

var update = flag.Bool("update", false, "rewrite the golden files")

const reporter = "Example ISP <abuse@isp.example>"

// samples have each type of event and kind of finding, IPv6, a NAT, and a flow without ports.
func samples() (events []Event) {
	sent := time.Date(2026, 12, 17, 10, 3, 21, 0, time.UTC)
	f := func(t notice.Type, host, kind, text, family string, evidence flow.Evidence) {
		evidence.Time = sent
		id := xarf.ID([16]byte{15: byte(len(events))})
		events = append(events, Event{Event: notice.Event{
			ID: id, Incident: id, Type: t, Created: sent.Add(3 * time.Minute), Pseudonym: "p1.1.host", Score: 85,
			Findings: []score.Part{{Kind: kind, Text: text, Weight: 85, Time: sent, Case: 3, Family: family, Flow: &evidence}},
		}, Host: netip.MustParsePrefix(host), Public: map[string]netip.Addr{"p1.1.nat": netip.MustParseAddr("203.0.113.9")}})
	}
	const scan = "tried 8,048 addresses on TCP 23 that did not answer"
	telnet := flow.Evidence{Proto: 6, SrcPort: 51234, DstPort: 23}
	f(notice.Infected, "198.51.100.7/32", "scan", scan, "Mirai", telnet)
	f(notice.Quiet, "198.51.100.7/32", "scan", scan, "", telnet)
	f(notice.StillInfected, "2001:db8:10::/56", "spam", "sent mail to 1,500 servers", "", flow.Evidence{Proto: 6, SrcPort: 40001, DstPort: 25})
	f(notice.Returned, "100.64.0.7/32", "c2", "connected to a C2 server", "Мирай", flow.Evidence{Proto: 6, SrcPort: 2050, DstPort: 443, Public: "p1.1.nat"})
	f(notice.Infected, "2001:db8:10::/64", "flood", "flooded one address", "", flow.Evidence{Proto: 58})
	f(notice.Infected, "198.51.100.8/32", "brute-force", "guessed passwords", "", flow.Evidence{Proto: 6, SrcPort: 40002, DstPort: 22})
	f(notice.Retracted, "198.51.100.7/32", "scan", scan, "", telnet)

	// The C2 server of the evidence flow, over IPv4 and IPv6.
	callsC2 := func(host, server string) {
		f(notice.Infected, host, "c2", "connected to a C2 server on TCP 443, named by feodo for qakbot (3 flows)", "", flow.Evidence{Proto: 6, SrcPort: 40003, DstPort: 443})
		e := &events[len(events)-1]
		e.Findings[0].Server = "p1.1.server"
		e.Findings[0].FeedFamily = "qakbot"
		e.Findings[0].Feeds = []string{"feodo"}
		e.Servers = map[string]netip.Prefix{"p1.1.server": netip.MustParsePrefix(server)}
	}
	callsC2("2001:db8:10::/64", "2001:db8:c2::/64")
	callsC2("198.51.100.9/32", "192.0.2.40/32")
	// A scanner that called its server shortly before, and one whose address did so an hour ago.
	caller := events[len(events)-1]
	for _, before := range []time.Duration{time.Minute, time.Hour} {
		f(notice.Infected, "198.51.100.10/32", "scan", strings.Replace(scan, "23", "445", 1), "", flow.Evidence{Proto: 6, SrcPort: 51234, DstPort: 445})
		call := caller.Findings[0]
		call.Time = sent.Add(-before)
		call.Flow = &flow.Evidence{Time: call.Time, Proto: 6, SrcPort: 40003, DstPort: 443}
		e := &events[len(events)-1]
		e.Findings = append(e.Findings, call)
		e.Servers = caller.Servers
	}

	// A subscriber with addresses of its own, and one behind a NAT.
	line := func(host, source string, evidence flow.Evidence) {
		f(notice.Infected, host, "scan", scan, "", evidence)
		e := &events[len(events)-1]
		e.Subscriber, e.Session = "alice@isp.example", "81a0002f"
		e.Sources = map[string]netip.Prefix{evidence.Public: netip.MustParsePrefix(source)}
	}
	line("2001:db8:10::/64", "2001:db8:10::/64", flow.Evidence{Proto: 6, SrcPort: 51234, DstPort: 23, Public: "p1.1.own"})
	line("100.64.0.7/32", "203.0.113.9/32", flow.Evidence{Proto: 6, SrcPort: 2050, DstPort: 23, Public: "p1.1.nat"})
	return events
}

func open(t *testing.T, c Config) *Output {
	t.Helper()
	o, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func send(t *testing.T, o *Output, events []Event) {
	t.Helper()
	if n, err := o.Send(t.Context(), events); n != len(events) || err != nil {
		t.Fatalf("sent %d of %d: %v", n, len(events), err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// After -update, check the goldens again with IntelMQ's message library, ECS' list of fields, and
// XARF's schemas.
func TestFormats(t *testing.T) {
	for name := range formats {
		path, golden := write(t, ""), filepath.Join("testdata", name+".jsonl")
		send(t, open(t, Config{Format: name, File: path, Reporter: reporter}), samples())
		got := read(t, path)
		if *update {
			if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want := read(t, golden); got != want {
			t.Errorf("%s: got\n%swant\n%s", name, got, want)
		}
	}
}

func TestFileAfterHalfALine(t *testing.T) {
	path := write(t, `{"id":`)
	send(t, open(t, Config{Format: "flowhound", File: path}), samples())
	if got, want := read(t, path), "{\"id\":\n"+read(t, "testdata/flowhound.jsonl"); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestDirectory(t *testing.T) {
	dir, events := t.TempDir(), samples()
	o := open(t, Config{Format: "intelmq", Directory: dir})
	send(t, o, events[:2])
	send(t, o, events[2:])
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(files) != 2 || read(t, files[0])+read(t, files[1]) != read(t, "testdata/intelmq.jsonl") {
		t.Errorf("got %v, want two files with all events in order", files)
	}
}

// The test vector of Standard Webhooks' libraries.
func TestSignature(t *testing.T) {
	secret, err := readSecret(write(t, "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw\n"))
	got := sign(secret, message{"msg_p5jXN8AQM9LWM0D4loKWxJek", []byte(`{"test": 2432232314}`)}, "1614265330")
	if want := "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="; got != want || err != nil {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}

func TestWebhookFailures(t *testing.T) {
	f := func(want string, fail http.HandlerFunc) {
		t.Helper()
		var requests atomic.Int32
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "Bearer s3cr3t" || r.URL.Path != "/s3cr3t" {
				t.Errorf("got %s with %v", r.URL, r.Header)
			}
			if requests.Add(1) > 1 {
				fail(w, r)
			}
		}))
		defer receiver.Close()
		o := open(t, Config{Format: "xarf", Reporter: reporter, URL: receiver.URL + "/s3cr3t", HTTPConfig: write(t, "authorization: {credentials: s3cr3t}")})
		n, err := o.Send(t.Context(), samples()) // the second one is no XARF report
		if n != 2 || err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cr3t") || strings.Contains(err.Error(), "2001:db8") {
			t.Errorf("got %d, %v, want 2 and %q without secret or address", n, err, want)
		}
	}
	f("status 422", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		http.Error(w, string(body), http.StatusUnprocessableEntity)
	})
	f("status 302", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/login", http.StatusFound) })
	f("status 307", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/other", http.StatusTemporaryRedirect)
	})
	f("EOF", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
}

func TestWebhookTimeout(t *testing.T) {
	done := make(chan struct{})
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-done }))
	defer receiver.Close()
	defer close(done)
	n, err := open(t, Config{Format: "ecs", URL: receiver.URL, Timeout: 20 * time.Millisecond}).Send(t.Context(), samples())
	if n != 0 || err == nil || !strings.Contains(err.Error(), "Timeout") {
		t.Errorf("got %d, %v, want a timeout", n, err)
	}
}

func TestBadConfig(t *testing.T) {
	f := func(c Config, want string) {
		t.Helper()
		if _, err := New(c); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cr3t") {
			t.Errorf("%+v: got %v, want %q", c, err, want)
		}
	}
	f(Config{File: "/a"}, "want one of ecs, flowhound, intelmq, xarf")
	f(Config{Format: "ecs"}, "exactly one")
	f(Config{Format: "ecs", File: "/a", Directory: "/b"}, "exactly one")
	f(Config{Format: "ecs", File: "a"}, "absolute")
	f(Config{Format: "ecs", File: "/a", SecretFile: "/b"}, "need a url")
	f(Config{Format: "xarf", File: "/a"}, "reporter")
	f(Config{Format: "ecs", URL: "http://desk.example/s3cr3t"}, "want https")
	f(Config{Format: "ecs", URL: "https://a:s3cr3t@desk.example/"}, "http_config")
	f(Config{Format: "ecs", URL: "desk.example/s3cr3t"}, "https://HOST/PATH")
	f(Config{Format: "ecs", URL: "https://desk.example/", SecretFile: write(t, "s3cr3t")}, "base64")
	f(Config{Format: "ecs", URL: "https://desk.example/", HTTPConfig: write(t, "tokens: 1")}, "http_config")
	f(Config{Format: "ecs", File: "/a", Timeout: time.Second}, "timeout needs a url or mail")
	f(Config{Format: "ecs", URL: "https://desk.example/", CAFile: "/a"}, "need mail")
}
