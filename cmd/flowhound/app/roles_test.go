package app

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/internal/route"
)

// request sends JSON with a name and the password "hound", unless the name is "".
func request(t *testing.T, c *http.Client, name, method, url, body string) (int, string) {
	t.Helper()
	r, _ := http.NewRequest(method, url, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	if name != "" {
		r.SetBasicAuth(name, "hound")
	}
	resp, err := c.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, strings.TrimSpace(string(text))
}

// Every login may do everything until roles are configured. Then each may do what its role allows,
// and a reload is enough for that. The program log says who changed the seeds.
func TestRoles(t *testing.T) {
	logins := []string{"nobody", "prometheus", "ben", "anna"} // each may do more than the one before
	users := "basic_auth_users:\n"
	for _, name := range logins {
		users += "  " + name + ": " + hound + "\n"
	}
	cfg, said := testConfig(t), new(peer.Said)
	cfg.HTTP.WebConfig = write(t, t.TempDir(), "web.yml", users)
	a := runWith(t, cfg, said, func() (Config, error) { return cfg, nil })
	host := flow.Pseudonym{1}.Text(1)
	seed := `{"hosts": ["` + host + `"]}`
	routes := []struct {
		least              int // of logins
		method, path, body string
	}{
		{0, "GET", "/healthz", ""}, {0, "GET", "/readyz", ""},
		{1, "GET", "/metrics", ""}, {1, "GET", "/", ""}, {1, "GET", "/api/v1/status", ""}, {1, "GET", "/api/v1/exporters", ""}, {1, "GET", "/api/v1/seeds", ""},
		{2, "POST", "/api/v1/cases/1/verdict", `{"is": "botnet"}`},
		{3, "POST", "/api/v1/cases/1/verdict", `{"is": "revealed"}`}, {3, "POST", "/api/v1/seeds", seed}, {3, "DELETE", "/api/v1/seeds", seed},
		{3, "POST", "/api/v1/names", "{}"}, {3, "POST", "/api/v1/league", "{}"}, {3, "POST", "/api/v1/members/a/drain", "{}"},
	}
	f := func(name string, may int) {
		t.Helper()
		for _, r := range routes {
			code, body := request(t, http.DefaultClient, name, r.method, "http://"+a.HTTPAddress()+r.path, r.body)
			if code == http.StatusUnauthorized || (code == http.StatusForbidden) != (may < r.least) {
				t.Errorf("%s: %s %s %s: got %d %.100s", name, r.method, r.path, r.body, code, body)
			}
		}
	}
	f("prometheus", 3)
	cfg.HTTP.Roles = RolesConfig{Read: logins[1:2], Triage: logins[2:3], Admin: logins[3:]}
	if err := a.reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	for i, name := range logins {
		f(name, i)
	}
	for _, change := range []string{"added=1 removed=0 seeds=1", "added=0 removed=1 seeds=0"} {
		if want := `msg="seeds changed" by=anna ` + change + " hosts=[" + host + "]"; !strings.Contains(said.String(), want) {
			t.Errorf("the program log lacks %s:\n%s", want, said)
		}
	}
	if strings.Contains(said.String(), "need a restart") {
		t.Errorf("roles need no restart:\n%s", said)
	}
}

// With client certificates and no passwords, a name in the request is nobody's login.
func TestBorrowedName(t *testing.T) {
	dir := t.TempDir()
	server, bob := writeCertificate(t, dir, "server"), writeCertificate(t, dir, "bob")
	cfg := testConfig(t)
	cfg.HTTP.WebConfig = write(t, dir, "web.yml", `tls_server_config:
  {cert_file: server.crt, key_file: server.key, client_ca_file: bob.crt, client_auth_type: RequireAndVerifyClientCert}`)
	cfg.HTTP.Roles = RolesConfig{Triage: []string{"bob"}, Admin: []string{"anna"}, Reveal: []string{"anna"}}
	a := run(t, cfg)
	url := "https://" + a.HTTPAddress() + "/api/v1/login"
	var usable login.Usable
	if err := route.Get(t.Context(), a.LocalHandler(), login.UsablePath+"sam", &usable); !usable.ByCertificate {
		t.Errorf("got %+v, %v, want flowhound login to learn of the certificates", usable, err)
	}
	for _, name := range []string{"", "anna"} {
		if _, got := request(t, client(server, bob), name, "GET", url, ""); !strings.HasPrefix(got, `{"name":"bob","role":"triage","reveal":false,`) {
			t.Errorf("bob's certificate and the name %q: got %s", name, got)
		}
	}
	bob.Leaf.Subject.CommonName = ""
	if got := subject(bob.Leaf); got != "certificate 1" {
		t.Errorf("a certificate without a name: got %q", got)
	}
}

// Roles that nothing enforces, or that contradict each other, are refused.
func TestWrongRoles(t *testing.T) {
	dir := t.TempDir()
	f := func(file string, roles RolesConfig, want string) {
		t.Helper()
		c := HTTPConfig{Listen: "127.0.0.1:8470", WebConfig: file, Roles: roles}
		_, err := c.readWebConfig(dir)
		if got := fmt.Sprint(c.check(), err); !strings.Contains(got, want) {
			t.Errorf("web_config %q, %+v: got %s, want %s", file, roles, got, want)
		}
	}
	anna := []string{"anna"}
	f("", RolesConfig{Read: anna}, "roles need authentication")
	f(noLogin, RolesConfig{Read: anna}, "roles need authentication")
	f(write(t, dir, "empty.yml", ""), RolesConfig{Read: anna}, "no authentication is configured")
	f(write(t, dir, "web.yml", passwords), RolesConfig{Read: anna, Admin: anna}, "each name once")
	f(write(t, dir, "web.yml", passwords), RolesConfig{Admin: []string{""}}, "none empty")
	f("", RolesConfig{Reveal: anna}, "roles need authentication")
	f(noLogin, RolesConfig{Reveal: anna}, "roles need authentication")
	f(write(t, dir, "empty.yml", ""), RolesConfig{Reveal: anna}, "no authentication is configured")
	f(write(t, dir, "web.yml", passwords), RolesConfig{Reveal: []string{""}}, "no empty name")
}
