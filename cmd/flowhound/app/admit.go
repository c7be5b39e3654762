package app

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/prometheus/exporter-toolkit/web"
	"go.yaml.in/yaml/v2" // as in exporter-toolkit
	"golang.org/x/crypto/bcrypt"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/console"
)

// decoyHash is checked in place of an unknown user's, so that the time of a refusal tells no names.
const decoyHash = "$2y$10$QOauhQNbBCuQDKes6eFzPeMqBSjb7Mr5DUmpZ/VcEd00UAV/LDeSi"

var errPassword = errors.New("wrong user name or password")

// logins tells the handlers who sent a request. It is safe for concurrent use.
type logins struct {
	cfg      HTTPConfig // as at the start; roles has the current ones
	stateDir string
	keyFile  string // see [App.revealKeyFile]
	roles    atomic.Pointer[RolesConfig]
	right    sync.Map   // by name, a digest of the hash and the password that fitted last
	hashing  sync.Mutex // leaves wrong passwords one core
	throttle *throttle
	sessions login.Sessions
	// sessionCookie returns the cookie's name. It differs between appliances, because a browser sends
	// its cookies to all ports of a host.
	sessionCookie func() string
}

func newLogins(cfg HTTPConfig, stateDir string, logger *slog.Logger) *logins {
	l := &logins{cfg: cfg, stateDir: stateDir}
	l.roles.Store(&cfg.Roles)
	l.throttle = newThrottle(logger, l.has)
	l.sessionCookie = sync.OnceValue(func() string { return "flowhound_session_" + rand.Text()[:8] })
	return l
}

// accounts are the passwords that are in force.
type accounts struct {
	table login.Table // nil if no password is asked for
	// whyNotStored says why the logins of the state directory do not apply, "" if they do.
	whyNotStored  string
	byCertificate bool // a client certificate is a login
}

// admit passes a request on with its login, unless that has no role. Health needs none.
func (l *logins) admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if l.cfg.WebConfig == "" && isMonitoring(r) { // the first login must not blind Prometheus
			next.ServeHTTP(w, api.WithLogin(r, api.Login{Role: api.Read}))
			return
		}
		if isPublic(r) {
			next.ServeHTTP(w, api.WithLogin(r, api.Login{}))
			return
		}
		known, err := l.accounts()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		session, hasSession := l.resume(r, known.table)
		if isFromOtherSession(r, session) {
			refusePassword(w, sessionChallenge, errSessionEnded)
			return
		}
		name := session.Name
		if !hasSession {
			name, err = l.authenticate(w, r, known.table)
		}
		if err != nil {
			l.askForLogin(w, r, err)
			return
		}
		who := l.rights(name, known)
		who.Session = session.ID
		if err := checkRole(who, r); err != nil {
			l.sessions.End(l.token(r)) // it has no page on which to log out
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		if name == "" {
			who.Name, _, _ = r.BasicAuth() // a proxy in front may have checked it; it gives no role
		}
		next.ServeHTTP(w, api.WithLogin(r, who))
	})
}

// isPublic reports whether a request is a part of logging in or out.
func isPublic(r *http.Request) bool {
	return routeOf(r) == logInRoute || routeOf(r) == logOutRoute || console.IsPublic(r)
}

func routeOf(r *http.Request) string { return r.Method + " " + r.URL.EscapedPath() }

// cleanupRoute is the only one that a portal may use.
const cleanupRoute = "POST /api/v1/cleanups"

// checkRole confines a portal, and a login without a role. The routes themselves check the other roles.
func checkRole(who api.Login, r *http.Request) error {
	isHealth := r.URL.Path == "/healthz" || r.URL.Path == "/readyz"
	switch {
	case who.Portal && routeOf(r) == cleanupRoute:
		return nil
	case who.Portal:
		return fmt.Errorf("login %q has the role portal, and may only %s", who.Name, cleanupRoute)
	case who.Role == api.NoRole && !isHealth:
		return fmt.Errorf("login %q has no role in http.roles", who.Name)
	}
	return nil
}

// accounts reads the passwords of the web configuration, or else those of the state directory. It is
// called for each request, so that changes apply at once.
func (l *logins) accounts() (accounts, error) {
	if l.cfg.WebConfig == noLogin {
		return accounts{whyNotStored: "http.web_config is none, which turns logins off"}, nil
	}
	var c web.Config
	if l.cfg.WebConfig != "" {
		text, err := os.ReadFile(l.cfg.WebConfig)
		if err != nil || yaml.Unmarshal(text, &c) != nil {
			return accounts{}, errors.New("http.web_config cannot be read")
		}
	}
	if len(c.Users) > 0 {
		table := login.Table{}
		for name, hash := range c.Users {
			table[name] = login.Login{Hash: string(hash)}
		}
		return accounts{table: table, whyNotStored: "http.web_config has basic_auth_users, which are the only logins"}, nil
	}
	table, err := login.Read(l.stateDir)
	if err != nil {
		return accounts{}, errors.New("the logins cannot be read: flowhound login list says why")
	}
	return accounts{table: table, byCertificate: table == nil && asksWhoComes(&c)}, nil
}

// has reports whether a name is that of a login with a password.
func (l *logins) has(name string) bool {
	known, err := l.accounts()
	return err == nil && known.table[name].Hash != ""
}

// authenticate returns the name that a password proves, else that of the client's certificate, else "".
func (l *logins) authenticate(w http.ResponseWriter, r *http.Request, table login.Table) (string, error) {
	if table != nil {
		name, password, isGiven := r.BasicAuth()
		if !isGiven {
			return "", errPassword
		}
		return name, l.checkPassword(w, r, credentials{name, password}, table)
	}
	if r.TLS != nil && len(r.TLS.VerifiedChains) > 0 {
		return subject(r.TLS.VerifiedChains[0][0]), nil
	}
	if l.cfg.webConfigFile() != "" && !l.cfg.onLoopback() { // it had logins at the start
		return "", errors.New("no login is left, and other hosts reach this port")
	}
	return "", nil
}

// checkPassword returns [errPassword] or [errThrottled] unless a password is right.
func (l *logins) checkPassword(w http.ResponseWriter, r *http.Request, given credentials, table login.Table) error {
	fits := func() bool { return l.fits(given.Name, table[given.Name].Hash, given.Password) }
	return l.throttle.check(w, r, given, fits)
}

// fits reports whether a password has a hash. bcrypt is slow on purpose, so it is asked once.
// No password has the hash "", which is that of an unknown name.
func (l *logins) fits(name, hash, password string) bool {
	digest := sha256.Sum256([]byte(hash + password))
	if known, _ := l.right.Load(name); known == digest && hash != "" {
		return true
	}
	l.hashing.Lock()
	defer l.hashing.Unlock()
	err := bcrypt.CompareHashAndPassword([]byte(cmp.Or(hash, decoyHash)), []byte(password))
	if err != nil || hash == "" {
		return false
	}
	l.right.Store(name, digest)
	return true
}

// subject returns whose certificate it is, never "".
func subject(c *x509.Certificate) string {
	return cmp.Or(slices.Concat([]string{c.Subject.CommonName}, c.EmailAddresses, c.DNSNames, []string{"certificate " + c.SerialNumber.Text(16)})...)
}
