package feed

import (
	"errors"
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/cells"
)

// errErrorPage occurs when a file is a server's error message. These often name the client, whose
// address would become the only entry.
var errErrorPage = errors.New("an error page, not a feed")

// errorPageEntries is the largest number of addresses on an error page in HTML: the client's, a
// proxy's and the server's. A message in text or JSON names only the client.
const errorPageEntries = 3

var (
	errorWords = regexp.MustCompile(`(?i)\b(error|denied|forbidden|unauthori[sz]ed|rate.?limit\w*|too many|exceeded|quota|throttled|` +
		`not (found|allowed|authori[sz]ed)|unavailable|maintenance|invalid (api.?|auth.?)?(key|token)|try again|slow down|your (ip|address)|has been (blocked|banned))\b`)
	errorMember = regexp.MustCompile(`(?i)"(errors?|error_\w+)"\s*:\s*("[^"]|\{\s*"|\[\s*["{]|true|[1-9])|"(success|ok)"\s*:\s*false|"status"\s*:\s*("(error|fail)|"?[45]\d\d)`)
	errorText   = regexp.MustCompile(`(?i)"(message|msg|detail|title)"\s*:\s*"([^"]*)"`)
	markup      = regexp.MustCompile(`(?i)^\s*<(!doctype|html|head|body|\?xml|title|h1|p|div|center|error)\b`)
)

// isErrorPage reports whether a file of no known structure is an error message, by its beginning and
// the number of its entries.
func isErrorPage(begin string, entries int) bool {
	switch {
	case entries > errorPageEntries:
		return false
	case markup.MatchString(begin):
		return true
	case entries > 1:
		return false
	case isJSON([]byte(begin)):
		text := errorText.FindStringSubmatch(begin)
		return errorMember.MatchString(begin) || begin[0] == '{' && text != nil && errorWords.MatchString(text[2])
	}
	for line := range strings.Lines(begin) {
		if isErrorLine(strings.TrimSpace(line), entries) {
			return true
		}
	}
	return false
}

// isErrorLine reports whether a line tells of an error. A remark on an entry may use the same words,
// and so may the comments of a list that has entries.
func isErrorLine(line string, entries int) bool {
	if !errorWords.MatchString(line) {
		return false
	}
	if strings.IndexByte(commentMarks+";", line[0]) >= 0 {
		return entries == 0
	}
	separator := cells.Separator(line)
	if separator == 0 {
		separator = ' '
	}
	row, _ := cells.Split(line, separator)
	for i, c := range row {
		_, why := value(c.Text)
		hasOwnCell := separator != ' ' || i == 0
		isColumnName := separator != ' ' && entries > 0 && isAddressName(c.Text)
		if why == fine && hasOwnCell || isColumnName {
			return false
		}
	}
	return true
}
