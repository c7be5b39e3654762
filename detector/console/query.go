package console

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// query is what somebody wants to see of the list, as the address says it: whoever comes
// back, or gets the address, sees the same.
type query struct {
	Search                   string // words that a case must all have
	Level, Kind, State, Sort string // "" for any, and for the surest botnet first
	From                     int    // place of the first case of the page
}

// leastShare is the share of links from which on a port says something of a case.
const leastShare = 0.05

// closed is the state of all cases that are not open.
const closed = "closed"

func newQuery(v url.Values) query {
	q := query{Search: strings.TrimSpace(v.Get("search")), Level: v.Get("level"), Kind: v.Get("kind"), State: v.Get("state"), Sort: v.Get("sort")}
	q.From, _ = strconv.Atoi(v.Get("from"))
	q.From = max(0, q.From)
	return q
}

// Narrow reports whether only some cases are asked for.
func (q query) Narrow() bool { return q != query{Sort: q.Sort, From: q.From} }

// Set returns the address of the same list with another value of a field.
func (q query) Set(field, value string) string {
	v := url.Values{}
	for name, old := range map[string]string{"search": q.Search, "level": q.Level, "kind": q.Kind, "state": q.State, "sort": q.Sort, field: value} {
		if old != "" {
			v.Set(name, old)
		}
	}
	return "cases?" + v.Encode()
}

// Value returns what a field of the form says.
func (q query) Value(field string) string {
	return map[string]string{"level": q.Level, "kind": q.Kind, "state": q.State, "sort": q.Sort}[field]
}

// Pseudonym returns that of a host, if somebody looks for one.
func (q query) Pseudonym() string { return pseudonym(q.Search) }

// matches reports whether a case is one that is asked for.
func (q query) matches(c *api.ListedCase) bool {
	return (q.Level == "" || q.Level == string(c.Level)) && (q.Kind == "" || q.Kind == c.Kind) &&
		(q.State == "" || q.State == c.State || q.State == closed && c.State != cases.Open) && q.finds(c)
}

// finds reports whether a case has all words that are searched for. A number is that of a
// case or port, or stands alone in a text; other words may be parts of longer ones.
func (q query) finds(c *api.ListedCase) bool {
	wanted := strings.Fields(strings.ToLower(q.Search))
	if len(wanted) == 0 {
		return true
	}
	if len(wanted) == 2 && wanted[0] == "case" { // and not every case of "1 host"
		if number, err := strconv.ParseUint(wanted[1], 10, 32); err == nil {
			return uint32(number) == c.Number
		}
	}
	text := text(c)
	numbers := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != ',' })
	return !slices.ContainsFunc(wanted, func(word string) bool {
		if _, err := strconv.Atoi(word); err == nil {
			return !slices.Contains(numbers, word)
		}
		return !strings.Contains(text, word)
	})
}

// text is all that can be searched for in a case.
func text(c *api.ListedCase) string {
	parts := []string{"case", strconv.Itoa(int(c.Number)), c.Says, string(c.Level), c.Kind, c.State, string(c.Life), c.Family, c.Rule, c.Centre}
	parts = append(parts, c.Confidence, kindTitle(c.Kind))
	for _, p := range c.Ports {
		if p.Share >= leastShare {
			parts = append(parts, finding.Service{Proto: p.Proto, Port: p.Port}.String())
		}
	}
	if v := c.Verdict; v != nil {
		parts = append(parts, v.Reason, v.By, v.Note)
	}
	return strings.ToLower(strings.Join(append(parts, c.Feeds...), " "))
}

// order is a way to sort the list.
type order struct {
	Key, Title string
	compare    func(a, b *api.ListedCase) int
}

var orders = []order{
	{"", "highest confidence first", nil}, // as the API sorts them
	{"hosts", "most hosts first", func(a, b *api.ListedCase) int { return cmp.Compare(b.Hosts, a.Hosts) }},
	{"joined", "most new hosts first", func(a, b *api.ListedCase) int { return cmp.Compare(b.JoinedLately, a.JoinedLately) }},
	{"bots", "most feed matches first", func(a, b *api.ListedCase) int { return cmp.Compare(b.Seeds, a.Seeds) }},
	{"since", "newest first", func(a, b *api.ListedCase) int { return b.Since.Compare(a.Since) }},
	{"case", "by number", func(a, b *api.ListedCase) int { return cmp.Compare(a.Number, b.Number) }},
}

// Order returns the way to sort that is asked for.
func (q query) Order() order {
	return orders[max(0, slices.IndexFunc(orders, func(o order) bool { return o.Key == q.Sort }))]
}

// sort sorts cases as asked. Equal ones stay the surest botnet first.
func (q query) sort(all []*api.ListedCase) {
	if compare := q.Order().compare; compare != nil {
		slices.SortStableFunc(all, compare)
	}
}
