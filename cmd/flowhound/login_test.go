package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const annasPassword = "correct horse"

// newcomer has an appliance without logins, and types commands beside it.
type newcomer struct {
	*appliance
	dir, config, address string
}

// startNewcomer starts an appliance with more settings below the section collector.
func startNewcomer(t *testing.T, more string) *newcomer {
	n := &newcomer{dir: t.TempDir()}
	n.appliance = startConfigured(t, n.dir, func(config string) string { return config + more })
	n.config, n.address = n.cmd.Args[len(n.cmd.Args)-1], n.http
	return n
}

// types runs a command with the configuration and some input, and checks its exit status and what it says.
func (n *newcomer) types(input, command string, wantStatus int, want string) string {
	n.t.Helper()
	out := new(strings.Builder)
	args := append(strings.Fields(command), "-c", n.config)
	status := cli.Run(n.t.Context(), newRoot(), args, strings.NewReader(input), out, out)
	if status != wantStatus || !strings.Contains(out.String(), want) {
		n.t.Fatalf("%s: got %d %q, want %d and %q", command, status, out, wantStatus, want)
	}
	return out.String()
}

// wantAnswer asks the HTTP port as "name:password", or without a login.
func (n *newcomer) wantAnswer(user, path string, wantStatus int, want string) {
	n.t.Helper()
	req, _ := http.NewRequest(http.MethodGet, "http://"+n.address+path, nil)
	if name, password, isGiven := strings.Cut(user, ":"); isGiven {
		req.SetBasicAuth(name, password)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		n.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	got := resp.Header.Get("WWW-Authenticate") + string(body)
	if resp.StatusCode != wantStatus || !strings.Contains(got, want) {
		n.t.Errorf("%s as %q: got %d %.300s, want %d and %q", path, user, resp.StatusCode, got, wantStatus, want)
	}
}

func (n *newcomer) restart() {
	n.t.Helper()
	n.start(exec.Command("flowhound", "run", "--config", n.config))
	n.await("readiness", hangTimeout, n.ready)
}

// One command makes the login that sees names. Commands and notices go on without any, also over a restart.
func TestFirstLogin(t *testing.T) {
	t.Parallel()
	system := &ticketSystem{open: true}
	receiver := httptest.NewServer(system)
	t.Cleanup(receiver.Close)
	n := startNewcomer(t, fmt.Sprintf(callSettings, subscriber.Network, "", "", "", receiver.URL))
	service := &appliance{t: t}
	service.start(exec.Command("flowhound", "report", "--config", n.config))
	n.wantAnswer("", "/", http.StatusOK, "flowhound login add NAME --reveal")
	n.wantAnswer("", "/", http.StatusOK, `placeholder="Find a pseudonym, port or keyword"`)

	if said := n.types(annasPassword+"\n", "login add anna --reveal", 0, "added login anna, with"); strings.Contains(said, "warning") {
		t.Errorf("got %q, want no warning", said)
	}
	n.wantAnswer("", "/", http.StatusUnauthorized, "Basic realm")
	n.kill()
	n.restart()
	n.http = "anna:" + strings.ReplaceAll(annasPassword, " ", "%20") + "@" + n.address

	spammer := subscriber.Address(0)
	mail := &situations{rng: rand.New(rand.NewPCG(46, 0)), begin: time.Now().Add(-2 * time.Minute)}
	for i := range 600 {
		mail.sometime(spammer, outsider(24, i), 25, [...]exchange{delivery, request, unanswered}[i%3])
	}
	n.deliver(mail.records)
	if got := system.await(n.appliance, "notice", &system.accepted, 1)[0]; got.Address != spammer.String() {
		t.Errorf("got a notice about %s, want %s", got.Address, spammer)
	}
	n.types("", "infected", 0, "p1.1.")
	n.types("", "exporters", 0, "127.0.0.9")
	n.types("", "lookup "+spammer.String(), 0, "p1.1.")
	n.types("", "reveal --infected --reason trial", 0, spammer.String())
	n.types("", "judge 1 botnet", 0, "")
	n.wantAnswer("anna:"+annasPassword, "/api/v1/cases/1", http.StatusOK, fmt.Sprintf(`"by":%q`, cli.UserName()))

	v := reviewer{peer.Browse(t), t, "http://" + n.address + "/"}
	v.Open("http://" + n.address + "/")
	v.LogIn("anna", annasPassword)
	v.findCaller(spammer.String())
	v.reads("Evidence for specialists")
	v.press("#evidence summary")
	v.reads("Infected: Spam")
	audit := textOf(filepath.Join(n.dir, "audit.jsonl"))
	if !strings.Contains(audit, "added login anna, with the right reveal") || !strings.Contains(audit, `"anna`) {
		t.Errorf("want the new login and its search in the audit file:\n%s", audit)
	}
}

// One command makes a login that is no admin, also as the first one, and with a new password.
func TestLoginWithRole(t *testing.T) {
	t.Parallel()
	const whoami = "/api/v1/login"
	n := startNewcomer(t, "")
	n.types(annasPassword, "login add sam --role admin", 1, "want support, portal, read or triage")
	n.types(annasPassword, "login add sam --role support", 0, "none is an admin")
	n.wantAnswer("sam:"+annasPassword, whoami, http.StatusOK, `"role":"support","reveal":true`)
	n.types(annasPassword, "login add anna", 0, "role: admin")
	n.types(annasPassword, "login add shop --role portal", 0, "role: portal")
	n.types("a new password", "login add sam --reveal", 0, "role: support")
	n.types("", "login list", 0, "support")
	n.wantAnswer("sam:a new password", "/api/v1/infected", http.StatusForbidden, "the role support")
	n.wantAnswer("shop:"+annasPassword, whoami, http.StatusForbidden, "the role portal")
	n.wantAnswer("anna:"+annasPassword, whoami, http.StatusOK, `"role":"admin"`)
}

// The first password would be asked of those too who have only a client certificate.
func TestLoginWithRoleSparesCertificates(t *testing.T) {
	t.Parallel()
	web := filepath.Join(t.TempDir(), "web.yml")
	if err := os.WriteFile(web, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	n := &newcomer{dir: t.TempDir()}
	n.appliance = startConfigured(t, n.dir, func(config string) string {
		return strings.Replace(config, "http: {", fmt.Sprintf("http: {web_config: %q, ", web), 1)
	})
	n.config = n.cmd.Args[len(n.cmd.Args)-1]
	add(t, web, "tls_server_config: {client_auth_type: RequireAndVerifyClientCert}\n")
	n.types(annasPassword, "login add sam --role support", 1, "http.roles.support")
	n.types("", "login list", 0, "no logins")
}

// Only a right password opens, changes apply at once, and no accident opens the console.
func TestLoginChanges(t *testing.T) {
	t.Parallel()
	const anna, whoami = "anna:" + annasPassword, "/api/v1/login"
	n := startNewcomer(t, "")
	n.types("", "login list", 0, "no logins")
	n.types("short", "login add anna", 1, "at least 8 characters")
	n.types(strings.Repeat("x", 73), "login add anna", 1, "at most 72 bytes")
	n.types(annasPassword, "login add an:na", 1, "want up to 64 letters")
	n.types(annasPassword, "login add 192.0.2.1", 1, "no address")
	n.types(annasPassword, "login add anna --state-dir "+filepath.Join(n.dir, "typo"), 1, "start FlowHound first")
	n.types(annasPassword, "login add anna --state-dir "+t.TempDir(), 0, "not in force: no appliance is running")
	n.types("", "login remove anna", 1, `no login "anna"`)
	n.wantAnswer("", whoami, http.StatusOK, `"name":""`)

	n.types("first password", "login add anna", 0, "added login anna, without")
	n.wantAnswer("anna:first password", whoami, http.StatusOK, "flowhound login add anna --reveal")
	n.types(annasPassword, "login add anna --reveal", 0, "replaced login anna, with")
	n.wantAnswer(anna, whoami, http.StatusOK, `{"name":"anna","role":"admin","reveal":true}`)
	n.types("", "login list", 0, "anna")
	local, _ := login.FindLocal(t.Context(), n.dir)
	for _, wrong := range []string{"", "anna:", "anna:first password", "ben:" + annasPassword, "ben:fakepassword", "root:" + local.Token} {
		n.wantAnswer(wrong, whoami, http.StatusUnauthorized, "")
	}
	for _, path := range []string{"/metrics", "/healthz", "/readyz"} {
		n.wantAnswer("", path, http.StatusOK, "")
	}

	n.types("", "login remove anna", 0, "nobody can log in now")
	n.wantAnswer(anna, whoami, http.StatusUnauthorized, "")
	n.wantAnswer("", whoami, http.StatusUnauthorized, "")
	file := filepath.Join(n.dir, login.FileName)
	for _, damaged := range []string{"", "null", `{"anna":`} {
		if err := os.WriteFile(file, []byte(damaged), 0o600); err != nil {
			t.Fatal(err)
		}
		n.wantAnswer("", whoami, http.StatusInternalServerError, "cannot be read")
		n.types("", "login list", 1, "is damaged")
	}
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	n.wantAnswer("", whoami, http.StatusOK, `"name":""`)
}

// A backup brings the logins to a new machine. On the old one, a restore does not bring back a removed login.
func TestLoginsInBackup(t *testing.T) {
	t.Parallel()
	n := startNewcomer(t, "")
	file, other := filepath.Join(t.TempDir(), "backup.tar"), t.TempDir()
	n.types(annasPassword, "login add anna", 0, "")
	n.types("", "backup "+file, 0, "")
	n.types("", "login remove anna", 0, "")
	n.kill()
	n.types("", "restore "+file+" --state-dir "+other, 0, "")
	n.types("", "login list --state-dir "+other, 0, "anna")
	n.types("", "restore --replace "+file, 0, "in place: "+login.FileName+"\n")
	n.types("", "login list", 0, "no logins")
}
