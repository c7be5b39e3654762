package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/state"
	"github.com/flowhound/flowhound/federation/identity"
)

// Machine returns where this configuration has its state, for a backup or a restore.
func (c Config) Machine() backup.Machine {
	c.settle()
	events := c.Detector.Events
	if events != "" && !filepath.IsAbs(events) {
		events = filepath.Join(c.StateDir, events)
	}
	m := backup.Machine{
		Dir: c.StateDir, Keys: c.Collector.Keys.File, Log: c.log(), Subscribers: c.Collector.Subscribers.File,
		Others: []string{c.Collector.Templates.File, events}, Fits: c.fits,
	}
	file := cmp.Or(c.File, defaults.NodeConfig(absolute(c.StateDir)))
	if file != filepath.Join(absolute(c.StateDir), defaults.ConfigName) {
		m.ConfigElsewhere = file
	}
	for _, use := range c.fileUses() {
		m.Inputs = append(m.Inputs, use.reads...)
	}
	if isOfSetup := len(c.Services) > 0; isOfSetup {
		m.Config = c.File
	}
	return m
}

// fits reports the settings for which a start would refuse the files of a backup in dir. A file that
// is missing or damaged is no fault of the configuration.
func (c Config) fits(dir string) error {
	if err := errors.Join(c.misfits(dir, KeyFileIn(dir), "the backup")...); err != nil {
		return fmt.Errorf("the configuration does not fit the backup: %w", err)
	}
	return nil
}

// misfits returns the settings that contradict the state in dir, which they call what. Some are nil.
func (c Config) misfits(dir, keyFile, what string) (misfits []error) {
	if slice := state.SliceIn(dir); slice != 0 && slice.Milliseconds() != c.Slice.Milliseconds() {
		misfits = append(misfits, fmt.Errorf("slice is %v, but %s has %v", c.Slice, what, slice))
	}
	if keys, err := pseudonym.ReadKeyFile(keyFile); err == nil {
		defer keys.Wipe()
		if want := c.Collector.Keys; keys.Realm() != want.Realm || keys.IPv6Prefix() != want.IPv6Prefix {
			misfits = append(misfits, fmt.Errorf("collector.keys has realm %q and IPv6 prefix %d, but %s has %q and %d",
				want.Realm, want.IPv6Prefix, what, keys.Realm(), keys.IPv6Prefix()))
		}
	}
	if own, err := identity.Open(dir, slog.New(slog.DiscardHandler)); err == nil {
		misfits = append(misfits, c.followName(own))
	}
	_, err := os.Stat(filepath.Join(dir, "cluster"))
	if isReplica := err == nil; isReplica && len(c.Log.Cluster) == 0 && c.Log.URL == "" {
		misfits = append(misfits, fmt.Errorf("log.cluster is empty, but %s is of a node of a cluster", what))
	}
	return misfits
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
