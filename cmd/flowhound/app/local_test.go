package app

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/internal/peer"
)

// storeLogins gives a state directory logins with the password "hound".
func storeLogins(t *testing.T, dir string, names ...string) {
	t.Helper()
	err := login.Update(dir, func(table login.Table) error {
		for _, name := range names {
			table[name] = login.Login{Hash: hound}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// whoami returns what the appliance says of a client's login, or else the error.
func whoami(t *testing.T, c *query.Client) string {
	var answer json.RawMessage
	if err := c.Get(t.Context(), "/api/v1/login", &answer); err != nil {
		return err.Error()
	}
	return string(answer)
}

// A command that can read the state directory needs no login and no certificate, and gets no addresses.
func TestLocalSocket(t *testing.T) {
	dir := t.TempDir()
	writeCertificate(t, dir, "server")
	cfg := testConfig(t)
	cfg.HTTP.WebConfig = write(t, dir, "web.yml", "tls_server_config: {cert_file: server.crt, key_file: server.key}\n"+passwords)
	cfg.HTTP.Roles = RolesConfig{Read: []string{"admin"}, Reveal: []string{cli.UserName()}}
	address := run(t, cfg).HTTPAddress()
	_, port, _ := net.SplitHostPort(address)
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, `"another server got [`+r.Header.Get("Authorization")+`]"`)
	}))
	defer other.Close()
	f := func(address, loginFile, stateDir, want string) {
		t.Helper()
		if got := whoami(t, query.NewClient(address, loginFile).Beside(stateDir)); !strings.Contains(got, want) {
			t.Errorf("%s with %q beside %s: got %s, want %s", address, loginFile, stateDir, got, want)
		}
	}
	admitted := `{"name":"` + cli.UserName() + `","role":"admin","reveal":false,`
	f(address, "", cfg.StateDir, admitted)
	f(":"+port, "", cfg.StateDir, admitted)
	f("localhost:"+port, "", cfg.StateDir, admitted)
	f(address, "", t.TempDir(), "uses HTTPS")
	f(other.URL, "", cfg.StateDir, "another server got []")
	own := write(t, dir, "login.yml", "{tls_config: {ca_file: server.crt}, basic_auth: {username: admin, password: hound}}")
	f("https://"+address, own, cfg.StateDir, `{"name":"admin","role":"read"`)
	f(address, own, cfg.StateDir, "uses HTTPS")

	if info, err := os.Stat(filepath.Join(cfg.StateDir, login.LocalFileName)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file with the token: got %v, %v, want mode 0600", info, err)
	}
	local, _ := login.FindLocal(t.Context(), cfg.StateDir)
	withoutToken := &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return local.Dial(ctx) }, DisableKeepAlives: true,
	}}
	for _, name := range []string{"", "admin"} {
		if code, _ := request(t, withoutToken, name, "GET", "http://"+address+"/api/v1/status", ""); code != http.StatusUnauthorized {
			t.Errorf("the socket without the token, as %q: got %d, want 401", name, code)
		}
	}
}

// The logins of the state directory follow http.roles and TLS, and yield to other settings of http.web_config.
func TestStoredLogins(t *testing.T) {
	dir := t.TempDir()
	server := writeCertificate(t, dir, "server")
	f := func(c HTTPConfig, scheme, name, path, want, wantWhyNot string) {
		t.Helper()
		cfg := testConfig(t)
		c.Listen = "127.0.0.1:0"
		cfg.HTTP = c
		storeLogins(t, cfg.StateDir, "anna", "ben")
		address := runWith(t, cfg, new(peer.Said), nil).HTTPAddress()
		if _, got := request(t, client(server), name, "GET", scheme+"://"+address+path, ""); !strings.Contains(got, want) {
			t.Errorf("%+v, %s as %q: got %.200s, want %s", c, path, name, got, want)
		}
		var usable login.Usable
		err := query.NewClient(address, "").Beside(cfg.StateDir).Get(t.Context(), login.UsablePath+"anna", &usable)
		if err != nil || !strings.Contains(usable.WhyNot, wantWhyNot) || (usable.WhyNot == "") != (wantWhyNot == "") {
			t.Errorf("%+v: anna is not usable because %q, %v, want %q", c, usable.WhyNot, err, wantWhyNot)
		}
	}
	const own = "/api/v1/login"
	ben := []string{"ben"}
	tlsOnly := write(t, dir, "tls.yml", "tls_server_config: {cert_file: server.crt, key_file: server.key}")
	f(HTTPConfig{Roles: RolesConfig{Read: ben, Reveal: ben}}, "http", "ben", own, `{"name":"ben","role":"read","reveal":true}`, "no role")
	f(HTTPConfig{WebConfig: tlsOnly, Roles: RolesConfig{Reveal: ben}}, "https", "", "/metrics", "wrong user name", "")
	f(HTTPConfig{WebConfig: write(t, dir, "users.yml", passwords)}, "http", "anna", own, "wrong user name or password", "basic_auth_users")
	f(HTTPConfig{WebConfig: noLogin}, "http", "", own, `"name":""`, "turns logins off")
}
