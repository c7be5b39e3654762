package app

import (
	"slices"

	"github.com/flowhound/flowhound/internal/problem"
)

// partProblems returns what only the parts of this process know. It is called for each request, on
// every role, also before they start. The checklist itself reports what /api/v1/tickets and
// /api/v1/feeds show, and missing outputs and prefixes.
//
// A problem of the topic "notices" explains why the sender does not run. One of the topic "feeds" that
// has "feed NAME " in its text explains why that feed is missing or stale.
func (a *App) partProblems() []problem.Problem {
	return slices.Concat(
		a.downloadProblems(),
		a.senderProblems(),
	)
}
