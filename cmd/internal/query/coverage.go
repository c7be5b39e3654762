package query

import (
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
)

// withCoverage adds a column to the list of all exporters, if the coverage of any is measured. It is
// the last one in CSV, whose columns keep their places. People get it before the long problem.
func withCoverage(list cli.Listing, all []heardExporter) cli.Listing {
	measured := func(e heardExporter) bool { return e.Coverage != nil }
	if !slices.ContainsFunc(all, measured) {
		return list
	}
	problem := len(list.Columns) - 1
	short := cli.Listing{Intro: list.Intro, Outro: list.Outro}
	short.Columns = slices.Insert(slices.Clone(list.Columns), problem, "coverage")
	list.Columns = append(list.Columns, "coverage")
	for i, e := range all {
		var share, percent any
		if measured(e) {
			share = *e.Coverage
			percent = words.Percent(*e.Coverage) + " %"
		}
		short.Rows = append(short.Rows, slices.Insert(slices.Clone(list.Rows[i]), problem, percent))
		list.Rows[i] = append(list.Rows[i], share)
	}
	list.Short = &short
	return list
}
