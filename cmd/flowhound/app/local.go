package app

import (
	"cmp"
	"context"
	"net"
	"net/http"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/detector/api"
)

// offerLocal serves the API to the commands of this machine, see [login.Local]. Without that they
// use the HTTP port, and detection goes on.
func (a *App) offerLocal(context.Context) error {
	host, _, _ := net.SplitHostPort(a.cfg.HTTP.Listen)
	_, port, _ := net.SplitHostPort(a.HTTPAddress())
	listener, local, err := login.Listen(a.cfg.StateDir, net.JoinHostPort(host, port), a.cfg.File)
	if err != nil {
		a.deps.Logger.Error("commands need a login of their own while this process runs", "err", err)
		return nil
	}
	a.local = newServer(admitLocal(local, inPieces(a.LocalHandler(), patience)), a.deps.Logger)
	a.http.group.Go("local socket", func(context.Context) error { return unlessClosed(a.local.Serve(listener)) })
	return nil
}

func (a *App) stopLocal(ctx context.Context) error {
	if a.local != nil {
		_ = login.Withdraw(a.cfg.StateDir) // commands ignore a file that is left
		shutDown(ctx, a.local)
	}
	return nil
}

// LocalHandler returns the API as the commands of this machine get it. It asks for no password: a request
// has the role admin, under the name of its user.
func (a *App) LocalHandler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", a.routes)
	mux.Handle("GET "+login.UsablePath+"{name}", api.Handle(api.Read, a.http.logins.usable))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, _, _ := r.BasicAuth()
		who := api.Login{Name: user, Role: api.Admin, Withheld: "commands need the key file for addresses"}
		mux.ServeHTTP(w, api.WithLogin(r, who))
	})
}

// admitLocal passes on the requests that have the token. Who can read the state directory could change
// anything there.
func admitLocal(local login.Local, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, token, _ := r.BasicAuth(); !local.Accepts(token) {
			http.Error(w, "wrong token", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// usable tells flowhound login what the configuration has against a login of the state directory.
func (l *logins) usable(r *http.Request) (any, error) {
	known, err := l.accounts()
	if err != nil {
		return nil, err
	}
	whyNot := cmp.Or(known.whyNotStored, l.cfg.unguarded())
	name := r.PathValue("name")
	role, reveal := l.roles.Load().Grants(name)
	if whyNot == "" && cmp.Or(known.table[name].Role, role) == api.NoRole.String() {
		whyNot = "it has no role: list it in http.roles, and reload"
	}
	return login.Usable{WhyNot: whyNot, Role: role, Reveal: reveal, ByCertificate: known.byCertificate}, nil
}
