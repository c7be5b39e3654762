package main

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// A scanner is warned and walled, and its owner tells the garden's portal that it is clean. It goes on, and is
// walled again after its probation, without another review. The second cleanup is real, and the ticket says so.
func TestGardenFromWarningToVerifiedCleanup(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	x := startGardenISP(t)
	walled, released := "garden "+x.line.Session, "internet "+x.line.Session

	x.deliver(x.probes(3000, time.Now().Add(-3*time.Minute)))
	x.awaitLive("review", func() bool { return x.ticket().State == api.TicketReview })
	x.post("desk", "/api/v1/tickets/"+x.ticket().Pseudonym+"/send", `{"kinds": ["scan"]}`)
	x.isScanning = true
	x.awaitGarden(api.GardenWarned)
	x.wantLine("internet")

	x.reconfigure("warning: 24h, probation: 1h", "warning: 1s, probation: 1s")
	x.awaitBNG(walled)
	x.wantLine("garden")

	x.stopScanning()
	x.claimCleanup()
	x.awaitBNG(walled, released)
	x.wantLine("internet")
	x.isScanning = true
	x.awaitBNG(walled, released, walled)
	x.wantLine("garden")

	x.stopScanning()
	x.reconfigure("probation: 1s", "probation: 1h")
	x.claimCleanup()
	x.awaitBNG(walled, released, walled, released)
	x.awaitGarden(api.GardenProbation)
	x.wantLine("internet")
	if got := x.ticket(); got.Verified || got.Cleaned.IsZero() {
		t.Errorf("got %+v, want a cleanup that is not verified yet", got)
	}

	// Any earlier, so short a wait would close the tickets of a slow machine as quiet.
	x.reconfigure("report:\n", "report:\n  quiet_after: 5s\n")
	x.awaitLive("verified cleanup", func() bool { return x.ticket().Verified })
	x.wantHistory("infected", "walled", "cleaned", "quiet", "released", "returned", "walled", "cleaned", "quiet", "released")
	x.awaitBNG(walled, released, walled, released)
}

// gardenISP has one subscriber, a desk that reviews all notices, and a walled garden with a portal.
type gardenISP struct {
	*appliance
	garden     *garden
	service    *appliance
	config     string
	address    string // of the API, without a login
	accounting exporter.Accounting
	line       table.Update
	rng        *rand.Rand
	isScanning bool
}

func startGardenISP(t *testing.T) *gardenISP {
	g := startGarden(t)
	x := &gardenISP{garden: g, service: &appliance{t: t}, rng: rand.New(rand.NewPCG(1, 2))}
	x.accounting = exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: radiusSecret}
	logins := filepath.Join(g.dir, "web.yml")
	writeText(t, logins, strings.Replace(callLogins, "service:", "garden:", 1))

	config, address, udp := writeConfig(t, t.TempDir())
	text := strings.Replace(textOf(config), "http: {", fmt.Sprintf("http: {web_config: %q, roles: {portal: [garden]}, ", logins), 1)
	text = strings.Replace(text, "window: 1h", "window: 20m", 1) // a higher rate needs a shorter silence
	text += fmt.Sprintf("  customers: [%s]\n", subscriber.Network)
	text += fmt.Sprintf("  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}\n", x.accounting.Server, filepath.Join(g.dir, "coa"))
	text += g.fromManual("report:") + "  interval: 100ms\n  listen: \"\"\n"
	writeText(t, config, text)
	x.config = config
	x.address = address
	x.appliance = &appliance{t: t, http: "desk:hound@" + address, udp: udp}
	x.start(exec.Command("flowhound", "run", "--config", config))
	x.await("readiness", hangTimeout, x.ready)
	x.startService()

	x.line = dialIn(0, time.Now().Add(-10*time.Minute))
	x.account(x.line)
	g.account(acctStart, "home", x.line.Name, x.line.Session)
	g.bngs[0].hold(x.line.Name, x.line.Session, false)
	return x
}

func (x *gardenISP) startService() {
	x.service.start(exec.Command("flowhound", "report", "--config", x.config))
}

// reconfigure restarts flowhound report with a changed setting.
func (x *gardenISP) reconfigure(from, to string) {
	x.service.stop()
	writeText(x.t, x.config, strings.Replace(textOf(x.config), from, to, 1))
	x.startService()
}

// wantLine checks which filter the infected line gets when it reconnects. Another line of its login stays free.
func (x *gardenISP) wantLine(filter string) {
	x.t.Helper()
	x.garden.wantLoginAt("home", x.line.Name, filter)
	x.garden.wantLoginAt("shop", x.line.Name, "internet")
}

func (x *gardenISP) account(u table.Update) {
	x.t.Helper()
	if err := x.accounting.Send(x.t.Context(), u); err != nil {
		x.t.Fatal(err)
	}
}

// probes returns the flows of the subscriber's device when it probes some addresses at one time.
func (x *gardenISP) probes(n int, at time.Time) []flow.Record {
	s := &situations{rng: x.rng, begin: at}
	for range n {
		s.flow(subscriber.Address(0), outsider(60, s.rng.IntN(1<<24)), s.ephemeral(), 23, 0, unanswered)
	}
	return s.records
}

// awaitLive waits while the network goes on: the BNG confirms the session, a neighbour has traffic, and the bot may scan.
func (x *gardenISP) awaitLive(what string, done func() bool) {
	x.t.Helper()
	x.await(what, hangTimeout, func() bool {
		interim := x.line
		interim.Kind = table.Interim
		interim.Time = time.Now()
		interim.Elapsed = interim.Time.Sub(x.line.Time)
		x.account(interim)
		s := &situations{rng: x.rng, begin: time.Now().Add(-request.took)}
		s.fetchMail(subscriber.Address(1))
		if x.isScanning {
			s.records = append(s.records, x.probes(20, time.Now())...)
		}
		x.hand(s.records)
		return done()
	})
}

// stopScanning waits until the clock has left the second of the last probe: cleanups and evidence are ordered by seconds.
func (x *gardenISP) stopScanning() {
	x.t.Helper()
	x.isScanning = false
	last := time.Now().Add(unanswered.took)
	x.awaitLive("next second", func() bool { return time.Now().Unix() > last.Unix() })
}

func (x *gardenISP) awaitGarden(state string) {
	x.t.Helper()
	x.awaitLive("state "+state, func() bool {
		g := x.ticket().Garden
		return g != nil && g.State == state
	})
}

// awaitBNG waits until the BNG has applied as many changes as are given, and wants exactly these.
func (x *gardenISP) awaitBNG(changes ...string) {
	x.t.Helper()
	b := x.garden.bngs[0]
	x.awaitLive(fmt.Sprint("CoA number ", len(changes)), func() bool { return len(b.applied()) >= len(changes) })
	b.want(changes...)
}

// post sends a request as a login, and returns the answer.
func (x *gardenISP) post(login, path, body string) []byte {
	x.t.Helper()
	resp, err := http.Post("http://"+login+":hound@"+x.address+path, "application/json", strings.NewReader(body))
	if err != nil {
		x.t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		x.t.Fatalf("%s as %s: got %d %s, %v", path, login, resp.StatusCode, answer, err)
	}
	return answer
}

// claimCleanup presses the button of the garden's portal.
func (x *gardenISP) claimCleanup() {
	x.t.Helper()
	answer := x.post("garden", "/api/v1/cleanups", fmt.Sprintf(`{"customer": %q}`, x.line.Name))
	var recorded map[string]time.Time
	if err := json.Unmarshal(answer, &recorded); err != nil || len(recorded) != 1 {
		x.t.Fatalf("got %s, want only a time", answer)
	}
}

// ticket returns the only one, or none.
func (x *gardenISP) ticket() api.Ticket {
	x.t.Helper()
	var page api.Tickets
	x.getJSON("/api/v1/tickets", &page)
	if len(page.Tickets) != 1 {
		return api.Ticket{}
	}
	return page.Tickets[0]
}

// wantHistory wants some steps, apart from reminders: one follows if accounting confirms the name after the notice.
func (x *gardenISP) wantHistory(want ...string) {
	x.t.Helper()
	var page api.Tickets
	x.getJSON("/api/v1/tickets?pseudonym="+x.ticket().Pseudonym, &page)
	var got []string
	for _, e := range page.Tickets[0].History {
		if e.Type != "still_infected" {
			got = append(got, e.Type)
		}
	}
	if !slices.Equal(got, want) {
		x.t.Errorf("got the history %q, want %q", got, want)
	}
}
