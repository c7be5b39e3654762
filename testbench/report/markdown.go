package report

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// Markdown writes tables in Markdown, which people read as well, with an empty line between
// two. The first line of a table has the names of its columns.
func Markdown(w io.Writer, tables ...[][]string) error {
	for i, table := range tables {
		text := markdown(table)
		if i > 0 {
			text = "\n" + text
		}
		if _, err := io.WriteString(w, text); err != nil {
			return fmt.Errorf("write table: %w", err)
		}
	}
	return nil
}

func markdown(table [][]string) string {
	widths := make([]int, len(table[0]))
	for _, cells := range table {
		for i, text := range cells {
			widths[i] = max(widths[i], utf8.RuneCountInString(text))
		}
	}
	var b strings.Builder
	write := func(cells []string, fill string) {
		for i, text := range cells {
			b.WriteString("| " + text + strings.Repeat(fill, widths[i]-utf8.RuneCountInString(text)) + " ")
		}
		b.WriteString("|\n")
	}
	write(table[0], " ")
	write(make([]string, len(widths)), "-")
	for _, cells := range table[1:] {
		write(cells, " ")
	}
	return b.String()
}
