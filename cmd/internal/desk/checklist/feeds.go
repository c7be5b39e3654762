package checklist

import (
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/problem"
)

const feedsTopic = "feeds"

func (l *list) checkFeeds() {
	for _, f := range l.Feeds {
		isOwn := l.Collector != nil && f.Collector == l.Collector.Name
		switch {
		case f.State == wire.FeedOK:
		case !isOwn:
			f.Name += " of the collector " + f.Collector
			l.checkFeed(f, "")
		case l.explainsFeed(f.Name):
		case f.Downloaded:
			l.checkDownloaded(f)
		default:
			l.checkFeed(f, l.Node.Reload())
		}
	}
}

// explainsFeed reports whether a feed's file or download has an entry already.
func (l *list) explainsFeed(name string) bool {
	isItsFile := func(f File) bool {
		isOfFeed := f.Key == "collector.feeds."+name || f.Key == "collector.seeds."+name
		return isOfFeed && (f.Err != nil || f.NeedsReload)
	}
	isItsDownload := func(p problem.Problem) bool {
		return p.Topic == feedsTopic && strings.Contains(p.Text, "feed "+name+" ")
	}
	return slices.ContainsFunc(l.Files, isItsFile) || slices.ContainsFunc(l.Parts, isItsDownload)
}

func (l *list) checkDownloaded(f api.Feed) {
	hasNeverCome := strings.HasSuffix(f.Problem, seeds.ErrNotDownloaded.Error())
	switch {
	case l.Settings.Downloads && hasNeverCome:
		l.setup(feedsTopic, entry{title: "Wait for the feed " + f.Name, text: "Its first download is not in force yet.", page: "feeds"})
	case l.Settings.Downloads:
		l.checkFeed(f, l.Node.Command("setup feed"))
	case hasNeverCome:
		l.setup(feedsTopic, entry{
			title: "Download the feed " + f.Name, command: l.downloadCommand(),
			text: "Nothing has downloaded it. Add feeds to the key services and reload, or run the downloads separately.",
		})
	default:
		l.checkFeed(f, l.downloadCommand())
	}
}

func (l *list) downloadCommand() string {
	if l.Node.Unit != "" {
		return "systemctl enable --now flowhound-feeds.timer && systemctl start flowhound-feeds"
	}
	return l.Node.Command("feeds update") + " && " + l.Node.Reload()
}

func (l *list) checkFeed(f api.Feed, command string) {
	e := entry{title: "Repair the feed " + f.Name, command: command, page: "feeds"}
	switch {
	case f.State == wire.FeedUnreadable:
		e.text = "It cannot be read, and keeps its previous entries: " + f.Problem + "."
	case f.Role == wire.Infected: // a clean network gets no reports
		return
	case f.State == wire.FeedStale:
		e.text = "It is stale: its newest entry came " + api.Age(f.Feed, l.Now) + ". Update it, or replace it with a living feed."
	default:
		e.text = "It is empty. Check its file, or remove the feed."
	}
	l.fault(feedsTopic, e)
}

func (l *list) checkUnreadReports() {
	for _, f := range l.Feeds {
		if f.Rows == nil || len(f.Rows.Unread) == 0 {
			continue
		}
		newest := f.Rows.Unread[0]
		l.decide(feedsTopic, entry{
			title: "Handle " + finding.Plural(f.Rows.BadFiles, "unread file") + " of the feed " + f.Name, page: "feeds#unread",
			text: newest.File + " was not read: " + newest.Problem + ". Handle each such report yourself, and then delete it.",
		})
	}
}
