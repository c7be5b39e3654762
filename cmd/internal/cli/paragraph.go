package cli

import (
	"strings"
	"unicode/utf8"
)

// Paragraph breaks prose for a terminal of 80 columns, and indents all lines but the first. A longer
// word stays whole.
func Paragraph(text string, indent int) string {
	const width = 79
	var b strings.Builder
	column := 0
	for i, word := range strings.Split(text, " ") {
		length := utf8.RuneCountInString(word)
		if column > indent && column+1+length > width {
			b.WriteString("\n" + strings.Repeat(" ", indent))
			column = indent
		} else if i > 0 {
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += length
	}
	return b.String()
}
