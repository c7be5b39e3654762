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

// dialable matches a telephone number that has few digits, because it is short or spelled in letters.
var dialable = []*regexp.Regexp{
	// A trunk or international prefix: 0800-FLOWERS.
	regexp.MustCompile(`(^|\D)00?[1-9]\d\d` + spelledNumber),
	// A North American free or premium prefix: 1-800-FLOWERS, 888-FIX-MY-PC. An AX1800 is a router.
	regexp.MustCompile(`(^1?|(^|[-_! ])1[-_! ]|[-_!]1)` + servicePrefix + spelledNumber),
	// A request to use a short code: Call-118118, Text-STOP-to-80080.
	regexp.MustCompile(`(?i)(^|[-_! ])(call|dial|tel|text|txt|sms|hotline|helpline)([-_! ].*)?\d{3}`),
}

const (
	servicePrefix = `(800|833|844|855|866|877|888|900)`
	spelledNumber = `([-_! ]?[A-Za-z0-9]){5}`
)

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
	for _, number := range dialable {
		if number.MatchString(text) {
			return false
		}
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
