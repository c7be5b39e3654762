package app

import (
	"errors"
	"net/http"

	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/console"
)

// confineSupport gives a support login the routes that a call needs, and no other. Other logins get all.
func (a *App) confineSupport(all http.Handler) http.Handler {
	allowed := http.NewServeMux()
	allowed.HandleFunc("/", refuseSupport)
	allowed.Handle("GET /{$}", all)
	allowed.Handle("GET /lookup", all)
	allowed.Handle("GET /host", all)
	allowed.Handle("GET /console/", all)
	allowed.HandleFunc("GET /console/searches", refuseSupport) // it has words of all cases
	allowed.Handle("GET /api/v1/login", all)
	allowed.Handle("POST /api/v1/lookup", all)

	callers := a.reveals.Callers(all)
	allowed.Handle("GET /api/v1/hosts/{pseudonym}", reveal.Serve(callers.Host))
	allowed.Handle("GET /api/v1/tickets", reveal.Serve(callers.Tickets))
	allowed.Handle("POST /api/v1/reveal", reveal.Serve(callers.Reveal))
	allowed.Handle("POST /api/v1/cleanups", reveal.Serve(callers.Cleanup))
	allowed.Handle("DELETE /api/v1/cleanups/{pseudonym}", reveal.Serve(callers.Undo))

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if api.LoginOf(r).Support {
			allowed.ServeHTTP(w, r)
			return
		}
		all.ServeHTTP(w, r)
	})
}

func refuseSupport(w http.ResponseWriter, r *http.Request) {
	if isNavigation(r) {
		console.ServeRefusal(w, r)
		return
	}
	refuse := func(*http.Request) (any, error) {
		return nil, api.WithStatus(http.StatusForbidden, errors.New("the role support may only find a caller and record a cleanup"))
	}
	api.Handle(api.NoRole, refuse).ServeHTTP(w, r)
}
