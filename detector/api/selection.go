package api

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/detector/score"
)

// Orders are the values of the parameter sort. Each has the highest or newest first, and the other
// way round with a minus in front.
var Orders = []string{"score", "first_seen", "last_seen"}

// maxSearch bounds the text that is searched for, in bytes.
const maxSearch = 200

// selection is the part of a list that a request asks for. Zero fields select everything.
type selection struct {
	list, state, kind, order string
	onlyNew, withEnded       bool
	inCase                   uint32
	words                    []string // in lower case
	offset, top              int
}

func readSelection(r *http.Request) (s selection, err error) {
	var watch bool
	var number int
	var errs [9]error
	watch, errs[0] = boolParam(r, "watch")
	s.onlyNew, errs[1] = boolParam(r, "new")
	s.state, errs[2] = choiceParam(r, "state", States)
	s.kind, errs[3] = choiceParam(r, "kind", score.Kinds())
	number, errs[4] = intParam(r, "case", 0, 1, math.MaxInt32)
	s.offset, errs[5] = intParam(r, "offset", 0, 0, math.MaxInt32)
	s.top, errs[6] = intParam(r, "top", defaultTop, 0, maxTop)
	s.withEnded, errs[8] = boolParam(r, "ended")
	search := r.URL.Query().Get("search")
	s.order, s.inCase, s.words = r.URL.Query().Get("sort"), uint32(number), strings.Fields(strings.ToLower(search))
	switch {
	case s.order != "" && !slices.Contains(Orders, strings.TrimPrefix(s.order, "-")):
		errs[7] = &apiError{http.StatusBadRequest, fmt.Sprintf("sort %q: want one of %s, with a leading minus to reverse the order", s.order, strings.Join(Orders, ", "))}
	case len(search) > maxSearch:
		errs[7] = &apiError{http.StatusBadRequest, fmt.Sprintf("search of %d bytes: want at most %d", len(search), maxSearch)}
	case watch && s.state != "" && s.state != Watch:
		errs[7] = &apiError{http.StatusBadRequest, "state " + s.state + " does not apply to the watch list: omit either state or watch"}
	}
	switch s.list = score.Infected; {
	case watch || s.state == Watch:
		s.list, s.state = score.Watch, ""
	case s.state == Quiet:
		s.list = Quiet
	}
	return s, cmp.Or(errs[:]...)
}

// boolParam reads true or false from the query, false if it is absent.
func boolParam(r *http.Request, name string) (bool, error) {
	text := r.URL.Query().Get(name)
	is, err := strconv.ParseBool(cmp.Or(text, "false"))
	if err != nil {
		return false, &apiError{http.StatusBadRequest, fmt.Sprintf("%s %q: want true or false", name, text)}
	}
	return is, nil
}

// choiceParam reads one of some words from the query, "" if it is absent.
func choiceParam(r *http.Request, name string, choices []string) (string, error) {
	text := r.URL.Query().Get(name)
	if text != "" && !slices.Contains(choices, text) {
		return "", &apiError{http.StatusBadRequest, fmt.Sprintf("%s %q: want one of %s", name, text, strings.Join(choices, ", "))}
	}
	return text, nil
}

// apply filters and sorts a list in place. Equal customers keep their order, so that pages fit together.
func (s selection) apply(list []customer) []customer {
	list = slices.DeleteFunc(list, func(c customer) bool { return !s.matches(c) })
	if s.order == "" {
		return list
	}
	field, reversed := strings.CutPrefix(s.order, "-")
	type key struct {
		value int64
		place int
	}
	keys := make([]key, len(list)) // a tenth of a customer's size, and so quicker to sort
	for i, c := range list {
		if keys[i] = (key{-c.value(field), i}); reversed {
			keys[i].value = -keys[i].value
		}
	}
	slices.SortFunc(keys, func(a, b key) int { return cmp.Or(cmp.Compare(a.value, b.value), a.place-b.place) })
	sorted := make([]customer, len(list))
	for i, k := range keys {
		sorted[i] = list[k.place]
	}
	return sorted
}

// value returns what a customer is sorted by in one of the [Orders].
func (c customer) value(field string) int64 {
	switch field {
	case "first_seen":
		return c.FirstSeen.Unix()
	case "last_seen":
		return c.LastSeen.Unix()
	}
	return int64(c.Score)
}

func (s selection) matches(c customer) bool {
	return (s.state == "" || s.state == c.State) && (!s.onlyNew || c.New) && (s.kind == "" || c.Has(s.kind)) &&
		(s.inCase == 0 || slices.ContainsFunc(c.Parts, func(p score.Part) bool { return p.Case == s.inCase })) &&
		!slices.ContainsFunc(s.words, func(word string) bool { return !c.hasWord(word) })
}

// hasWord reports whether a word begins one of the findings' kinds, families or sentences' words, or
// the pseudonym with or without its prefix. A number must be there whole: 23 does not find 2323.
func (c customer) hasWord(word string) bool {
	const leastLetters = 4 // of a pseudonym: fewer begin some by chance
	number := strings.Trim(word, "0123456789,") == ""
	for _, p := range c.Parts {
		for _, text := range [...]string{p.Kind, p.Family, p.Text} {
			for w := range strings.FieldsSeq(text) {
				if w = strings.Trim(w, ",;:()"); len(w) >= len(word) && strings.EqualFold(w[:len(word)], word) && (!number || len(w) == len(word)) {
					return true
				}
			}
		}
	}
	if len(word) < leastLetters {
		return false
	}
	name := c.Pseudonym()
	return strings.HasPrefix(name, word) || strings.HasPrefix(name[strings.LastIndexByte(name, '.')+1:], word)
}
