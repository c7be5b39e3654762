package console

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

// Who looks for a customer types an address or a name, and neither may reach the detector. No rule tells
// a name from a keyword, so a search takes only ports, pseudonyms and words that the detector has said
// itself. The rule is one regular expression, which the browser fetches, so that other text need not leave it.
const (
	mostNumbers = 3   // four are an IPv4 address
	leastPrefix = 4   // letters that stand for a longer keyword
	sampleSize  = 500 // customers of each list whose findings give keywords
)

// Parts of that expression. They mean the same in Go and in JavaScript.
const (
	portPattern      = `\d{1,4}|[1-5]\d{4}|6[0-4]\d{3}|65[0-4]\d\d|655[0-2]\d|6553[0-5]`
	pseudonymPattern = `p1\.|p1\.\d+(?:\.[a-z2-7]+)?` // or its beginning
)

// punctuation may stand around a word of a search, and is no part of a keyword.
const punctuation = ",;:()."

// wordsOf returns the words of a text in lower case, without the punctuation around them.
func wordsOf(text string) (found []string) {
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		found = append(found, strings.Trim(word, punctuation))
	}
	return found
}

// keywords returns the words of the kinds, the cases and a sample of the findings.
func (s source) keywords() []string {
	texts := []string{"case tcp udp icmp"}
	for _, kind := range score.Kinds() {
		texts = append(texts, kind, kindTitle(kind))
	}
	var all api.Cases
	_ = s.get("/api/v1/cases?top=1000000", &all) // without an answer fewer words are keywords
	for i := range all.Cases {
		texts = append(texts, text(&all.Cases[i]))
	}
	for _, state := range []string{"", api.Watch, api.Quiet} {
		var list api.Infected
		_ = s.get("/api/v1/infected?top="+strconv.Itoa(sampleSize)+"&state="+state, &list)
		for _, h := range list.Hosts {
			for _, p := range h.Findings {
				texts = append(texts, p.Family, p.Text)
			}
		}
	}
	return wordsOf(strings.Join(texts, " "))
}

// searchPattern returns the regular expression of the searches that are neither an address nor a name. It
// is for text in lower case, without spaces around it.
func searchPattern(keywords []string) string {
	word := func(choices string) string { return `\(?(?:` + choices + `)\)?[,;:.]?(?: +|$)` }
	choices := []string{pseudonymPattern}
	for _, keyword := range withBeginnings(keywords) {
		choices = append(choices, regexp.QuoteMeta(keyword))
	}
	words := "(?:" + word(strings.Join(choices, "|")) + ")*"
	return fmt.Sprintf("^%s(?:%s%[1]s){0,%[3]d}$", words, word(portPattern), mostNumbers)
}

// withBeginnings returns keywords and their beginnings, sorted and each once. It leaves out numbers, which
// are counted, and what ends in punctuation.
func withBeginnings(keywords []string) []string {
	known := map[string]bool{}
	for _, keyword := range keywords {
		known[keyword] = true
		for end := range keyword {
			if end >= leastPrefix {
				known[strings.TrimRight(keyword[:end], punctuation)] = true
			}
		}
	}
	maps.DeleteFunc(known, func(word string, _ bool) bool { return strings.Trim(word, "0123456789") == "" })
	return slices.Sorted(maps.Keys(known))
}

// plainSearch matches the searches that need no keyword, and so no question to the detector.
var plainSearch = regexp.MustCompile(searchPattern(nil))

// mayBePersonal reports whether a search may be an address or a subscriber's name.
func (s source) mayBePersonal(search string) bool {
	search = strings.ToLower(strings.TrimSpace(search))
	if plainSearch.MatchString(search) {
		return false
	}
	isHarmless, _ := regexp.MatchString(searchPattern(s.keywords()), search) // false after an error
	return !isHarmless
}

// screened serves a page, unless its search may be personal. That leads to an explanation, at an address
// without the text: a browser's history keeps only this one.
func screened(api http.Handler, serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !(source{api, r}).mayBePersonal(r.URL.Query().Get("search")) {
			serve(w, r)
			return
		}
		w.Header().Set("Location", "lookup")
		w.WriteHeader(http.StatusSeeOther)
	}
}

// servePattern answers with the [searchPattern] of the present keywords.
func servePattern(api http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]string{"pattern": searchPattern(source{api, r}.keywords())})
	}
}

// whyNoReveal says why the login of a request may not see addresses, "" if it may.
func whyNoReveal(r *http.Request) string { return api.LoginOf(r).WhyNoReveal() }

// newLookup returns what the page that explains a search is filled with.
func newLookup(s source) any { return whyNoReveal(s.by) }
