// Package remark keeps the names of subscribers out of free text, such as a reason or a note. Such text
// is stored where only pseudonyms may be, and only the key holder can tell a name from another word.
package remark

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
)

// NameError says that a text has the name of a subscriber. It does not repeat the name.
type NameError struct {
	Word int // at which the name begins, from 1
}

func (e *NameError) Error() string {
	return fmt.Sprintf("word %d is a subscriber's name: use a ticket number or a pseudonym instead", e.Word)
}

// Check returns the error of [wire.CheckRemark], or a [*NameError] if the text has a name that the table
// knows, in any spelling. It lets a name pass that reads as a word or a number of an ordinary sentence.
func Check(t *subscribers.Table, text string) error {
	return check(t, text, func(p phrase) bool { return !p.isOrdinary() })
}

// CheckLabel is [Check] for a text that is itself a name, of an operator or a malware family. A subscriber
// may be called the same, so only what looks like an account is refused.
func CheckLabel(t *subscribers.Table, text string) error {
	return check(t, text, func(p phrase) bool { return !p.isOrdinary() && strings.ContainsAny(p.text, "@0123456789") })
}

func check(t *subscribers.Table, text string, identifies func(phrase) bool) error {
	if err := wire.CheckRemark(text); err != nil {
		return err
	}
	for _, p := range phrasesOf(text) {
		if identifies(p) && isName(t, p.text) {
			return &NameError{Word: p.word()}
		}
	}
	return nil
}

// isName reports whether a text names one line. A login that many lines share identifies nobody.
func isName(t *subscribers.Table, text string) bool {
	isKnown := func(name string) bool {
		subscriber := t.Subscriber(name)
		return t.Name(subscriber) != "" && !t.IsSharedLogin(subscriber)
	}
	singleSpaced := strings.Join(strings.Fields(text), " ")
	return isKnown(text) || singleSpaced != text && isKnown(singleSpaced)
}

// phrase is a part of a text, with what stands around it.
type phrase struct{ before, text, after string }

// token matches a run of letters and digits, or one other character that is no space.
var token = regexp.MustCompile(`[\pL\pM\pN]+|\S`)

// phrasesOf returns each run of tokens, for a name may have spaces and punctuation, and stand within both.
// A remark has at most 20,100 of them.
func phrasesOf(text string) (phrases []phrase) {
	tokens := token.FindAllStringIndex(text, -1)
	for i, first := range tokens {
		for _, last := range tokens[i:] {
			from, to := first[0], last[1]
			phrases = append(phrases, phrase{text[:from], text[from:to], text[to:]})
		}
	}
	return phrases
}

// word returns the number of the word in which the phrase begins, from 1.
func (p phrase) word() int { return len(strings.Fields(p.before + "x")) }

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

// isOrdinary reports whether a reader would not take the phrase for a subscriber's name.
func (p phrase) isOrdinary() bool {
	isNumber := strings.Trim(p.text, "0123456789") == ""
	if !isNumber {
		return utf8.RuneCountInString(p.text) < leastLetters || slices.Contains(ordinaryWords, strings.ToLower(p.text))
	}
	isPart := digitsBefore.MatchString(p.before) || digitsAfter.MatchString(p.after)
	return len(p.text) < leastDigits || isPart || reference.MatchString(p.before)
}
