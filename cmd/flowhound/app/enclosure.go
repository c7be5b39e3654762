package app

import (
	"net/http"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/detector/api"
)

// Enclosure is what an appliance has in place of its sockets and its NATS server. Such an appliance waits
// only for channels and timers, so it can run on the clock of [testing/synctest]. It serves the API
// through [App.LocalHandler], and offers no backups.
type Enclosure struct {
	Log        detector.Log
	Flows      collector.Input
	Accounting radius.Socket // used if the configuration has collector.subscribers.radius
	// ServesHTTP opens the HTTP port and the local socket all the same. That needs the real clock.
	ServesHTTP bool
}

// PortalHandler returns the API as a login in http.roles.portal gets it. It asks for no password.
func (a *App) PortalHandler(login string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who := api.Login{Name: login, Portal: true}
		if err := checkRole(who, r); err != nil {
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		a.routes.ServeHTTP(w, api.WithLogin(r, who))
	})
}

// contactLog returns the log that collector and detector share, once it has started.
func (a *App) contactLog() detector.Log {
	if e := a.deps.Enclosure; e != nil {
		return e.Log
	}
	return a.log.Load()
}
