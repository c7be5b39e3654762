package abuse

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

// A reporter takes a report back by sending its rows again, and only the words around them say so. Those words accuse
// nobody, but they can spare somebody.

var errRetracted = errors.New("its name, a comment or its mail speaks of false positives, a retraction or a test: if its rows are true, save only them as a file")

var (
	retraction = regexp.MustCompile(`(?i)false[ -]?(?:positive|alarm)|\bretract|\bwithdraw(?:n|al)\b|\bwe (?:\pL+ )?withdraw|\bdisregard|\bplease ignore\b|` +
		`\b(?:sent|reported|listed|included) (?:\pL+ ){0,2}(?:in error|by mistake)|\b(?:wrongly|mistakenly|erroneously) (?:sent|reported|listed)|` +
		`\b(?:not|no longer) (?:infected|compromised)|\bis (?:only |just )?(?:a test|an exercise|a drill)\b|` +
		`\b(?:allow|white)[ -]?list (?:our|these|the following) (?:\pL+ )?(?:scanner|probe|sensor|host|IP)|` +
		`\bfound (?:to be )?clean\b|(?-i:EXERCISE)|\bcyber[ -]?exercise|\bfictitious|` +
		`nicht (?:mehr )?infiziert|\bpas infect|\bn[oã]o? est\pL+ infectad|\bnon \pL+ infett|\bniet (?:besmet|geïnfecteerd)|` +
		`fehlalarm|falschmeldung|entwarnung|\bwiderrufen\b|irrtümlich|faux positif|fals[oi]s? positiv|vals[e -]*positie|fałszyw\pL+ alarm`)
	// hedge finds the words of a standing note, such as "if this is a false positive, tell us".
	hedge = regexp.MustCompile(`(?i)\b(?:if|unless|should|may|might|can|cannot|could|case|possib\pL+|likely|some|sometimes|occasional\pL*|rare\pL*|few|low|rate|avoid|reduce|without|` +
		`believe|think|questions|suspect|report (?:any|a|false|them|it)|(?:no|not an?|any) false|` +
		`falls|wenn|sollten?|kann|können|si|se|caso|puede\pL*|pode\pL*|peu(?:ven)?t|als|indien|jeśli|jeżeli)\b|\?`)
)

// takeBack reports whether the remarks, or the outer ones, say that the rows are no accusation.
func (r *remarks) takeBack() bool {
	if r == nil {
		return false
	}
	if r.isRetraction == nil {
		r.isRetraction = new(r.outer.takeBack() || slices.ContainsFunc(r.sentences(), isRetraction))
	}
	return *r.isRetraction
}

// sentences returns those of the first pages. The rest is a log.
func (r *remarks) sentences() (all []string) {
	left := 32 << 10
	for _, x := range r.lines {
		text := x.text[:min(len(x.text), left)]
		all = append(all, sentenceEnd.Split(strings.Join(strings.Fields(text), " "), -1)...)
		if left -= len(text); left == 0 {
			break
		}
	}
	return all
}

func isRetraction(sentence string) bool {
	return retraction.MatchString(sentence) && !hedge.MatchString(sentence)
}

// hasRetractingNote reports whether a note in the record itself takes it back.
func (r Record) hasRetractingNote() bool {
	return slices.ContainsFunc(r, func(f Field) bool { return slices.Contains(noteNames, f.Key) && isRetraction(f.Value) })
}
