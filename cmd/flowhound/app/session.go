package app

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/console"
)

const (
	logInRoute  = "POST /api/v1/login"
	logOutRoute = "DELETE /api/v1/login"

	maxLoginBody = 4 << 10

	// The challenges of status 401. A browser opens its own dialog only for the first.
	basicChallenge   = `Basic realm="FlowHound", charset="UTF-8"`
	sessionChallenge = `Cookie realm="FlowHound"`
)

var errSessionEnded = errors.New("the session of this page has ended")

// credentials are the body of [logInRoute], or those of basic authentication.
type credentials struct {
	Name     string `json:"name"`
	Password string `json:"password"`
}

// logIn begins a session.
func (l *logins) logIn(w http.ResponseWriter, r *http.Request) {
	var given credentials
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxLoginBody)).Decode(&given)
	if err != nil || given.Password == "" {
		http.Error(w, `body: want {"name": "NAME", "password": "PASSWORD"}`, http.StatusBadRequest)
		return
	}
	known, err := l.accounts()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	if err := l.checkPassword(w, r, given, known.table); err != nil {
		refusePassword(w, sessionChallenge, err)
		return
	}
	if l.rights(given.Name, known).Role == api.NoRole {
		http.Error(w, fmt.Sprintf("login %q has no role that may use the console", given.Name), http.StatusForbidden)
		return
	}
	l.sessions.End(l.token(r))
	token := l.sessions.Begin(given.Name, known.table[given.Name].Hash, time.Now())
	setCookie(w, r, l.sessionCookie(), token, login.SessionLifetime)
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintln(w, "{}")
}

// logOut ends the session of a request. It also succeeds if that has ended already.
func (l *logins) logOut(w http.ResponseWriter, r *http.Request) {
	l.sessions.End(l.token(r))
	setCookie(w, r, l.sessionCookie(), "", -time.Second)
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintln(w, "{}")
}

// resume returns the session of a request.
func (l *logins) resume(r *http.Request, table login.Table) (login.Session, bool) {
	token, now := l.token(r), time.Now()
	l.sessions.Expire(table, now)
	onlyReads := changesNothing(r.Method) || routeOf(r) == "POST /api/v1/reveal"
	isRefresh := isFromScript(r) && onlyReads // which goes on at an abandoned desk
	if !isRefresh {
		l.sessions.Touch(token, now)
	}
	return l.sessions.Find(token)
}

// token returns that of a request's session, "" for none.
func (l *logins) token(r *http.Request) string {
	cookie, err := r.Cookie(l.sessionCookie())
	if err != nil {
		return ""
	}
	return cookie.Value
}

// setCookie takes a lifetime of 0 for that of the browser, and a negative one to delete the cookie.
func setCookie(w http.ResponseWriter, r *http.Request, name, value string, lifetime time.Duration) {
	hasTLSProxy := strings.HasPrefix(r.Header.Get("Origin"), "https://")
	http.SetCookie(w, &http.Cookie{
		Name: name, Value: value, Path: "/", MaxAge: int(lifetime.Seconds()),
		Secure:   r.TLS != nil || hasTLSProxy,
		HttpOnly: true,
		SameSite: http.SameSiteLaxMode, // with Strict, each link from a ticket system would ask for a login
	})
}

// askForLogin gives a person the login page, and a program the challenge of basic authentication.
func (l *logins) askForLogin(w http.ResponseWriter, r *http.Request, why error) {
	switch {
	case isNavigation(r):
		w.Header().Set("WWW-Authenticate", sessionChallenge)
		console.ServeLogin(w, r, l.token(r) != "")
	case isFromScript(r) || l.token(r) != "":
		refusePassword(w, sessionChallenge, why)
	default:
		refusePassword(w, basicChallenge, why)
	}
}

func refusePassword(w http.ResponseWriter, challenge string, why error) {
	if errors.Is(why, errThrottled) {
		http.Error(w, why.Error(), http.StatusTooManyRequests)
		return
	}
	w.Header().Set("WWW-Authenticate", challenge)
	http.Error(w, why.Error(), http.StatusUnauthorized)
}

func isFromScript(r *http.Request) bool { return r.Header.Get("X-Requested-With") == "console" }

// isFromOtherSession reports whether a page has outlived its session. Its requests have the cookie of
// whoever has logged in since, and must neither act for them nor keep its names on the screen.
func isFromOtherSession(r *http.Request, current login.Session) bool {
	ofPage := r.Header.Get("X-Console-Session")
	return ofPage != "" && ofPage != current.ID
}

// isNavigation reports whether a browser will show the answer as a page. Accept does not tell that:
// Java's client asks for HTML too, and sends its password only after a challenge.
func isNavigation(r *http.Request) bool {
	if mode := r.Header.Get("Sec-Fetch-Mode"); mode != "" {
		return mode == "navigate"
	}
	return r.Header.Get("Upgrade-Insecure-Requests") == "1" // plain HTTP has no Sec-Fetch-Mode
}
