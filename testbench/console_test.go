package testbench

import (
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
)

var shots = flag.String("shots", "", "write screenshots of the console into this `directory`")

// The console shows a demonstration in a real browser. A verdict that is given there
// holds, and when the appliance is gone the page says so.
func TestConsole(t *testing.T) {
	c := DefaultDemoConfig()
	c.Hosts, c.Around.Probes, c.Around.Web = 30_000, 20, 5
	b := peer.Browse(t)
	demo, err := RunDemo(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	botnet := slices.IndexFunc(demo.Cases, func(c Case) bool { return !c.Singles && 2*c.Bots > c.Hosts })
	if botnet < 0 {
		t.Fatalf("no case of the botnet: %+v", demo.Cases)
	}
	v := viewer{b, t, "http://" + demo.Appliance.HTTPAddress() + "/", fmt.Sprint(demo.Cases[botnet].Number)}
	v.look("routers", "All 3 routers are exporting flows") // first: minutes after the last flow they count as silent
	v.coverage()
	v.look("", fmt.Sprintf("%d customers", len(demo.Appliance.Detector().Scores().Infected)))
	v.look("customers?sort=first_seen", "First seen")
	v.look("cases", "Case "+v.botnet)
	v.look("cases?level=probably+harmless&sort=hosts", "probably harmless")
	v.look("case?number="+v.botnet, "Who talks to whom")
	v.look("host?pseudonym="+demo.Suspects[0].Pseudonym, "When this host clears")
	v.behaviour("scan", "Port scan", "Evidence flow")
	v.behaviour("c2", "C2 connection", "named by")
	v.open("infected?kind=spam", "2 found") // the addresses of the pages before
	v.open("?search=case+"+v.botnet, "1 of ")
	v.look("feeds", "demo-feed")
	v.look("health", "FlowHound is processing new data")
	v.find()
	v.ask(demo.Suspects[0].Pseudonym)
	v.judge()
	if len(b.Faults) > 0 {
		t.Errorf("the pages have faults: %q", b.Faults)
	}
	v.open("case?number=99", "there is no case 99")
	if err := demo.Appliance.Stop(); err != nil {
		t.Error(err)
	}
	b.Await("document.querySelector('#alarm').innerText.includes('is not responding')")
}

// viewer looks at the console of a demonstration.
type viewer struct {
	*peer.Browser
	t    *testing.T
	base string // URL
	// botnet is the number of the botnet's case. It depends on the epochs that ran while the flows were sent.
	botnet string
}

func (v *viewer) open(path, text string) {
	v.t.Helper()
	v.Open(v.base + path)
	if strings.HasPrefix(path, "host?") { // as a specialist does
		v.Await("document.querySelector('main h1')")
		v.Eval("document.querySelector('#evidence')?.setAttribute('open', '')")
	}
	v.Await(fmt.Sprintf("document.querySelector('main').innerText.includes(%q)", text))
}

// look checks a page on a phone in the dark, and on a wall in the light.
func (v *viewer) look(path, text string) {
	v.t.Helper()
	for _, screen := range []struct {
		width  int
		scheme string
	}{{390, "dark"}, {1920, "light"}} {
		v.Screen(screen.width, 1080, screen.scheme)
		v.open(path, text)
		v.check(fmt.Sprintf("/%s, %d pixels, %s", path, screen.width, screen.scheme))
	}
}

// check finds what is too wide, and what axe-core finds.
func (v *viewer) check(what string) {
	v.t.Helper()
	if v.Eval("document.documentElement.scrollWidth > innerWidth") == true {
		v.t.Errorf("%s: wider than the screen", what)
	}
	if lost := v.Eval(`[...document.querySelectorAll("[popovertarget]")].filter((b) => !b.popoverTargetElement).map((b) => b.textContent).join()`); lost != "" {
		v.t.Errorf("%s: nothing explains %v", what, lost)
	}
	if found := v.Axe(); found != "" {
		v.t.Errorf("%s: axe finds\n%s", what, found)
	}
}

// coverage wants all subscribers known at each router, on the page that is open.
func (v *viewer) coverage() {
	v.t.Helper()
	got := v.Eval(`[...document.querySelectorAll("main tr > :last-child")].map((cell) => cell.innerText.trim()).join()`).(string)
	got = strings.ReplaceAll(got, "Known subscribers 100", "100") // on a phone each cell repeats its heading
	if want := "Known subscribers,100 %,100 %,100 %"; !strings.EqualFold(got, want) {
		v.t.Errorf("the last column of the routers is %q, want %q", got, want)
	}
}

// behaviour follows a behaviour from the first page to a customer that has it, and to its case.
func (v *viewer) behaviour(kind, title, text string) {
	v.t.Helper()
	address := func(selector string) string {
		return v.Eval(fmt.Sprintf("document.querySelector(%q).getAttribute('href')", selector)).(string)
	}
	v.open("", "by behaviour")
	v.Eval("document.querySelector('#behaviours-summary').click()")
	v.awaitText("#behaviours", title)
	v.open(address("#kind-"+kind), title+":")
	v.look(address("td.name a"), "Infected: "+title)
	if v.Eval(fmt.Sprintf("document.querySelector('#findings').innerText.includes(%q) && document.querySelector('.timeline rect') !== null", text)) != true {
		v.t.Errorf("%s: want %q and a timeline in\n%s", kind, text, v.Eval("document.querySelector('main').innerText"))
	}
	v.look(address("#findings a"), map[string]string{"scan": "from the first to the last evidence", "c2": "yes, by a feed"}[kind])
}

// find searches for a case as a person does. Back leads to the list that was there before.
func (v *viewer) find() {
	v.t.Helper()
	v.open("cases", "Case "+v.botnet)
	v.Eval("document.querySelector('#search').value = 'case " + v.botnet + "'")
	v.Eval("document.querySelector('.filter button').click()")
	v.Await("location.search.includes('search=case+" + v.botnet + "') && document.querySelector('h1')?.textContent.startsWith('1 of ')")
	v.Eval("history.back()")
	v.Await("location.search === '' && document.querySelector('h1')?.textContent.includes('to triage')")
}

// ask saves a request for one address, as the key holder gets it.
func (v *viewer) ask(pseudonym string) {
	v.t.Helper()
	v.open("host?pseudonym="+pseudonym, "Request IP address")
	v.Eval(`URL.createObjectURL = (blob) => { blob.text().then((text) => { window.saved = text; }); return "#"; }`)
	v.Eval("document.querySelector('#ask').click()")
	v.check("the request's dialog")
	v.Eval("document.querySelector('#request input').value = 'ticket 7'")
	v.Eval("document.querySelector('#request .main').click()")
	v.Await("window.saved && !document.querySelector('#handed').hidden")
	v.check("what to do with the request")
	var request struct {
		api.CaseDetails
		Reason string
	}
	if err := json.Unmarshal([]byte(v.Eval("saved").(string)), &request); err != nil {
		v.t.Fatal(err)
	}
	if m := request.Members; len(m) != 1 || m[0].Pseudonym != pseudonym || request.Number == 0 || !strings.HasPrefix(request.Reason, "ticket 7, request ") {
		v.t.Fatalf("the request is for %v of case %d, because of %q", m, request.Number, request.Reason)
	}
	if m := request.Members[0]; m.LastContact.IsZero() || m.Proto == 0 {
		v.t.Errorf("the request has no last contact for a report: %+v", m)
	}
}

func (v *viewer) judge() {
	v.t.Helper()
	v.open("cases", "Set verdict")
	button := "document.querySelector('#judge-" + v.botnet + "')"
	v.Eval(button + ".click()")
	v.check("the verdict's dialog")
	v.Eval("document.querySelector('dialog select').value = 'botnet malware'")
	v.Eval("document.querySelector('dialog select').dispatchEvent(new Event('change'))")
	v.Eval("document.querySelector('dialog [name=by]').value = 'anna'")
	v.Eval("document.querySelector('dialog [name=family]').value = 'pushdo'")
	v.Eval("document.querySelector('dialog .main').click()")
	v.Await(button + "?.textContent === 'botnet'")
	v.Await(button + ".closest('tr').querySelector('.family')?.textContent === 'pushdo'")
	v.Eval(button + ".click()")
	v.Await("document.querySelector('#families option')?.value === 'pushdo'")
	v.Eval("document.querySelector('dialog select').value = 'harmless measurement'")
	v.Eval("document.querySelector('dialog select').dispatchEvent(new Event('change'))")
	v.Eval("document.querySelector('dialog .main').click()")
	v.Await("!" + button)
	v.open("cases?state=harmless", "Case "+v.botnet)
}
