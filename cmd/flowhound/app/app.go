// Package app joins the roles of a configuration into one process: collector,
// detector, the log between them, and the HTTP port. It is embeddable: several
// appliances may run in one process, as the demonstration and the tests do.
package app

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/grafana/pyroscope-go"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/desk/download"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/lifecycle"
	"github.com/flowhound/flowhound/internal/metric"
	"github.com/flowhound/flowhound/internal/route"
)

// Role says which parts of the appliance a process runs.
type Role uint8

// The roles.
const (
	All           Role = iota // collector and detector with the log between them
	CollectorOnly             // writes into its own log, which is forwarded to the one at log.url
	DetectorOnly              // reads the log, which is its own unless log.url is set
)

// Deps are what an appliance takes from its surroundings.
type Deps struct {
	Logger *slog.Logger
	// Sockets are UDP sockets that the service manager opened.
	Sockets []*os.File
	// Now is the clock; nil means time.Now.
	Now func() time.Time
	// Load reads the configuration again for a reload; nil: there is nothing to
	// read again.
	Load func() (Config, error)
	// Demo leaves faults and set-up out of the checklist: generated traffic arrives once, and then stops.
	Demo bool
	// DemoFolder makes the console show names without a login, unless it is nil. Only flowhound demo has one.
	DemoFolder *DemoFolder
	// Enclosure replaces the sockets and the log of an appliance of the role [All], unless it is nil.
	Enclosure *Enclosure
	// ReportClient returns a client of report.server. If it is nil, the appliance reports its own list.
	ReportClient func(Config) report.Appliance
}

// App is one appliance: inert until its parts are started, in order.
type App struct {
	cfg      Config
	role     Role
	deps     Deps
	registry *prometheus.Registry
	applied  atomic.Pointer[applied]

	routes    *route.Mux
	reveals   *reveal.Handler
	desk      *report.Desk
	sender    *report.Sender
	downloads *download.Service
	http      *httpServer
	local     *http.Server                      // nil if it could not be published
	backups   *backup.Server                    // nil if its socket is taken
	profiler  *pyroscope.Profiler               // nil without profiling.server
	identity  atomic.Pointer[identity.Identity] // nil where no other machine is known
	log       atomic.Pointer[log.Log]
	forwarder atomic.Pointer[log.Forwarder] // of CollectorOnly
	input     collector.Input               // from the start of the sockets on, to the collector's
	collector atomic.Pointer[collector.Collector]
	detector  atomic.Pointer[detector.Detector]
}

// New returns an appliance of a valid configuration.
func New(cfg Config, role Role, deps Deps) (*App, error) {
	cfg.settle()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if err := deps.checkDemo(cfg, role); err != nil {
		return nil, err
	}
	if deps.Now == nil {
		deps.Now = time.Now
	}
	for _, w := range cfg.Warnings {
		deps.Logger.Warn("the configuration needs a change", "what", w)
	}
	a := &App{cfg: cfg, role: role, deps: deps, registry: metric.NewRegistry()}
	a.registry.MustRegister(a.identityMetrics()...)
	a.desk = report.NewDesk(cfg.Report, report.StoreIn(cfg.StateDir), a.revealKeyFile())
	a.sender = report.NewSender(deps.Logger)
	a.reveals = a.newRevealHandler()
	a.routes = routes(a.registry, a.healthy, a.Ready, a.notices, a.status, map[string]http.Handler{
		"/api/v1/exporters":         a.component(a.collectorHandler, "collector"),
		"/api/v1/exporters/refused": a.component(a.collectorHandler, "collector"),
		"/api/v1/lookup":            a.reveals,
		"/api/v1/reveal":            a.reveals,
		"/api/v1/":                  a.component(a.detectorHandler, "detector"),
	})
	a.addDownloads()
	a.addTicketRoutes()
	a.addProblemRoutes()
	a.noteApplied(cfg)
	a.screenDecisions()
	a.http = newHTTPServer(cfg.HTTP, cfg.StateDir, a.admitVisitors(a.confineSupport(a.routes)), deps.Logger)
	a.routes.HandleFunc(logInRoute, a.http.logins.logIn)
	a.routes.HandleFunc(logOutRoute, a.http.logins.logOut)
	a.http.logins.keyFile = a.revealKeyFile()
	a.registry.MustRegister(a.http.logins.throttle.wrong)
	return a, nil
}

// Process returns the appliance as a process that runs until a signal.
func (a *App) Process() *lifecycle.Process {
	p := &lifecycle.Process{Parts: a.parts(), Logger: a.deps.Logger, Alive: a.alive}
	if a.deps.Load != nil {
		p.Reload = a.reload
	}
	return p
}

// parts returns the parts in the order of their start; they stop in the reverse
// order. HTTP comes first: it finds a second appliance on the box before
// anything is touched, and tells what is still starting. Then packets begin to
// wait in the sockets, and the collector starts before the detector, which may
// take long to load its snapshot: over a restart few packets find nobody who listens.
// At the end the collector comes first, too: a ranking under way may last longer than
// the process has, and what was received must be in the log by then.
func (a *App) parts() []lifecycle.Part {
	parts := []lifecycle.Part{{Name: "state", Start: a.prepare}}
	add := func(wanted bool, p lifecycle.Part) {
		if wanted {
			parts = append(parts, p)
		}
	}
	hasSockets := a.deps.Enclosure == nil
	servesHTTP := hasSockets || a.deps.Enclosure.ServesHTTP
	add(servesHTTP, lifecycle.Part{Name: "http", Start: a.http.start, Stop: a.http.stop, Failed: a.http.group.Failed})
	add(a.cfg.Profiling.Server != "", lifecycle.Part{Name: "profiling", Start: a.startProfiles, Stop: a.stopProfiles})
	add(hasSockets && a.role != DetectorOnly, lifecycle.Part{Name: "sockets", Start: a.listen, Stop: a.closeSockets})
	add(hasSockets, lifecycle.Part{Name: "log", Start: a.startLog, Stop: a.stopLog})
	// The log has locked the state directory, so a second appliance there replaces no token.
	add(servesHTTP, lifecycle.Part{Name: "local socket", Start: a.offerLocal, Stop: a.stopLocal})
	add(a.role == CollectorOnly, lifecycle.Part{Name: "forwarder", Start: a.startForwarder, Stop: a.stopForwarder,
		Failed: func() <-chan error { return a.forwarder.Load().Failed() }})
	add(a.role != DetectorOnly, lifecycle.Part{Name: "collector", Start: a.startCollector, Stop: a.stopCollector, StopsFirst: true,
		Failed: func() <-chan error { return a.collector.Load().Failed() }})
	add(a.role != DetectorOnly, a.downloadsPart())
	add(a.role == All, a.cleanupsPart())
	add(hasSockets, lifecycle.Part{Name: "backups", Start: a.offerBackups, Stop: a.stopBackups})
	add(a.role != CollectorOnly, lifecycle.Part{Name: "detector", Start: a.startDetector, Stop: a.stopDetector})
	parts = append(parts, a.senderPart())
	return labelled(parts)
}

// reload takes over what can change while running, roles, exporters, seeds and what is
// harmless, and says what else was changed and needs a restart.
func (a *App) reload(ctx context.Context) error {
	cfg, err := a.deps.Load()
	if err != nil {
		return err
	}
	cfg.settle()
	if err := cfg.follow(a.identity.Load()); err != nil {
		return err
	}
	if _, err := cfg.HTTP.readWebConfig(a.cfg.StateDir); err != nil {
		return err
	}
	running := a.cfg.HTTP // another file needs a restart, so the new roles must fit this one
	running.Roles = cfg.HTTP.Roles
	if _, err := running.readWebConfig(a.cfg.StateDir); err != nil {
		return err
	}
	if c := a.collector.Load(); c != nil {
		if err := c.Reload(ctx, cfg.Collector); err != nil {
			return err
		}
	}
	// Nothing fails from here on.
	a.noteApplied(cfg)
	a.http.logins.roles.Store(&cfg.HTTP.Roles)
	a.useDownloads(cfg)
	a.desk.Reload(cfg.Report)
	a.configureSender(cfg)
	if paths := needRestart(a.cfg, cfg); len(paths) > 0 {
		a.deps.Logger.Warn("some changed settings need a restart", "keys", paths)
	}
	return nil
}

// needRestart returns the keys in which two configurations differ and that a
// reload does not take over.
func needRestart(before, after Config) (paths []string) {
	old := map[string]string{}
	for _, f := range config.Fields(before) {
		old[f.Path] = f.Default
	}
	for _, f := range config.Fields(after) {
		if old[f.Path] != f.Default && !isReloaded(f.Path) {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

// isReloaded reports whether a reload takes over all that the appliance uses of a key.
func isReloaded(path string) bool {
	switch path {
	case "services", "collector.feeds", "collector.seeds", "collector.customers", "collector.subscribers.lines":
		return true
	}
	sections := []string{"http.roles", "collector.harmless.", "collector.exporters", "report."}
	return slices.ContainsFunc(sections, func(section string) bool { return strings.HasPrefix(path, section) })
}

// NewLogger returns the program's logger as the configuration wants it.
func NewLogger(w io.Writer, c LoggingConfig) *slog.Logger {
	options := &slog.HandlerOptions{Level: c.Level}
	if c.Format == "json" {
		return slog.New(slog.NewJSONHandler(w, options))
	}
	return slog.New(slog.NewTextHandler(w, options))
}
