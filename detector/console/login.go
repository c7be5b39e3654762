package console

import (
	"net/http"
	"slices"
	"strings"
)

// loginFiles are what the login page loads.
var loginFiles = []string{"/console/style.css", "/console/login.css", "/console/login.js", "/console/icon.svg"}

// IsPublic reports whether a request asks for a file of the login page, and so needs no login.
func IsPublic(r *http.Request) bool {
	return r.Method == http.MethodGet && slices.Contains(loginFiles, r.URL.EscapedPath())
}

// standIn is a page that is shown at the URL of another one.
type standIn struct {
	Title    string
	Root     string // the relative path from that URL to the console
	HasEnded bool   // the browser had a session
}

// ServeLogin answers any request with the login page and status 401. After the login, the browser loads
// the same URL again. hasEnded says that it had a session.
func ServeLogin(w http.ResponseWriter, r *http.Request, hasEnded bool) {
	standIn{Title: "Log in", HasEnded: hasEnded}.serve(w, r, "login", http.StatusUnauthorized)
}

// ServeRefusal tells a support login that a page is not for it, with status 403.
func ServeRefusal(w http.ResponseWriter, r *http.Request) {
	standIn{Title: "This page is for the abuse desk"}.serve(w, r, "refusal", http.StatusForbidden)
}

func (p standIn) serve(w http.ResponseWriter, r *http.Request, template string, status int) {
	depth := strings.Count(strings.TrimPrefix(r.URL.EscapedPath(), "/"), "/")
	p.Root = "./" + strings.Repeat("../", depth)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write(render(template, p))
}
