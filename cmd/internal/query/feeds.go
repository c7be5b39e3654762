package query

import (
	"cmp"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
)

// PrintFeeds prints the state of the feeds of a running appliance.
func PrintFeeds(cmd *cobra.Command, c *Client, output cli.Format) error {
	return printAnswer(cmd, c, "/api/v1/feeds", output, func(answer *api.Feeds) cli.Listing {
		list := ListFeeds(answer, true)
		var board api.Scoreboard
		if c.Get(cmd.Context(), "/api/v1/scoreboard", &board) != nil {
			return list
		}
		tables := words.Outcomes(board.Tickets)
		if answer.HasRows() {
			tables = words.Scoreboard(board) + tables
		}
		list.Short.Outro = tables + list.Short.Outro
		return list
	})
}

// ListFeeds lists feeds as flowhound feeds prints them. Only a running appliance knows how many
// customers they convict.
func ListFeeds(answer *api.Feeds, running bool) cli.Listing {
	list := cli.Listing{Columns: []string{
		"feed", "collector", "role", "state", "c2", "infected", "shared", "no_role", "set_aside", "newest_entry", "customers", "problem", "rows",
	}}
	short := cli.Listing{Columns: []string{"feed", "state", "newest_entry", "customers", "entries"}, Sentences: true}
	isOtherCollector := false
	for _, f := range answer.Feeds {
		isOtherCollector = isOtherCollector || f.Collector != answer.Feeds[0].Collector
	}
	for _, f := range answer.Feeds {
		var customers any
		if running {
			customers = f.Customers
		}
		name := f.Name
		if isOtherCollector {
			name += " on " + f.Collector
		}
		list.Rows = append(list.Rows, []any{
			f.Name, f.Collector, string(f.Role), f.State, f.Entries.C2, f.Entries.Infected, f.Entries.Shared, f.Entries.None,
			api.SetAside(f.Feed), f.Newest, customers, f.Problem, f.SayRows(),
		})
		short.Rows = append(short.Rows, []any{name, f.State, cmp.Or(api.Age(f.Feed, time.Now()), "-"), customers, sayEntries(f)})
	}
	if answer.Warning != "" {
		short.Outro = fmt.Sprintln("\n" + cli.Wrap(answer.Warning, 0, 0))
	}
	list.Short = &short
	return list
}

// sayEntries says in a few lines what became of the entries of a feed.
func sayEntries(f api.Feed) string {
	text := cmp.Or(api.InUse(f.Feed), "none")
	if aside := api.SetAside(f.Feed); aside != "" {
		text += "\nset aside: " + aside
	}
	if f.Rows != nil {
		text += "\n" + f.SayRows()
		for _, file := range f.Rows.Unread {
			text += fmt.Sprintf("\nnot read: %s: %s (arrived %s UTC)", file.File, file.Problem, file.Arrived.UTC().Format(time.DateTime))
		}
		if more := f.Rows.BadFiles - len(f.Rows.Unread); more > 0 && len(f.Rows.Unread) > 0 {
			text += fmt.Sprintf("\nnot read: %d older ones, see the collector's log", more)
		}
	}
	if f.Problem != "" {
		text += "\n" + f.Problem
	}
	return text
}
