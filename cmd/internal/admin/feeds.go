package admin

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/download"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// NewFeedsCommand returns flowhound feeds.
func NewFeedsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "feeds",
		Short: "show the state of the threat feeds, or update them",
		Long: `Shows each threat feed of a running appliance: its ENTRIES by role, those that are set aside
and why, the age of its NEWEST_ENTRY, and the CUSTOMERS that it puts on the infected list.
Entries that are set aside put nobody on that list. STATE is one of:

  ok          the feed is in use
  empty       it has no entries
  stale       it has had no new entry, or an inbox no new file, for 7 days
  unreadable  its file is invalid or not downloaded yet, so it keeps its previous entries

For a feed of abuse reports, it counts the rows by outcome, and ends with the scoreboard: the
infected customers that only the reports have, those that only FlowHound found, and both.
Where flowhound report runs, it also counts the tickets that were opened, and how they ended.

With --config, it reads the files of a configuration instead of asking an appliance.`,
		Example: "  flowhound feeds\n  flowhound feeds --output json",
		Args:    cobra.NoArgs,
	}
	ask := query.AddServerFlag(cmd)
	file := cmd.Flags().StringP("config", "c", "", "read the feeds of this configuration `file`")
	output := cli.AddOutputFlag(cmd, cli.CSV)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *file == "" {
			return query.PrintFeeds(cmd, ask(), *output)
		}
		cfg, err := app.LoadConfig(*file, nil)
		if err != nil {
			return err
		}
		return CheckFeeds(cmd, cfg, *output)
	}
	cmd.AddCommand(newUpdateCommand())
	return cmd
}

// CheckFeeds reads the feeds of a collector and prints their states. The error names the files that
// cannot be read, except those that the appliance downloads itself.
func CheckFeeds(cmd *cobra.Command, cfg app.Config, output cli.Format) error {
	loaded := loadFeeds(cmd, cfg)
	var unread error
	for _, state := range loaded.States {
		mendsItself := state.Downloaded && cfg.Runs(app.FeedsService)
		if !mendsItself {
			unread = errors.Join(unread, loaded.ErrOf(state.Name))
		}
	}
	answer := api.NewFeeds(map[string][]wire.Feed{cfg.Collector.Name: loaded.States}, new(score.Lists), time.Now())
	if output == cli.JSON {
		return cmp.Or(cli.PrintJSON(cmd.OutOrStdout(), answer), unread)
	}
	return cmp.Or(query.ListFeeds(&answer, false).Print(cmd.OutOrStdout(), output), unread)
}

func loadFeeds(cmd *cobra.Command, cfg app.Config) seeds.Loaded {
	warn := func(warning error) { fmt.Fprintln(cmd.ErrOrStderr(), "warning:", warning) }
	return cfg.Collector.LoadFeeds(time.Now(), seeds.Loaded{}, warn)
}

func newUpdateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "update",
		Short: "download the feeds that have a url or a source",
		Long: `Downloads each feed in collector.feeds that has a url, and replaces the file at its path
atomically. The old file stays if the download fails, is an error page, looks cut off, or
has lost half of the entries. The other feeds are still updated, and the exit status is 1.
A list that was never downloaded gets an empty file, unless the appliance downloads it.
A feed with "source: shadowserver" gets the reports of the last week that its folder lacks.

A running collector reads the files at its next reload. With "services: [feeds]", it
downloads them itself every hour. Otherwise flowhound-feeds.timer runs this command.`,
		Example: "  flowhound feeds update --config /etc/flowhound/flowhound.yaml && systemctl reload flowhound",
		Args:    cobra.NoArgs,
	}
	load := addStateFlags(cmd)
	var u download.Updater
	cmd.Flags().DurationVar(&u.Timeout, "timeout", download.DefaultTimeout, "`time` limit for each download")
	cmd.Flags().BoolVar(&u.Force, "force", false, "accept a download that looks cut off or has lost half of the entries")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if u.Timeout <= 0 {
			return fmt.Errorf("--timeout %v: want more than 0", u.Timeout)
		}
		cfg, err := load(nil)
		if err != nil {
			return err
		}
		u.StateDir = cfg.StateDir
		return updateAll(cmd, u, cfg)
	}
	return cmd
}

func updateAll(cmd *cobra.Command, u download.Updater, cfg app.Config) (failed error) {
	feeds := maps.Clone(cfg.Collector.Feeds)
	maps.DeleteFunc(feeds, func(_ string, f seeds.Feed) bool { return !f.IsDownloaded() })
	if len(feeds) == 0 {
		return errors.New("collector.feeds: no feed has a url or a source")
	}
	updated := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(feeds)) {
		switch err := u.Update(cmd.Context(), feeds[name]); {
		case err == nil:
			updated[name] = true
		case feeds[name].Source != "":
			failed = errors.Join(failed, fmt.Errorf("feed %s lacks reports: %w", name, err))
		default:
			failed = errors.Join(failed, fmt.Errorf("feed %s not updated, the old file stays: %w", name, err), ensureFeed(cfg, feeds[name].Path))
		}
	}
	for _, state := range loadFeeds(cmd, cfg).States {
		if updated[state.Name] {
			fmt.Fprintln(cmd.OutOrStdout(), sayUpdated(state))
		}
	}
	return failed
}

// sayUpdated says what a feed has after its download.
func sayUpdated(f wire.Feed) string {
	n := f.Entries
	text := finding.English.Sprintf("%s: %d c2, %d infected, %d without a role", f.Name, n.C2, n.Infected, n.None)
	if f.Role == wire.Shared {
		text = finding.English.Sprintf("%s: %d shared", f.Name, n.Shared)
	}
	if aside := api.SetAside(f); aside != "" {
		text += "; set aside: " + aside
	}
	if now := time.Now(); f.State(now) == wire.FeedStale {
		text += "; stale: the newest entry is from " + api.Age(f, now)
	}
	return text
}

// ensureFeed writes an empty list unless there is a file, so that the configuration passes its check.
// An appliance that downloads needs none, and after a restore it would take the entries as withdrawn.
func ensureFeed(cfg app.Config, path string) error {
	if cfg.Runs(app.FeedsService) {
		return nil
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = f.WriteString("# not downloaded yet\n")
	return errors.Join(err, f.Chmod(0o644), f.Close())
}
