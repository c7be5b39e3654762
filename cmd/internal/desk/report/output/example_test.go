package output

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
	"github.com/flowhound/flowhound/detector/score"
)

func sendExample(t *testing.T, c Config) Receipt {
	t.Helper()
	texts, err := advice.Load("")
	if err != nil {
		t.Fatal(err)
	}
	r, err := Example{Texts: texts, Console: "https://console.isp.example"}.Send(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestExampleIsAWholeIncident(t *testing.T) {
	seen := map[string]bool{}
	f := func(garden *Garden, want string) {
		t.Helper()
		path := write(t, "")
		incident := sendExample(t, Config{Format: "flowhound", File: path, Garden: garden}).Accepted[0].ID
		var got []string
		for line := range strings.Lines(read(t, path)) {
			var e struct {
				ID, Incident, Type, Reason, Subscriber string
				Test                                   bool
			}
			if err := json.Unmarshal([]byte(line), &e); err != nil {
				t.Fatal(err)
			}
			if seen[e.ID] || e.Incident != incident || !e.Test || e.Subscriber != "" {
				t.Errorf("got %+v, want a new test event of incident %s without a subscriber", e, incident)
			}
			seen[e.ID] = true
			got = append(got, strings.TrimSpace(e.Type+" "+e.Reason))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
	f(nil, "infected, still_infected, quiet cleaned")
	f(&Garden{Warning: time.Hour}, "walled, released cleaned")
}

// A receipt must not list an event that the output has passed over.
func TestExampleFitsEveryKindAndFormat(t *testing.T) {
	for format := range formats {
		for _, kind := range score.Kinds() {
			c := Config{Format: format, Kinds: []string{kind}, Reporter: reporter}
			for _, e := range (Example{}).events(c, time.Now()) {
				if encoded, err := c.Encode(&e); encoded == nil {
					t.Errorf("%s, kind %s: %s is not sent: %v", format, kind, e.Type, err)
				}
			}
		}
	}
}

func TestExampleAvoidsCustomers(t *testing.T) {
	for customers, want := range map[string]string{
		"100.64.0.0/10":                "192.0.2.123/32",
		"192.0.2.0/24 198.51.100.0/24": "203.0.113.123/32",
		"0.0.0.0/0":                    "2001:db8:7e57::/64",
		"0.0.0.0/0 ::/0":               "192.0.2.123/32",
	} {
		var prefixes []netip.Prefix
		for text := range strings.FieldsSeq(customers) {
			prefixes = append(prefixes, netip.MustParsePrefix(text))
		}
		if got := exampleHost(prefixes); got.String() != want {
			t.Errorf("customers %s: got %s, want %s", customers, got, want)
		}
	}
}

func exampleDesk(t *testing.T) (*smtptest.Server, Config) {
	s := smtptest.Start(t, smtptest.Options{})
	return s, Config{Mail: "abuse@isp.example", From: "flowhound@isp.example", SMTP: s.Address, User: s.User, PasswordFile: s.PasswordFile, CAFile: s.CAFile}
}

func TestExampleIsOneThread(t *testing.T) {
	server, c := exampleDesk(t)
	sendExample(t, c)
	mails := server.Mails()
	if len(mails) != 3 {
		t.Fatalf("got %d mails, want 3", len(mails))
	}
	first := mails[0]
	if first.Header.Get("References") != "" || !strings.Contains(first.Body, "https://console.isp.example") {
		t.Errorf("want no References, and a link, in:\n%s", first.Raw)
	}
	for _, m := range mails[1:] {
		if got, want := m.Header.Get("References"), first.Header.Get("Message-ID"); got != want {
			t.Errorf("got References %q, want %q", got, want)
		}
	}
}

func TestExampleSaysWhatToCheck(t *testing.T) {
	f := func(c Config, accepted int, want string) {
		t.Helper()
		r, err := Example{}.Send(t.Context(), c)
		if len(r.Accepted) != accepted || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %d events and %v, want %d and %q", len(r.Accepted), err, accepted, want)
		}
	}
	webhook := func(status int) Config {
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		t.Cleanup(receiver.Close)
		return Config{Format: "ecs", URL: receiver.URL}
	}
	refuseSecond := func(code int) Config {
		server, c := exampleDesk(t)
		server.SetAnswer(func(smtptest.Mail) error {
			if len(server.Mails()) == 0 {
				return nil
			}
			return smtptest.Reply(code, "spam\x1b[2J")
		})
		return c
	}
	f(webhook(http.StatusUnauthorized), 0, "check secret_file")
	f(webhook(http.StatusNotFound), 0, "check the path in url")
	f(webhook(http.StatusFound), 0, "redirects")
	f(webhook(http.StatusBadRequest), 0, "check format")
	f(refuseSecond(554), 1, `554 "spam\x1b[2J"; check the server's content filter`)
	f(refuseSecond(451), 1, `451 "spam\x1b[2J"; try again later`)
	f(Config{Format: "ecs", File: filepath.Join(t.TempDir(), "missing", "events")}, 0, "that its directory exists")
}

func TestExampleOfRootLocksNobodyOut(t *testing.T) {
	const service = 61234
	dir := t.TempDir()
	if err := os.Chown(dir, service, service); err != nil {
		t.Skip("needs root:", err)
	}
	chmod := func(mode os.FileMode) {
		if err := os.Chmod(dir, mode); err != nil {
			t.Fatal(err)
		}
	}

	chmod(0o700)
	sendExample(t, Config{Format: "ecs", File: filepath.Join(dir, "events")})
	sendExample(t, Config{Format: "ecs", Directory: dir})
	paths, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(paths) != 4 {
		t.Fatalf("got %q, want 4 files", paths)
	}
	for _, path := range paths {
		var info syscall.Stat_t
		if err := syscall.Stat(path, &info); err != nil || info.Uid != service {
			t.Errorf("%s: got owner %d, %v, want %d", path, info.Uid, err, service)
		}
	}

	chmod(0o770)
	path := filepath.Join(dir, "shared")
	r := sendExample(t, Config{Format: "ecs", File: path})
	if _, err := os.Stat(path); err == nil || !strings.Contains(r.Expect, path+".example") {
		t.Errorf("shared directory: got %v and %q, want only a file beside %s", err, r.Expect, path)
	}
}
