package app

import (
	"context"
	"maps"
	"net"
	"net/http"

	"github.com/prometheus/exporter-toolkit/web"
)

// serveWithToolkit lets the exporter toolkit apply a web configuration: TLS, headers and the rate limit.
// The toolkit knows no sessions, so [logins.admit] checks the passwords of that file in its place.
func (s *httpServer) serveWithToolkit(listener net.Listener, file string) error {
	s.server.Handler = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	// This hook runs once: after web.Serve has wrapped the handler, and before the first connection.
	s.server.BaseContext = func(net.Listener) context.Context {
		s.server.Handler = afterToolkit(s.server.Handler, s.handler)
		return context.Background()
	}
	return web.Serve(listener, s.server, &web.FlagConfig{WebConfigFile: &file}, s.logger)
}

// afterToolkit passes a request on, unless the toolkit refuses it for another reason than its password.
func afterToolkit(toolkit, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		anonymous := r.Clone(r.Context())
		anonymous.Header.Del("Authorization") // or the toolkit would hash guesses that no throttle has seen
		answer := &toolkitAnswer{header: http.Header{}, status: http.StatusOK}
		toolkit.ServeHTTP(answer, anonymous)
		if answer.status != http.StatusOK && answer.status != http.StatusUnauthorized {
			http.Error(w, http.StatusText(answer.status), answer.status)
			return
		}
		answer.header.Del("WWW-Authenticate")
		answer.header.Del("Content-Type")
		maps.Copy(w.Header(), answer.header)
		next.ServeHTTP(w, r)
	})
}

// toolkitAnswer is an [http.ResponseWriter] that discards the body.
type toolkitAnswer struct {
	header http.Header
	status int
}

func (a *toolkitAnswer) Header() http.Header       { return a.header }
func (a *toolkitAnswer) WriteHeader(status int)    { a.status = status }
func (*toolkitAnswer) Write(b []byte) (int, error) { return len(b), nil }
