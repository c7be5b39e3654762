package setup

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
	standin "github.com/flowhound/flowhound/internal/peer/shadowserver"
)

// localFeeds returns feeds whose servers are on loopback, and whose keys are missing.
func localFeeds(t *testing.T) string {
	mux := http.NewServeMux()
	mux.Handle(standin.BasePath, standin.New("api-key", "api-secret"))
	mux.Handle("/fox/fox-key", standin.Answer(http.StatusOK, "203.0.113.9\n"))
	mux.Handle("/fox/hunter2", standin.Answer(http.StatusForbidden, ""))
	mux.Handle("/fox/expired", standin.Answer(http.StatusOK, "That is not a valid key.\n"))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return fmt.Sprintf(`  feeds:
    daily: {role: infected, source: shadowserver, path: $STATE_DIR/downloads/daily, url: "%s/api2/", key_file: /missing}
    threatfox: {role: c2, path: $STATE_DIR/downloads/fox, url: "%[1]s/fox/{key}", key_file: /missing}
`, server.URL)
}

func TestFlagsSetUpEverythingOnce(t *testing.T) {
	s := newSite(t, localFeeds(t), "")
	relay := smtptest.Start(t, smtptest.Options{})
	args := []string{
		"--login", "anna", "--password-file", s.input("annas-password\n"), "--console", "fh.isp.example",
		"--accounting-from", "192.0.2.1,192.0.2.8/29", "--accounting-port", s.freePort(),
		"--desk", "abuse@isp.example", "--smtp", relay.Address, "--smtp-user", relay.User,
		"--desk-secret-file", relay.PasswordFile, "--smtp-ca-file", relay.CAFile,
		"--feed", "threatfox", "--feed-key-file", s.input("\ufefffox-key\r\n"), "--shadowserver-key-file", s.input("api-key\napi-secret\n"),
		"--routers", "192.0.2.1", "--routers", "2001:db8::1", "--customers", "198.51.100.0/24",
		"--uplinks", "192.0.2.1=512,513", "--uplinks", "2001:db8::1=none", "--output", "json",
	}
	fresh := s.files()
	s.wantIn(s.setUp(append(args, "--dry-run")...), `"changed": true`, "+ report.automatic: []")
	s.wantFiles(fresh)

	said := s.setUp(args...)
	files := s.files()
	s.wantIn(said, `"changed": true`, "threatfox works", "daily works")
	s.wantIn(files[defaults.ConfigName], "services: [report, feeds]", "automatic: []", "uplinks: [512, 513]", "uplinks: []", "https://fh.isp.example:")
	s.wantNotIn(said+files[defaults.ConfigName],
		"annas-password", smtptest.Password, "fox-key", "api-key", "api-secret", "PRIVATE", strings.TrimSpace(files["secrets/radius"]))
	s.wantNotIn(files[defaults.ConfigName], s.dir)
	for name := range files {
		if info, err := os.Stat(filepath.Join(s.dir, name)); err != nil || name != "." && info.Mode()&0o077 != 0 {
			t.Errorf("%s: got %v, %v, want it private", name, info, err)
		}
	}
	if obstacles := s.config().Obstacles(); len(obstacles) > 0 {
		t.Errorf("got the obstacles %v", obstacles)
	}

	s.wantIn(s.setUp(args...), `"changed": false`)
	s.wantFiles(files)
	if got := len(relay.Mails()); got != 3 {
		t.Errorf("got %d mails, want the 3 of one example", got)
	}
}

func TestBadAnswersChangeNothing(t *testing.T) {
	s := newSite(t, localFeeds(t), "")
	relay := smtptest.Start(t, smtptest.Options{})
	taken, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	fresh, wrong := s.files(), s.input("hunter2 hunter2")
	mail := "--desk a@isp.example --smtp " + relay.Address
	for _, c := range [][2]string{
		{"", "want a terminal"},
		{"desk --routers 192.0.2.1", "either topics"},
		{"--console fh.isp.example", "--login"},
		{"--console https://fh", "without https://"},
		{"--login anna --password-file hunter2", "--password-file: no such file"},
		{"--customers 0.0.0.0/0", "whole Internet"},
		{"--customers 198.51.100.7/24", "host bits"},
		{"--accounting-secret-file " + wrong, "--accounting-from"},
		{"--accounting-from 192.0.2.1 --accounting-port " + ports(taken.LocalAddr().String()), "already in use"},
		{"--routers 192.0.2.1 --uplinks 192.0.2.2=5", "listed router"},
		{"--routers 192.0.2.1 --uplinks 192.0.2.1=eth0", "want numbers"},
		{"--desk http://desk.isp.example/hunter2", "want https"},
		{mail + " --smtp-user anna", "--desk-secret-file"},
		{mail + " --desk-secret-file " + wrong, "--smtp-user"},
		{mail + " --smtp-ca-file " + relay.CAFile + " --smtp-user anna --desk-secret-file " + wrong, "test of the desk"},
		{"--feed-key-file " + s.input("expired"), "refuses the key"},
		{"--feed-key-file " + s.input("unknown"), "404"},
		{"--feed feodo", "threatfox, maltrail"},
		{"--feed threatfox --feed-key-file " + s.input("hunter2"), "refuses the key"},
		{"--shadowserver-key-file " + s.input("hunter2"), "key and the secret"},
		{"--shadowserver-key-file " + wrong, "refuses the key"},
	} {
		status, said := s.try(strings.Fields(c[0])...)
		if status != 1 {
			t.Errorf("setup %s: got status %d, want 1", c[0], status)
		}
		s.wantIn(said, c[1])
		s.wantNotIn(said, "hunter2")
		s.wantFiles(fresh)
	}
}

func TestHandEditsStay(t *testing.T) {
	s := newSite(t, `
  customers:
  - 198.51.100.0/24   # DSL
  - 203.0.113.0/24
  exporters: [{name: bng, from: [192.0.2.0/29]}]  # the old password was hunter2
`, "  automatic: [scan]\nservices: [feeds]\n")
	before := s.files()[defaults.ConfigName]
	said := s.setUp("--customers", "198.51.100.0/24, 100.64.0.0/10", "--routers", "192.0.2.1", "--uplinks", "bng=7")
	after := strings.NewReplacer("203.0.113.0/24", `"100.64.0.0/10"`, "/29]}", "/29], uplinks: [7]}").Replace(before)
	s.wantFiles(map[string]string{".": "", defaults.ConfigName: after, defaults.ConfigName + ".bak": before})
	s.wantIn(said, "- collector.customers[]: 203.0.113.0/24")
	s.wantNotIn(said, "hunter2")
}

func TestWhoSendsAndReviews(t *testing.T) {
	const output = "  outputs: {log: {format: ecs, file: $STATE_DIR/log.jsonl}}\n"
	for name, c := range map[string]struct{ report, want string }{
		"new node":             {"", "[report feeds] []"},
		"a stopped sender's":   {output, "[feeds] [all]"},
		"chosen kinds":         {"  automatic: [scan]\n", "[report feeds] [scan]"},
		"sending turned off":   {output + "services: []\n", "[] [all]"},
		"one of several nodes": {"log: {url: 'nats://127.0.0.1:1'}\n", "[feeds] [all]"},
	} {
		s := newSite(t, "", c.report)
		s.setUp("--customers", "198.51.100.0/24")
		if got := fmt.Sprint(s.config().Services, s.config().Report.Automatic); got != c.want {
			t.Errorf("%s: got services and automatic kinds %s, want %s", name, got, c.want)
		}
	}
}

func TestDeskMovesFromWebhookToMail(t *testing.T) {
	s := newSite(t, "", "  outputs: {desk: {format: ecs, file: $STATE_DIR/log.jsonl}}\n")
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Webhook-Signature") == "" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer hook.Close()
	relay := smtptest.Start(t, smtptest.Options{NoTLS: true, NoLogin: true})
	said := s.setUp("--desk", hook.URL+"/hunter2") + s.setUp("--desk", "abuse@isp.example", "--smtp", relay.Address)
	s.wantNotIn(said, "hunter2", "whsec_")
	if got := s.config().Report.Outputs; len(got) != 2 || got["desk"].File == "" || got["desk-2"].Mail == "" {
		t.Errorf("got the outputs %+v, want the file and the mail", got)
	}
}

func TestCertificateFollowsTheName(t *testing.T) {
	s := newSite(t, "", "")
	s.setUp("--console", "fh.isp.example", "--login", "anna", "--password-file", s.input("annas-password"))
	s.wantIn(s.setUp("--console", "2001:db8::7"), "replace $STATE_DIR/secrets/web.crt", "https://[2001:db8::7]:")
	s.wantIn(s.setUp("--console", "2001:db8::7"), "Nothing to change")
	s.setUp("--console", "localhost")
	if got := s.config().HTTP; got.WebConfig != "" || !strings.HasPrefix(got.Listen, "127.0.0.1:") {
		t.Errorf("got %+v, want plain HTTP on loopback", got)
	}
}

func TestNewPasswordGivesNoRight(t *testing.T) {
	s := newSite(t, "", "")
	old, _ := login.New("old password", false)
	old.Role = login.SupportRole
	if err := login.Update(s.dir, func(table login.Table) error { table["ben"] = old; return nil }); err != nil {
		t.Fatal(err)
	}
	s.setUp("--login", "ben", "--password-file", s.input("new password"))
	if table, err := login.Read(s.dir); err != nil || table["ben"].Reveal || table["ben"].Hash == old.Hash {
		t.Errorf("got %v, %v, want a new hash without the right reveal", table, err)
	}
	if table, _ := login.Read(s.dir); table["ben"].Role != old.Role {
		t.Errorf("got %v, want the role %s", table, old.Role)
	}
}

func TestOfferNamesItsTerms(t *testing.T) {
	s := newSite(t, "", "")
	s.wantIn(s.setUp("--feed", "maltrail"), "commercial", "+ collector.feeds.maltrail.role: c2")
}

func TestNoRestartIntoAFailure(t *testing.T) {
	s := newSite(t, "  subscribers: {lines: $STATE_DIR/gone.csv}\n", "")
	_, said := s.try("--accounting-from", "192.0.2.1", "--accounting-port", s.freePort())
	s.wantIn(said, "not in force", "gone.csv")

	s = newSite(t, "  feeds: {own: {role: c2, path: $STATE_DIR/gone.txt}}\n", "") // it starts without a feed
	s.setUp("--accounting-from", "192.0.2.1", "--accounting-port", s.freePort())
}

func TestCredentialsStayWithTheirServer(t *testing.T) {
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if token := r.Header.Get("Authorization"); token != "" {
			t.Errorf("the new desk got %s", token)
		}
	}))
	defer hook.Close()
	s := newSite(t, "", "  outputs: {desk: {format: flowhound, url: 'https://old.isp.example/', http_config: $STATE_DIR/token}}\n")
	s.write(filepath.Join(s.dir, "token"), "bearer_token: old")
	s.setUp("--desk", hook.URL)

	s = newSite(t, "", "  outputs: {desk: {mail: a@isp.example, from: b@isp.example, smtp: 'old.isp.example:587', user: a, password_file: $STATE_DIR/token}}\n")
	s.write(filepath.Join(s.dir, "token"), "old")
	_, said := s.try("--smtp", smtptest.Start(t, smtptest.Options{}).Address)
	s.wantIn(said, "--desk-secret-file: this secret is required")
}

func TestReverseProxyKeepsItsURL(t *testing.T) {
	s := newSite(t, "", "  console: https://noc.isp.example/flowhound\n")
	s.setUp("--console", "localhost")
	s.wantIn(s.config().Report.Console, "noc.isp.example/flowhound")
}
