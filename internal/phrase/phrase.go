// Package phrase finds the parts of a short text that may be the name of a subscriber.
package phrase

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Phrase is a part of a text, with what stands around it.
type Phrase struct{ before, Text, after string }

// token matches a run of letters and digits, or one other character that is no space.
var token = regexp.MustCompile(`[\pL\pM\pN]+|\S`)

// All returns each run of tokens, for a name may have spaces and punctuation, and stand within both.
// A remark has at most 20,100 of them.
func All(text string) (phrases []Phrase) {
	tokens := token.FindAllStringIndex(text, -1)
	for i, first := range tokens {
		for _, last := range tokens[i:] {
			from, to := first[0], last[1]
			phrases = append(phrases, Phrase{text[:from], text[from:to], text[to:]})
		}
	}
	return phrases
}

// Word returns the number of the word in which the phrase begins, from 1.
func (p Phrase) Word() int { return len(strings.Fields(p.before + "x")) }

const (
	leastLetters = 3 // shorter names are words of every language
	leastDigits  = 4 // shorter numbers count days and hosts
)

// ordinaryWords are words of a desk's remarks that are also given to test and service accounts.
var ordinaryWords = strings.Fields(`
	abuse admin and audit backup bot call camera case customer default dns false firewall for guest has host
	lab line mail monitor monitoring nas new not office port proxy relay router scan scanner security server
	spam subscriber support test the ticket unknown user vpn web`)

var (
	// reference ends with a word that says what the next number is.
	reference = regexp.MustCompile(`(?i)\b(ticket|case|port|tcp|udp)[ #:/-]*$`)
	// A number with one of these beside it is a part of a date, a time or a ticket's number.
	digitsBefore = regexp.MustCompile(`\d[-/:.]$`)
	digitsAfter  = regexp.MustCompile(`^[-/:.]\d`)
)

// IsOrdinary reports whether a reader would not take the phrase for a subscriber's name.
func (p Phrase) IsOrdinary() bool {
	isNumber := strings.Trim(p.Text, "0123456789") == ""
	if !isNumber {
		return utf8.RuneCountInString(p.Text) < leastLetters || slices.Contains(ordinaryWords, strings.ToLower(p.Text))
	}
	isPart := digitsBefore.MatchString(p.before) || digitsAfter.MatchString(p.after)
	return len(p.Text) < leastDigits || isPart || reference.MatchString(p.before)
}
