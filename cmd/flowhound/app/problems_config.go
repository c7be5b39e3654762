package app

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
	"github.com/flowhound/flowhound/internal/config"
)

// applied is the configuration in force, as far as the checklist reads it.
type applied struct {
	Config
	// modified has the times of the files that only a reload or a start reads, as of that moment.
	modified map[string]time.Time
}

// noteApplied is called at the start, and after each reload.
func (a *App) noteApplied(loaded Config) {
	now := &applied{Config: loaded, modified: map[string]time.Time{}}
	// A reload changes none of these.
	now.StateDir = a.cfg.StateDir
	now.HTTP = a.cfg.HTTP
	now.HTTP.Roles = loaded.HTTP.Roles
	now.Collector.Subscribers = a.cfg.Collector.Subscribers
	now.Collector.Subscribers.Lines = loaded.Collector.Subscribers.Lines

	secret := now.Collector.Subscribers.RADIUS.SecretFile
	paths := []string{secret, now.Collector.Subscribers.Lines}
	for feed := range maps.Values(now.Collector.Seeds.With(now.Collector.Feeds)) {
		if !feed.IsDownloaded() { // a download reloads its feed
			paths = append(paths, feed.Path)
		}
	}
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && !info.IsDir() { // an inbox is watched
			now.modified[path] = info.ModTime()
		}
	}
	if before := a.applied.Load(); before != nil {
		now.modified[secret] = before.modified[secret]
	}
	a.applied.Store(now)
}

// edits compares the configuration file with what is in force.
func (a *App) edits(inForce Config) checklist.Edits {
	e := checklist.Edits{File: inForce.File}
	if a.deps.Load == nil {
		return e
	}
	if info, err := os.Stat(e.File); err == nil && !info.Mode().IsRegular() { // a pipe can be read only once
		return e
	}
	edited, err := a.deps.Load()
	if err == nil {
		edited.settle()
		err = edited.follow(a.identity.Load())
	}
	if err != nil {
		e.Err = err
		return e
	}
	e.File = edited.File // setup may have written the first one
	e.Restart = needRestart(a.cfg, edited)
	e.Reload = needReload(inForce, edited)
	if len(e.Restart)+len(e.Reload) > 0 {
		e.Err = a.checkNewFiles(inForce, edited)
	}
	return e
}

// needReload returns the keys in which two configurations differ and that a reload takes over.
func needReload(before, after Config) (paths []string) {
	old := config.Fields(before)
	for i, f := range config.Fields(after) {
		if old[i].Default != f.Default && isReloaded(f.Path) {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

// checkNewFiles says why a reload would fail, or has failed.
func (a *App) checkNewFiles(inForce, edited Config) error {
	known := a.namedFiles(inForce)
	for _, f := range a.namedFiles(edited) {
		if slices.Contains(known, f) || isCredential(f.Path) { // systemd provides those at a start
			continue
		}
		if err := checkReadable(f.Path); err != nil {
			return fmt.Errorf("%s: %s: %w", f.Key, f.Path, err)
		}
	}
	if inForce.web().Err != nil || isCredential(edited.HTTP.WebConfig) {
		return nil
	}
	return edited.web().Err
}
