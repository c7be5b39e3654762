package app

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/federation/former"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/lifecycle"
	"github.com/flowhound/flowhound/internal/memory"
)

// prepare makes the state directory and finds out whether it can be written.
func (a *App) prepare(context.Context) error {
	if err := os.MkdirAll(a.cfg.StateDir, 0o700); err != nil {
		return fmt.Errorf("state_dir: %w", err)
	}
	if err := checkOwner(a.cfg.StateDir); err != nil {
		return err
	}
	if err := backup.CheckFinished(a.cfg.StateDir); err != nil {
		return err
	}
	if err := a.identify(); err != nil {
		return err
	}
	if err := a.prepareKeys(); err != nil {
		return err
	}
	limit, by := memory.Limit()
	a.deps.Logger.Info("memory limit of the process", "bytes", limit, "by", by)
	probe := filepath.Join(a.cfg.StateDir, ".writable")
	if err := os.WriteFile(probe, nil, 0o600); err != nil {
		return fmt.Errorf("state_dir: %w", err)
	}
	return os.Remove(probe)
}

// prepareKeys sees to it that one host has one pseudonym, whichever collector sees it:
// the first box that keeps the log has a key file before it waits for the others, which
// need a copy, and who comes later does not make one.
func (a *App) prepareKeys() error {
	c, keys := a.cfg.log(), a.cfg.Collector.Keys.File
	if a.role == DetectorOnly || a.role == All && len(c.Cluster) == 0 {
		return nil
	}
	if a.role == All && !c.Joins() {
		made, err := a.cfg.Collector.Keys.Open(a.deps.Logger)
		if err == nil {
			made.Wipe()
		}
		return err
	}
	if a.role == All && a.identity.Load() == nil {
		return nil // the log refuses it
	}
	if _, err := os.Stat(keys); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("key file %s: not found; copy it from another collector of this ring, or create it for the first collector with: flowhound keys create --key %s", keys, keys)
	}
	return nil
}

// checkOwner refuses a state directory of another user. Only root could write
// there, and the service that it belongs to could not read what root wrote.
func checkOwner(dir string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return fmt.Errorf("state_dir: %w", err)
	}
	if st, ok := info.Sys().(*syscall.Stat_t); ok && int(st.Uid) != os.Geteuid() {
		return fmt.Errorf("state_dir: %s belongs to user %d, but this process runs as user %d: start the service that owns it, or use another directory", dir, st.Uid, os.Geteuid())
	}
	return nil
}

func (a *App) listen(context.Context) (err error) {
	if a.input, err = collector.Listen(a.cfg.Collector, a.deps.Sockets); err != nil {
		return fmt.Errorf("collector.listen: %w", err)
	}
	return nil
}

// closeSockets is for a start that failed before the collector had them.
func (a *App) closeSockets(context.Context) error {
	if a.input == nil {
		return nil
	}
	return a.input.Close()
}

func (a *App) startLog(ctx context.Context) error {
	cfg := a.cfg.log()
	if a.role == CollectorOnly {
		cfg = a.cfg.spool()
	}
	cfg.Identity = a.identity.Load()
	opened, err := log.Open(ctx, cfg, log.Deps{Registerer: a.registry, Logger: a.deps.Logger})
	if err != nil {
		return err
	}
	a.log.Store(opened)
	return a.carryFormer(ctx, opened)
}

// carryFormer takes over what release 633de26 has left in the state directory.
func (a *App) carryFormer(ctx context.Context, to *log.Log) error {
	old := to.Former(ctx)
	if old == nil {
		return nil
	}
	fingerprint := ""
	if keys, err := pseudonym.ReadKeyFile(a.cfg.Collector.Keys.File); err == nil {
		fingerprint = keys.Keys.Fingerprint()
	} else if a.role != DetectorOnly {
		return err
	}
	return former.Carry(ctx, old, to, fingerprint, filepath.Join(a.cfg.StateDir, "snapshots"), a.deps.Logger)
}

func (a *App) stopLog(context.Context) error {
	if log := a.log.Load(); log != nil {
		log.Close()
	}
	return nil
}

func (a *App) startForwarder(context.Context) error {
	remote := a.cfg.log()
	remote.Identity = a.identity.Load()
	f, err := log.NewForwarder(a.log.Load(), a.cfg.Collector.Name, remote,
		log.Deps{Registerer: a.registry, Logger: a.deps.Logger})
	if err != nil {
		return err
	}
	a.forwarder.Store(f)
	f.Start()
	return nil
}

func (a *App) stopForwarder(ctx context.Context) error {
	if f := a.forwarder.Load(); f != nil {
		f.Stop(ctx)
	}
	return nil
}

func (a *App) startDetector(ctx context.Context) error {
	d, err := detector.New(a.cfg.Detector, detector.Deps{
		Log: a.contactLog(), Registerer: a.registry, Logger: a.deps.Logger, Dir: a.cfg.StateDir, Now: a.deps.Now,
		Identity: a.identity.Load(),
	})
	if err != nil {
		return err
	}
	a.detector.Store(d)
	return d.Start(ctx)
}

func (a *App) stopDetector(ctx context.Context) error {
	if d := a.detector.Load(); d != nil {
		return d.Stop(ctx)
	}
	return nil
}

func (a *App) startCollector(ctx context.Context) error {
	deps := collector.Deps{Log: a.contactLog(), Registerer: a.registry, Logger: a.deps.Logger, Input: a.input, Now: a.deps.Now}
	if e := a.deps.Enclosure; e != nil {
		deps.Input = e.Flows
		deps.Accounting = e.Accounting
	}
	if f := a.forwarder.Load(); f != nil {
		deps.NewestClose = f.NewestClose
	}
	c, err := collector.New(a.cfg.Collector, deps)
	if err != nil {
		return err
	}
	if err := c.Start(ctx); err != nil {
		return errors.Join(err, c.Stop(ctx))
	}
	a.collector.Store(c)
	a.deps.Logger.Info("listening for NetFlow, IPFIX and sFlow", "udp", c.Listening(), "state", a.cfg.StateDir)
	if err := c.Ready(); err != nil {
		a.deps.Logger.Error("not ready: stop the program that uses the port and restart, or choose another port", "err", err)
	}
	if a.role == All {
		length := a.cfg.Slice.Milliseconds()
		end := time.UnixMilli((int64(flow.SliceOf(a.deps.Now().UnixMilli(), length)) + 1) * length)
		next := end.Add(a.cfg.Collector.Grace + a.cfg.Collector.Flush)
		a.deps.Logger.Info("hosts are analysed at the end of every slice", "slice", a.cfg.Slice, "next", next.Format(time.RFC3339))
	}
	return nil
}

func (a *App) stopCollector(ctx context.Context) error {
	if c := a.collector.Load(); c != nil {
		return c.Stop(ctx)
	}
	return nil
}

// ActivatedSockets returns the UDP sockets that the service manager opened for
// this process, none when it was started by hand. Every protocol is understood
// on every socket; their names are for people. Any other socket is an error.
func ActivatedSockets() ([]*os.File, error) {
	names := []string{"netflow", "ipfix", "sflow"}
	files, err := lifecycle.ActivatedDatagrams(names...)
	if err != nil {
		return nil, err
	}
	var sockets []*os.File
	for _, name := range names {
		sockets = append(sockets, files[name]...)
	}
	return sockets, nil
}
