package app

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// An agent logs in below the path of a proxy, takes a call, and logs out. A session at a second
// appliance on the same host goes on, until its login is removed.
func TestLogInAndOutInBrowser(t *testing.T) {
	b, d := peer.Browse(t), startSupportDesk(t)
	caller := d.search("desk", "ottoline").Hosts[0].Pseudonym
	d.updateOttolineUntil(func() bool {
		return strings.Contains(d.want(200, "anna", "GET tickets?host="+caller, ""), `"state":"notified"`)
	})
	proxy := httptest.NewServer(http.StripPrefix("/hound", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: d.HTTPAddress()})))
	defer proxy.Close()
	cfg := testConfig(t)
	storeLogins(t, cfg.StateDir, "anna")
	second := "http://" + run(t, cfg).HTTPAddress() + "/feeds"
	reads := func(text string) {
		t.Helper()
		b.Await(fmt.Sprintf("document.readyState === 'complete' && document.body.innerText.includes(%q)", text))
	}
	check := func() {
		t.Helper()
		for width, scheme := range map[int]string{390: "dark", 1280: "light"} {
			b.Screen(width, 800, scheme)
			if found := b.Axe(); found != "" {
				t.Errorf("%d px: %s", width, found)
			}
			if b.Eval("document.documentElement.scrollWidth").(float64) > float64(width) {
				t.Errorf("%d px: the page scrolls sideways", width)
			}
		}
	}
	b.Open(second)
	b.LogIn("anna", "hound")

	b.Open(proxy.URL + "/hound/cases")
	b.LogIn("sam", "wrong")
	reads("user name or password.")
	check()
	b.LogIn("sam", "hound")
	reads("This page is for the abuse desk")
	check()
	b.Eval("document.querySelector('a.main').click()")
	reads("Log out")
	b.Faults = nil // the refusal
	b.Eval("{ const box = document.querySelector('#find'); box.value = 'Otto'; box.form.requestSubmit() }")
	b.Await("document.querySelector('#lookup').open")
	b.Eval("document.querySelector('#lookup .main').click()")
	b.Await("document.querySelector('#looked-up a')")
	b.Eval("document.querySelector('#looked-up a').click()")
	reads("Has the caller cleaned up?")
	reads("ottoline")
	b.Eval("document.querySelector('#record-cleanup .main').click()")
	reads("Recorded by sam")
	if len(b.Faults) > 0 {
		t.Errorf("the pages ask for more than support may: %q", b.Faults)
	}

	b.Eval("document.querySelector('#log-out').click()")
	reads("Password")
	b.Eval("window.left = true; history.back()")
	b.Await("!window.left && document.querySelector('#log-in')")

	b.Open(second)
	reads("Log out")
	changeLogins(t, cfg.StateDir, func(table login.Table) { delete(table, "anna") })
	b.Eval("import('./console/server.js').then((server) => { server.refresh() })")
	reads("Your session has ended")
}

// refreshPage returns once the page has asked again, and drawn the answer.
func refreshPage(b *peer.Browser) {
	b.Eval("import('./console/server.js').then((server) => server.refresh())")
}

// openOttoline logs in as desk at her page, and gives a reason.
func (d *desk) openOttoline(b *peer.Browser) {
	b.Open("http://" + d.HTTPAddress() + "/host?pseudonym=" + d.search("desk", "ottoline").Hosts[0].Pseudonym)
	b.LogIn("desk", "hound")
	b.Await("!document.querySelector('#ask-reason').hidden")
	b.Eval("document.querySelector('#reason').value = 'review'; document.querySelector('#show-names').click()")
	b.Await("document.querySelector('#hide-names') && document.querySelector('main').innerText.includes('ottoline')")
}

// A tab that sleeps through the end of its session wakes up with the cookie of the next one.
func TestPageEndsWithItsSession(t *testing.T) {
	b, d := peer.Browse(t), startSupportDesk(t)
	d.openOttoline(b)
	const logIn = "fetch('api/v1/login', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: %q})"
	b.Eval(fmt.Sprintf(logIn, loginForm("read", "hound")))
	b.Await("document.querySelector('.login bdi')?.textContent === 'read' && !document.body.innerText.includes('ottoline')")
}

// An old link may have a generation of the keys that is erased.
func TestRefreshDoesNotAuditUnknownHostAgain(t *testing.T) {
	b, d := peer.Browse(t), startSupportDesk(t)
	d.openOttoline(b)
	unknown := flow.Pseudonym{1}.Text(9)
	b.Open("http://" + d.HTTPAddress() + "/host?pseudonym=" + unknown)
	b.Await("document.querySelector('#ask-reason').innerText.includes('cannot reveal')")
	refreshPage(b)
	refreshPage(b)
	audit, err := os.ReadFile(filepath.Join(d.cfg.StateDir, "audit.jsonl"))
	if got := strings.Count(string(audit), unknown); got != 1 {
		t.Errorf("got %d audit lines, %v, want 1", got, err)
	}
}

func TestSupportHearsNodeWithoutDetector(t *testing.T) {
	b, cfg := peer.Browse(t), testConfig(t)
	cfg.Log.URL = "nats://" + peer.FreeTCP(t)
	cfg.HTTP.Roles.Support = []string{"sue"}
	storeLogins(t, cfg.StateDir, "sue")
	if _, err := pseudonym.CreateKeyFile(KeyFileIn(cfg.StateDir), pseudonym.DefaultRealm, 64); err != nil {
		t.Fatal(err)
	}
	b.Open("http://" + runRole(t, cfg, CollectorOnly, Deps{Logger: slog.New(slog.DiscardHandler)}).HTTPAddress())
	b.LogIn("sue", "hound")
	refreshPage(b)
	if alarm := b.Eval("document.querySelector('#alarm').textContent"); alarm != "" {
		t.Errorf("got the alarm %q, want none", alarm)
	}
}
