package story

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/admin"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/federation/memlog"
)

// The files in a story's folder.
const (
	configFile  = "flowhound.yaml"
	stateFolder = "state"
	eventsFile  = "events.jsonl"
	gardenFile  = "garden.jsonl"
	secretFile  = "radius.secret"
)

// The two processes start at these times of a minute, so that none of their timers fires with one of the
// other or with a step. Goroutines that wake at the same instant would run in any order.
const (
	appliancePhase = 1250 * time.Millisecond
	reportPhase    = 45500 * time.Millisecond
)

// operator is the user of all commands and requests.
const operator = "operator"

// appliance is flowhound run and flowhound report, and what outlasts their restarts.
type appliance struct {
	outputs  map[string]output.Config
	contacts *memlog.Log
	said     programLog // of both
	random   random
	demo     *app.DemoFolder // nil in a test

	// These are nil while they are shut down.
	run, report       *process
	app               *app.App
	api, portal       http.Handler
	flows, accounting *socket
}

func newAppliance(dir string) *appliance {
	desk := output.Config{Format: "flowhound", File: filepath.Join(dir, eventsFile)}
	return &appliance{outputs: map[string]output.Config{"story": desk}, contacts: memlog.New()}
}

// load reads the story's configuration, and adds the outputs from which the story reads the events.
func (a *appliance) load() (app.Config, error) {
	return app.LoadConfig(configFile, func(c *app.Config) {
		c.Report.Listen = ""
		c.Report.Outputs = maps.Clone(a.outputs)
	})
}

func (a *appliance) loadReport() (app.Config, report.Deps, error) {
	cfg, err := a.load()
	deps := admin.ReportDeps(cfg, "", "")
	deps.Logger = a.logger()
	deps.User = operator
	return cfg, deps, err
}

func (a *appliance) logger() *slog.Logger {
	return app.NewLogger(&a.said, app.LoggingConfig{Level: slog.LevelInfo})
}

// start starts both processes unless they run. It takes a minute.
func (w *world) start(c *call) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	a, minute := w.appliance, time.Now()
	if a.run == nil {
		time.Sleep(appliancePhase)
		w.reseed()
		if err := a.startRun(w.ctx); err != nil {
			return err
		}
	}
	if a.report == nil {
		time.Sleep(time.Until(minute.Add(reportPhase)))
		if err := a.startReport(w.ctx); err != nil {
			return err
		}
	}
	return w.finishMinute()
}

func (a *appliance) startRun(ctx context.Context) error {
	if err := a.assemble(new(app.Enclosure)); err != nil {
		return err
	}
	a.run = launch(ctx, a.app.Process())
	return a.run.failure()
}

// assemble makes flowhound run, with the story's log and sockets in its enclosure.
func (a *appliance) assemble(enclosure *app.Enclosure) error {
	cfg, err := a.load()
	if err != nil {
		return err
	}
	enclosure.Log = a.contacts
	a.flows = newSocket()
	enclosure.Flows = a.flows
	if cfg.Collector.Subscribers.RADIUS.Listen != "" {
		a.accounting = newSocket()
		enclosure.Accounting = a.accounting
	}
	a.app, err = app.New(cfg, app.All, app.Deps{Logger: a.logger(), Load: a.load, Enclosure: enclosure, DemoFolder: a.demo})
	if err != nil {
		return err
	}
	a.api = a.app.LocalHandler()
	a.portal = a.app.PortalHandler("portal")
	return nil
}

// startReport starts nothing without customers, as flowhound report would refuse that.
func (a *appliance) startReport(ctx context.Context) error {
	cfg, deps, err := a.loadReport()
	if err != nil || len(deps.Customers) == 0 {
		return err
	}
	if cfg.Runs(app.ReportService) { // the appliance sends the notices itself
		return nil
	}
	service, err := admin.ReportProcess(cfg.Report, deps, a.loadReport)
	if err != nil {
		return err
	}
	a.report = launch(ctx, service)
	return a.report.failure()
}

func (w *world) shutdown(c *call) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	return w.appliance.shutdown()
}

func (a *appliance) shutdown() error {
	err := errors.Join(a.report.stop(), a.run.stop())
	a.run, a.report, a.app = nil, nil, nil
	a.api, a.flows, a.accounting = nil, nil, nil
	return err
}

// abandon ends the processes of a story that is over.
func (a *appliance) abandon() { _ = a.shutdown() }

func (w *world) restart(c *call) error {
	if err := w.shutdown(c); err != nil {
		return err
	}
	return w.start(c)
}

// crash is restart after kill -9: what the processes write while they stop is thrown away.
func (w *world) crash(c *call) error {
	a := w.appliance
	const left = stateFolder + ".crashed"
	contacts := a.contacts.Clone()
	if err := copyFolder(left, stateFolder); err != nil {
		return err
	}
	if err := w.shutdown(c); err != nil {
		return err
	}
	a.contacts = contacts
	if err := os.RemoveAll(stateFolder); err != nil {
		return err
	}
	if err := os.Rename(left, stateFolder); err != nil {
		return err
	}
	return w.start(c)
}

// copyFolder makes a copy that only its owner can read, as the key file must be.
func copyFolder(to, from string) error {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	return filepath.WalkDir(to, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if e.IsDir() {
			return os.Chmod(path, 0o700)
		}
		return os.Chmod(path, 0o600)
	})
}

// reload sends SIGHUP to both processes, and prints their warnings and errors.
func (w *world) reload(c *call) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	a := w.appliance
	if a.run == nil {
		return errNotRunning
	}
	before := len(a.said.String())
	a.run.reload()
	a.report.reload()
	for _, line := range warnings(a.said.String()[before:]) {
		_, withoutTime, _ := strings.Cut(line, " ")
		w.printf("%s", withoutTime)
	}
	return nil
}

// log prints the program logs.
func (w *world) log(c *call) error {
	_, err := c.rest()
	w.out.WriteString(w.appliance.said.String())
	return err
}

// failure returns the error of a process that has ended on its own.
func (a *appliance) failure() error { return cmp.Or(a.run.failure(), a.report.failure()) }

func (a *appliance) lastWarnings() string {
	const most = 8
	lines := warnings(a.said.String())
	return strings.Join(lines[max(0, len(lines)-most):], "\n")
}

// warnings returns the lines of a log that are warnings or errors.
func warnings(log string) (lines []string) {
	for line := range strings.Lines(log) {
		if !strings.Contains(line, " level=INFO ") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

var errNotRunning = errors.New("the appliance is not running")

// RoundTrip answers the requests of commands, as the local socket does.
func (a *appliance) RoundTrip(r *http.Request) (*http.Response, error) {
	if a.api == nil {
		return nil, errNotRunning
	}
	r = r.Clone(r.Context())
	r.SetBasicAuth(operator, "")
	if r.Body == nil {
		r.Body = http.NoBody
	}
	answer := httptest.NewRecorder()
	a.api.ServeHTTP(answer, r)
	return answer.Result(), nil
}

// sendFlows passes on a router's datagram. It is lost while the appliance is shut down.
func (a *appliance) sendFlows(from netip.Addr, datagram []byte) {
	if a.flows != nil {
		a.flows.send(from, datagram)
	}
}

// sendAccounting sends the records that are due, and waits until the appliance has dealt with them and with
// the flows before them. While it is shut down they wait, since a BNG retries.
func (w *world) sendAccounting() error {
	synctest.Wait()
	if w.appliance.accounting == nil {
		return nil
	}
	if err := w.network.flush(w.appliance.accounting); err != nil {
		return fmt.Errorf("accounting: %w", err)
	}
	synctest.Wait()
	return nil
}
