package console

import (
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
)

// feeds is what the page of the threat feeds says.
type feeds struct {
	api.Feeds
	Scoreboard api.Scoreboard
	Problem    string // why there is nothing to show, "" if there is
}

func newFeeds(s source) any {
	f := new(feeds)
	err := s.get("/api/v1/feeds", &f.Feeds)
	if err == nil {
		err = s.get("/api/v1/scoreboard", &f.Scoreboard)
	}
	if err != nil {
		f.Problem = err.Error()
	}
	return f
}

// Rows returns a row for each feed.
func (f *feeds) Rows() (rows []feedRow) {
	for _, x := range f.Feeds.Feeds {
		rows = append(rows, feedRow{x})
	}
	return rows
}

// Tallies returns the rows of the scoreboard that compare FlowHound with reports, none without reports.
func (f *feeds) Tallies() []roster.Tally {
	if !f.HasRows() {
		return nil
	}
	return f.Scoreboard.Rows
}

// Outcomes returns the rows of the scoreboard that count tickets.
func (f *feeds) Outcomes() (rows []outcomesRow) {
	for _, o := range f.Scoreboard.Tickets {
		rows = append(rows, outcomesRow{o})
	}
	return rows
}

type outcomesRow struct{ api.TicketOutcomes }

// Median returns the hours from the first notice to the end.
func (r outcomesRow) Median() string {
	if r.HoursToEnd == nil {
		return "–"
	}
	return finding.English.Sprintf("%.1f", *r.HoursToEnd)
}

// Unread returns the files of all inboxes that were not read.
func (f *feeds) Unread() (files []unreadFile) {
	for _, x := range f.Feeds.Feeds {
		if x.Rows == nil {
			continue
		}
		for _, file := range x.Rows.Unread {
			files = append(files, unreadFile{file, x.Name})
		}
	}
	return files
}

type unreadFile struct {
	wire.Unread
	Feed string
}

// When returns the time of the file, by which the operator finds one whose name is withheld.
func (f unreadFile) When() string { return f.Arrived.UTC().Format(time.DateTime) + " UTC" }

type feedRow struct{ api.Feed }

// Fine reports whether the feed needs no attention.
func (r feedRow) Fine() bool { return r.State == wire.FeedOK }

// InUse counts the entries by role.
func (r feedRow) InUse() string { return api.InUse(r.Feed.Feed) }

// Aside counts the other entries by reason.
func (r feedRow) Aside() string { return api.SetAside(r.Feed.Feed) }
