// Package report writes measured figures beside their targets, and where they were
// measured.
package report

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
)

// Row is a figure: what was measured, how much, how much is wanted, and whether
// that was met. The last two are empty for a figure without a target.
type Row struct{ What, Value, Target, Met string }

// AtLeast returns the row of a figure that should be no less than want.
func AtLeast(what string, got, want float64, format, unit string) Row {
	return Row{what, fmt.Sprintf(format, got) + unit, "≥ " + fmt.Sprintf(format, want) + unit, Met(got >= want)}
}

// AtMost returns the row of a figure that should be no more than want.
func AtMost(what string, got, want float64, format, unit string) Row {
	return Row{what, fmt.Sprintf(format, got) + unit, "≤ " + fmt.Sprintf(format, want) + unit, Met(got <= want)}
}

// Met says in a row whether its target was met.
func Met(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}

// Write writes a table of rows, and below it what else there is to say.
func Write(w io.Writer, rows []Row, last string) error {
	table := [][]string{{"what", "value", "target", "met"}}
	for _, r := range rows {
		table = append(table, []string{r.What, r.Value, r.Target, r.Met})
	}
	if err := Markdown(w, table); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", last)
	return err
}

// Machine is where figures were measured.
type Machine struct {
	CPU    string `json:"cpu"`
	Cores  int    `json:"cores"`
	System string `json:"system"`
	Go     string `json:"go"`
}

// ThisMachine returns the machine that this process runs on.
func ThisMachine() Machine {
	m := Machine{CPU: "unknown CPU", Cores: runtime.GOMAXPROCS(0), System: runtime.GOOS + "/" + runtime.GOARCH, Go: runtime.Version()}
	text, _ := os.ReadFile("/proc/cpuinfo")
	for line := range strings.Lines(string(text)) {
		if name, model, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) == "model name" {
			m.CPU = strings.TrimSpace(model)
			break
		}
	}
	return m
}

// String returns the machine in a few words.
func (m Machine) String() string {
	return fmt.Sprintf("%s, %d cores, %s, %s", m.CPU, m.Cores, m.System, m.Go)
}
