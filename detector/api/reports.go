package api

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
)

// Scoreboard is the answer of /api/v1/scoreboard: what FlowHound has found, against outside reports.
type Scoreboard struct {
	End  time.Time      `json:"end,omitzero"` // of both periods
	Rows []roster.Tally `json:"rows"`
	// Tickets has the same periods. Only a node on which flowhound report runs has it.
	Tickets []TicketOutcomes `json:"tickets,omitempty"`
}

// NewScoreboard returns the scoreboard of the periods that end at a time.
func NewScoreboard(board roster.Board, end roster.Time) Scoreboard {
	return Scoreboard{End: end.UTC(), Rows: board.Tallies(end)}
}

func (a *API) getScoreboard(w http.ResponseWriter, _ *http.Request) error {
	history := &a.detector.Cases().Roster
	return writeJSON(w, NewScoreboard(history.Board, history.At))
}

// AddRows gives the feeds their rows, from the reports of each collector.
func (f Feeds) AddRows(collectors map[string]wire.Reported) {
	for i := range f.Feeds {
		x := &f.Feeds[i]
		for _, rows := range collectors[x.Collector].Feeds {
			if rows.Feed == x.Name {
				x.Rows = &rows
			}
		}
	}
}

// HasRows reports whether any feed has rows of reports.
func (f Feeds) HasRows() bool {
	return slices.ContainsFunc(f.Feeds, func(x Feed) bool { return x.Rows != nil })
}

// SayRows is [SayRows] for a feed, "" if it has none.
func (f Feed) SayRows() string {
	if f.Rows == nil {
		return ""
	}
	return SayRows(*f.Rows)
}

// Outcome counts the rows of a feed that ended in one way.
type Outcome struct {
	Name  string // as the field of [wire.Rows]
	Type  string // of skipped rows
	Rows  int
	words string
}

// Outcomes returns all counts of rows.
func Outcomes(r wire.Rows) []Outcome {
	all := []Outcome{
		{Name: "named", Rows: r.Named, words: "named"},
		{Name: "not_customer", Rows: r.NotCustomer, words: "not a customer"},
		{Name: "no_holder", Rows: r.NoHolder, words: "with no known subscriber"},
		{Name: "too_old", Rows: r.TooOld, words: "too old"},
		{Name: "repeated", Rows: r.Repeated, words: "repeated"},
		{Name: "invalid", Rows: r.Invalid, words: "invalid"},
		{Name: "no_room", Rows: r.NoRoom, words: "beyond the limit"},
	}
	for _, name := range slices.Sorted(maps.Keys(r.Skipped)) {
		all = append(all, Outcome{"skipped", name, r.Skipped[name], saySkipped(name)})
	}
	return all
}

// saySkipped says why the rows of a type were skipped.
func saySkipped(rowType string) string {
	switch rowType {
	case "exempt":
		return "skipped (the address is exempt)"
	case wire.OwnNotice:
		return "skipped (FlowHound wrote it)"
	case "other":
		return "skipped (the report type is not known to show an infection)"
	}
	return "skipped (the report type " + rowType + " shows no infection)"
}

// SayRows says what became of the rows of a feed: "7 rows in 2 files: 5 named, 2 too old".
func SayRows(r wire.Rows) string {
	var parts []string
	total := 0
	for _, o := range Outcomes(r) {
		if o.Type == wire.OrdinaryMail { // a mail is no row
			continue
		}
		total += o.Rows
		if o.Rows > 0 {
			parts = append(parts, finding.English.Sprintf("%d %s", o.Rows, o.words))
		}
	}
	text := finding.Plural(total, "row") + " in " + finding.Plural(r.Files, "file")
	if total > 0 {
		text += ": " + strings.Join(parts, ", ")
	}
	if n := r.Skipped[wire.OrdinaryMail]; n > 0 {
		text += "; " + finding.Plural(n, "ordinary mail")
	}
	if r.BadFiles > 0 {
		text += "; " + finding.Plural(r.BadFiles, "file") + " not read"
	}
	return text
}
