package app

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/detector/api"
)

// The audit file has this user and reason for what the demo's console shows without a login.
const (
	demoVisitor = "visitor"
	demoReason  = "demo"
)

// DemoFolder is a folder that this process has made, so a key in it protects no real subscriber.
type DemoFolder struct{ path string }

// NewDemoFolder makes an empty folder in parent, or in [os.TempDir] for "". The caller removes it.
func NewDemoFolder(parent string) (*DemoFolder, error) {
	path, err := os.MkdirTemp(parent, "flowhound-demo-")
	if err != nil {
		return nil, err
	}
	return &DemoFolder{absolute(path)}, nil
}

// Path returns the absolute path of the folder.
func (f *DemoFolder) Path() string { return f.path }

func (f *DemoFolder) has(path string) bool {
	inside, err := filepath.Rel(f.path, absolute(path))
	return err == nil && filepath.IsLocal(inside)
}

// checkDemo refuses a demo that could show real names, or show any to another host.
func (d Deps) checkDemo(cfg Config, role Role) error {
	switch {
	case d.DemoFolder == nil:
		return nil
	case !cfg.HTTP.onLoopback():
		return fmt.Errorf("http.listen %s: the demo shows names without a login, so it wants loopback", cfg.HTTP.Listen)
	case !d.DemoFolder.has(cfg.Collector.Keys.File):
		return fmt.Errorf("key file %s: the demo wants its own temporary key", cfg.Collector.Keys.File)
	case d.Enclosure == nil || role != All:
		return errors.New("the demo wants an enclosure, which no real router reaches")
	}
	return nil
}

// admitVisitors lets everybody see the names of a demo, until flowhound login add makes the first login.
func (a *App) admitVisitors(next http.Handler) http.Handler {
	if a.deps.DemoFolder == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !login.IsOn(a.cfg.StateDir) {
			r = api.WithLogin(r, a.demoLogin(demoVisitor))
		}
		next.ServeHTTP(w, r)
	})
}

// DemoHandler returns the API as a person in the demo's story gets it. Outside a demo it reveals nothing.
func (a *App) DemoHandler(name string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a.routes.ServeHTTP(w, api.WithLogin(r, a.demoLogin(name)))
	})
}

func (a *App) demoLogin(name string) api.Login {
	return api.Login{Name: name, Role: api.Admin, Reveal: a.deps.DemoFolder != nil, Reason: demoReason}
}
