package main

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const callSettings = `  customers: [%s]
%sreport:
%s  interval: 100ms
  listen: ""
  http_config: %q
  outputs:
    tickets: {format: flowhound, url: %q}
`

// Both logins have the password "hound".
const (
	callLogins = `basic_auth_users:
  desk: $2a$04$Ljw8C4Gmt/f7p68mwG8cB.xunHRLeX/ZqgWH1rfK97Clq9uDIGCOe
  service: $2a$04$Ljw8C4Gmt/f7p68mwG8cB.xunHRLeX/ZqgWH1rfK97Clq9uDIGCOe
`
	callRoles = `http: {web_config: %q, roles: {read: [service], triage: [desk], reveal: [desk]}, `
)

// startCalledISP starts an appliance with logins, and its report service with a read-only one. It returns
// the console's URL.
func startCalledISP(t *testing.T, stateDir, webhook string) (*appliance, string) {
	return startISPWithDesk(t, stateDir, webhook, "", "")
}

// startISPWithDesk is startCalledISP with more lines in the sections collector and report.
func startISPWithDesk(t *testing.T, stateDir, webhook, collector, report string) (*appliance, string) {
	write := func(name, text string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	plain, address, udp := writeConfig(t, stateDir)
	text := strings.Replace(textOf(plain), "http: {", fmt.Sprintf(callRoles, write("web.yml", callLogins)), 1)
	login := write("login.yml", "basic_auth: {username: service, password: hound}")
	config := write("flowhound.yaml", text+fmt.Sprintf(callSettings, subscriber.Network, collector, report, login, webhook))

	a := &appliance{t: t, http: "service:hound@" + address, udp: udp}
	a.start(exec.Command("flowhound", "run", "--config", config))
	a.await("readiness", hangTimeout, a.ready)
	service := &appliance{t: t}
	service.start(exec.Command("flowhound", "report", "--config", config))
	return a, "http://" + address + "/"
}

// The owner of a mail relay phones about a notice. The desk finds the address, reads the finding and
// dismisses it, and the ticket system hears of that. A real spammer in the same case keeps its ticket, until
// its owner phones to say that the device is clean.
func TestCallFromSearchToRetraction(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	stateDir, system := t.TempDir(), &ticketSystem{open: true}
	receiver := httptest.NewServer(system)
	t.Cleanup(receiver.Close)
	a, console := startCalledISP(t, stateDir, receiver.URL)
	relay, spammer := subscriber.Address(0), subscriber.Address(1)
	mail := &situations{rng: rand.New(rand.NewPCG(46, 0)), begin: time.Now().Add(-2 * time.Minute)}
	for i := range 600 {
		outcome := [...]exchange{delivery, request, unanswered}[i%3]
		mail.sometime(relay, outsider(24, i), 25, outcome)
		mail.sometime(spammer, outsider(25, i), 25, outcome)
	}
	a.deliver(mail.records)
	notices := system.await(a, "notices", &system.accepted, 2)

	v := reviewer{peer.Browse(t), t, console}
	v.logIn("desk")
	v.Screen(390, 844, "dark")
	v.findCaller(relay.String())
	v.reads(relay.String(), "appears to be infected", "Probably a Windows computer", "Not by FlowHound")
	v.press("#evidence summary")
	v.reads("Infected: Spam", "600 servers", "First notice")
	v.check("caller")

	v.Eval("document.querySelector('#dismiss-spam').click()")
	v.Await("document.querySelector('#dismiss [name=by]').value == 'desk'")
	v.Eval("document.querySelector('#dismiss [name=reason]').value = 'a mail relay'")
	v.Eval("document.querySelector('#dismiss .main').click()")
	got := system.await(a, "retraction", &system.accepted, 3)[2]
	opened := notices[0]
	if opened.Address != relay.String() {
		opened = notices[1]
	}
	if got.Type != "retracted" || got.Address != relay.String() || got.Incident != opened.ID {
		t.Errorf("got %+v, want the retraction of %+v", got, opened)
	}
	v.reads("Our notice was a mistake", "Not on the infected list", "a mail relay", "retracted")
	v.check("cleared")

	v.open("customers", "notified")
	if rows := v.Eval("document.querySelectorAll('main tbody tr').length"); rows != 1. {
		t.Errorf("got %v infected customers, want the spammer", rows)
	}
	recordCleanup(v, a)
	if got := system.await(a, "end of the ticket", &system.accepted, 4)[3]; got.Type != "quiet" || got.Address != spammer.String() {
		t.Errorf("got %+v, want the spammer to be quiet", got)
	}
	audit := textOf(filepath.Join(stateDir, "audit.jsonl"))
	if !strings.Contains(audit, `"desk`) || strings.Contains(audit+a.log.String(), relay.String()) {
		t.Errorf("want the login in the audit file, and the address neither there nor in the log:\n%s", audit)
	}
	if len(v.Faults) > 0 {
		t.Errorf("the pages have faults: %q", v.Faults)
	}
}

// recordCleanup ends the only open ticket in the console, and reads the outcome there and in a terminal.
func recordCleanup(v reviewer, a *appliance) {
	v.t.Helper()
	pseudonym := a.awaitTickets(api.TicketNotified, 1)[0].Pseudonym
	page := "host?pseudonym=" + pseudonym
	v.open("tickets", "closes after another")
	v.open(page, "Record cleanup")
	v.press("#evidence summary")
	v.reads("Infected: Spam", "It closes after another")
	v.Call("Emulation.setTimezoneOverride", map[string]any{"timezoneId": "Asia/Kolkata"}, nil)
	india := time.FixedZone("IST", 5*3600+1800)

	beforeSpam := time.Now().Add(-time.Hour).Truncate(time.Minute)
	hostile := "<img src=x onerror=alert(1)> " + strings.Repeat("long", 40)
	v.recordCleanup(beforeSpam.In(india), hostile)
	v.Await(fmt.Sprintf("document.querySelector('#history [datetime=%q]')", beforeSpam.UTC().Format(time.RFC3339)))
	v.reads("has shown again since the last cleanup", "Note by desk: “"+hostile)
	v.check("cleanup-note")
	v.recordCleanup(beforeSpam.Add(time.Minute).In(india), "a second try")
	v.reads("after 2 cleanups", "a second try", hostile)
	v.press("#undo-cleanup")
	v.reads("later undone by desk")
	v.Await("!document.querySelector('main').innerText.includes('a second try')")
	v.recordCleanup(time.Time{}, "")
	v.reads("A cleanup is recorded")
	a.awaitTickets(api.TicketQuiet, 1)
	v.look(page, "Recorded by desk", "Too early to tell", "First notice")
	v.press("#evidence summary")
	v.reads("before the cleanup", "600 servers", "flows cannot tell yet", "the customer cleaned up")
	v.Screen(1280, 1700, "light")
	v.check("evidence")
	v.look("tickets", "cleaned")
	v.look("feeds", "No collector has a feed", "Scoreboard", "Hours to the end")

	v.run([]string{"explain", pseudonym, "--server", a.http}, "cleaned at", "recorded by desk", "before the cleanup: spam")
	v.run([]string{"feeds", "--server", a.http}, "HOURS_TO_END", "7       1         0        1      0")
}
