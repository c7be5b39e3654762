package app

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"github.com/prometheus/exporter-toolkit/web"
	"go.yaml.in/yaml/v2" // as in exporter-toolkit

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// noLogin in http.web_config says that somebody else asks who comes.
const noLogin = "none"

var errRolesWithoutLogins = errors.New("http.roles: roles need authentication: want logins from flowhound login add, or http.web_config with passwords or client certificates")

// check reports an address that is none, and roles that cannot hold.
func (c HTTPConfig) check() error {
	if _, port, err := net.SplitHostPort(c.Listen); err != nil || !validPort(port) {
		return fmt.Errorf("http.listen %q: want host:port", c.Listen)
	}
	if c.WebConfig == noLogin && c.Roles.namesAnybody() {
		return errRolesWithoutLogins
	}
	return c.Roles.check()
}

// unguarded says what is missing where others reach the port and nothing in the
// configuration says who may come in; it is "" otherwise. Release 633de26 took such
// configurations, so that an upgrade must start with them.
func (c HTTPConfig) unguarded() string {
	if c.WebConfig != "" || c.onLoopback() {
		return ""
	}
	return fmt.Sprintf("http.listen %s is reachable from other hosts, so only /metrics, /healthz and /readyz are served: set http.web_config to a file with passwords or client certificates, or to %q if a proxy or firewall controls access", c.Listen, noLogin)
}

// withhold answers everything but metrics and health with why, unless that is empty.
func withhold(why string, next http.Handler) http.Handler {
	if why == "" {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isMonitoring(r) {
			http.Error(w, why, http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// isMonitoring reports whether a request asks for metrics or health, which show no pseudonyms.
func isMonitoring(r *http.Request) bool {
	return r.URL.Path == "/metrics" || r.URL.Path == "/healthz" || r.URL.Path == "/readyz"
}

// onLoopback reports whether only this machine reaches the port.
func (c HTTPConfig) onLoopback() bool {
	host, _, _ := net.SplitHostPort(c.Listen)
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// webConfigFile returns the file that http.web_config names, "" for none.
func (c HTTPConfig) webConfigFile() string {
	if c.WebConfig == noLogin {
		return ""
	}
	return c.WebConfig
}

// asksWhoComes reports whether strangers are turned away.
func asksWhoComes(w *web.Config) bool {
	return len(w.Users) > 0 || w.TLSConfig.ClientAuth == "RequireAndVerifyClientCert"
}

// readWebConfig reads the file and all that it names, and says in one line what is
// wrong with it, or which logins are missing there and in the state directory.
func (c HTTPConfig) readWebConfig(stateDir string) (w web.Config, err error) {
	path := c.webConfigFile()
	hasStoredLogins := c.WebConfig != noLogin && login.IsOn(stateDir)
	if path == "" && c.Roles.namesAnybody() && !hasStoredLogins {
		return w, errRolesWithoutLogins
	}
	if path == "" {
		return w, nil
	}
	text, err := smallfile.Read(path, smallfile.MaxSettings)
	if err != nil {
		return w, fmt.Errorf("http.web_config: %w", err)
	}
	if err = web.Validate(path); err == nil {
		err = yaml.Unmarshal(text, &w)
	}
	needsLogins := !c.onLoopback() || c.Roles.namesAnybody()
	if err == nil && needsLogins && !asksWhoComes(&w) && !hasStoredLogins {
		err = errors.New("no authentication is configured: want logins from flowhound login add, basic_auth_users, or client_auth_type: RequireAndVerifyClientCert")
	}
	if err != nil {
		return w, fmt.Errorf("http.web_config %s: %s", path, strings.Join(strings.Fields(err.Error()), " "))
	}
	return w, nil
}

// Scheme returns http or https. A file of web_config that this process cannot read, such as another unit's
// credential, is taken to turn TLS on.
func (c HTTPConfig) Scheme() string {
	if c.webConfigFile() == "" {
		return "http"
	}
	var w web.Config
	text, err := smallfile.Read(c.webConfigFile(), smallfile.MaxSettings)
	if err != nil || yaml.Unmarshal(text, &w) != nil || w.TLSConfig.IsEnabled() {
		return "https"
	}
	return "http"
}
