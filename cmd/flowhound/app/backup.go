package app

import (
	"context"
	"path/filepath"

	"github.com/flowhound/flowhound/cmd/internal/backup"
)

// Machine returns where this configuration has its state, for a backup or a restore.
func (c Config) Machine() backup.Machine {
	c.settle()
	return backup.Machine{Dir: c.StateDir, Keys: c.Collector.Keys.File, Log: c.log(), Subscribers: c.Collector.Subscribers.File}
}

// offerBackups lets flowhound backup read the log, unless this machine is a collector or was
// invited to the log of another. Detection goes on without it.
func (a *App) offerBackups(context.Context) (err error) {
	keys, l := "", a.log.Load()
	if a.role != DetectorOnly {
		if keys, err = filepath.Abs(a.cfg.Collector.Keys.File); err != nil {
			return err
		}
	}
	if own := a.identity.Load(); a.role == CollectorOnly || a.cfg.Log.URL != "" && own != nil && own.Log != "" {
		l = nil
	}
	if a.backups, err = backup.Listen(a.cfg.StateDir, keys, l, a.deps.Logger); err != nil {
		a.deps.Logger.Error("backups are unavailable while this process runs", "err", err)
	}
	return nil
}

func (a *App) stopBackups(context.Context) error {
	if a.backups != nil {
		a.backups.Close()
	}
	return nil
}
