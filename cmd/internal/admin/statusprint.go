package admin

import (
	"fmt"
	"io"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/problem"
)

// margin is the column of the labels.
const margin = "        "

var levelLabels = map[problem.Level]string{problem.Fault: "FAULT", problem.Setup: "SETUP", problem.Decision: "DECIDE"}

// printChecklist gives a command or a URL a line of its own, which it never breaks, so that it can be copied.
func printChecklist(w io.Writer, list problem.List, format cli.Format) error {
	if format == cli.JSON {
		return cli.PrintJSON(w, list)
	}
	var entries []string
	for _, p := range list.Problems {
		lines := []string{fmt.Sprintf("%-*s%s", len(margin), levelLabels[p.Level], escape.Line(p.Title))}
		if p.Text != "" {
			text := escape.Line(strings.Join(strings.Fields(p.Text), " "))
			lines = append(lines, cli.Paragraph(margin+text, len(margin)))
		}
		switch {
		case p.Command != "":
			lines = append(lines, margin+"  "+escape.Line(cli.AsCaller(p.Command)))
		case p.Page != "":
			lines = append(lines, margin+"  "+escape.Line(list.Console+"/"+p.Page))
		}
		entries = append(entries, strings.Join(lines, "\n")+"\n")
	}
	if len(entries) == 0 {
		entries = []string{"Nothing to do. The console is at " + escape.Line(list.Console) + "/\n"}
	}
	_, err := io.WriteString(w, strings.Join(entries, "\n"))
	return err
}
