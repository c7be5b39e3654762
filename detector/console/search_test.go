package console

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

var (
	personalSearches = []string{
		"198.51.100.7", " 198.51.100.7 ", "198.51.100.7:443", "198.51.100.7 443", "198. 51. 100. 7", "198 51 100 7", "198.51.100.0/24", "198.51.100",
		"2001:db8::7", "[2001:db8::7]:443", "2001:db8:10::/56", "2001::", "198[.]51[.]100[.]7", "00:00:5e:00:53:01",
		"alice@example.net", "alice", "Alice Smith", "scan alice", "tri", "4711234", "::1", "65536", "tcp 198 tcp 51 scan 100 7",
	}
	keywordSearches = []string{"23", "tcp 23", "Mirai", "mirai", "port scan", "trie", "case 1", "tcp 65535, (scan)", "8,048", "p1.1.abcd", flow.Pseudonym{1}.Text(1)}
)

// serveSearchable serves a console with one scanner, whom no search finds. The test fails if the API
// is sent a search that may be personal.
func serveSearchable(t *testing.T) string {
	list := func(w http.ResponseWriter, r *http.Request) {
		answer := api.Infected{Total: 1, Hosts: []api.ListedHost{{Pseudonym: "h", Findings: miraiParts}}}
		if search := r.URL.Query().Get("search"); search != "" {
			answer = api.Infected{}
			if !strings.Contains(strings.Join(keywordSearches, "\n"), search) {
				t.Errorf("the API was sent %q", search)
			}
		}
		_ = json.NewEncoder(w).Encode(answer)
	}
	return serve(t, map[string]any{"status": well, "infected": list, "overview": api.Overview{Trend: []api.TrendPoint{}}, "cases": someCases(1)})
}

// Without JavaScript, a search that may be an address or a name explains itself. No page repeats it,
// and none says that nobody was found.
func TestSearchExplainsItself(t *testing.T) {
	base := serveSearchable(t)
	for _, page := range []string{"/customers", "/cases", "/infected", "/"} {
		for _, search := range personalSearches {
			got := mainOf(t, base+page+"?search="+url.QueryEscape(search))
			inOrder(t, got, "Not searched", "may or may not be infected", "http.roles.reveal", "flowhound lookup ADDRESS")
			for _, unwanted := range []string{"found", "empty", "198", "2001", "lice"} {
				if strings.Contains(got, unwanted) {
					t.Errorf("%s, %q: the page says %q:\n%s", page, search, unwanted, got)
				}
			}
		}
	}
	for _, search := range keywordSearches {
		got := mainOf(t, base+"/customers?search="+url.QueryEscape(search))
		if !strings.Contains(got, "No customer on this list has this") || strings.Contains(got, "0 found") || strings.Contains(got, "empty") {
			t.Errorf("%q: got\n%s", search, got)
		}
	}
}

// A box that no script watches takes no text, which its form would put into the URL.
func TestSearchBoxWaitsForScript(t *testing.T) {
	b := peer.Browse(t)
	base := serveSearchable(t)
	const takesText = "!document.querySelector('#search').disabled"
	pages := []string{"/customers", "/cases"}
	for _, page := range pages {
		b.Open(base + page)
		b.Await(takesText)
	}
	b.Call("Network.enable", nil, nil)
	b.Call("Network.setBlockedURLs", map[string]any{"urls": []string{"*.js"}}, nil)
	for _, page := range pages {
		b.Open(base + page)
		if b.Eval(takesText) != false {
			t.Errorf("%s: the box takes text without its script", page)
		}
	}
	b.Eval("document.querySelector('#find').value = 'alice'; document.querySelector('.find').requestSubmit()")
	b.Await("location.pathname == '/lookup'")
	if query := b.Eval("location.search"); query != "" {
		t.Errorf("the header's box has put %q into the URL", query)
	}
}

// With JavaScript the same texts do not leave the browser, and stay in the box.
func TestSearchKeepsAddresses(t *testing.T) {
	b := peer.Browse(t)
	base := serveSearchable(t)
	for page, searches := range map[string][]string{"/": personalSearches[:1], "/cases": personalSearches[:1], "/customers": personalSearches} {
		b.Open(base + page)
		b.Eval("window.box = document.querySelector('#search') ?? document.querySelector('#find'); true")
		for _, search := range searches {
			b.Eval(fmt.Sprintf("box.value = %q", search))
			b.Eval("box.form.requestSubmit()")
			b.Await("document.querySelector('#unsearched').open")
			if got := b.Eval("location.search + box.value"); got != search {
				t.Errorf("%s, %q: got %q in the URL and the box", page, search, got)
			}
			b.Eval("document.querySelector('#unsearched button').click()")
		}
	}
	b.Open(base + "/customers")
	for _, search := range keywordSearches {
		if b.Eval(fmt.Sprintf(`import("./console/search.js").then((s) => s.mayBePersonal(%q))`, search)) != false {
			t.Errorf("%q is no keyword in the browser", search)
		}
	}
	b.Eval("document.querySelector('#search').value = 'mirai'")
	b.Eval("document.querySelector('.filter button').click()")
	b.Await("location.search.includes('search=mirai')")
	if len(b.Faults) > 0 {
		t.Errorf("the pages have faults: %q", b.Faults)
	}
}
