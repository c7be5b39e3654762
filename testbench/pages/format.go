package pages

import (
	"fmt"
	"math"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/testbench/lists"
)

// grid is a table, whose first row has the names of the columns.
type grid [][]string

func (g *grid) add(cells ...string) { *g = append(*g, cells) }

// String returns the table in Markdown. The cells are not padded, so a new figure changes only its own line.
func (g grid) String() string {
	var lines []string
	for i, cells := range g {
		lines = append(lines, "| "+strings.Join(cells, " | ")+" |")
		if i == 0 {
			lines = append(lines, strings.Repeat("|---", len(cells))+"|")
		}
	}
	return strings.Join(lines, "\n")
}

func code(name string) string { return "`" + name + "`" }

// number returns a count with a comma between its thousands.
func number(n int) string { return finding.English.Sprintf("%d", n) }

func outOf(some, all int) string { return number(some) + " of " + number(all) }

// onLists returns the hosts on the infected list, and in brackets those on the watch list.
func onLists(c lists.Count) string {
	if c.Watch == 0 {
		return number(c.Infected)
	}
	return fmt.Sprintf("%s (%s)", number(c.Infected), number(c.Watch))
}

// sum adds up counts.
func sum(counts ...lists.Count) (total lists.Count) {
	for _, c := range counts {
		total.Hosts += c.Hosts
		total.Infected += c.Infected
		total.Watch += c.Watch
	}
	return total
}

// slack keeps an error of floating point from being rounded down to a whole step.
const slack = 1e-9

// percent rounds a share down to a tenth of a percent, so that 100 % means all.
func percent(share float64) string { return fmt.Sprintf("%g %%", math.Floor(1000*share+slack)/10) }

// wholePercent rounds a share down to a percent.
func wholePercent(share float64) int { return int(100*share + slack) }

func millions(n float64) string { return fmt.Sprintf("%.2f M", n/1e6) }

func megabytes(bytes uint64) string { return number(int(math.Round(float64(bytes)/1e6))) + " MB" }

func seconds(s float64) string { return fmt.Sprintf("%.1f s", s) }

// twoDigits returns a share as a percentage with two significant digits.
func twoDigits(share float64) string {
	decimals := 1 - int(math.Floor(math.Log10(100*share)))
	return fmt.Sprintf("%.*f %%", max(0, decimals), 100*share)
}
