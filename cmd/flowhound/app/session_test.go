package app

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/detector/api"
)

const fromScript = "X-Requested-With: console"

// sessionServer has no socket, for a virtual clock. Its logins are anna and ben, and its page tells the role.
type sessionServer struct {
	*httpServer
	t *testing.T
}

func newSessionServer(t *testing.T) sessionServer {
	dir, mux := t.TempDir(), http.NewServeMux()
	storeLogins(t, dir, "anna", "ben")
	s := newHTTPServer(HTTPConfig{Listen: "127.0.0.1:0"}, dir, mux, slog.New(slog.DiscardHandler))
	mux.HandleFunc(logInRoute, s.logins.logIn)
	mux.HandleFunc(logOutRoute, s.logins.logOut)
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, api.LoginOf(r).Role) })
	return sessionServer{s, t}
}

func (s sessionServer) send(route, body string, headers ...string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(route, " ")
	r := httptest.NewRequestWithContext(s.t.Context(), method, "http://localhost"+path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	for _, header := range headers {
		key, value, _ := strings.Cut(header, ": ")
		r.Header.Set(key, value)
	}
	w := httptest.NewRecorder()
	s.handler.ServeHTTP(deadlineRecorder{w}, r)
	return w
}

// deadlineRecorder accepts the deadlines of [inPieces].
type deadlineRecorder struct{ *httptest.ResponseRecorder }

func (deadlineRecorder) SetWriteDeadline(time.Time) error { return nil }

func (s sessionServer) want(status int, route, body string, headers ...string) *httptest.ResponseRecorder {
	s.t.Helper()
	w := s.send(route, body, headers...)
	if w.Code != status {
		s.t.Fatalf("%s %s with %q: got %d %s, want %d", route, body, headers, w.Code, w.Body, status)
	}
	return w
}

func loginForm(name, password string) string {
	return fmt.Sprintf(`{"name": %q, "password": %q}`, name, password)
}

// logIn returns the header with the session's cookie.
func (s sessionServer) logIn(name string, headers ...string) string {
	s.t.Helper()
	cookie, _, _ := strings.Cut(sessionCookieOf(s.want(200, logInRoute, loginForm(name, "hound"), headers...).Header()), ";")
	return "Cookie: " + cookie
}

func sessionCookieOf(h http.Header) string {
	for _, cookie := range h.Values("Set-Cookie") {
		if strings.HasPrefix(cookie, "flowhound_session_") {
			return cookie
		}
	}
	return ""
}

func TestSessionEnds(t *testing.T) {
	f := func(name string, end func(s sessionServer, cookie string)) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSessionServer(t)
				cookie := s.logIn("anna")
				s.want(200, "GET /", "", cookie)
				end(s, cookie)
				s.want(401, "GET /", "", cookie)
			})
		})
	}
	f("logout", func(s sessionServer, cookie string) {
		elsewhere := s.logIn("anna")
		s.want(200, logOutRoute, "", cookie)
		s.want(200, "GET /", "", elsewhere)
	})
	f("next login", func(s sessionServer, cookie string) { s.logIn("ben", cookie) })
	f("12 hours of work", func(s sessionServer, cookie string) {
		for range 12 {
			s.want(200, "GET /", "", cookie)
			time.Sleep(time.Hour)
		}
	})
	f("2 hours of refreshes", func(s sessionServer, cookie string) {
		for range 4 {
			s.want(200, "GET /", "", cookie, fromScript)
			s.want(200, "POST /api/v1/reveal", "{}", cookie, fromScript)
			time.Sleep(30 * time.Minute)
		}
	})
	f("removed and restored", func(s sessionServer, _ string) {
		ben := s.logIn("ben")
		changeLogins(s.t, s.logins.stateDir, func(table login.Table) { delete(table, "anna") })
		s.want(200, "GET /", "", ben)
		storeLogins(s.t, s.logins.stateDir, "anna")
	})
	f("new password", func(s sessionServer, _ string) {
		changeLogins(s.t, s.logins.stateDir, func(table login.Table) { table["anna"], _ = login.New("another one", false) })
	})
	f("too many", func(s sessionServer, cookie string) {
		for range login.MaxSessions {
			s.logIn("ben")
			s.want(200, "GET /", "", cookie)
			s.logIn("anna")
		}
	})
	f("role lost", func(s sessionServer, cookie string) {
		s.logins.roles.Store(&RolesConfig{Read: []string{"anna"}})
		if got := s.send("GET /", "", cookie).Body.String(); got != "read" {
			s.t.Errorf("got the role %s, want read", got)
		}
		s.logins.roles.Store(&RolesConfig{Portal: []string{"anna"}})
		s.want(403, "GET /", "", cookie)
		s.want(403, logInRoute, loginForm("anna", "hound"))
	})
}

func TestSessionResistsOtherSites(t *testing.T) {
	s := newSessionServer(t)
	cookie, form := s.logIn("anna"), loginForm("anna", "hound")
	for _, route := range []string{logInRoute, logOutRoute, cleanupRoute} {
		for _, foreign := range []string{"Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site", "Origin: http://localhost:3000"} {
			s.want(403, route, form, cookie, foreign)
		}
		s.want(415, route, form, cookie, "Content-Type: text/plain")
	}
	s.want(200, "GET /host", "", cookie, "Sec-Fetch-Site: cross-site") // a link in a ticket
	for origin, want := range map[string]string{"http": "; HttpOnly; SameSite=Lax", "https": "; HttpOnly; Secure; SameSite=Lax"} {
		w := s.want(200, logInRoute, form, "Origin: "+origin+"://localhost")
		if got := sessionCookieOf(w.Header()); !strings.HasSuffix(got, want) {
			t.Errorf("%s: got the cookie %s, want %s", origin, got, want)
		}
	}
}

func TestOnlyProgramsGetBasicChallenge(t *testing.T) {
	s := newSessionServer(t)
	f := func(route, body, header, challenge, want string) {
		t.Helper()
		w := s.want(401, route, body, header)
		if got := w.Header().Get("WWW-Authenticate"); got != challenge || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s with %s: got %s %s, want %s and %s", route, header, got, w.Body, challenge, want)
		}
	}
	f("GET /", "", "Accept: text/html, */*", basicChallenge, "wrong user name")
	f("GET /", "", fromScript, sessionChallenge, "wrong user name")
	f("GET /case?number=7", "", "Sec-Fetch-Mode: navigate", sessionChallenge, `action="./api/v1/login"`)
	f("GET /api/v1/cases", "", "Upgrade-Insecure-Requests: 1", sessionChallenge, `action="./../../api/v1/login"`)
	f(logInRoute, loginForm("nobody", "fakepassword"), fromScript, sessionChallenge, "wrong user name")
}

// All requests come from one address. Guesses at the form are slowed down, and the others still get in.
func TestGuesserBehindProxy(t *testing.T) {
	f := func(guess func(i int) (name, header string), victim, victimsHeader string) {
		synctest.Test(t, func(t *testing.T) {
			s := newSessionServer(t)
			cookie, start := s.logIn("anna"), time.Now()
			var guesses sync.WaitGroup
			defer guesses.Wait()
			for i := range 100 {
				name, header := guess(i)
				guesses.Go(func() { s.send(logInRoute, loginForm(name, "wrong"), header) })
			}
			synctest.Wait()
			s.want(200, "GET /", "", cookie)
			if got := testutil.ToFloat64(s.logins.throttle.wrong); got != freeGuesses+1 {
				t.Errorf("%v guesses were checked at once, want %d", got, freeGuesses+1)
			}
			s.logIn(victim, victimsHeader)
			if took := time.Since(start); took > guessInterval {
				t.Errorf("%s waited for %s, want one turn", victim, took)
			}
		})
	}
	f(func(int) (string, string) { return "anna", fromScript }, "ben", fromScript)
	f(func(i int) (string, string) {
		return "anna", fmt.Sprintf("X-Forwarded-For: 192.0.2.%d, 2001:db8::%[1]d", i)
	}, "anna", "X-Forwarded-For: 192.0.2.7")
}

// The users of a web configuration get sessions, to which its headers and its rate limit apply.
func TestSessionWithWebConfig(t *testing.T) {
	dir, cfg := t.TempDir(), testConfig(t)
	c := client(writeCertificate(t, dir, "server"))
	defer c.CloseIdleConnections()
	cfg.HTTP.WebConfig = write(t, dir, "web.yml", `
tls_server_config: {cert_file: server.crt, key_file: server.key}
http_server_config: {headers: {X-Frame-Options: deny}}
rate_limit: {interval: 1h, burst: 3}
`+passwords)
	url := "https://" + run(t, cfg).HTTPAddress() + "/api/v1/login"
	c.Jar, _ = cookiejar.New(nil)
	f := func(want int) {
		t.Helper()
		if got, text := request(t, c, "", "GET", url, ""); got != want {
			t.Errorf("got %d %s, want %d", got, text, want)
		}
	}
	f(401)
	resp, err := c.Post(url, "application/json", strings.NewReader(loginForm("admin", "hound")))
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if !strings.Contains(sessionCookieOf(resp.Header), "; Secure") || resp.Header.Get("X-Frame-Options") != "deny" {
		t.Errorf("got %v, want a secure cookie and the configured header", resp.Header)
	}
	f(200)
	f(429)
}
