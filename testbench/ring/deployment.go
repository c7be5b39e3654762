package ring

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/process"
)

// deployment is a ring that is set up as docs/manual/nodes.md says, and has the default settings.
type deployment struct {
	ring
	config CapacityConfig
	server *log.Log // the log, if it is apart from the detectors
}

// manualConfiguration has a detector's state directory, HTTP address, name and address for the others,
// and how it comes to the log.
const manualConfiguration = `state_dir: %s
http: {listen: %q, web_config: none}
detector: {name: %s, listen: %q}
log: {%s}
`

const (
	// askEvery is the time between two questions to a detector, which cost it CPU time.
	askEvery = 200 * time.Millisecond
	// longestStep only ends a hang: to read the log of a large network takes many minutes.
	longestStep = time.Hour
)

// prepare writes the state directories of some detectors, and the log with the filled window.
func (d *deployment) prepare(ctx context.Context, rec *recording, nodes int) error {
	if err := d.place(false); err != nil {
		return err
	}
	var members []wire.Member
	for i := range nodes {
		m := wire.Member{Name: fmt.Sprintf("box%02d", i+1)} // a Close has them in the order of their names
		if nodes > 1 {
			address, err := d.address(i)
			if err != nil {
				return err
			}
			m.Address = address
			members = append(members, m)
		}
		if err := d.configure(m); err != nil {
			return err
		}
	}
	if !d.config.LogApart {
		return rec.install(ctx, d.members[0].state, members)
	}
	dir := d.stateDir("log")
	if err := rec.install(ctx, dir, members); err != nil {
		return err
	}
	return d.serveLog(ctx, dir)
}

// configure adds a member with its identity and configuration, and does not start it.
func (d *deployment) configure(as wire.Member) (err error) {
	m := &member{name: as.Name, state: d.stateDir(as.Name)}
	if err := os.MkdirAll(m.state, 0o700); err != nil {
		return err
	}
	if err := d.invite(m); err != nil {
		return err
	}
	if m.http, err = d.address(len(d.members)); err != nil {
		return err
	}
	access := d.access()
	if d.config.LogApart {
		access = fmt.Sprintf("url: %q", d.logURL())
	}
	file := filepath.Join(d.dir, m.name+".yaml")
	m.command = slices.Concat(d.config.Detector, []string{file})
	d.members = append(d.members, m)
	text := fmt.Appendf(nil, manualConfiguration, m.state, m.http, m.name, as.Address, access)
	return os.WriteFile(file, text, 0o600)
}

func (d *deployment) logURL() string { return "nats://" + d.log[0] }

// openLog opens a log with the identity of the first detector.
func (d *deployment) openLog(ctx context.Context, cfg log.Config) (_ *log.Log, err error) {
	if cfg.Identity, err = identity.Open(d.members[0].state, quietly().Logger); err != nil {
		return nil, err
	}
	return log.Open(ctx, cfg, quietly())
}

// serveLog runs the log's server in this process.
func (d *deployment) serveLog(ctx context.Context, dir string) (err error) {
	cfg := log.DefaultConfig()
	cfg.Dir = dir
	cfg.Listen = d.log[0]
	d.server, err = d.openLog(ctx, cfg)
	return err
}

// dialLog connects to the log, as a remote collector does.
func (d *deployment) dialLog(ctx context.Context) (*log.Log, error) {
	cfg := log.DefaultConfig()
	cfg.URL = d.logURL()
	return d.openLog(ctx, cfg)
}

// launch starts all detectors with further environment variables, and waits until they have the result
// of a slice.
func (d *deployment) launch(ctx context.Context, s flow.Slice, environment ...string) error {
	if d.config.Memory != "" {
		environment = append(environment, "GOMEMLIMIT="+d.config.Memory)
	}
	for i, m := range d.members {
		cmd := exec.Command(m.command[0], m.command[1:]...)
		cmd.Env = append(os.Environ(), environment...)
		started, err := process.Start(cmd)
		if err != nil {
			return err
		}
		m.Process = started
		if i > 0 {
			continue
		}
		answers := func(*api.Status) bool { return true }
		if _, err := m.awaitStatus(ctx, "its start", answers); err != nil { // the others need its log
			return err
		}
	}
	if _, err := d.awaitResult(ctx, s); err != nil {
		return err
	}
	return d.settle(ctx)
}

// shutDown stops all detectors in good order, the one with the log last.
func (d *deployment) shutDown() error {
	for _, m := range slices.Backward(d.members) {
		if _, err := m.Stop(syscall.SIGTERM); err != nil {
			return err
		}
	}
	return nil
}

// kill ends whatever still runs.
func (d *deployment) kill() {
	for _, m := range d.members {
		if m.Process != nil {
			m.Kill()
		}
	}
	if d.server != nil {
		d.server.Close()
	}
}

// status returns the status of the member's detector.
func (m *member) status(ctx context.Context) (*api.Status, error) {
	var node struct {
		Roles struct {
			Detector api.Status `json:"detector"`
		} `json:"roles"`
	}
	err := m.get(ctx, "status", &node)
	return &node.Roles.Detector, err
}

// awaitStatus returns the first status of the member that is as wanted.
func (m *member) awaitStatus(ctx context.Context, what string, wanted func(*api.Status) bool) (*api.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, longestStep)
	defer cancel()
	for {
		status, err := m.status(ctx)
		if err == nil && wanted(status) {
			return status, nil
		}
		if m.Ended() {
			return nil, m.Fault(fmt.Errorf("%s ended before %s", m.name, what))
		}
		if err := again.Sleep(ctx, askEvery); err != nil {
			return nil, m.Fault(fmt.Errorf("%s: waited for %s: %w", m.name, what, err))
		}
	}
}

// awaitPosition waits until all detectors have read the log up to a message.
func (d *deployment) awaitPosition(ctx context.Context, seq uint64) error {
	hasRead := func(status *api.Status) bool { return status.Position >= seq }
	for _, m := range d.members {
		if _, err := m.awaitStatus(ctx, fmt.Sprintf("message %d", seq), hasRead); err != nil {
			return err
		}
	}
	return nil
}

// awaitResult waits until all detectors have the result of a slice, and returns when the last one
// published it.
func (d *deployment) awaitResult(ctx context.Context, s flow.Slice) (published time.Time, err error) {
	hasResult := func(status *api.Status) bool { return status.Epoch != nil && status.Epoch.Slice == s }
	var closed uint64
	for _, m := range d.members {
		status, err := m.awaitStatus(ctx, fmt.Sprintf("the result of slice %d", s), hasResult)
		if err != nil {
			return published, err
		}
		if status.Epoch.Ranked.After(published) {
			published = status.Epoch.Ranked
		}
		closed = max(closed, status.Epoch.Seq)
	}
	return published, d.awaitPosition(ctx, closed) // a detector passes the Close when its snapshot is written
}

func quietly() log.Deps { return log.Deps{Logger: slog.New(slog.DiscardHandler)} }
