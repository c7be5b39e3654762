package console

import (
	"cmp"
	"html/template"
	"io/fs"
	"net/http"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
)

// manual is where the header's link leads. The browser asks it only after a click.
const manual = "https://github.com/flowhound/flowhound/blob/main/docs/manual/console.md"

// sections has the entry of the menu for each page that has none of its own.
var sections = map[string]string{"case": "cases", "host": "customers", "dismissals": "customers"}

// verdict is what a person can choose, with its reasons.
type verdict struct {
	Is      string
	Reasons []string
}

// frame is what page.html is filled with.
type frame struct {
	page
	Menu     []page
	Manual   string
	Verdicts []verdict
	Words    []word
	Now      time.Time // from which the browser counts relative times
	Login    api.Login
	ReadOnly bool   // the login may not judge
	Withheld string // why it may not see addresses, "" if it may
	// Content is what the page says, where that is not left to its script, and Tag names it.
	Content template.HTML
	Tag     string
}

func newFrame(r *http.Request, p page) frame {
	f := frame{
		page: p, Menu: menuOf(r), Manual: manual, Words: words, Now: time.Now(),
		Login: api.LoginOf(r), ReadOnly: readOnly(r), Withheld: whyNoReveal(r),
	}
	for _, is := range []string{cases.Botnet, cases.Harmless, cases.Later} {
		f.Verdicts = append(f.Verdicts, verdict{is, cases.Reasons[is]})
	}
	return f
}

// menuOf returns the pages that the login of a request is offered. It starts at the first.
func menuOf(r *http.Request) []page {
	if api.LoginOf(r).Support {
		return []page{callerPage}
	}
	return menu
}

// Section returns the path of the menu's entry to which the page belongs.
func (f frame) Section() string { return cmp.Or(sections[f.Path], f.Path) }

// HasStyle reports whether the page has a style sheet of its own.
func (f frame) HasStyle() bool {
	_, err := fs.Stat(web, "web/"+f.Name+".css")
	return err == nil
}
