// Package console serves the pages that people look at: overview, customers, cases, tickets, routers, feeds, health.
// They read the API like any other program, and need no build step. The overview and the lists are
// written here, so that they are there at once, and without JavaScript too; of the other
// pages Go only writes the frame. This package has no key, and sends no address or name to the detector.
// For a login with the right, the browser asks the key holder's routes, which the appliance serves beside it.
package console

import (
	"bytes"
	"embed"
	"fmt"
	"hash/fnv"
	"html/template"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/chart"
	"github.com/flowhound/flowhound/internal/route"
)

//go:embed web
var web embed.FS

// page is one page: its path, title and content. All paths are relative and on one
// level, so that the console also works below a path of a proxy.
type page struct {
	Path  string
	Title string
	Name  string // of its script, and of its template if it has one
	// read returns what its template is filled with; nil if the script writes the page.
	read func(source) any
}

var (
	menu = []page{
		{"./", "Overview", "overview", newOverview}, {"customers", "Customers", "customers", newCustomers}, {"cases", "Cases", "cases", newList},
		{"tickets", "Tickets", "tickets", newTickets},
		{"routers", "Routers", "routers", nil}, {"feeds", "Feeds", "feeds", newFeeds}, {"health", "Health", "health", nil},
	}
	// others are reached by a link: case?number=7, host?pseudonym=p1.1.…
	others = []page{
		{"case", "Case", "case", nil}, {"host", "Host", "host", nil}, {"lookup", "Not searched", "lookup", newLookup},
		{"dismissals", "Dismissals", "dismissals", nil},
	}
	// callerPage is the first page of a support login.
	callerPage = page{"./", "Find a caller", "caller", newLookup}
)

var outline = template.Must(template.New("page.html").Funcs(functions).ParseFS(web, "web/*.html"))

// Handler serves the console, which reads api under /api/v1/.
func Handler(api http.Handler) http.Handler {
	files, err := fs.Sub(web, "web")
	if err != nil {
		panic("BUG: " + err.Error())
	}
	mux := new(route.Mux)
	mux.Handle("GET /console/", http.StripPrefix("/console/", http.FileServerFS(files)))
	mux.HandleFunc("GET /console/chart.css", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/css; charset=utf-8")
		_, _ = w.Write([]byte(chart.Style))
	})
	mux.Handle("GET /case.json", serveCase(api))
	mux.HandleFunc("GET /console/searches", servePattern(api))
	mux.HandleFunc("GET /{$}", screened(api, func(w http.ResponseWriter, r *http.Request) {
		if newQuery(r.URL.Query()) != (query{}) { // the list of cases was here
			moved(w, r, "cases")
			return
		}
		menuOf(r)[0].serve(w, source{api, r})
	}))
	mux.HandleFunc("GET /infected", screened(api, func(w http.ResponseWriter, r *http.Request) { moved(w, r, "customers") }))
	for _, p := range slices.Concat(menu[1:], others) {
		mux.HandleFunc("GET /"+p.Path, screened(api, func(w http.ResponseWriter, r *http.Request) { p.serve(w, source{api, r}) }))
	}
	return mux
}

// moved sends a request on to another page. http.Redirect would make the path absolute.
func moved(w http.ResponseWriter, r *http.Request, path string) {
	w.Header().Set("Location", (&url.URL{Path: path, RawQuery: r.URL.RawQuery}).String())
	w.WriteHeader(http.StatusFound)
}

// serve answers with the page, or says that it is still what the reader has.
func (p page) serve(w http.ResponseWriter, s source) {
	f := newFrame(s.by, p)
	if p.read != nil {
		content := render(p.Name, p.read(s))
		f.Content, f.Tag = template.HTML(content), tag(content)
		w.Header().Set("ETag", f.Tag)
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	http.ServeContent(w, s.by, "", time.Time{}, bytes.NewReader(render("page.html", f)))
}

func render(name string, data any) []byte {
	var b bytes.Buffer
	if err := outline.ExecuteTemplate(&b, name, data); err != nil {
		panic("BUG: " + err.Error())
	}
	return b.Bytes()
}

// tag names a content.
func tag(content []byte) string {
	h := fnv.New64a()
	_, _ = h.Write(content)
	return fmt.Sprintf(`"%x"`, h.Sum64())
}
