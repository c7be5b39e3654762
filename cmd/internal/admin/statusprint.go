package admin

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/problem"
)

// The checklist has a column of labels, and fits into 80 columns.
const (
	labelWidth = 8
	textWidth  = 79 - labelWidth
)

var levelLabels = map[problem.Level]string{problem.Fault: "FAULT", problem.Setup: "SETUP", problem.Decision: "DECIDE"}

// printChecklist gives a command or a URL a line of its own, which it never breaks, so that it can be copied.
func printChecklist(w io.Writer, list problem.List, format cli.Format) error {
	if format == cli.JSON {
		return cli.PrintJSON(w, list)
	}
	var entries []string
	for _, p := range list.Problems {
		lines := append(fill(p.Title), fill(p.Text)...)
		switch {
		case p.Command != "":
			lines = append(lines, "  "+escape.Line(asCaller(p.Command)))
		case p.Page != "":
			lines = append(lines, "  "+escape.Line(list.Console+"/"+p.Page))
		}
		text := strings.Join(lines, "\n"+strings.Repeat(" ", labelWidth))
		entries = append(entries, fmt.Sprintf("%-*s%s\n", labelWidth, levelLabels[p.Level], text))
	}
	if len(entries) == 0 {
		entries = []string{"Nothing to do. The console is at " + escape.Line(list.Console) + "/\n"}
	}
	_, err := io.WriteString(w, strings.Join(entries, "\n"))
	return err
}

// asCaller words a command as the user has called this one: by its path in a checkout, and with sudo.
func asCaller(command string) string {
	program := os.Args[0]
	isByPath := strings.HasSuffix(program, "/flowhound") && program != "/usr/bin/flowhound" && !strings.Contains(program, " ")
	if rest, isOurs := strings.CutPrefix(command, "flowhound "); isOurs && isByPath {
		command = program + " " + rest
	}
	if strings.Contains(os.Getenv("SUDO_COMMAND"), "flowhound status") && os.Geteuid() == 0 {
		command = "sudo " + strings.ReplaceAll(command, " && ", " && sudo ")
	}
	return command
}

// fill breaks a text into lines. A word that is too long, such as a path, stays whole.
func fill(text string) (lines []string) {
	for _, word := range strings.Fields(text) {
		word = escape.Line(word)
		last := len(lines) - 1
		if last >= 0 && utf8.RuneCountInString(lines[last]+" "+word) <= textWidth {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}
