package console

import (
	"encoding/json"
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
// itself. web/search.js has the same rules, so that other text need not leave the browser.
const (
	mostNumbers = 3   // four are an IPv4 address
	leastPrefix = 4   // letters that stand for a longer keyword
	sampleSize  = 500 // customers of each list whose findings give keywords
)

// pseudonymStart matches a pseudonym, or its beginning.
var pseudonymStart = regexp.MustCompile(`^p1\.\d*(\.[a-z2-7]*)?$`)

// wordsOf returns the words of a text in lower case, without the punctuation around them.
func wordsOf(text string) (found []string) {
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		found = append(found, strings.Trim(word, ",;:()."))
	}
	return found
}

// keywords returns the words of the kinds, the cases and a sample of the findings, sorted.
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
	known := map[string]bool{}
	for _, word := range wordsOf(strings.Join(texts, " ")) {
		known[word] = true
	}
	delete(known, "")
	return slices.Sorted(maps.Keys(known))
}

// mayBePersonal reports whether a search may be an address or a subscriber's name.
func (s source) mayBePersonal(search string) bool {
	var numbers int
	var others []string
	for _, word := range wordsOf(search) {
		if _, err := strconv.ParseUint(word, 10, 16); err == nil {
			numbers++
		} else if !pseudonymStart.MatchString(word) {
			others = append(others, word)
		}
	}
	isIPv6 := strings.Contains(search, "::") // ::1 has lost its colons as a word
	if numbers > mostNumbers || isIPv6 {
		return true
	}
	if others == nil {
		return false
	}
	keywords := s.keywords()
	return slices.ContainsFunc(others, func(word string) bool { return !isKeyword(keywords, word) })
}

// isKeyword reports whether a word is among sorted keywords, or begins one.
func isKeyword(keywords []string, word string) bool {
	i, isWhole := slices.BinarySearch(keywords, word)
	isPrefix := len(word) >= leastPrefix && i < len(keywords) && strings.HasPrefix(keywords[i], word)
	return isWhole || isPrefix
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

// serveKeywords answers with the keywords as a JSON array.
func serveKeywords(api http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(source{api, r}.keywords())
	}
}

// whyNoReveal says why the login of a request may not see addresses, "" if it may.
func whyNoReveal(r *http.Request) string { return api.LoginOf(r).WhyNoReveal() }

// newLookup returns what the page that explains a search is filled with.
func newLookup(s source) any { return whyNoReveal(s.by) }
