// Package remark keeps the names of subscribers out of free text, such as a reason or a note. Such text
// is stored where only pseudonyms may be, and only the key holder can tell a name from another word.
package remark

import (
	"fmt"
	"strings"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/phrase"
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
	return check(t, text, func(p phrase.Phrase) bool { return !p.IsOrdinary() })
}

// CheckLabel is [Check] for a text that is itself a name, of an operator or a malware family. A subscriber
// may be called the same, so only what looks like an account is refused.
func CheckLabel(t *subscribers.Table, text string) error {
	return check(t, text, func(p phrase.Phrase) bool { return !p.IsOrdinary() && strings.ContainsAny(p.Text, "@0123456789") })
}

func check(t *subscribers.Table, text string, identifies func(phrase.Phrase) bool) error {
	if err := wire.CheckRemark(text); err != nil {
		return err
	}
	for _, p := range phrase.All(text) {
		if identifies(p) && isName(t, p.Text) {
			return &NameError{Word: p.Word()}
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
