package app

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/prometheus/exporter-toolkit/web"
	"go.yaml.in/yaml/v2" // as in exporter-toolkit
	"golang.org/x/crypto/bcrypt"

	"github.com/flowhound/flowhound/detector/api"
)

// RolesConfig says what each login may do. A login is the name of a password, or
// else the common name of a client certificate.
type RolesConfig struct {
	// Read lists the logins with read-only access to the console, the API and the metrics. A
	// reload (SIGHUP) applies changes to all four lists. Default: empty.
	Read []string `yaml:"read"`
	// Triage lists the logins that may also set verdicts on cases. Default: empty.
	Triage []string `yaml:"triage"`
	// Admin lists the logins that may also upload lists of infected hosts (/api/v1/seeds) and drain
	// detectors. `flowhound keys rotate` and `flowhound league run` need this role. `flowhound
	// reveal` works without it, but then cannot add an entry to the case history. Default: empty.
	Admin []string `yaml:"admin"`
	// Reveal lists the logins that may search by address or subscriber, and see addresses and
	// subscribers' names, on a node with a collector. Each use is logged in the audit file. This is
	// a right beside the role: `admin` does not include it, and it changes nobody's role. Default:
	// empty.
	Reveal []string `yaml:"reveal"`
}

// logins returns those that have a role.
func (c RolesConfig) logins() []string { return slices.Concat(c.Read, c.Triage, c.Admin) }

// namesAnybody reports whether some list has a login.
func (c RolesConfig) namesAnybody() bool { return len(c.logins())+len(c.Reveal) > 0 }

// check reports roles that would not mean what they say.
func (c RolesConfig) check(webConfigFile string) error {
	all := c.logins()
	if c.namesAnybody() && webConfigFile == "" {
		return errors.New("http.roles: roles need authentication: want http.web_config with passwords or client certificates")
	}
	if slices.Contains(c.Reveal, "") {
		return errors.New("http.roles.reveal: want no empty name")
	}
	for i, name := range all {
		if name == "" || slices.Contains(all[:i], name) {
			return fmt.Errorf("http.roles: login %q: want each name once, and none empty", name)
		}
	}
	return nil
}

// of returns the role of a login; one that was not checked has the name "".
func (c RolesConfig) of(name string) api.Role {
	switch {
	case len(c.logins()) == 0 || slices.Contains(c.Admin, name):
		return api.Admin
	case slices.Contains(c.Triage, name):
		return api.Triage
	case slices.Contains(c.Read, name):
		return api.Read
	}
	return api.NoRole
}

// logins tells the handlers who sent a request. It is safe for concurrent use.
type logins struct {
	file    string // the web configuration, "" for none
	keyFile string // see [App.revealKeyFile]
	roles   atomic.Pointer[RolesConfig]
	right   sync.Map // by name, a digest of the hash and the password that fitted last
}

// admit passes a request on with its login, unless that has no role. Health needs none.
func (l *logins) admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, err := l.authenticate(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusUnauthorized)
			return
		}
		login := api.Login{Name: name, Role: l.roles.Load().of(name)}
		if login.Role == api.NoRole && r.URL.Path != "/healthz" && r.URL.Path != "/readyz" {
			http.Error(w, fmt.Sprintf("login %q has no role in http.roles", name), http.StatusForbidden)
			return
		}
		login.Withheld = l.whyNoReveal(name)
		login.Reveal = login.Withheld == ""
		if name == "" {
			login.Name, _, _ = r.BasicAuth() // a proxy in front may have checked it; it gives no role
		}
		next.ServeHTTP(w, api.WithLogin(r, login))
	})
}

// authenticate returns the name that a password proves, else that of the client's certificate,
// else "". The exporter toolkit has let the request in, but does not say whether it asked for a
// password: it reads the file for each request, which may have changed since.
func (l *logins) authenticate(r *http.Request) (string, error) {
	var c web.Config
	if l.file != "" {
		text, err := os.ReadFile(l.file)
		if err != nil || yaml.Unmarshal(text, &c) != nil {
			return "", errors.New("http.web_config cannot be read")
		}
	}
	if len(c.Users) > 0 {
		name, password, _ := r.BasicAuth()
		if !l.fits(name, string(c.Users[name]), password) {
			return "", errors.New("wrong user name or password")
		}
		return name, nil
	}
	if r.TLS != nil && len(r.TLS.VerifiedChains) > 0 {
		return subject(r.TLS.VerifiedChains[0][0]), nil
	}
	return "", nil
}

// fits reports whether a password has a hash. bcrypt is slow on purpose, so it is asked once.
func (l *logins) fits(name, hash, password string) bool {
	digest := sha256.Sum256([]byte(hash + password))
	if known, _ := l.right.Load(name); known == digest {
		return true
	}
	if bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) != nil {
		return false
	}
	l.right.Store(name, digest)
	return true
}

// subject returns whose certificate it is, never "".
func subject(c *x509.Certificate) string {
	return cmp.Or(slices.Concat([]string{c.Subject.CommonName}, c.EmailAddresses, c.DNSNames, []string{"certificate " + c.SerialNumber.Text(16)})...)
}
