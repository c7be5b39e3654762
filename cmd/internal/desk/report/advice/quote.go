package advice

import (
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/internal/reportfile"
)

// Limits of a text that is quoted from a report. A bot may have chosen it, and the provider signs the mail.
const (
	maxQuoted     = 48 // bytes
	maxDigits     = 6  // more could be a telephone number
	maxModelWords = 4  // vendor, model and type
	maxNameWords  = 1  // a host name
)

// plainWord has no character that makes a link, markup or a placeholder. A dot is enough for a mail
// client to link a domain. The exclamation mark is that of FRITZ!Box.
var plainWord = regexp.MustCompile(`^[A-Za-z0-9]+([-_!][A-Za-z0-9]+)*$`)

// quote returns the sentences that name a reported device. No other outside text reaches a subscriber.
func (f *file) quote(r reportfile.Details) (sentences []string) {
	if isPlain(r.Device, maxModelWords) {
		sentences = append(sentences, fill(f.ReportedModel, "{model}", r.Device))
	}
	if isPlain(r.DeviceName, maxNameWords) {
		sentences = append(sentences, fill(f.ReportedName, "{name}", r.DeviceName))
	}
	return sentences
}

// isPlain reports whether a text is plausible as the name of a device.
func isPlain(text string, maxWords int) bool {
	if len(text) > maxQuoted {
		return false
	}
	words := strings.Split(text, " ")
	for _, word := range words {
		if !plainWord.MatchString(word) {
			return false
		}
	}
	digits := countDigits(text)
	isNumber := digits == len(text)
	return len(words) <= maxWords && digits <= maxDigits && !isNumber
}

func countDigits(text string) (n int) {
	for _, r := range text {
		if '0' <= r && r <= '9' {
			n++
		}
	}
	return n
}
