package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/cmd/internal/desk/download"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/lifecycle"
	"github.com/flowhound/flowhound/internal/manifest"
	"github.com/flowhound/flowhound/internal/problem"
)

// addDownloads makes the service that downloads the feeds. It has none until the collector runs.
func (a *App) addDownloads() {
	a.downloads = download.NewService(a.deps.Logger, func() { a.collector.Load().ReloadFeeds() })
	a.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "flowhound_collector_failing_downloads",
		Help: "Feeds whose last download by this process failed, wholly or in part.",
	}, func() float64 {
		works := func(s download.State) bool { return s.Err == nil }
		return float64(len(slices.DeleteFunc(a.downloads.States(), works)))
	}))
}

// downloadsPart cannot fail: flows are collected without feeds too.
func (a *App) downloadsPart() lifecycle.Part {
	start := func(context.Context) error {
		a.useDownloads(a.cfg)
		return nil
	}
	stop := func(context.Context) error {
		a.downloads.Stop()
		return nil
	}
	return lifecycle.Part{Name: "downloads", Start: start, Stop: stop}
}

// useDownloads follows the configuration that the collector has taken over.
func (a *App) useDownloads(cfg Config) {
	var feeds seeds.Feeds
	if cfg.Runs(FeedsService) && a.role != DetectorOnly {
		feeds = cfg.Collector.Feeds
	}
	a.downloads.Use(feeds)
}

// downloadProblems returns the feeds whose last download failed, and the subscriptions without reports.
func (a *App) downloadProblems() (problems []problem.Problem) {
	const week = 7 * 24 * time.Hour
	for _, s := range a.downloads.States() {
		p := problem.Problem{Topic: "feeds", Page: "feeds"}
		isSubscribed := s.Feed.Source != "" && s.HasTried
		switch {
		case s.Err != nil:
			advice, command := a.mendDownload(s)
			p.Level = problem.Fault
			p.Title = "Repair the download of " + s.Name
			p.Text = fmt.Sprintf("The download of the feed %s failed: %v. %s", s.Name, s.Err, advice)
			p.Command = command
		case isSubscribed && time.Since(manifest.Read(s.Feed.Path).Newest) > week:
			p.Level = problem.Setup
			p.Text = "Shadowserver accepts the key of the feed " + s.Name + " but lists no report of the last week. " +
				"Unless your subscription is new, ask Shadowserver whether it is active, and linked to the key."
		default:
			continue
		}
		problems = append(problems, p)
	}
	return problems
}

// mendDownload says what to do about a failed download.
func (a *App) mendDownload(s download.State) (advice, command string) {
	node := a.node()
	needsKey := errors.Is(s.Err, download.ErrRefused) || errors.Is(s.Err, download.ErrKeyFile)
	isOffer := func(o download.Offer) bool { return o.Name == s.Name }
	switch {
	case needsKey && s.Feed.Source == seeds.Shadowserver:
		return "Enter a valid key and its secret.", node.Command("setup shadowserver")
	case needsKey && slices.ContainsFunc(download.Offers, isOffer):
		return "Enter a valid key.", node.Command("setup feed")
	case needsKey: // setup does not know this feed
		return "Save a valid key in " + s.Feed.KeyFile + ", and reload.", node.Reload()
	case errors.Is(s.Err, download.ErrSuspect):
		return "The old file stays in use.", node.Command("feeds update --force") + " && " + node.Reload()
	}
	return "FlowHound keeps trying. A reload tries at once.", node.Reload()
}
