package main

import (
	"encoding/base64"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

var ticketShots = flag.String("ticket-shots", "", "write screenshots of the tests of tickets into this `directory`")

const reviewSettings = `report:
  interval: 100ms
  automatic: []
  max_per_hour: 1
  listen: %q
  outputs:
    desk: {format: flowhound, url: %q}
`

// A desk reviews three scanners in the browser while its ticket system is down, sends one notice, and
// then the whole case, which exceeds the hourly limit. Each page says what is left to do.
func TestReviewInConsole(t *testing.T) {
	t.Parallel()
	dir, metrics, system := t.TempDir(), peer.FreeTCP(t), new(ticketSystem)
	receiver := httptest.NewServer(system)
	t.Cleanup(receiver.Close)
	a := startConfigured(t, dir, func(config string) string {
		return config + fmt.Sprintf("  customers: [%s]\n"+reviewSettings, subscriber.Network, metrics, receiver.URL+"/s3cr3t")
	})
	config := a.cmd.Args[len(a.cmd.Args)-1]
	scan := &situations{rng: rand.New(rand.NewPCG(46, 0)), begin: time.Now().Add(-2 * time.Minute)}
	for i := range 3 {
		scan.scan(subscriber.Address(i), 1500)
	}
	a.deliver(scan.records)
	v := reviewer{peer.Browse(t), t, "http://" + a.http + "/"}
	v.open("health", "need attention: Notices", "has never run")
	v.open("customers", "not polled yet")
	v.run([]string{"report", "--config", config, "--dry-run"}, "0 events would be sent", "waiting for review: 3 customers")

	service := &appliance{t: t, http: metrics}
	service.start(exec.Command("flowhound", "report", "--config", config))
	first := a.awaitTickets(api.TicketReview, 3)[0]
	number := fmt.Sprint(first.Findings[0].Case)
	v.open("", "Review 3 notices")
	v.open("case?number="+number, "To review 3", "The verdict botnet sends")
	v.look("host?pseudonym="+first.Pseudonym, "waits for review", "Send notice")
	v.look("tickets", "Review queue (3)", "Port scan")
	v.Eval("document.querySelector('[data-send]').click()")
	v.check("dialog")
	v.Eval("document.querySelector('#send .main').click()")
	v.Await("!document.querySelector('#send')")
	system.await(a, "attempt to deliver", &system.refused, 1)
	v.open("health", "Notices", "Repair the output desk", "1 event not delivered")
	v.run([]string{"report", "status", "--config", config}, "output desk: 1 event pending", "status 503", "waiting for review: 2 customers")
	if text := string(service.get("/metrics")); !strings.Contains(text, `flowhound_report_customers{state="review"} 2`) {
		t.Errorf("want two customers in review:\n%s", text)
	}

	v.run([]string{"judge", number, "botnet", "--reason", "malware", "--server", a.http})
	a.awaitTickets(api.TicketHeld, 2)
	v.look("tickets", "Repair the output desk", "No customer waits for review", "Held by the hourly limit (2)", "queued for desk")
	v.open("", "Repair the output desk", "the hourly limit holds")
	v.open("health", "Notices", "stopped by its hourly limit")
	if !a.ready() {
		t.Error("the appliance is not ready while the service is stopped")
	}

	system.mu.Lock()
	system.open = true
	system.mu.Unlock()
	v.run([]string{"report", "resume", "--config", config, "--max", "2"})
	accepted := system.await(a, "notices", &system.accepted, 3)
	a.awaitTickets(api.TicketNotified, 3)
	a.await("a checklist without notices", hangTimeout, func() bool { return !strings.Contains(string(a.get("/api/v1/problems")), `"page":"tickets"`) })
	v.look("customers", "notified")
	v.look("host?pseudonym="+first.Pseudonym, "First notice")
	v.press("#evidence summary")
	v.reads(accepted[0].Incident)
	service.stop()
	v.open("tickets", "Start flowhound report", "Recent tickets (3)")

	shown := string(a.get("/api/v1/tickets")) + textOf(filepath.Join(dir, "report", "health.json"))
	if strings.Contains(shown, accepted[0].Address) || strings.Contains(shown, "s3cr3t") {
		t.Errorf("an address or the URL is shown:\n%s", shown)
	}
	if len(v.Faults) > 0 {
		t.Errorf("the pages have faults: %q", v.Faults)
	}
}

// reviewer is a person at the console, with a terminal.
type reviewer struct {
	*peer.Browser
	t    *testing.T
	base string // URL
}

func (v reviewer) run(args []string, texts ...string) {
	v.t.Helper()
	status, said := invoke(v.t, args...)
	if status != 0 {
		v.t.Fatalf("%v: %s", args, said)
	}
	for _, text := range texts {
		if !strings.Contains(said, text) {
			v.t.Errorf("%v: want %q in\n%s", args, text, said)
		}
	}
}

// logIn sends a login with the password "hound" from now on.
func (v reviewer) logIn(name string) {
	credentials := "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":hound"))
	v.Call("Network.enable", nil, nil)
	v.Call("Network.setExtraHTTPHeaders", map[string]any{"headers": map[string]string{"Authorization": credentials}}, nil)
}

func (v reviewer) press(selector string) {
	v.t.Helper()
	v.Eval(fmt.Sprintf("document.querySelector(%q).click()", selector))
}

func (v reviewer) open(path string, texts ...string) {
	v.t.Helper()
	v.Open(v.base + path)
	v.reads(texts...)
}

// reads waits until the page has some texts.
func (v reviewer) reads(texts ...string) {
	v.t.Helper()
	for _, text := range texts {
		v.Await(fmt.Sprintf("document.querySelector('main')?.innerText.includes(%q)", text))
	}
}

// look checks a page on a desk in the light, and on a phone in the dark.
func (v reviewer) look(path string, texts ...string) {
	v.t.Helper()
	name, _, _ := strings.Cut(path, "?")
	v.Screen(1280, 900, "light")
	v.open(path, texts...)
	v.check(name + "-desk")
	v.Screen(390, 1200, "dark")
	v.check(name + "-phone")
}

func (v reviewer) check(what string) {
	v.t.Helper()
	if v.Eval("document.documentElement.scrollWidth > document.documentElement.clientWidth") == true {
		v.t.Errorf("%s: wider than the screen", what)
	}
	if found := v.axeOfLivePage(); found != "" {
		v.t.Errorf("%s: axe finds\n%s", what, found)
	}
	if *ticketShots != "" {
		v.Shoot(filepath.Join(*ticketShots, fmt.Sprintf("%d-%s.png", time.Now().UnixMilli(), what)))
	}
}

// axeOfLivePage runs axe again if the page has turned grey meanwhile, as it does when a busy machine is late
// with an answer.
func (v reviewer) axeOfLivePage() (found string) {
	v.t.Helper()
	const isGrey = "document.documentElement.classList.contains('silent')"
	for range 3 {
		v.Await("!" + isGrey)
		v.Eval("window.wasGrey = " + isGrey + "; new MutationObserver(() => { window.wasGrey ||= " + isGrey +
			" }).observe(document.documentElement, {attributeFilter: ['class']}); true")
		found = v.Axe()
		if found == "" || v.Eval("window.wasGrey") == false {
			break
		}
	}
	return found
}
