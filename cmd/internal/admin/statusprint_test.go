package admin

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/problem"
)

func TestChecklistFitsATerminal(t *testing.T) {
	command := "chmod 600" + strings.Repeat(" /a/long/path", 9)
	list := problem.List{Console: "https://fh.example:8470", Problems: []problem.Problem{
		{Level: problem.Fault, Title: "Protect", Text: strings.Repeat("fifteen-letters ", 5), Command: command},
		{Level: problem.Decision, Title: "Review\x1b", Page: "tickets"},
	}}
	want := `FAULT   Protect
        fifteen-letters fifteen-letters fifteen-letters fifteen-letters
        fifteen-letters
          ` + command + `

DECIDE  Review\x1b
          https://fh.example:8470/tickets
`
	var got strings.Builder
	if err := printChecklist(&got, list, cli.Table); err != nil || got.String() != want {
		t.Errorf("got %v and\n%s\nwant\n%s", err, &got, want)
	}
}
