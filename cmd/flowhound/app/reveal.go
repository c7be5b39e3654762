package app

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/lifecycle"
)

// newRevealHandler returns the key holder's routes.
func (a *App) newRevealHandler() *reveal.Handler {
	keys := a.cfg.Collector.Keys.File
	deps := reveal.Deps{
		KeyFile: keys, AuditFile: filepath.Join(filepath.Dir(keys), "audit.jsonl"), SubscribersFile: a.cfg.Collector.Subscribers.File,
		ASNDatabase: a.cfg.ASNDatabase, Now: a.deps.Now, Desk: a.desk, Logger: a.deps.Logger,
		StateDir: a.cfg.StateDir, HasAccounting: a.cfg.Collector.Subscribers.Configured(),
		Collector: func() reveal.Collector {
			if c := a.collector.Load(); c != nil {
				return c
			}
			return nil
		},
	}
	if a.role != CollectorOnly {
		deps.Detector = a.component(a.detectorHandler, "detector")
	}
	return reveal.New(deps)
}

// screenDecisions keeps the names of subscribers from the detector, where this process has the key too.
func (a *App) screenDecisions() {
	if a.role != All {
		return
	}
	screened := a.reveals.Screen(a.component(a.detectorHandler, "detector"))
	a.routes.Handle("POST /api/v1/dismissals", screened)
	a.routes.Handle("POST /api/v1/cases/{number}/verdict", screened)
	a.routes.HandleFunc(cleanupRoute, a.reveals.Cleanups)
	a.routes.HandleFunc("DELETE /api/v1/cleanups/{pseudonym}", a.reveals.UndoCleanup)
}

// cleanupsPart records the cleanups that wait for the proof of their holder.
func (a *App) cleanupsPart() lifecycle.Part {
	const every = 10 * time.Second
	group := lifecycle.NewGroup(context.Background())
	follow := func(ctx context.Context) error { return a.reveals.FollowClaims(ctx, min(every, a.cfg.Slice)) }
	start := func(context.Context) error {
		// After a restart, a former generation of the keys may be erased. No date is trusted yet.
		a.reveals.SweepCleanups(time.Time{})
		group.Go("cleanups", follow)
		return nil
	}
	stop := func(context.Context) error {
		group.Stop()
		return nil
	}
	return lifecycle.Part{Name: "cleanups", Start: start, Stop: stop, Failed: group.Failed}
}

// revealKeyFile returns the key file that logins may use, "" in a process without a collector.
func (a *App) revealKeyFile() string {
	if a.role == DetectorOnly {
		return ""
	}
	return a.cfg.Collector.Keys.File
}

// whyNoReveal says why a login may not see addresses, "" if it may. One that was not checked has the name "".
func (l *logins) whyNoReveal(who api.Login, known accounts) string {
	name := who.Name
	hasRight := who.Support || known.table[name].Reveal || slices.Contains(l.roles.Load().Reveal, name)
	usesStored := known.whyNotStored == ""
	switch {
	case l.keyFile == "":
		return "this node runs only a detector, which never has the key: use the console of a node with a collector"
	case name == "" && usesStored:
		return `addresses need a login: run "flowhound login add NAME --reveal" on the server`
	case name == "":
		return "addresses need a login that FlowHound itself verifies: set http.web_config, and list the login in http.roles.reveal"
	case !hasRight && usesStored && known.table != nil:
		return fmt.Sprintf(`this login lacks the right reveal: run "flowhound login add %s --reveal" on the server`, name)
	case !hasRight:
		return fmt.Sprintf("login %q is not in http.roles.reveal", name)
	}
	if _, err := os.Stat(l.keyFile); err != nil {
		return "the key file of this node is missing"
	}
	return ""
}
