package compare

import (
	"fmt"
	"io"
	"net/netip"
	"strings"
)

// Change says what a difference means for an operator.
type Change string

// The changes.
const (
	Better   Change = "better"
	Neutral  Change = "neither better nor worse"
	Accepted Change = "worse, but accepted"
	Lost     Change = "worse, bot lost"
	Accused  Change = "worse, benign host accused"
)

// Difference is a host of which the builds say different things in one export.
type Difference struct {
	Network string     `json:"network"`
	Export  string     `json:"export"`
	Host    string     `json:"host"`
	Address netip.Addr `json:"address"` // in the flows that the builds read
	IsBot   bool       `json:"bot"`
	Old     Result     `json:"old"`
	New     Result     `json:"new"`
	Change  Change     `json:"change"`
}

// String returns the line of the report, by which [ReadAccepted] also knows the difference.
func (d Difference) String() string {
	class := "benign"
	if d.IsBot {
		class = "bot"
	}
	return fmt.Sprintf("%s: %s %s [%s]: %s -> %s", d.Network, class, d.Host, d.Export, d.Old, d.New)
}

func (d Difference) judge() Change {
	before, after := d.Old.Level, d.New.Level
	switch {
	case before == after: // only the kinds of findings differ
		return Neutral
	case d.IsBot && after < before:
		return Lost
	case d.IsBot:
		return Better
	case max(before, after) == Watched: // the watch list accuses nobody, and reflectors belong there
		return Neutral
	case after > before:
		return Accused
	}
	return Better
}

func (d Difference) isWorse() bool { return d.Change == Lost || d.Change == Accused }

// Report has the differences between two builds.
type Report struct {
	Networks    int          `json:"networks"` // that were compared
	Differences []Difference `json:"differences,omitempty"`
	Skipped     []string     `json:"skipped,omitempty"` // what was not compared, and why
}

// Add adds the differences of one network. accepted has the lines of those that may be worse.
func (r *Report) Add(differences []Difference, accepted map[string]bool) {
	r.Networks++
	for _, d := range differences {
		if d.isWorse() && accepted[d.String()] {
			d.Change = Accepted
		}
		r.Differences = append(r.Differences, d)
	}
}

// Worse counts the differences that are worse and not accepted.
func (r *Report) Worse() (n int) {
	for _, d := range r.Differences {
		if d.isWorse() {
			n++
		}
	}
	return n
}

// WriteTable writes a line for each difference. The worst come last, where they stay on the screen.
func (r *Report) WriteTable(w io.Writer) error {
	byChange := map[Change][]Difference{}
	for _, d := range r.Differences {
		byChange[d.Change] = append(byChange[d.Change], d)
	}
	var text strings.Builder
	for _, change := range []Change{Better, Neutral, Accepted, Lost, Accused} {
		if section := byChange[change]; len(section) > 0 {
			fmt.Fprintf(&text, "== %s: %d\n%s\n", change, len(section), lines(section))
		}
	}
	for _, why := range r.Skipped {
		fmt.Fprintln(&text, "skipped:", why)
	}
	fmt.Fprintf(&text, "networks: %d, differences: %d, worse: %d\n", r.Networks, len(r.Differences), r.Worse())
	_, err := io.WriteString(w, text.String())
	return err
}
