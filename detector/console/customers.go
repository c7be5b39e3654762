package console

import (
	"cmp"
	"maps"
	"net/url"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// customers is what the page of customers says. Its address has the parameters of /api/v1/infected,
// which selects, sorts and pages.
type customers struct {
	Page     api.Infected
	Counts   api.Overview
	Notices  notices
	Problem  string // why there is nothing to show, "" if there is
	Asked    url.Values
	Withheld string // why the login may not search by address, "" if it may
}

func newCustomers(s source) any {
	c := &customers{Asked: url.Values{}, Withheld: whyNoReveal(s.by)}
	for _, name := range []string{"state", "new", "kind", "case", "search", "sort", "offset"} {
		if value := strings.TrimSpace(s.by.URL.Query().Get(name)); value != "" {
			c.Asked.Set(name, value)
		}
	}
	if watch, _ := strconv.ParseBool(s.by.URL.Query().Get("watch")); watch {
		c.Asked.Set("state", api.Watch)
	}
	page := "/api/v1/infected?top=" + strconv.Itoa(perPage) + "&" + c.Asked.Encode()
	if err := cmp.Or(s.get(page, &c.Page), s.get("/api/v1/overview", &c.Counts)); err != nil {
		c.Problem = err.Error()
	}
	c.Notices = s.ticketsOf(c.Page.Hosts)
	return c
}

// with returns the address of the first page with other values of some parameters: name, value, …
func (c *customers) with(changes ...string) string {
	v := maps.Clone(c.Asked)
	v.Del("offset")
	for ; len(changes) > 0; changes = changes[2:] {
		if v.Del(changes[0]); changes[1] != "" {
			v.Set(changes[0], changes[1])
		}
	}
	return strings.TrimSuffix("customers?"+v.Encode(), "?")
}

// Title says how long the list is.
func (c *customers) Title() string {
	switch hosts := noun(c.Page.CustomersKnown); c.Page.List {
	case score.Watch:
		return finding.Plural(c.Page.Watch, hosts) + " on the watch list"
	case api.Quiet:
		return finding.Plural(c.Page.Quiet, "quiet "+hosts)
	default:
		return finding.Plural(c.Page.Infected, "infected "+hosts)
	}
}

// Meaning says what being on the list means.
func (c *customers) Meaning() string {
	switch c.Page.List {
	case score.Watch:
		return "Weak evidence (hints) only. Hints do not justify a notice and raise no alert."
	case api.Quiet:
		return "Infected in the last 7 days, but with no evidence left in the window. The device may have been cleaned, switched off or given another address."
	}
	return "The evidence is strong enough to notify the subscriber."
}

// Views returns links to the lists, each with its length.
func (c *customers) Views() (links []link) {
	n := &c.Counts
	for _, v := range []struct {
		title, state, isNew string
		hosts               int
	}{
		{"Infected", "", "", n.Infected}, {"New in 24 h", "", "true", n.New}, {"Active", api.Active, "", n.Active}, {"Idle", api.Idle, "", n.Infected - n.Active},
		{"Quiet", api.Quiet, "", n.Quiet}, {"Watch list", api.Watch, "", n.Watch},
	} {
		here := v.state == c.Asked.Get("state") && v.isNew == c.Asked.Get("new")
		links = append(links, link{finding.English.Sprintf("%s (%d)", v.title, v.hosts), c.with("state", v.state, "new", v.isNew), here})
	}
	return links
}

// Unfiltered returns the address of the view without search and filters, "" if it has none.
func (c *customers) Unfiltered() string {
	if whole := c.with("kind", "", "case", "", "search", ""); whole != c.with() {
		return whole
	}
	return ""
}

// Missed reports whether a search found nobody. That must not read as if somebody were clean.
func (c *customers) Missed() bool { return c.Asked.Has("search") && c.Page.Total == 0 }

// Filters returns the choices of the form.
func (c *customers) Filters() []filter {
	kinds := []choice{{"", "any"}}
	for _, kind := range score.Kinds() {
		if n := c.Page.Kinds[kind]; n > 0 || kind == c.Page.Kind {
			kinds = append(kinds, choice{kind, finding.English.Sprintf("%s (%d)", kindTitle(kind), n)})
		}
	}
	return []filter{{"kind", "Finding", kinds}, {"sort", "Sort", customerOrders}}
}

var customerOrders = []choice{
	{"score", "highest score"}, {"-score", "lowest score"}, {"first_seen", "newest"}, {"-first_seen", "oldest"},
	{"last_seen", "most recently seen"}, {"-last_seen", "least recently seen"},
}

// Value returns what a field of the form says.
func (c *customers) Value(field string) string {
	if field != "sort" {
		return c.Asked.Get(field)
	}
	return cmp.Or(c.Asked.Get(field), map[bool]string{true: "last_seen", false: "score"}[c.Page.List == api.Quiet])
}

// heading is the title of a column, with the link that sorts by it.
type heading struct {
	column
	Address string
}

// Headings returns those of the table. Way is set where the list is sorted, and the link reverses that.
func (c *customers) Headings() []heading {
	list := []heading{
		{column: column{Title: "Customer", Class: "name wide"}}, {column: column{Title: "Bot score", Class: "n", Sort: "score"}},
		{column: column{Title: "State"}}, {column: column{Title: "Findings", Class: "wide"}},
		{column: column{Title: "First seen", Sort: "first_seen"}}, {column: column{Title: "Last seen", Sort: "last_seen"}},
	}
	if c.Notices.IsSetUp() {
		list = append(list, heading{column: column{Title: "Ticket"}})
	}
	for i := range list {
		h := &list[i]
		switch h.Address = c.with("sort", h.Sort); c.Value("sort") {
		case h.Sort:
			h.Way, h.Address = "descending", c.with("sort", "-"+h.Sort)
		case "-" + h.Sort:
			h.Way = "ascending"
		}
	}
	return list
}

// Hints returns the kinds of an infected customer's hints, which its row only names.
func (*customers) Hints(h api.ListedHost) (kinds []string) {
	for _, p := range h.Findings {
		if !p.Convicts() && h.Findings[0].Convicts() {
			kinds = append(kinds, p.Kind)
		}
	}
	return kinds
}

// Range says which customers are on the page.
func (c *customers) Range() string {
	return finding.English.Sprintf("%d to %d of %d", c.Page.Offset+1, c.Page.Offset+len(c.Page.Hosts), c.Page.Total)
}

// Pages returns links to the first, previous, next and last page, as far as these are others.
func (c *customers) Pages() (links []link) {
	at, last := c.Page.Offset, max(0, c.Page.Total-1)/perPage*perPage
	add := func(label string, offset int) {
		links = append(links, link{Label: label, Address: c.with("offset", strings.TrimPrefix(strconv.Itoa(offset), "0"))})
	}
	if at > 0 {
		add("First", 0)
		add("← Previous", max(0, min(at-perPage, last)))
	}
	if at < last {
		add("Next →", min(at+perPage, last))
		add("Last", last)
	}
	return links
}

// Pseudonym returns that of a host, if somebody looks for one.
func (c *customers) Pseudonym() string { return pseudonym(c.Asked.Get("search")) }

// pseudonym returns a text if it is a pseudonym, else "".
func pseudonym(text string) string {
	if _, _, err := flow.ParsePseudonym(text); err != nil {
		return ""
	}
	return text
}
