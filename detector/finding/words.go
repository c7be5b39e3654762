package finding

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/flowhound/flowhound/internal/flow"
)

// English writes 12,345 in sentences.
var English = message.NewPrinter(language.English)

// Looks is what a group looks like, in a few words that do not change with its numbers.
type Looks string

// What a group can look like.
const (
	Control  Looks = "the control traffic of a botnet"
	Botnet   Looks = "a botnet"
	Sharing  Looks = "file sharing"
	Guessing Looks = "guessing passwords"
	Ordinary Looks = "ordinary use"
	Unknown  Looks = "" // cannot tell
)

// looks returns what a group of a level looks like. A sign that agrees with the level may name it.
func (f *Facts) looks(l Level, signs []Sign) Looks {
	named := slices.IndexFunc(signs, func(s Sign) bool { return s.looks != Unknown && s.For == (l != Harmless) })
	switch {
	case l == Unclear:
		return Unknown
	case named >= 0:
		return signs[named].looks
	case l != Harmless:
		return Botnet
	case f.bulky() || f.Sharing > f.Ordinary:
		return Sharing
	}
	return Ordinary
}

// says ends the sentence about a group. It adds nothing where it would only repeat the level.
func (x Looks) says(l Level) string {
	switch {
	case x == Botnet:
		return ""
	case x == Unknown:
		return ": the cause is unclear"
	case x == Guessing: // only ever the look of a harmless group
		return ": this looks like a brute-force attack on the server"
	case l == Maybe:
		return ": this may be " + string(x)
	}
	return ": this looks like " + string(x)
}

// Size prints bytes with two digits that matter: 3.1 kB.
func Size(bytes uint64) string {
	n, unit := float64(bytes), 0
	for ; n >= 999.5; unit++ {
		n /= 1000
	}
	digits := 0
	if n < 9.95 && unit > 0 {
		digits = 1
	}
	return strconv.FormatFloat(n, 'f', digits, 64) + " " + []string{"B", "kB", "MB", "GB", "TB", "PB", "EB"}[unit]
}

// Plural prints a number of things: 1 host, 12 hosts.
func Plural(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return English.Sprintf("%d %ss", n, one)
}

// Part prints a share of something as a whole percentage, rounded down: nearly all is not
// all.
func Part(n, of int) string { return strconv.Itoa(100*n/max(1, of)) + " %" }

// Percent prints a share, rounded up so that it never claims too much.
func Percent(share float64) string {
	for _, step := range []float64{0.0001, 0.001, 0.01} {
		if share <= step {
			return strconv.FormatFloat(step*100, 'g', -1, 64) + " %"
		}
	}
	whole := int(share * 100)
	if float64(whole) < share*100 {
		whole++
	}
	return strconv.Itoa(whole) + " %"
}

// Every says how often something happens: "every 20 min ± 3 %".
func Every(seconds, jitter float64) string {
	return fmt.Sprintf("every %s ± %s", duration(seconds), Percent(jitter))
}

// duration prints seconds in the unit that suits them: 45 s, 20 min, 4.0 h.
func duration(seconds float64) string {
	switch d := time.Duration(seconds * float64(time.Second)); {
	case d < 2*time.Minute:
		return Short(seconds) + " s"
	case d < 2*time.Hour:
		return Short(seconds/60) + " min"
	default:
		return Short(seconds/3600) + " h"
	}
}

// Short prints a number with two digits that matter.
func Short(x float64) string {
	switch {
	case x >= 9.95: // rounds to 10
		return English.Sprintf("%.0f", x)
	case x >= 0.995:
		return strconv.FormatFloat(x, 'f', 1, 64)
	default:
		return strconv.FormatFloat(x, 'f', 2, 64)
	}
}

// Count prints a large number with three digits that matter: 8,048, but 1.25 million.
func Count(n uint64) string {
	switch {
	case n >= 999_500_000:
		return strconv.FormatFloat(float64(n)/1e9, 'f', 2, 64) + " billion"
	case n >= 1e6:
		return strconv.FormatFloat(float64(n)/1e6, 'g', 3, 64) + " million"
	}
	return English.Sprintf("%d", n)
}

// Lasting prints a span of time: 45 s, 20 min, 4.0 h.
func Lasting(d time.Duration) string { return duration(d.Seconds()) }

// IfSampled returns what follows a number of peers that was counted in flows of a rate.
func IfSampled(rate flow.Rate) string {
	if rate == 0 {
		return ""
	}
	return ", counting only sampled packets"
}
